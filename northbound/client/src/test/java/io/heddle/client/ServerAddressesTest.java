package io.heddle.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ServerAddressesTest {
  @ParameterizedTest
  @CsvSource({
    "localhost, localhost:50051",
    "ctl.example.org:7000, ctl.example.org:7000",
    "192.0.2.1, 192.0.2.1:50051",
    "::1, [::1]:50051",
    "2001:db8::7, [2001:db8::7]:50051",
    "::ffff:192.0.2.1, [::ffff:192.0.2.1]:50051",
    "[::1], [::1]:50051",
    "[::1]:7000, [::1]:7000",
    "dns:///ctl:7000, dns:///ctl:7000",
    "unix:/run/heddle, unix:/run/heddle"
  })
  void addressWithoutPortGetsTheDefault(String typed, String target) {
    assertEquals(List.of(target), ServerAddresses.parse(typed));
  }

  @Test
  void addressesAreSeparatedByCommas() {
    assertEquals(List.of("a:50051", "[::1]:50051", "b:1"), ServerAddresses.parse("a, ::1 ,b:1,"));
  }

  @ParameterizedTest
  @CsvSource({
    "'', there is no address",
    "' , ', there is no address",
    "ctl:, the port of \"ctl:\"",
    "ctl:http, the port of \"ctl:http\"",
    "ctl:65536, the port of \"ctl:65536\"",
    "tcp:127.0.0.1:50051, without \"tcp:\"",
    "http://ctl:50051, without \"http://\"",
    "a b, \"a b\" is not HOST:PORT"
  })
  void invalidAddressIsReported(String typed, String fault) {
    var refused = assertThrows(IllegalArgumentException.class, () -> ServerAddresses.parse(typed));
    assertTrue(refused.getMessage().contains(fault), refused.getMessage());
  }
}
