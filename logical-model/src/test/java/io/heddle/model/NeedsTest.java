package io.heddle.model;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.opentest4j.TestAbortedException;

class NeedsTest {
  @Test
  void aLackSkipsTheTestUnlessAllTestsMustRun() {
    var skipped =
        assertThrows(TestAbortedException.class, () -> Needs.that(false, "root", Map.of()));
    assertEquals("needs root", skipped.getMessage());
    var all = Map.of("SKIP_NO_TESTS", "1");
    assertThrows(AssertionError.class, () -> Needs.that(false, "root", all));
    assertDoesNotThrow(() -> Needs.that(true, "root", all));
  }

  @Test
  void aProgramIsFoundOrNamed() {
    assertTrue(assertDoesNotThrow(() -> Needs.program("sh")).endsWith("/sh"));
    var missing = assertThrows(Throwable.class, () -> Needs.program("heddle-missing"));
    assertTrue(missing.getMessage().startsWith("needs the program heddle-missing"));
  }
}
