package io.heddle.feature.multicast;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.analysis.trace.LearnedState;
import io.heddle.analysis.trace.Trace;
import io.heddle.analysis.trace.Tracer;
import io.heddle.framework.flow.Punt;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.packet.Packet;
import io.heddle.framework.punt.Injection;
import io.heddle.framework.punt.PacketInDispatcher;
import io.heddle.framework.punt.PuntedPacket;
import io.heddle.model.Depth;
import io.heddle.model.Eventually;
import io.heddle.model.MemoryStore;
import io.heddle.model.activity.LossyTunnels;
import io.heddle.model.cluster.MemberMessenger;
import io.heddle.model.cluster.Ownership;
import io.heddle.model.problem.Problems;
import io.heddle.packets.TestScene;
import io.heddle.runtime.Scheduler;
import io.heddle.runtime.VirtualTime;
import io.heddle.v1.Chassis;
import io.heddle.v1.IgmpGroup;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Many VMs of one host in a physical network, where the source is. Two VMs join its group. Hosts
 * that stop to report, because they hear each other or no queries, would lose it after some
 * minutes.
 */
class ProviderMulticastTest {
  private static final int VMS = Depth.choose(20, 300);
  private static final int LATE = VMS - 10;
  private static final String GROUP = "01:00:5e:7c:00:05 ip %s > 233.252.0.5 ";
  private static final String JOIN = "ttl 1 proto 2 data 16000000e9fc0005";
  private static final String LEAVE =
      "01:00:5e:00:00:02 ip %s > 224.0.0.2 ttl 1 proto 2 data 17000000e9fc0005";

  private final VirtualTime time = new VirtualTime(1);
  private final Scheduler scheduler = time.process();
  private final MemoryStore store = new MemoryStore();
  private final TestScene scene = new TestScene(store, TestScene.Witness.NOBODY);
  private final List<Injection> queries = new CopyOnWriteArrayList<>();

  private PacketInDispatcher member() {
    var member =
        new PacketInDispatcher(
            new MulticastSnooping().packetIns(),
            store,
            new Problems(),
            new LossyTunnels(),
            MemberMessenger.NONE,
            snapshot -> Ownership.sole("a", 1),
            scheduler);
    member.connected(chassis(), queries::add);
    return member;
  }

  private UUID chassis() {
    return scene.network().chassis().iterator().next();
  }

  private static String mac(int vm) {
    return "0a:00:00:00:%02x:%02x".formatted(vm >> 8, vm & 0xff);
  }

  private static String ip(int vm) {
    return "192.0.%d.%d".formatted(2 + (vm >> 8), vm & 0xff);
  }

  private static String join(int vm) {
    return "eth " + mac(vm) + " > " + GROUP.formatted(ip(vm)) + JOIN;
  }

  private static String leave(int vm) {
    return "eth " + mac(vm) + " > " + LEAVE.formatted(ip(vm));
  }

  /**
   * A VM joins or leaves the group.
   *
   * @param others the number of other VMs that its switch sends the message to
   */
  private void report(int vm, String message, int others, PacketInDispatcher member) {
    var packet = Packet.parse(message);
    // VMs have their OpenFlow ports in the order of their creation, after that of the network.
    var trace = Tracer.trace(scene.fabric(), LearnedState.NOTHING, chassis(), 2 + vm, packet);
    assertTrue(receivers(trace).contains("ln"));
    assertEquals(1 + others, receivers(trace).size());
    var copy = trace.handovers().get(0);
    assertEquals(Punt.MULTICAST_GROUPS, copy.why().reason());
    member.punted(
        chassis(), new PuntedPacket(copy.why(), copy.packet(), copy.registers()), queries::add);
  }

  @Test
  void theGatewayOfARouterLearnsTheGroupsOfMachines() {
    List.of(
            "host hv1 geneve 192.0.2.1",
            "host hv2 geneve 192.0.2.2",
            "switch s \"mcast_snoop=true\" \"mcast_query_interval=1\"",
            "port ln on s at hv1 addresses unknown",
            "set LogicalSwitchPort ln type=localnet options.network_name=phys",
            "bind ln at hv2",
            "port v on s at hv1 addresses 0c:01",
            "row LogicalRouter name=r options.chassis=hv2 options.mcast_relay=true",
            "row LogicalRouterPort name=r-s logical_router=r mac=0e:01 networks=192.0.2.254/24",
            "row LogicalSwitchPort name=s-r logical_switch=s type=router addresses=router options.router-port=r-s")
        .forEach(scene::perform);
    try (var member = member()) {
      fromNetwork("hv1", join(1).replace("e9fc0005", "e9fc0006"), member);
      fromNetwork("hv2", join(1), member);
      await(() -> groups().equals(List.of("233.252.0.5")));
      fromNetwork("hv2", leave(1), member);
      await(() -> groups().isEmpty());
      // The machines are asked, or their memberships would expire.
      member.connected(host("hv2"), queries::add);
      await(() -> queries.stream().anyMatch(query -> query.stage() == Stage.EGRESS));
    }
  }

  @Test
  void theNetworkGetsAGroupOnceAMachineHasJoinedIt() {
    List.of(
            "host hv1 geneve 192.0.2.1",
            "switch s mcast_snoop=true",
            "port ln on s at hv1 addresses unknown",
            "set LogicalSwitchPort ln type=localnet options.network_name=phys",
            "port v on s at hv1 addresses 0c:01")
        .forEach(scene::perform);
    var send = "send v eth 0c:01 > " + GROUP.formatted("192.0.2.200") + "udp 5000 > 5000";
    assertTrue(scene.perform(send).get(0).startsWith("dropped"));
    try (var member = member()) {
      fromNetwork("hv1", join(1), member);
      await(() -> !groups().isEmpty());
      assertTrue(scene.perform(send).get(0).startsWith("hv1 ln:"));
    }
  }

  @Test
  void theNetworkGetsReportsOnceAMachineHasAskedForThem() {
    List.of(
            "host hv1 geneve 192.0.2.1",
            "switch s mcast_snoop=true",
            "port ln on s at hv1 addresses unknown",
            "set LogicalSwitchPort ln type=localnet options.network_name=phys",
            "port v on s at hv1 addresses " + mac(1))
        .forEach(scene::perform);
    assertFalse(arrives("send v " + join(1), "ln"));
    try (var member = member()) {
      fromNetwork(
          "hv1",
          "eth 0c:09 > 01:00:5e:00:00:01 ip 192.0.2.200 > 224.0.0.1 ttl 1 proto 2 data 1164000000000000",
          member);
      await(() -> groups().equals(List.of(Groups.QUERIERS)));
      assertTrue(arrives("send v " + join(1), "ln"));
    }
  }

  @Test
  void aLinkGetsAGroupWhileAVmBehindItReports() {
    List.of(
            "host hv1 geneve 192.0.2.1",
            "switch s mcast_snoop=true mcast_idle_timeout=15",
            "switch t",
            "port w on t at hv1 addresses " + mac(1),
            "port v on s at hv1 addresses 0c:01",
            "port s-t on s",
            "port t-s on t",
            "set LogicalSwitchPort s-t type=switch peer=t-s",
            "set LogicalSwitchPort t-s type=switch peer=s-t")
        .forEach(scene::perform);
    var send = "send v eth 0c:01 > " + GROUP.formatted("192.0.2.200") + "udp 5000 > 5000";
    assertFalse(arrives(send, "w"));
    try (var member = member()) {
      await(() -> queries.stream().anyMatch(query -> query.stage() == Stage.LINKS));
      var query =
          queries.stream().filter(one -> one.stage() == Stage.LINKS).findFirst().orElseThrow();
      var asked =
          Tracer.trace(
              scene.fabric(),
              LearnedState.NOTHING,
              chassis(),
              query.table(),
              query.registers(),
              query.packet());
      assertEquals(List.of("w"), receivers(asked));
      // The VM has the first OpenFlow port, as the network has in the other tests.
      fromNetwork("hv1", join(1), member);
      await(() -> !groups().isEmpty());
      assertTrue(arrives(send, "w"));
      await(() -> groups().isEmpty());
      assertFalse(arrives(send, "w"));
    }
  }

  private boolean arrives(String send, String port) {
    return scene.perform(send).stream().anyMatch(line -> line.startsWith("hv1 " + port + ":"));
  }

  private UUID host(String name) {
    return scene.snapshot().index(Chassis.class, "name", name).iterator().next();
  }

  private void fromNetwork(String host, String message, PacketInDispatcher member) {
    var copy =
        Tracer.trace(scene.fabric(), LearnedState.NOTHING, host(host), 1, Packet.parse(message))
            .handovers()
            .get(0);
    member.punted(
        host(host), new PuntedPacket(copy.why(), copy.packet(), copy.registers()), queries::add);
  }

  private List<String> groups() {
    return store.snapshot().rows(IgmpGroup.class).values().stream()
        .map(row -> row.as(IgmpGroup.class).getAddress())
        .toList();
  }

  private void await(BooleanSupplier condition) {
    assertTrue(time.runUntil(condition, Eventually.PATIENCE));
  }

  private static List<String> receivers(Trace trace) {
    return trace.deliveries().stream().map(delivery -> delivery.to().name()).toList();
  }

  private Set<String> hearSource() {
    return scene
        .perform("send ln at hv1 eth 0c:09 > " + GROUP.formatted("192.0.2.200") + "udp 5000 > 5000")
        .stream()
        .map(line -> line.split("[ :]", -1)[1])
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /**
   * @param reports whether VMs get the reports of others, as Neutron configures all its ports
   */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void membersStayMembersWithAnotherLeader(boolean reports) {
    List.of(
            "host hv1 geneve 192.0.2.1",
            "row LogicalSwitch name=s1 other_config.mcast_snoop=true other_config.mcast_querier=true"
                + " other_config.mcast_eth_src=00:00:5e:00:53:f1 other_config.mcast_ip4_src=192.0.2.1",
            "port ln on s1 at hv1 addresses unknown",
            "set LogicalSwitchPort ln type=localnet options.network_name=phys"
                + " options.mcast_flood_reports=true")
        .forEach(scene::perform);
    for (int i = 0; i < VMS; i++) {
      scene.perform("port v%d on s1 at hv1 addresses \"%s %s\"".formatted(i, mac(i), ip(i)));
      if (reports) {
        scene.perform("set LogicalSwitchPort v" + i + " options.mcast_flood_reports=true");
      }
    }
    int others = reports ? VMS - 1 : 0;
    assertEquals(Set.of("at"), hearSource(), "no VM hears the source");
    try (var member = member()) {
      report(7, join(7), others, member);
      report(LATE, join(LATE), others, member);
      time.becomes(2, () -> store.snapshot().rows(IgmpGroup.class).size());
      time.becomes(Set.of("v" + LATE, "v7"), this::hearSource);
      time.becomes(true, () -> !queries.isEmpty());
    }
    queries.clear();
    try (var other = member()) {
      report(7, join(7), others, other);
      time.becomes(Set.of("v" + LATE, "v7"), this::hearSource);
      time.becomes(true, () -> !queries.isEmpty());
      var query = queries.get(0);
      var asked =
          Tracer.trace(
              scene.fabric(),
              LearnedState.NOTHING,
              chassis(),
              query.table(),
              query.registers(),
              query.packet());
      assertEquals(VMS, receivers(asked).stream().distinct().count());
      assertEquals(VMS, receivers(asked).size());
      report(LATE, leave(LATE), others, other);
      time.becomes(Set.of("v7"), this::hearSource);
    }
  }
}
