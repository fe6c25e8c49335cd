package io.heddle.model;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.params.provider.AnnotationBasedArgumentsProvider;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.ArgumentsSource;
import org.junit.jupiter.params.support.ParameterDeclarations;

/**
 * Runs a test with this number of seeds, which {@link Rotation} chooses. {@code
 * -Dheddle.random.seeds=N} runs it with the seeds from 1 to N, as {@code make soak} does.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
@Tag("random")
@ArgumentsSource(Seeds.Provider.class)
public @interface Seeds {
  int value();

  /**
   * The number of sets of seeds to choose from; the first begins with 1. Raise it once the further
   * seeds have passed, so that a failure points to the change under test.
   */
  int sets() default 2;

  /** Provides the seeds. */
  final class Provider extends AnnotationBasedArgumentsProvider<Seeds> {
    @Override
    protected Stream<? extends Arguments> provideArguments(
        ParameterDeclarations parameters, ExtensionContext context, Seeds seeds) {
      var all = Integer.getInteger("heddle.random.seeds");
      if (all != null) {
        return LongStream.rangeClosed(1, all).mapToObj(Arguments::of);
      }
      var test =
          context.getRequiredTestClass().getSimpleName()
              + "#"
              + context.getRequiredTestMethod().getName();
      var sets =
          LongStream.range(0, seeds.sets())
              .map(set -> set * seeds.value())
              .mapToObj(
                  before ->
                      LongStream.rangeClosed(before + 1, before + seeds.value()).boxed().toList())
              .toList();
      return Rotation.share(test, sets, sets.size()).get(0).stream().map(Arguments::of);
    }
  }
}
