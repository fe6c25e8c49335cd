package io.heddle.feature.fabric;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.analysis.trace.LearnedState;
import io.heddle.analysis.trace.Tracer;
import io.heddle.compiler.Network;
import io.heddle.feature.Features;
import io.heddle.framework.pipeline.TunnelPeers;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.punt.Injection;
import io.heddle.model.MemoryStore;
import io.heddle.model.host.TunnelPorts;
import io.heddle.packets.Installation;
import io.heddle.packets.TestScene;
import io.heddle.v1.Chassis;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Hosts have tunnel flows only for their peers. The hosts h1 to h3 are hubs. */
class TunnelPeersTest {
  private static final String FRAME = "eth 0a:0a > 0a:0b ip 10.0.0.1 > 10.0.0.2 udp 1 > 2";

  private final Set<String> perHost = new HashSet<>();
  private final TestScene scene =
      new TestScene(
          new MemoryStore(),
          TestScene.Witness.NOBODY,
          new Installation(host -> !perHost.contains(host)));
  private int hosts;

  private void start(int count) {
    add(count);
    scene.perform("switch s");
  }

  private void add(int count) {
    for (int i = 0; i < count; i++) {
      hosts++;
      scene.perform("host h" + hosts + " geneve 192.0.2." + hosts);
    }
  }

  private UUID host(int number) {
    return scene.snapshot().index(Chassis.class, "name", "h" + number).iterator().next();
  }

  /** The numbers of the hosts whose flows a further host changes. */
  private List<Integer> changedByNewHost() {
    var before = scene.network().hashes().chassis();
    add(1);
    var after = scene.network().hashes().chassis();
    return IntStream.range(1, hosts)
        .filter(h -> !before.get(host(h)).equals(after.get(host(h))))
        .boxed()
        .toList();
  }

  /** Whether a probe returns; checks that the controller expects the same. */
  private boolean probe(int from, int to) {
    int key = scene.snapshot().get(Chassis.class, host(to)).orElseThrow().getChassisKey();
    boolean returned = returns(from, TunnelProbes.to(key, TunnelProbes.SHORT, 0));
    assertEquals(returned, returns(from, TunnelProbes.to(key, 4711, 9000, 1)), "by one path");
    assertTrue(returns(from, TunnelProbes.echo(key, 1)));
    assertEquals(returned, scene.network().arePeers(host(from), host(to)), from + " to " + to);
    return returned;
  }

  private boolean returns(int from, Injection probe) {
    var trace =
        Tracer.trace(
            scene.fabric(),
            LearnedState.NOTHING,
            host(from),
            probe.table(),
            probe.registers(),
            probe.packet());
    return !trace.handovers().isEmpty();
  }

  @Test
  void aNewHostWithoutPortsChangesOnlyTheHubs() {
    start(6);
    scene.perform("row LogicalRouter name=r");
    scene.perform(
        "row LogicalRouterPort name=out logical_router=r mac=0e:01 networks=10.0.0.254/24");
    scene.perform("row GatewayChassis name=g router_ports=out chassis_name=h5");
    assertEquals(List.of(1, 2, 3, 5), changedByNewHost());
    add(30);
    IntStream.range(1, hosts).forEach(h -> scene.perform("port p" + h + " on s at h" + h));
    assertEquals(List.of(1, 2, 3, 5), changedByNewHost());
    assertTrue(probe(hosts, 1) && probe(5, hosts));
    assertFalse(probe(hosts, 4));
  }

  @ParameterizedTest
  @EnumSource(TunnelPorts.class)
  void hostsArePeersWhileTheyShareANetwork(TunnelPorts ports) {
    if (ports == TunnelPorts.PER_HOST) {
      perHost.addAll(List.of("h1", "h2", "h3", "h4"));
    }
    start(4);
    add(2);
    scene.perform("port a on s at h4 addresses 0a:0a");
    assertFalse(probe(4, 5));
    scene.perform("port b on s at h5 addresses 0a:0b");
    assertTrue(probe(4, 5));
    assertEquals(List.of("h5 b: " + FRAME), scene.perform("send a " + FRAME));
    scene.perform("move b to h6");
    assertEquals(List.of("h6 b: " + FRAME), scene.perform("send a " + FRAME));
    assertFalse(probe(4, 5) || probe(5, 6));
  }

  /** ovn-controller(8): a tunnel needs a common zone, or no zone at both ends. */
  @ParameterizedTest
  @EnumSource(TunnelPorts.class)
  void tunnelsStayWithinTransportZones(TunnelPorts ports) {
    var zones = List.of("east", "west", "", "east", "west", "east,west", "");
    if (ports == TunnelPorts.PER_HOST) {
      IntStream.rangeClosed(1, zones.size()).forEach(h -> perHost.add("h" + h));
    }
    start(zones.size());
    for (int h = 1; h <= hosts; h++) {
      scene.perform("port p" + h + " on s at h" + h + " addresses 0a:0" + h);
      scene.perform("set Chassis h" + h + " other_config.ovn-transport-zones=" + zones.get(h - 1));
    }
    var tunnels = Set.of(14, 16, 25, 26, 37, 46, 56);
    for (int from = 1; from <= hosts; from++) {
      for (int to = from + 1; to <= hosts; to++) {
        boolean expected = tunnels.contains(10 * from + to);
        assertEquals(expected, probe(from, to), from + " to " + to);
        assertEquals(
            expected,
            scene
                .perform("send p" + to + " eth 0a:0" + to + " > 0a:0" + from)
                .get(0)
                .startsWith("h"));
      }
    }
    assertEquals(List.of(), scene.perform("problems"));
    assertEquals(Network.of(Features.ALL, scene.snapshot()).hashes(), scene.network().hashes());
  }

  @Test
  void theHostsOfALargeNetworkShareOneLayer() {
    start(TunnelPeers.SMALL_DOMAIN + 6);
    scene.perform("switch small");
    scene.perform("port a on small at h4");
    scene.perform("port b on small at h6");
    IntStream.rangeClosed(6, hosts).forEach(h -> scene.perform("port p" + h + " on s at h" + h));
    assertEquals(
        1, scene.network().layers(host(7)).stream().filter(Layer.Peer.class::isInstance).count());
    assertTrue(probe(6, hosts) && probe(4, 6) && probe(1, 7));
    // h4 has the flows to send there, but h7 drops packets from its address.
    assertFalse(probe(4, 7));
    assertEquals(List.of(1, 2, 3), changedByNewHost());
    scene.perform("unbind p8");
    assertTrue(probe(6, 7) && probe(4, 6));
    assertFalse(probe(7, 8));
    assertEquals(Network.of(Features.ALL, scene.snapshot()).hashes(), scene.network().hashes());
  }

  @Test
  void theSinkOfAMirrorGetsCopiesFromOtherNetworks() {
    start(5);
    scene.perform("switch other");
    scene.perform("port a on s at h4 addresses 0a:0a");
    scene.perform("port sink on other at h5");
    scene.perform("row Mirror name=m type=lport filter=both sink=sink");
    scene.perform("set LogicalSwitchPort a mirror_rules=m");
    assertTrue(scene.perform("send a " + FRAME).contains("h5 sink: " + FRAME));
  }

  @Test
  void hostsWhoseTunnelsGetTrialsAreHubs() {
    start(6);
    scene.perform("set Chassis h4 other_config.datapath-type=netdev");
    scene.perform("row SharedTunnel chassis=h5 encapsulation=vxlan:4789 use=prepared");
    assertTrue(probe(4, 6) && probe(5, 6));
  }
}
