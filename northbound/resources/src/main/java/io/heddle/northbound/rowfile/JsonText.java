package io.heddle.northbound.rowfile;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import io.heddle.northbound.rowfile.FileValue.Mapping;
import io.heddle.northbound.rowfile.FileValue.Scalar;
import io.heddle.northbound.rowfile.FileValue.Sequence;
import io.heddle.northbound.rowfile.FileValue.Style;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;

/**
 * Reads JSON as programs and users write it. Accepts several documents in a row (JSON Lines),
 * comments and trailing commas.
 */
final class JsonText {
  private static final JsonFactory FACTORY =
      JsonFactory.builder()
          .enable(JsonReadFeature.ALLOW_JAVA_COMMENTS)
          .enable(JsonReadFeature.ALLOW_YAML_COMMENTS)
          .enable(JsonReadFeature.ALLOW_TRAILING_COMMA)
          .enable(JsonReadFeature.ALLOW_UNESCAPED_CONTROL_CHARS)
          .enable(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS)
          .streamReadConstraints(
              StreamReadConstraints.builder()
                  .maxStringLength(RowFile.LENGTH)
                  .maxNumberLength(RowFile.LENGTH)
                  .maxNameLength(RowFile.LENGTH)
                  .build())
          .build();

  private JsonText() {}

  static void read(String text, ValueBuilder into) throws SyntaxException {
    try (var parser = FACTORY.createParser(text)) {
      for (var token = parser.nextToken(); token != null; token = parser.nextToken()) {
        report(token, parser, into);
      }
    } catch (JsonProcessingException e) {
      int line = e.getLocation().getLineNr();
      if (e.getOriginalMessage().startsWith("Unexpected end-of-input")) {
        throw new SyntaxException.InAnyFormat(
            line,
            "the file ends too early; the bracket in line " + into.unclosed() + " is not closed");
      }
      throw new SyntaxException(line, inWords(e, into));
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
  }

  private static void report(JsonToken token, JsonParser parser, ValueBuilder into)
      throws IOException, SyntaxException {
    int line = parser.currentTokenLocation().getLineNr();
    switch (token) {
      case START_OBJECT -> into.begin(new Mapping(line), Optional.empty());
      case START_ARRAY -> into.begin(new Sequence(line), Optional.empty());
      case END_OBJECT, END_ARRAY -> into.end();
      default -> into.scalar(new Scalar(parser.getText(), style(token), line), Optional.empty());
    }
  }

  private static Style style(JsonToken token) {
    return switch (token) {
      case FIELD_NAME, VALUE_STRING -> Style.QUOTED;
      case VALUE_NULL -> Style.ABSENT;
      default -> Style.PLAIN;
    };
  }

  /**
   * Removes technical details from messages such as "Unexpected character (':' (code 58)): was
   * expecting ...".
   */
  private static String inWords(JsonProcessingException fault, ValueBuilder before) {
    var words =
        fault
            .getOriginalMessage()
            .replaceAll(" \\(code \\d+[^)]*\\)", "")
            .replaceAll("\\s*(at )?\\[Source: [^\\]]*]", "")
            .replaceAll("\\s*\\(JSON String.*", "");
    return before.unclosed() == 0 && !before.documents().isEmpty()
        ? words + "; put several rows in [ ]"
        : words;
  }
}
