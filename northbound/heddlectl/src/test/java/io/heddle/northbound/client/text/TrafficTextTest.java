package io.heddle.northbound.client.text;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TrafficTextTest {
  @ParameterizedTest
  @CsvSource({
    "0, 0 B",
    "999, 999 B",
    "1000, 1 kB",
    "60500, 60.5 kB",
    "999600, 1 MB",
    "30000000000, 30 GB"
  })
  void amountsHaveThreeDigits(long bytes, String text) {
    assertEquals(text, TrafficText.metric(bytes, "B"));
  }
}
