package io.heddle.feature.multicast;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.feature.multicast.GroupMessage.Query;
import io.heddle.v1.LogicalSwitch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class QueryFramesTest {
  @Test
  void asksByBothProtocols() {
    var row =
        LogicalSwitch.newBuilder()
            .putOtherConfig("mcast_eth_src", "00:00:5e:00:53:f1")
            .putOtherConfig("mcast_ip4_src", "192.0.2.1")
            .putOtherConfig("mcast_ip6_src", "fe80::1")
            .putOtherConfig("mcast_query_max_response", "10")
            .build();
    var settings =
        Snooping.of(
            row,
            fault -> {
              throw new AssertionError(fault);
            });
    var frames = QueryFrames.of(settings.queries().orElseThrow());
    var igmp = (Query) GroupMessage.of(frames.get(0)).orElseThrow();
    assertEquals("IGMP 192.0.2.1 224.0.0.1", text(igmp));
    var mld = (Query) GroupMessage.of(frames.get(1)).orElseThrow();
    assertEquals("MLD fe80::1 ff02::1", text(mld));
    // Response times of 100 tenths of a second and of 10,000 milliseconds; the next query in 150 s.
    assertEquals(
        "01005e000001"
            + "00005e0053f1"
            + "0800"
            + "46c00024"
            + "00000000"
            + "01028211"
            + "c0000201"
            + "e0000001"
            + "94040000"
            + "1164ec19"
            + "00000000"
            + "02820000",
        frames.get(0).hex());
    assertEquals(
        "333300000001"
            + "00005e0053f1"
            + "86dd"
            + "60000000"
            + "00240001"
            + "fe800000000000000000000000000001"
            + "ff020000000000000000000000000001"
            + "3a00050200000100"
            + "82005691"
            + "27100000"
            + "0".repeat(32)
            + "02820000",
        frames.get(1).hex());
  }

  private static String text(Query query) {
    return query.protocol() + " " + query.from().toString() + " " + query.to().toString();
  }

  @ParameterizedTest
  @CsvSource({"1, 1", "127, 127", "128, 0x80", "150, 0x82", "1000, 0xaf", "3600, 0xcc"})
  void encodesIntervals(int seconds, String code) {
    assertEquals(Integer.decode(code), QueryFrames.encoded(seconds));
  }
}
