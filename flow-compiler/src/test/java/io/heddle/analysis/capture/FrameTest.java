package io.heddle.analysis.capture;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.heddle.framework.packet.Packet;
import io.heddle.v1.CapturedPacket;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FrameTest {
  private static Frame frame(String text) {
    return new Frame(Packet.parse("eth 0a:01 > 0a:02 " + text).bytes());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ip 10.0.0.1 > 10.0.0.2 tcp 4000 > 80 zeros 9 | 54 | 10.0.0.1:4000 > 10.0.0.2:80 tcp [S]
          ip6 fd00::1 > fd00::2 udp 4000 > 53 zeros 9  | 62 | [fd00::1]:4000 > [fd00::2]:53 udp
          vlan 7 ip 10.0.0.1 > 10.0.0.2 udp 1 > 2 zeros 9 | 46 | 10.0.0.1:1 > 10.0.0.2:2 udp
          ip 10.0.0.1 > 10.0.0.2 proto 47 zeros 30     | 34 | 10.0.0.1 > 10.0.0.2 protocol 47
          arp request who-has 10.0.0.2 tell 10.0.0.1   | 42 | arp: 10.0.0.1 asks for 10.0.0.2
          """)
  void headersEndBeforeTheUsersData(String packet, int headers, String text) {
    assertEquals(headers, frame(packet).headers());
    assertEquals(text, frame(packet).text());
  }

  @Test
  void theKeySurvivesRoutersAndNatButTellsPacketsApart() {
    long sent = frame("ip 10.0.0.1 > 10.0.0.2 udp 4000 > 53 data 01").key();
    assertEquals(sent, frame("ip 192.0.2.1 > 10.9.9.9 ttl 3 udp 1024 > 5353 data 01").key());
    assertNotEquals(sent, frame("ip 10.0.0.1 > 10.0.0.2 udp 4000 > 53 data 02").key());
  }

  /** A VM chooses the bytes, and the member that shows a frame has only its headers. */
  @Test
  void damagedFramesAreReadAlikeWithoutTheirPayload() {
    var random = new Random(1);
    var packets =
        List.of(
            "ip 10.0.0.1 > 10.0.0.2 tcp 4000 > 80 zeros 9",
            "ip 10.0.0.1 > 10.0.0.2 icmp echo",
            "ip6 fd00::1 > fd00::2 udp 4000 > 53 zeros 30",
            "arp request who-has 10.0.0.2 tell 10.0.0.1");
    for (int i = 0; i < 100_000; i++) {
      var bytes = Packet.parse("eth 0a:01 > 0a:02 " + packets.get(i % packets.size())).bytes();
      for (int flips = random.nextInt(4); flips > 0; flips--) {
        bytes[12 + random.nextInt(bytes.length - 12)] =
            (byte) random.nextInt(random.nextBoolean() ? 64 : 256);
      }
      bytes =
          Arrays.copyOf(
              bytes,
              Math.max(Packet.SHORTEST, bytes.length - random.nextInt(3) * random.nextInt(20)));
      var whole = new Frame(bytes);
      assertTrue(whole.travels() || whole.key() == 0);
      var kept =
          CapturedPacket.newBuilder()
              .setLength(bytes.length)
              .setFrame(ByteString.copyFrom(bytes, 0, whole.headers()));
      assertEquals(whole.text(), Frame.of(kept.build()).text(), HexFormat.of().formatHex(bytes));
    }
  }
}
