package io.heddle.text;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.snakeyaml.engine.v2.api.YamlUnicodeReader;

/**
 * Reads the text that users write: UTF-8, or UTF-16 and UTF-32 with a byte order mark. All lines of
 * the result end with a line feed. The launcher uses this class outside the container.
 */
public final class UnicodeText {
  private UnicodeText() {}

  public static String read(Path file) throws IOException {
    return decode(Files.readAllBytes(file));
  }

  /**
   * @throws IOException for other encodings and binary data; the message names the line
   */
  public static String decode(byte[] bytes) throws IOException {
    var reader = new YamlUnicodeReader(new ByteArrayInputStream(bytes));
    var decoded = new StringWriter(bytes.length);
    try {
      reader.transferTo(decoded);
    } catch (CharacterCodingException e) {
      var replaced = new String(bytes, reader.getEncoding());
      throw refusal(replaced, replaced.indexOf('\uFFFD'), "is not in " + reader.getEncoding());
    }
    var text = decoded.toString();
    if (text.indexOf(0) >= 0) {
      throw refusal(text, text.indexOf(0), "has a zero byte");
    }
    // Concatenated files may have a byte order mark at the start of each part.
    return text.replace("\r\n", "\n").replace('\r', '\n').replace("\n\uFEFF", "\n");
  }

  private static IOException refusal(String text, int at, String fault) {
    long line = text.substring(0, at + 1).lines().count();
    return new IOException("line " + line + " " + fault + "; save it as plain text in UTF-8");
  }
}
