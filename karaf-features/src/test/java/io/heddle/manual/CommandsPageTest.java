package io.heddle.manual;

import static io.heddle.model.GeneratedPage.escaped;

import io.heddle.model.GeneratedPage;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** docs/commands.md has the help of all commands. */
class CommandsPageTest {
  private final GeneratedPage page =
      new GeneratedPage("Commands", "karaf-features, CommandsPageTest");

  @Test
  void pageIsUpToDate() throws Exception {
    page.paragraph(
        """
        The help of [heddlectl](#heddlectl), of the [console](#console) and of the [other programs](#other-programs).
        [api.md](api.md) introduces heddlectl, and [rows.md](rows.md) lists the rows that it reads and writes.
        """);
    var heddlectl = Commands.heddlectl();
    page.heading("heddlectl");
    page.paragraph("These options apply to all its commands.");
    details(heddlectl.get(0));
    commands(heddlectl.subList(1, heddlectl.size()));

    page.heading("Console");
    page.paragraph(
        """
        The [console](console.md) has these commands as `heddle:COMMAND`, with the same options.
        """);

    page.heading("Other programs");
    Commands.scripts()
        .forEach(
            (name, help) -> {
              page.subheading(name);
              page.code(help.replace("Console commands:", ""));
            });
    page.check("commands.md");
  }

  private void commands(List<CommandSpec> all) {
    var commands = all.stream().filter(command -> !command.usageMessage().hidden()).toList();
    page.columns("command", "purpose");
    for (var command : commands) {
      var name = command.qualifiedName();
      page.row(
          "[%s](#%s)"
              .formatted(name.replace("heddlectl ", ""), name.replace(":", "").replace(' ', '-')),
          description(command).replaceFirst("\\.(?: |<br>|$).*", ""));
    }
    for (var command : commands) {
      page.subheading(command.qualifiedName());
      page.paragraph(description(command));
      details(command);
    }
  }

  private void details(CommandSpec command) {
    var options =
        command.options().stream()
            .filter(option -> !option.hidden() && !option.inherited())
            .filter(
                option -> command.parent() == null || !(option.usageHelp() || option.versionHelp()))
            .sorted(Comparator.comparing(OptionSpec::longestName))
            .toList();
    var arguments = command.positionalParameters().stream().filter(one -> !one.hidden()).toList();
    var usage = new StringBuilder("Usage: " + command.qualifiedName());
    options.stream()
        .filter(option -> option.required() && option.group() == null)
        .forEach(option -> usage.append(' ').append(option.longestName()).append(value(option)));
    usage.append(options.isEmpty() ? "" : " [OPTION...]");
    arguments.forEach(argument -> usage.append(' ').append(value(argument)));
    page.code(usage + (command.subcommands().isEmpty() ? "" : " [COMMAND]"));

    if (!options.isEmpty() || !arguments.isEmpty()) {
      page.columns("argument", "meaning");
      arguments.forEach(one -> page.row(escaped(one.paramLabel()), text(one.description())));
      for (var option : options) {
        page.row(
            "**"
                + String.join("**, **", option.names())
                + "** "
                + escaped(value(option).replaceFirst("^=", "")),
            text(option.description()));
      }
    }
    var exitCodes = command.usageMessage().exitCodeList();
    if (!exitCodes.isEmpty()) {
      page.columns("exit code", "meaning");
      exitCodes.forEach((code, meaning) -> page.row(code, escaped(meaning)));
    }
    var footer = text(command.usageMessage().footer());
    if (!footer.isEmpty()) {
      page.emptyLine();
      page.paragraph(footer);
    }
  }

  private static String value(ArgSpec argument) {
    return new Help(argument.command(), Help.defaultColorScheme(Help.Ansi.OFF))
        .createDefaultParamLabelRenderer()
        .renderParameterLabel(argument, Help.Ansi.OFF, List.of())
        .toString();
  }

  private static String description(CommandSpec command) {
    return text(command.usageMessage().description());
  }

  private static String text(String... lines) {
    return Stream.of(lines)
        .flatMap(line -> line.replace("%n", "\n").replace("%%", "%").lines())
        .filter(line -> !line.isBlank())
        .map(line -> escaped(line.strip()).replaceAll("(?<=[^.]) {2,}", ": "))
        .collect(Collectors.joining("<br>"));
  }
}
