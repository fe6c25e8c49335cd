package io.heddle.model;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.params.provider.AnnotationBasedArgumentsProvider;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.ArgumentsSource;
import org.junit.jupiter.params.support.ParameterDeclarations;

/**
 * Runs a test with its kept seeds, and then with fresh ones from a {@link SeedBudget}. The budget
 * grows with the {@link Depth}: a thirtieth of {@link #seconds}, all of them, or ten times as many.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
@Tag("random")
@ArgumentsSource(Seeds.Provider.class)
public @interface Seeds {
  /** The minimum of fresh seeds in a thorough run. */
  int value();

  /** The minimum of fresh seeds in a quick run. */
  int quick() default 1;

  /** The time for fresh seeds in a thorough run. */
  int seconds() default 3;

  /** Seeds that reach a rare branch or once failed. Each run has them. */
  long[] kept() default {};

  /** Provides the seeds. */
  final class Provider extends AnnotationBasedArgumentsProvider<Seeds> {
    private static final int COMPLETE_MINIMUM = 60;

    @Override
    protected Stream<? extends Arguments> provideArguments(
        ParameterDeclarations parameters, ExtensionContext context, Seeds seeds) {
      var test =
          context.getRequiredTestClass().getSimpleName()
              + "#"
              + context.getRequiredTestMethod().getName();
      var time = Duration.ofSeconds(seeds.seconds());
      var budget =
          Depth.choose(
              new SeedBudget(seeds.quick(), time.dividedBy(30)),
              new SeedBudget(seeds.value(), time),
              new SeedBudget(Math.max(COMPLETE_MINIMUM, seeds.value()), time.multipliedBy(10)));
      return budget.seeds(test, seeds.kept()).mapToObj(Arguments::of);
    }
  }
}
