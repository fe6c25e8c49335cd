package io.heddle.model.problem;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AdviceTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          no such set; create it; until then it drops all | no such set; until then it drops all | create it
          claimed twice; the newest is used; remove one | claimed twice; the newest is used | remove one
          is full; delete rows; or raise the limit | is full | delete rows; or raise the limit
          options: name is empty; set it | options: name is empty | set it
          has no MAC address, so give it one | has no MAC address | give it one
          is odd; correct it (also 4 other rows: a, b) | is odd (also 4 other rows: a, b) | correct it
          is late; the settings stay | is late; the settings stay | ''
          """)
  void theRemedyIsTheImperative(String message, String fault, String remedy) {
    assertEquals(new Advice(fault, remedy), new Problem("Acl", "a", message).advice());
  }
}
