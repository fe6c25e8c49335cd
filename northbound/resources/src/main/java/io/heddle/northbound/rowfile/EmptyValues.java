package io.heddle.northbound.rowfile;

import java.util.regex.Pattern;
import org.snakeyaml.engine.v2.common.Anchor;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.events.ScalarEvent;

/**
 * Refuses empty YAML values where the user typed one. In {@code {a:b}} and {@code {a=b}}, the whole
 * text is the key; in {@code name: &blue}, the text is an anchor.
 */
final class EmptyValues {
  private static final Pattern KEY_AND_VALUE = Pattern.compile("(?s)[^\\s:=]+[:=]\\S.*");

  private EmptyValues() {}

  /**
   * @param before the parser's event before the value, such as its key
   */
  static void check(ScalarEvent value, Event before) throws SyntaxException {
    if (!value.isPlain() || !value.getValue().isEmpty()) {
      return;
    }
    var anchor = value.getAnchor().map(Anchor::getValue);
    if (anchor.isPresent()) {
      throw new SyntaxException.InAnyFormat(
          YamlText.line(value),
          "put the text that begins with & in quotation marks: \"&" + anchor.get() + "\"");
    }
    if (value.getTag().isEmpty()
        && before instanceof ScalarEvent key
        && key.isPlain()
        && KEY_AND_VALUE.matcher(key.getValue()).matches()
        && !followsIndicator(value)) {
      throw new SyntaxException.InAnyFormat(
          YamlText.line(key),
          YamlText.shorter(key.getValue())
              + " needs a colon and a space between the name and the value");
    }
  }

  /** Whether a colon, or the dash of a list, is directly before the value. */
  private static boolean followsIndicator(ScalarEvent value) {
    return value
        .getStartMark()
        .filter(mark -> mark.getPointer() > 0)
        .map(mark -> ":-".indexOf(mark.getBuffer()[mark.getPointer() - 1]) >= 0)
        .orElse(true);
  }
}
