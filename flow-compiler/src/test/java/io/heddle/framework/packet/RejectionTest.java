package io.heddle.framework.packet;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RejectionTest {
  private static final String IPV4 = "eth 0a:01 > 0a:02 ip 10.0.0.1 > 10.0.0.2 ";
  private static final String IPV6 = "eth 0a:01 > 0a:02 ip6 fd00::1 > fd00::2 ";
  private static final int SCTP_IPV4 = 14 + 20;

  private static Optional<Packet> answer(String packet) {
    return Rejection.of(Packet.parse(packet));
  }

  /** The types and codes are those of OVN. */
  @ParameterizedTest
  @CsvSource({
    "udp 5 > 6,  icmp type 3 code 3, icmp type 1 code 4",
    "icmp echo,  icmp type 3 code 1, icmp type 1 code 1",
    "proto 47,   icmp type 3 code 1, icmp type 1 code 1"
  })
  void answersWithAnError(String transport, String error, String error6) {
    var packet = answer(IPV4 + transport).orElseThrow().toString();
    assertTrue(packet.contains("ip 10.0.0.2 > 10.0.0.1 ") && packet.contains(error), packet);
    var packet6 = answer(IPV6 + transport).orElseThrow().toString();
    assertTrue(packet6.contains("ip6 fd00::2 > fd00::1 " + error6), packet6);
  }

  @ParameterizedTest
  @ValueSource(strings = {IPV4, IPV6})
  void resetsTcp(String ip) {
    var reset = answer(ip + "tcp 5 > 6").orElseThrow();
    assertEquals(0x14, reset.get(io.heddle.framework.flow.Field.TCP_FLAGS).orElseThrow().low());
  }

  /**
   * The ABORT has the tag that an INIT asks for (RFC 9260 section 8.4 (3)), else that of the packet
   * and the flag T (section 8.4 (8)).
   */
  @ParameterizedTest
  @CsvSource({
    "00000000, 0100001400000005000010000001000100000009, 00060005, 00000005, 06000004",
    "00000007, 0000001100000009000000000000000061000000, 00060005, 00000007, 06010004"
  })
  void abortsSctp(String tag, String chunk, String ports, String replyTag, String abort) {
    var packet = Packet.parse(IPV4 + "proto 132 data 00050006" + tag + "00000000" + chunk);
    var answer = Rejection.of(packet).orElseThrow().hex().substring(2 * SCTP_IPV4);
    assertEquals(ports + replyTag, answer.substring(0, 16));
    assertEquals(abort, answer.substring(24));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "tcp 5 > 6 flags 0x4",
        "tcp 5 > 6 flags 0x14",
        "frag 0x0010 proto 17 data 0001",
        "icmp type 3 code 1 data 00000000",
        "icmp type 11 data 00000000",
        "sctp 5 > 6",
        "sctp 5 > 6 data 06000004",
        "sctp 5 > 6 data 090000050000000006000004",
        "sctp 5 > 6 data 090000080000000006000004",
        "sctp 5 > 6 data 01000004"
      })
  void doesNotAnswer(String packet) {
    assertEquals(Optional.empty(), answer(IPV4 + packet));
  }

  @Test
  void doesNotAnswerSeveralHosts() {
    assertEquals(
        Optional.empty(), answer("eth 0a:01 > broadcast ip 10.0.0.1 > 10.0.0.9 udp 1 > 2"));
    assertEquals(
        Optional.empty(),
        answer("eth 0a:01 > 0a:02 ip 10.0.0.1 > 224.0.0.9 sctp 1 > 2 data 00000004"));
    assertEquals(Optional.empty(), answer("eth 0a:01 > 0a:02 ip6 fd00::1 > ff02::9 tcp 1 > 2"));
    assertEquals(
        Optional.empty(), answer("eth 0a:01 > 0a:02 arp request who-has 10.0.0.1 tell 10.0.0.2"));
  }
}
