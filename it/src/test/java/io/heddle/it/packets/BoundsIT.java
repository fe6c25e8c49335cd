package io.heddle.it.packets;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.compiler.LargeNetworks;
import io.heddle.feature.l2.Floods;
import io.heddle.feature.limits.RouterPaths;
import io.heddle.framework.packet.Packet;
import io.heddle.model.net.TunnelPort;
import io.heddle.model.net.TunnelType;
import io.heddle.model.net.WatchPort;
import io.heddle.model.store.Edit;
import io.heddle.openflow.wire.ListenException;
import io.heddle.v1.Acl;
import io.heddle.v1.Operation;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Networks just within the limits of Open vSwitch work there and need as many look-ups as the
 * tracer predicts. Networks beyond the limits have a problem.
 */
class BoundsIT {
  private static final Packet BROADCAST = Packet.parse("eth 0a:77 > broadcast");
  private static final Packet TO_UNKNOWN =
      Packet.parse("eth 0a:77 > 0a:88 ip 10.0.0.1 > 10.0.0.2 udp 1 > 2");
  private static final String TO_B =
      "eth 0a:01 > 0e:00:00:00:03:e8 ip 10.1.0.10 > 10.2.0.10 ttl 255 udp 1 > 2";
  private static final Packet PING =
      Packet.parse("eth 0a:01 > 0e:00:00:00:03:e8 ip 10.1.0.10 > 10.1.0.1 icmp echo");
  private static final Map<Integer, String> ENDS = Map.of(1, "a", 2, "b");

  private static SwitchPool pool;

  @BeforeAll
  static void start() throws IOException {
    pool = new SwitchPool(1);
  }

  @AfterAll
  static void stop() throws IOException {
    pool.close();
  }

  private static void sameCost(SingleSwitchNetwork at, int ofport, Packet packet) {
    var explained = at.explain(ofport, packet);
    var effort = at.trace(ofport, packet).hops().get(0).effort();
    assertEquals(effort.lookUps(), explained.lookUps(), explained::text);
  }

  @Test
  @Tag("long")
  void fiveHundredPortsAndThreeHundredRoutersInOneSwitch() throws ListenException {
    var rows = LargeNetworks.crowd(1, 500);
    rows.addAll(LargeNetworks.routersIn("s", 300));
    var ports = IntStream.range(0, 500).boxed().collect(Collectors.toMap(p -> p + 1, p -> "p" + p));
    try (var at = new SingleSwitchNetwork(pool, rows, ports)) {
      assertEquals(List.of(), List.copyOf(at.problems()));
      sameCost(at, 1, BROADCAST);
      var reached = at.send("p0", BROADCAST);
      assertEquals(499, reached.size());
      assertTrue(reached.values().stream().allMatch(List.of(BROADCAST)::equals));
    }
  }

  @Test
  void theLargestFloodWithoutBatches() throws ListenException {
    var rows = LargeNetworks.crowd(Floods.TUNNEL_BATCH, Floods.PORTS);
    try (var at = new SingleSwitchNetwork(pool, rows, Map.of(1, "p0"))) {
      sameCost(at, 1, BROADCAST);
      sameCost(at, 1, TO_UNKNOWN);
    }
  }

  /** Only some ports exist on the switch, and dummy ports stand in for some of the tunnels. */
  @Test
  @Tag("long")
  void theLargestFloodThroughRulesIsCutAtTheLimits() throws ListenException {
    var rows = LargeNetworks.crowd(Floods.CHASSIS + 1, Floods.PORTS + 1);
    var rule = Acl.newBuilder().addSwitches("s").setDirection("to-lport").setMatch("udp");
    rows.add(Edit.put(rule.setAction("allow-related").build()));
    var ports = new HashMap<Integer, String>();
    for (int n : List.of(1, 2, 500, Floods.PORTS, Floods.PORTS + 1)) {
      ports.put(n, "p" + n);
    }
    for (int key : List.of(2, 500, Floods.CHASSIS, Floods.CHASSIS + 1)) {
      ports.put(TunnelPort.ofport(key, TunnelType.GENEVE), "to" + key);
    }
    try (var at = new SingleSwitchNetwork(pool, List.of(), rows, ports)) {
      assertEquals(2, at.problems().size(), () -> at.problems().toString());
      for (var packet : List.of(BROADCAST, TO_UNKNOWN)) {
        var expected = new HashMap<String, List<Packet>>();
        List.of("p2", "p500", "p" + Floods.PORTS, "to2", "to500", "to" + Floods.CHASSIS)
            .forEach(port -> expected.put(port, List.of(packet)));
        assertEquals(expected, at.send("p1", packet));
      }
    }
  }

  /** The gateway's own BFD session is its clock, as on real hosts. */
  @Test
  @Tag("long")
  void aGatewayAnnouncesMoreRoutersThanOnePassHasLookUpsFor() throws Exception {
    int routers = 600;
    var rows = new ArrayList<>(LargeNetworks.sharedPorts(routers));
    try (var at = new SingleSwitchNetwork(pool, List.of(), rows, Map.of(1, "wire"))) {
      var patch =
          "-- add-port br-int %1$s -- set Interface %1$s type=patch options:peer=%2$s ofport_request=%3$d ";
      var clock =
          patch.formatted("packets", "session", WatchPort.packets(1))
              + patch.formatted("session", "packets", WatchPort.session(1))
              + "bfd:enable=true bfd:min_rx=200 bfd:min_tx=200";
      at.host().configure(clock.split(" ", -1));
      long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
      // Each router has a second MAC address.
      int addresses = 2 * routers;
      var sources = new HashSet<String>();
      while (sources.size() < addresses && System.nanoTime() < deadline) {
        TimeUnit.MILLISECONDS.sleep(50);
        at.host()
            .sent()
            .getOrDefault("wire", List.of())
            .forEach(frame -> sources.add(frame.hex().substring(12, 24)));
      }
      assertEquals(addresses, sources.size());
      TimeUnit.SECONDS.sleep(1);
      at.host().sent();
      long begun = System.nanoTime();
      TimeUnit.SECONDS.sleep(3);
      int rounds = at.host().sent().getOrDefault("wire", List.of()).size() / addresses;
      long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - begun);
      assertTrue(rounds >= 1 && rounds <= seconds + 3, rounds + " rounds in " + seconds + " s");
    }
  }

  @Test
  void theLongestWayThroughRouters() throws ListenException {
    for (boolean linked : List.of(true, false)) {
      var rows = LargeNetworks.chain(RouterPaths.STEPS, linked);
      try (var at = new SingleSwitchNetwork(pool, rows, ENDS)) {
        assertEquals(List.of(), List.copyOf(at.problems()));
        var packet = Packet.parse(TO_B);
        sameCost(at, 1, packet);
        assertEquals(Set.of("b"), at.send("a", packet).keySet());
        assertEquals(1, at.trace(1, packet).deliveries().size());
      }
    }
  }

  @Test
  void oneRouterMoreLosesThePacketAndNoOther() throws ListenException {
    lost(LargeNetworks.chain(RouterPaths.STEPS + 1, true), 1);
    lost(LargeNetworks.chain(RouterPaths.STEPS + 1, false), 1);
  }

  @Test
  void aLoopOfRoutersLosesThePacketAndNoOther() throws ListenException {
    var rows = new ArrayList<>(LargeNetworks.chain(3, false));
    rows.add(LargeNetworks.loop(3));
    lost(rows, 0);
  }

  private static void lost(List<Operation> rows, int problems) throws ListenException {
    try (var at = new SingleSwitchNetwork(pool, rows, ENDS)) {
      assertEquals(problems, at.problems().size(), () -> at.problems().toString());
      var packet = Packet.parse(TO_B);
      assertEquals(Map.of(), at.send("a", packet));
      assertEquals(List.of(), at.trace(1, packet).deliveries());
      assertTrue(at.explain(1, packet).text().contains("over max translation depth"));
      assertEquals(Set.of("a"), at.send("a", PING).keySet());
    }
  }
}
