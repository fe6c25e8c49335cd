package io.heddle.northbound.client.argument;

import io.heddle.model.net.SimilarNames;
import io.heddle.northbound.client.text.RowText;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.IParameterExceptionHandler;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/**
 * Explains an invalid command line in a few lines. The complete help, which lists all kinds of
 * rows, would push the error off the screen.
 */
public record InvalidCommandLine(Set<String> commands) implements IParameterExceptionHandler {
  /** Parts of the parser's messages, and the same in plain words. */
  private static final Map<Pattern, String> WORDS = new LinkedHashMap<>();

  static {
    words("^Invalid value for positional parameter at index \\d+ \\((.+?)\\): ", "$1: ");
    words("^Invalid value for option '(.+?)'(?: \\(.+?\\))?: ", "$1: ");
    words("^Unmatched arguments? (?:at|from) index \\d+: ", "unexpected: ");
    words("is not an? (?:int|long)$", "is not a whole number");
    words("is not a double$", "is not a number");
  }

  private static void words(String regex, String plain) {
    WORDS.put(Pattern.compile(regex), plain);
  }

  @Override
  public int handleParseException(ParameterException fault, String[] arguments) {
    var command = fault.getCommandLine();
    var err = command.getErr();
    err.println(command.getCommandSpec().root().name() + ": " + RowText.safe(message(fault)));
    if (command.getParent() != null) {
      if (fault instanceof UnmatchedArgumentException unmatched
          && !unmatched.isUnknownOption()
          && !command.getSubcommands().isEmpty()) {
        err.println(
            "The commands of \"%s\" are %s."
                .formatted(
                    command.getCommandName(),
                    String.join(", ", command.getSubcommands().keySet())));
      } else if (!UnmatchedArgumentException.printSuggestions(fault, err)) {
        var help = new Help(command.getCommandSpec(), command.getColorScheme());
        err.print(help.synopsisHeading() + help.synopsis(help.synopsisHeadingLength()));
        err.println("\"" + command.getCommandSpec().qualifiedName() + " --help\" explains it.");
      }
    } else if (fault instanceof UnmatchedArgumentException unmatched
        && !unmatched.isUnknownOption()) {
      err.println(alternatives(unmatched.getUnmatched().get(0)));
    } else {
      command.usage(err);
    }
    return CommandLine.ExitCode.USAGE;
  }

  private static String message(ParameterException fault) {
    var message = String.valueOf(fault.getMessage());
    for (var words : WORDS.entrySet()) {
      message = words.getKey().matcher(message).replaceFirst(words.getValue());
    }
    return message;
  }

  private String alternatives(String typed) {
    var similar = SimilarNames.of(typed, commands);
    return similar.isEmpty()
        ? "The commands are " + String.join(", ", commands) + "."
        : "Did you mean: heddlectl " + String.join(" or heddlectl ", similar) + "?";
  }
}
