package io.heddle.framework.expression;

import io.heddle.framework.flow.Bits;
import java.util.Optional;

/** A value that a field is compared with. */
public sealed interface Value {
  /**
   * A number or address.
   *
   * @param text as it was written
   * @param width width in bits: that of the address type, or the minimum for the number
   * @param bits right-aligned; bits outside the mask are 0
   * @param mask the bits to compare; empty for all bits of the field
   */
  @SuppressWarnings("JavaLangClash") // Written Value.Number elsewhere.
  record Number(String text, int width, Bits bits, Optional<Bits> mask) implements Value {
    @Override
    public String toString() {
      return text;
    }
  }

  /** The name of a port. */
  record Text(String text) implements Value {
    private static final String ESCAPES = "\"\\/bfnrt";
    private static final String ESCAPED = "\"\\/\b\f\n\r\t";

    /**
     * @param quoted text in quotes, with JSON's escapes (RFC 8259 section 7)
     * @throws IllegalArgumentException if it is not valid text
     */
    static Text read(String quoted) {
      var text = new StringBuilder();
      for (int i = 1; i < quoted.length() - 1; i++) {
        char next = quoted.charAt(i);
        if (next != '\\') {
          text.append(next);
        } else if (quoted.charAt(++i) == 'u') {
          text.append((char) Integer.parseInt(quoted.substring(i + 1, i + 5), 16));
          i += 4;
        } else {
          text.append(ESCAPED.charAt(ESCAPES.indexOf(quoted.charAt(i))));
        }
      }
      if (text.chars().anyMatch(c -> c == 0)
          || text.codePoints().anyMatch(c -> c >= 0xd800 && c < 0xe000)) {
        throw new IllegalArgumentException(
            "text must not contain U+0000 or half a surrogate pair; remove it");
      }
      return new Text(text.toString());
    }

    @Override
    public String toString() {
      var quoted = new StringBuilder("\"");
      for (int i = 0; i < text.length(); i++) {
        char c = text.charAt(i);
        int escape = ESCAPED.indexOf(c);
        if (escape >= 0 && c != '/') {
          quoted.append('\\').append(ESCAPES.charAt(escape));
        } else {
          quoted.append(c);
        }
      }
      return quoted.append('"').toString();
    }
  }

  record AddressSet(String name) implements Value {
    @Override
    public String toString() {
      return "$" + name;
    }
  }

  record PortGroup(String name) implements Value {
    @Override
    public String toString() {
      return "@" + name;
    }
  }
}
