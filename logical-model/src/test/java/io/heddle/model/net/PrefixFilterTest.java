package io.heddle.model.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.v1.Format;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Entries match as those of FRR's prefix lists do. */
class PrefixFilterTest {
  @ParameterizedTest
  @CsvSource({
    "'', 10.0.0.0/8, true",
    "10.0.0.0/8, 10.0.0.0/8, true",
    "10.0.0.0/8, 10.1.0.0/16, false",
    "permit 10.0.0.0/8 le 16, 10.1.0.0/16, true",
    "10.0.0.0/8 le 16, 10.1.0.0/17, false",
    "10.0.0.0/8 ge 24, 10.1.0.1, true",
    "10.0.0.0/8 ge 24, 10.0.0.0/8, false",
    "0.0.0.0/0 le 32, ::/0, false",
    "2001:db8:0:0:8000::/65 le 128, 2001:db8::8000:0:0:1, true",
    "2001:db8:0:0:8000::/65 le 128, 2001:db8::1, false",
    "deny 10.1.0.0/16 le 32, 10.2.0.0/16, true",
    "10.0.0.0/8 le 32;deny 10.1.0.0/16 le 32, 10.1.2.0/24, false"
  })
  void routesPass(String entries, String route, boolean passes) {
    var filter = PrefixFilter.of(List.of(entries.split(";", -1)));
    assertEquals(passes, filter.passes(Prefix.parseNetwork(route).orElseThrow()));
  }

  @ParameterizedTest
  @CsvSource({
    "PREFIX_FILTER, 10.0.0.0/8 le 7",
    "PREFIX_FILTER, 10.0.0.0/8 le 33",
    "PREFIX_FILTER, 10.0.0.0/8 ge 24 le 16",
    "PREFIX_FILTER, allow 10.0.0.0/8",
    "PREFIX_FILTER, deny",
    "COMMUNITY, 65536:1",
    "COMMUNITY, 4294967296:1:1",
    "COMMUNITY, 65000"
  })
  void mistakesAreRefused(Format format, String text) {
    assertTrue(Formats.fault(format, text).isPresent());
  }
}
