package io.heddle.feature.neighbour;

import static org.junit.jupiter.api.Assertions.assertEquals;

import inet.ipaddr.IPAddressString;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Punt;
import io.heddle.framework.packet.Packet;
import io.heddle.framework.punt.PuntedPacket;
import io.heddle.model.net.Address;
import io.heddle.model.net.Prefix;
import io.heddle.v1.LogicalRouter;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Requests to neighbours, their replies, and the maximum age of entries. */
class NeighbourFramesTest {
  private static final long OWN = 0x0e_0000_0000_01L;
  private static final long MAC = 0x0c_0000_0000_99L;

  private static Address ip(String text) {
    return Address.ip(new IPAddressString(text).getAddress().getBytes());
  }

  private static String question(String target, String source, Optional<Long> mac) {
    var from = ip(source);
    return NeighbourFrames.question(ip(target), OWN, from, mac).toString();
  }

  @Test
  void questions() {
    assertEquals(
        Packet.parse("eth 0e:01 > broadcast arp request who-has 10.0.0.99 tell 10.0.0.1")
            .toString(),
        question("10.0.0.99", "10.0.0.1", Optional.empty()));
    assertEquals(
        Packet.parse("eth 0e:01 > 0c:99 arp request who-has 10.0.0.99 tell 10.0.0.1").toString(),
        question("10.0.0.99", "10.0.0.1", Optional.of(MAC)));
    assertEquals(
        Packet.parse(
                "eth 0e:01 > 33:33:ff:12:34:99 ip6 fd00::1 > ff02::1:ff12:3499 hops 255"
                    + " icmp solicit fd00::12:3499")
            .toString(),
        question("fd00::12:3499", "fd00::1", Optional.empty()));
    assertEquals(
        Packet.parse("eth 0e:01 > 0c:99 ip6 fd00::1 > fd00::99 hops 255 icmp solicit fd00::99")
            .toString(),
        question("fd00::99", "fd00::1", Optional.of(MAC)));
  }

  private static Optional<NeighbourFrames.Binding> said(Punt why, String packet) {
    return NeighbourFrames.binding(
        new PuntedPacket(new Action.Punt(why), Packet.parse(packet), Map.of()));
  }

  @Test
  void answers() {
    var arp = Punt.NEIGHBOUR_HEARD_ARP;
    var nd = Punt.NEIGHBOUR_HEARD_ND;
    assertEquals(
        Optional.of(new NeighbourFrames.Binding(ip("10.0.0.99"), MAC)),
        said(arp, "eth 0c:99 > 0e:01 arp reply 10.0.0.99 is-at 0c:99 to 10.0.0.1"));
    assertEquals(
        Optional.empty(),
        said(arp, "eth 0c:99 > 0e:01 arp reply 10.0.0.99 is-at 0d:99 to 10.0.0.1"));
    assertEquals(
        Optional.of(new NeighbourFrames.Binding(ip("10.0.0.99"), 0x0afe_0a00_0063L)),
        said(
            arp,
            "eth 0a:fe:0a:00:00:63 > 0e:01 arp reply 10.0.0.99 is-at 0a:fe:0a:00:00:63 to 10.0.0.1"));
    assertEquals(
        Optional.of(new NeighbourFrames.Binding(ip("fd00::99"), MAC)),
        said(nd, "eth 0c:99 > 0e:01 ip6 fd00::99 > fd00::1 hops 255 icmp advertise fd00::99"));
    assertEquals(
        Optional.empty(),
        said(nd, "eth 0c:99 > 0e:01 ip6 fd00::99 > fd00::1 hops 254 icmp advertise fd00::99"));
  }

  @Test
  void announcements() {
    var arp = Punt.NEIGHBOUR_ANNOUNCED_ARP;
    var nd = Punt.NEIGHBOUR_ANNOUNCED_ND;
    var ipv4 = Optional.of(new NeighbourFrames.Binding(ip("10.0.0.99"), MAC));
    var ipv6 = Optional.of(new NeighbourFrames.Binding(ip("fd00::99"), MAC));
    assertEquals(
        ipv4,
        said(arp, "eth 0a:01 > broadcast arp request who-has 10.0.0.99 tell 10.0.0.99 sha 0c:99"));
    var advertisement =
        "eth 0c:99 > 33:33:00:00:00:01 ip6 fe80::1 > ff02::1 icmp advertise fd00::99";
    assertEquals(ipv6, said(nd, advertisement + " flags 0x20"));
    assertEquals(ipv6, said(nd, advertisement + " flags 0 bare"));
    var question =
        "eth 0c:99 > 33:33:ff:00:00:01 ip6 fd00::99 > ff02::1:ff00:1 icmp solicit fd00::1";
    assertEquals(ipv6, said(nd, question));
    assertEquals(Optional.empty(), said(nd, question + " bare"));
    assertEquals(Optional.empty(), said(nd, question.replace("icmp", "hops 254 icmp")));
  }

  private static Optional<Duration> age(String option, String ip) {
    var router = LogicalRouter.newBuilder().putOptions("mac_binding_age_threshold", option).build();
    return MaximumAges.of(router, ip(ip));
  }

  @Test
  void ages() {
    var ten = Optional.of(Duration.ofSeconds(10));
    assertEquals(ten, age("10", "10.0.0.1"));
    assertEquals(Optional.empty(), age("0", "10.0.0.1"));
    assertEquals(Optional.of(NeighbourLimits.DEFAULT_AGE), age("soon", "10.0.0.1"));
    assertEquals(
        Optional.of(NeighbourLimits.DEFAULT_AGE),
        MaximumAges.of(LogicalRouter.getDefaultInstance(), Prefix.of("10.0.0.1").address()));
    var several = "10.0.0.0/8:5;10.0.0.0/24:10;fd00::/64:0;20";
    assertEquals(ten, age(several, "10.0.0.1"));
    assertEquals(Optional.of(Duration.ofSeconds(5)), age(several, "10.1.0.1"));
    assertEquals(Optional.empty(), age(several, "fd00::1"));
    assertEquals(Optional.of(Duration.ofSeconds(20)), age(several, "fd01::1"));
  }
}
