package io.heddle.northbound.rowfile;

import java.util.List;

/** Parses a text as JSON or YAML, depending on how it begins. */
final class Documents {
  private Documents() {}

  static List<FileValue> read(String text) throws SyntaxException {
    if (skip(text, 0) == text.length()) {
      return List.of();
    }
    if (!beginsAsJson(text)) {
      return yaml(text);
    }
    var json = new ValueBuilder();
    try {
      JsonText.read(text, json);
      return json.documents();
    } catch (SyntaxException.InAnyFormat e) {
      throw e;
    } catch (SyntaxException e) {
      return yamlOr(text, e);
    }
  }

  private static List<FileValue> yaml(String text) throws SyntaxException {
    var yaml = new ValueBuilder();
    YamlText.read(text, yaml);
    return yaml.documents();
  }

  /**
   * Tries YAML, which accepts unquoted text. If that fails too, the error refers to the JSON
   * syntax.
   */
  private static List<FileValue> yamlOr(String text, SyntaxException fault) throws SyntaxException {
    try {
      return yaml(text);
    } catch (SyntaxException.InAnyFormat e) {
      throw e;
    } catch (SyntaxException e) {
      throw fault;
    }
  }

  /** Whether the text begins with a bracket that is not followed by an unquoted word. */
  private static boolean beginsAsJson(String text) {
    int first = skip(text, 0);
    if (first == text.length() || "[{".indexOf(text.charAt(first)) < 0) {
      return false;
    }
    int second = skip(text, first + 1);
    return second == text.length() || "\"[]{}".indexOf(text.charAt(second)) >= 0;
  }

  /** Skips white space and comments. */
  private static int skip(String text, int from) {
    int at = from;
    while (at < text.length()) {
      if (Character.isWhitespace(text.charAt(at))) {
        at++;
      } else if (text.startsWith("//", at) || text.charAt(at) == '#') {
        at = after("\n", text, at);
      } else if (text.startsWith("/*", at)) {
        at = after("*/", text, at + 2);
      } else {
        return at;
      }
    }
    return at;
  }

  private static int after(String end, String text, int from) {
    int found = text.indexOf(end, from);
    return found < 0 ? text.length() : found + end.length();
  }
}
