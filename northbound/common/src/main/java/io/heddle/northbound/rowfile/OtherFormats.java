package io.heddle.northbound.rowfile;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** Recognises files in other formats that users pass to {@code apply} by mistake. */
final class OtherFormats {
  private static final String UUID = "[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}";

  /** Patterns for the start of a text, each with the name of its format. */
  private static final Map<Pattern, String> STARTS = new LinkedHashMap<>();

  static {
    start("(?:switch|router) " + UUID + " \\(", "the output of \"ovn-nbctl show\"");
    start(
        "(?:Chassis \\S+\\n\\s+hostname:|" + UUID + "\\n\\s+(?:Manager|Bridge) )",
        "the output of a \"show\" command");
    start(UUID + " \\(", "the output of an \"ovn-nbctl\" command that lists");
    // Names are padded to 20 characters.
    start("(?:_uuid +|(?=.{20}: )(?!kind )\\w+ +): ", "the output of \"ovn-nbctl list\"");
    start(
        "\\w[\\w ]*\\R(?:-+(?: +-+)+|-{4,}) *(?:\\R|$)",
        "a table of an \"ovn-nbctl\" or \"ovn-sbctl\" command");
    start(
        "(?:IPv[46] Routes\\s|UUID +LB |TYPE +GATEWAY_PORT |(?:to|from)-lport +\\d)",
        "the output of an \"ovn-nbctl\" command that lists");
    start("\\w+ table\\R", "the output of \"ovsdb-client dump\"");
    start("\\[\\s*\"OVN_\\w+\"", "a transaction for \"ovsdb-client\"");
    start("\\{\\s*\"(?:data|headings)\"\\s*:", "the output of \"ovn-nbctl --format=json\"");
    start(
        "\\{\\s*\"revision\"\\s*:", "a report; apply reads what \"heddlectl list --json\" prints");
    start(
        "uuid +" + UUID + "\\s", "the output of \"heddlectl get\"; apply reads what --json prints");
    start("OVSDB (?:JSON|CLUSTER) ", "a database file of ovsdb-server");
    start("(?:#!|(?:sudo +)?ovn-nbctl )", "a script; run it with sh");
    start("```", "Markdown; leave out the lines with ```");
    start("\\{\\\\rtf", "RTF, as word processors write it; save it as plain text");
    start("\\[\\[?[\\w .-]+]]?\\s*\\n", "INI or TOML");
    start("> ", "quoted, as in a mail; remove the \">\" of each line");
    start("-----BEGIN ", "a certificate or a key (PEM)");
    // In a file with rows, "# heddlectl ..." is a comment.
    start(
        "(?:\\S+[#$]|\\$|#(?!(?s:.*)\\bkind\\b)) +(?:bin/)?(?:heddlectl|ov[ns]-\\w+) ",
        "a terminal's output; leave out the commands");
    start("(?i)<(?:!doctype|\\?xml|html)", "XML or HTML");
    start(
        "[A-Z][A-Z_]+(?: {2,}[A-Z][A-Z_]+)+\\n",
        "a table of \"heddlectl\"; apply reads what --json prints");
  }

  /** The first line of a table whose other lines may have fewer or more columns. */
  private static final String HEADINGS = "\"?\\w+\"?(?:,\"?\\w+\"?)+";

  private OtherFormats() {}

  private static void start(String regex, String name) {
    STARTS.put(Pattern.compile(regex), name);
  }

  /** The format of the text if its first words show it. */
  static Optional<String> byStart(String text) {
    var start = text.stripLeading();
    return STARTS.entrySet().stream()
        .filter(format -> format.getKey().matcher(start).lookingAt())
        .map(Map.Entry::getValue)
        .findFirst();
  }

  /** The format of the text if it is known: "CSV, ...". */
  static Optional<String> name(String text) {
    var start = text.stripLeading();
    return byStart(start)
        .or(() -> separator(start).map(s -> "CSV (with " + s + " between the columns)"))
        .or(
            () ->
                isWords(start)
                    ? Optional.of("a list of words or CSV with one column")
                    : Optional.empty());
  }

  /** The separator that splits the first lines into the same number of columns. */
  private static Optional<String> separator(String text) {
    if (text.isEmpty() || "[{-".indexOf(text.charAt(0)) >= 0) {
      return Optional.empty();
    }
    var lines =
        text.lines().filter(line -> !line.isBlank() && !line.startsWith("#")).limit(2).toList();
    return List.of(",", ";", "\t", "|").stream()
        .filter(s -> !lines.isEmpty() && lines.stream().allMatch(line -> columns(line, s) > 1))
        .filter(
            s ->
                lines.stream().mapToLong(line -> columns(line, s)).distinct().count() == 1
                    || lines.get(0).matches(HEADINGS.replace(",", Pattern.quote(s))))
        .map(s -> Map.of(",", "commas", ";", "semicolons", "\t", "tabs").getOrDefault(s, "bars"))
        .findFirst();
  }

  /** Whether no line contains the syntax that a row in YAML or JSON needs. */
  private static boolean isWords(String text) {
    return text.lines().count() > 1
        && text.lines().noneMatch(line -> line.matches("\\s*[\\[{\\-].*|.*:(\\s.*)?"));
  }

  /** Ignores separators within quotation marks. */
  private static long columns(String line, String separator) {
    var bare = line.replaceAll("\"[^\"]*\"", "");
    return 1 + bare.chars().filter(c -> c == separator.charAt(0)).count();
  }
}
