package io.heddle.feature.delegation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.feature.dhcp.Message6;
import io.heddle.framework.flow.Punt;
import io.heddle.framework.packet.Datagram;
import io.heddle.framework.punt.Injection;
import io.heddle.framework.punt.PacketInDispatcher;
import io.heddle.framework.punt.RoutedHost;
import io.heddle.model.activity.LossyTunnels;
import io.heddle.model.cluster.MemberMessenger;
import io.heddle.model.cluster.Ownership;
import io.heddle.model.problem.Problems;
import io.heddle.model.store.Edit;
import io.heddle.runtime.Scheduler;
import io.heddle.runtime.VirtualTime;
import io.heddle.v1.GatewayChassis;
import io.heddle.v1.LogicalRouterPort;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;

/** Uses a real store and a real clock. The test acts as the gateway's switch and as the server. */
class PrefixRequestsTest {
  private final VirtualTime time = new VirtualTime(1);
  private final Scheduler scheduler = time.process();
  private final RoutedHost host = new RoutedHost();
  private final BlockingQueue<Injection> injected = new LinkedBlockingQueue<>();

  private PacketInDispatcher member() {
    var member =
        new PacketInDispatcher(
            new PrefixDelegation().packetIns(),
            host.store(),
            new Problems(),
            new LossyTunnels(),
            MemberMessenger.NONE,
            s -> Ownership.sole("m1", 1),
            scheduler);
    member.connected(host.chassis(), injected::add);
    return member;
  }

  private UUID port(String name) {
    return host.store().snapshot().index(LogicalRouterPort.class, "name", name).iterator().next();
  }

  private List<String> prefixes() {
    return host.store()
        .snapshot()
        .get(LogicalRouterPort.class, port("inner"))
        .orElseThrow()
        .getIpv6PrefixList();
  }

  /** Waits for a message of this type, and answers it with the prefix. */
  private Message6 serve(int type, PacketInDispatcher member) {
    while (true) {
      time.eventually("a packet is sent", () -> !injected.isEmpty());
      var sent = injected.remove();
      var text = sent.packet().toString();
      assertTrue(
          text.startsWith(
                  "eth 0e:00:00:00:00:01 > 33:33:00:01:00:02 ip6 fe80::c00:ff:fe00:1 > ff02::1:2")
              && text.contains("udp 546 > 547"),
          text);
      var request = Datagram.of(sent.packet()).orElseThrow();
      var message = Message6.read(request.payload()).orElseThrow();
      if (message.type() == type) {
        var answer =
            new Datagram(
                request.fromMac(),
                request.fromMac(),
                request.from(),
                request.from(),
                547,
                546,
                Server.answer(message, Server.TIMES + Server.PREFIX).bytes());
        host.heardByRouter(
            member, Punt.PREFIX_DELEGATION, answer.packet().toString(), injected::add);
        return message;
      }
    }
  }

  @Test
  void writesThePrefixAndAsksForItAgainAfterARestart() throws Exception {
    var uplink = LogicalRouterPort.newBuilder().putOptions("prefix_delegation", "true").build();
    host.commit(
        Edit.update(port("r1-s1"), uplink, "options"),
        Edit.put(
            GatewayChassis.newBuilder()
                .setName("g")
                .setChassisName("hv1")
                .addRouterPorts("r1-s1")
                .build()),
        Edit.put(
            LogicalRouterPort.newBuilder()
                .setName("inner")
                .setLogicalRouter("r1")
                .setMac("0e:00:00:00:00:02")
                .addNetworks("10.0.1.1/24")
                .putOptions("prefix", "true")
                .build()));
    Message6 first;
    try (var member = member()) {
      serve(Message6.SOLICIT, member);
      first = serve(Message6.REQUEST, member);
      time.eventually("the prefix", () -> prefixes().equals(List.of("2001:db8:77::/64")));
    }
    injected.clear();
    try (var member = member()) {
      var again = serve(Message6.SOLICIT, member);
      for (int code : List.of(Message6.CLIENT_ID, Message6.PREFIXES)) {
        assertEquals(Server.option(code, first), Server.option(code, again));
      }
      assertTrue(Server.option(Message6.PREFIXES, again).contains("4020010db80077"));
    }
  }
}
