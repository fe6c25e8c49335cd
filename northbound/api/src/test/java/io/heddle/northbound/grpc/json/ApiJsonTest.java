package io.heddle.northbound.grpc.json;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Message;
import io.heddle.model.Work;
import io.heddle.v1.Transaction;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** A body with too many values is refused before it is parsed. */
class ApiJsonTest {
  private static String operations(int count) {
    return "{\"operations\": [" + "{},".repeat(count - 1) + "{}]}";
  }

  private static Message parse(String text, int bytes) throws IOException {
    return ApiJson.parse(text, Transaction.getDefaultInstance(), bytes);
  }

  private static IOException refusal(String text, int bytes) {
    // Loads the classes.
    assertThrows(IOException.class, () -> parse("[", bytes));
    var work = new Work();
    var refusal = work.of(() -> assertThrows(IOException.class, () -> parse(text, bytes)));
    long allocated = work.take();
    assertTrue(allocated < text.length(), allocated + " bytes");
    return refusal;
  }

  @Test
  void aListThatIsTooLongIsNamed() {
    assertEquals(
        "$.operations[250000] is beyond the limit of 250000 for a list",
        refusal(operations(1_000_000), 4 << 20).getMessage());
  }

  @Test
  void elementsThatCannotFitIntoAMessageAreNotParsed() throws IOException {
    assertInstanceOf(ApiJson.TooLarge.class, refusal(operations(200_000), 100_000));
    assertEquals(100, parse(operations(50), 100).getSerializedSize());
  }
}
