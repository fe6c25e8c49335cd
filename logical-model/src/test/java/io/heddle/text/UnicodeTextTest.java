package io.heddle.text;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class UnicodeTextTest {
  private static final String TEXT = "a\nBüro 東京\n";

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"})
  void marksAndLineEndsMakeNoDifference(Charset encoding) throws IOException {
    for (var end : List.of("\n", "\r\n", "\r")) {
      var saved = "\uFEFF" + TEXT.replace("\n", end);
      assertEquals(TEXT, UnicodeText.decode(saved.getBytes(encoding)));
      assertEquals(TEXT + TEXT, UnicodeText.decode((saved + saved).getBytes(encoding)));
    }
  }

  @Test
  void shortTextsAreRead() throws IOException {
    for (var text : List.of("", "a", "ü", TEXT)) {
      assertEquals(text, UnicodeText.decode(text.getBytes(StandardCharsets.UTF_8)));
    }
  }

  @ParameterizedTest
  @CsvSource({
    "ISO-8859-1, Über, line 10001 is not in UTF-8",
    "Shift_JIS, 東京, line 10001 is not in UTF-8",
    "UTF-16LE, b, line 1 has a zero byte",
    "UTF-16BE, b, line 1 has a zero byte"
  })
  void otherEncodingsAreRefused(Charset encoding, String last, String fault) throws IOException {
    var bytes = ("a\r\n".repeat(10_000) + last).getBytes(encoding);
    assertEquals(
        fault + "; save it as plain text in UTF-8",
        assertThrows(IOException.class, () -> UnicodeText.decode(bytes)).getMessage());
  }
}
