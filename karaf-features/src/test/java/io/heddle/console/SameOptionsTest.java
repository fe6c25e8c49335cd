package io.heddle.console;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.heddle.model.Thorough;
import io.heddle.northbound.client.Heddlectl;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.karaf.shell.api.action.Command;
import org.apache.karaf.shell.api.action.Option;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Karaf and picocli each need their own declarations of options. */
@Thorough
class SameOptionsTest {
  /** heddlectl has these as options of cluster and log. */
  private static final Set<String> OTHER_FORM = Set.of("cluster-remove", "log-level");

  static Stream<Class<?>> commands() {
    return new ClassFileImporter()
        .importPackagesOf(HeddleCommand.class).stream()
            .filter(type -> type.isAnnotatedWith(Command.class))
            .<Class<?>>map(type -> type.reflect())
            .filter(type -> !OTHER_FORM.contains(type.getAnnotation(Command.class).name()));
  }

  @ParameterizedTest
  @MethodSource("commands")
  void heddlectlHasEachCommandOfTheConsoleWithItsOptions(Class<?> command) {
    var name = command.getAnnotation(Command.class).name();
    var help = new StringWriter();
    var out = new PrintWriter(help);
    assertEquals(0, Heddlectl.run(out, out, "help", name), help::toString);
    var words = List.of(help.toString().split("[^\\w-]+", -1));
    var missing =
        Stream.<Class<?>>iterate(command, type -> type != Object.class, Class::getSuperclass)
            .flatMap(type -> Stream.of(type.getDeclaredFields()))
            .flatMap(field -> Stream.of(field.getAnnotationsByType(Option.class)))
            .map(Option::name)
            .filter(option -> !words.contains(option))
            .toList();
    assertEquals(List.of(), missing, name);
  }
}
