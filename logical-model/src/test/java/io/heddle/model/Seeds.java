package io.heddle.model;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.params.provider.AnnotationBasedArgumentsProvider;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.ArgumentsSource;
import org.junit.jupiter.params.support.ParameterDeclarations;

/**
 * Runs a test with its kept seeds, and then with consecutive ones from the {@link Rotation}. Their
 * number grows with the {@link Depth}.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
@Tag("random")
@ArgumentsSource(Seeds.Provider.class)
public @interface Seeds {
  /** The number of consecutive seeds in a thorough run. */
  int value();

  /** The same in a quick run. */
  int quick() default 1;

  /** Seeds that reach a rare branch or once failed. */
  long[] kept() default {};

  /** Provides the seeds. */
  final class Provider extends AnnotationBasedArgumentsProvider<Seeds> {
    private static final int COMPLETE_MINIMUM = 60;
    private static final int COMPLETE_FACTOR = 10;

    /** A search starts a process for each class, which a few seeds would not be worth. */
    private static final int SEARCH_FACTOR = 3;

    @Override
    protected Stream<? extends Arguments> provideArguments(
        ParameterDeclarations parameters, ExtensionContext context, Seeds seeds) {
      var test =
          context.getRequiredTestClass().getSimpleName()
              + "#"
              + context.getRequiredTestMethod().getName();
      int count =
          Depth.choose(
              seeds.quick(),
              seeds.value() * (Rotation.isSearch() ? SEARCH_FACTOR : 1),
              Math.max(COMPLETE_MINIMUM, seeds.value() * COMPLETE_FACTOR));
      return Rotation.seeds(test, count, seeds.kept()).mapToObj(Arguments::of);
    }
  }
}
