package io.heddle.feature.multicast;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.feature.multicast.GroupMessage.Query;
import io.heddle.feature.multicast.GroupMessage.Report;
import io.heddle.framework.packet.Packet;
import java.util.Arrays;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GroupMessageTest {
  private static final String IGMP =
      "eth 0a:01 > 01:00:5e:00:00:16 ip 10.0.0.1 > 224.0.0.22 ttl 1 proto 2 data ";
  private static final String MLD =
      "eth 0a:01 > 33:33:00:00:00:16 ip6 fe80::1 > ff02::16 hops 1 icmp type ";

  private static String read(String packet) {
    return GroupMessage.of(Packet.parse(packet)).map(GroupMessageTest::text).orElse("");
  }

  private static String text(GroupMessage message) {
    if (message instanceof Query query) {
      return query.protocol() + " ? " + query.from().toString() + " " + query.to().toString();
    }
    return ((Report) message)
        .changes().stream()
            .map(change -> (change.member() ? "+" : "-") + change.group().toString())
            .collect(Collectors.joining(" ", message.protocol() + " ", ""));
  }

  @ParameterizedTest
  @CsvSource({
    "12000000ef010101, IGMPv1 +239.1.1.1",
    "16000000ef010101, IGMPv2 +239.1.1.1",
    "17000000ef010101, IGMPv2 -239.1.1.1",
    "1164000000000000, IGMP ? 10.0.0.1 224.0.0.22",
    // To exclude no source is to join; to include none is to leave.
    "2200000000000002 04000000ef010101 03000000ef010102, IGMPv3 +239.1.1.1 -239.1.1.2",
    "2200000000000002 02000000ef010101 01000000ef010102, IGMPv3 +239.1.1.1 -239.1.1.2",
    // Records with sources and with additional data.
    "2200000000000002 01010001ef0101010a00000200000000 05000001ef0101020a000002,"
        + " IGMPv3 +239.1.1.1 +239.1.1.2",
    // A host no longer wants a source, which may have been its last one.
    "2200000000000001 06000001ef0101010a000002, 'IGMPv3 '",
    // Unknown types of message and of record, and a record that is cut off.
    "2300000000000000, ''",
    "2200000000000001 07000000ef010101, 'IGMPv3 '",
    "2200000000000002 04000000ef010101 04000000ef01, IGMPv3 +239.1.1.1",
    "160000, ''",
  })
  void readsIgmp(String message, String expected) {
    assertEquals(expected, read(IGMP + message.replace(" ", "")));
  }

  @ParameterizedTest
  @CsvSource({
    "131 data 00000000 ff150000000000000000000000000001, MLDv1 +ff15::1",
    "132 data 00000000 ff150000000000000000000000000001, MLDv1 -ff15::1",
    "130 data 00000000 00000000000000000000000000000000, MLD ? fe80::1 ff02::16",
    "143 data 00000002 04000000 ff150000000000000000000000000001"
        + " 03000000 ff150000000000000000000000000002, MLDv2 +ff15::1 -ff15::2",
    "143 data 00000001 05000001 ff150000000000000000000000000001"
        + " fd000000000000000000000000000001, MLDv2 +ff15::1",
    "131 data 00000000 ff15, ''",
    "128 data 00000000 ff150000000000000000000000000001, ''",
  })
  void readsMld(String message, String expected) {
    var words = message.split(" data ", -1);
    assertEquals(expected, read(MLD + words[0] + " data " + words[1].replace(" ", "")));
  }

  @Test
  void refusesOtherPackets() {
    assertEquals("", read("eth 0a:01 > 0a:02 ip 10.0.0.1 > 10.0.0.2 udp 1 > 2"));
    assertEquals("", read("eth 0a:01 > 0a:02"));
    var damaged = Packet.parse(IGMP + "16000000ef010101").bytes();
    damaged[damaged.length - 1]++;
    assertTrue(GroupMessage.of(Packet.of(damaged)).isEmpty());
  }

  @Test
  void readsMessagesCutOffAnywhere() {
    var whole =
        Packet.parse(IGMP + "2200000000000002" + "01010001ef0101010a00000200000000".repeat(2));
    for (int length = Packet.SHORTEST; length < whole.length(); length++) {
      GroupMessage.of(Packet.corrected(Arrays.copyOf(whole.bytes(), length)));
    }
  }
}
