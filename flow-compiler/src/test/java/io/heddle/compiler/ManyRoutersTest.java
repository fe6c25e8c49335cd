package io.heddle.compiler;

import static java.util.stream.Collectors.toMap;
import static java.util.stream.Collectors.toSet;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.analysis.trace.Failures;
import io.heddle.analysis.trace.LearnedState;
import io.heddle.analysis.trace.TracedNetwork;
import io.heddle.analysis.trace.Tracer;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.flow.Table;
import io.heddle.framework.packet.Packet;
import io.heddle.model.Depth;
import io.heddle.model.gateway.WatchTimers;
import io.heddle.model.net.WatchPort;
import io.heddle.model.store.Edit;
import io.heddle.v1.Chassis;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Operation;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** More routers on one provider network than one pass of Open vSwitch has room for. */
public class ManyRoutersTest {
  private final TestNetwork world = new TestNetwork();

  protected int routers() {
    return Depth.choose(320, 600);
  }

  private void commit(List<Operation> rows) {
    var changes = world.commitOnly(Edit.observation(rows));
    world.network().update(world.snapshot(), changes);
  }

  private UUID host(String name) {
    return world.uuid(Chassis.class, name);
  }

  private Set<Flow> flows(String host) {
    return world.network().plan(host(host)).flatMap(u -> u.flows().stream()).collect(toSet());
  }

  private TracedNetwork fabric(Failures failures) {
    return TracedNetwork.of(world.snapshot(), at -> world.network().plan(at).toList(), failures);
  }

  private static String source(Packet frame) {
    return frame.hex().substring(12, 24);
  }

  @Test
  public void onlyGatewaysPayForThemAndTheStandbyAnnouncesThemAllInTime() {
    commit(withVm(LargeNetworks.sharedPorts(1)));
    var alone = flows("hv2");
    var more = LargeNetworks.sharedPorts(routers());
    more.removeAll(LargeNetworks.sharedPorts(1));
    commit(more);
    assertEquals(alone, flows("hv2"));
    assertEquals(List.of(), world.network().problems());

    var failed = new Failures(Set.of("hv0"), Set.of(), Set.of(), Set.of(), Set.of(), Set.of());
    var tick = Packet.parse("eth 02:01 > 02:02 ip 192.0.2.1 > 192.0.2.2 udp 3784 > 3784");
    var trace =
        Tracer.trace(fabric(failed), LearnedState.NOTHING, host("hv1"), WatchPort.packets(2), tick);
    var announced = trace.deliveries().stream().filter(frame -> frame.ofport() == 1);
    long sources = announced.map(frame -> source(frame.packet())).distinct().count();
    assertEquals(2L * routers(), sources, "both MAC addresses of each router");

    var pace =
        flows("hv1").stream()
            .filter(flow -> flow.table() == Table.ANNOUNCE)
            .flatMap(flow -> flow.police().stream())
            .findAny()
            .orElseThrow();
    var timers = WatchTimers.DEFAULT;
    long noticed = (long) timers.multiplier() * timers.minTx();
    assertTrue(noticed + 1_000 / pace.rate() + timers.minTx() < 2_000, "milliseconds");
  }

  /** Adds a VM on hv2 behind the first router. */
  private static List<Operation> withVm(List<Operation> rows) {
    rows.addAll(TestNetwork.chassis("hv2", 2, "geneve"));
    rows.add(TestNetwork.logicalSwitch("inside"));
    rows.add(TestNetwork.port("vm", "inside", "0a:00:00:00:00:01 10.1.0.10"));
    rows.add(TestNetwork.bind("vm", "hv2", 1));
    rows.addAll(LargeNetworks.attached("x0", "inside", "10.1.0.1/24", 0xffff));
    return rows;
  }

  /** The host hv0 has the routers' addresses in the VLAN, so hv1 sends from its own. */
  @Test
  public void eachRouterInAVlanHasAnAddressOnAHostThatReceiversRestore() {
    var rows = LargeNetworks.provider(routers());
    for (int c = 0; c < 2; c++) {
      rows.add(TestNetwork.port("vm" + c, "s", "0a:00:00:00:00:0" + c));
      rows.add(TestNetwork.bind("vm" + c, "hv" + c, 2));
    }
    commit(rows);
    var fabric = fabric(Failures.NONE);
    var sources = new HashSet<String>();
    for (int r = 0; r < routers(); r += r < 100 ? 1 : 49) {
      var routed = routedBy(r);
      var sent = sent(fabric, routed);
      assertTrue(sources.add(source(sent)) && !sent.equals(routed), sent::toString);
      assertEquals(List.of(routed), received(fabric, sent));
    }
    var senders = flows("hv1").stream().filter(flow -> flow.table() == Table.PHYSICAL_IN);
    assertTrue(senders.count() < 30, "a host's addresses cost other hosts two flows");
  }

  /** Deleting a router renumbers the newer ones, and hosts do not change at the same moment. */
  @Test
  public void hostsThatDisagreeAboutTheNumbersOfRoutersLoseNoPacket() {
    var rows = LargeNetworks.provider(3);
    rows.add(TestNetwork.port("vm0", "s", "0a:00:00:00:00:00"));
    rows.add(TestNetwork.bind("vm0", "hv0", 2));
    rows.add(TestNetwork.port("vm1", "s", "0a:00:00:00:00:01"));
    rows.add(TestNetwork.bind("vm1", "hv1", 2));
    commit(rows);
    var before = frozen();
    commit(
        List.of(
            Edit.delete(LogicalSwitchPort.class, "s-x0"), Edit.delete(LogicalRouter.class, "x0")));
    var after = frozen();
    for (int r = 1; r < 3; r++) {
      var routed = routedBy(r);
      for (var hosts : List.of(List.of(before, after), List.of(after, before))) {
        var received = received(hosts.get(1), sent(hosts.get(0), routed));
        assertEquals(
            List.of(withoutSource(routed)),
            received.stream().map(ManyRoutersTest::withoutSource).toList());
      }
    }
  }

  /** The present plans of both hosts, which later commits do not change. */
  private TracedNetwork frozen() {
    var plans =
        Stream.of(host("hv0"), host("hv1"))
            .collect(toMap(at -> at, at -> world.network().plan(at).toList()));
    return TracedNetwork.of(world.snapshot(), plans::get, Failures.NONE);
  }

  private static String withoutSource(Packet frame) {
    return frame.hex().substring(0, 12) + frame.hex().substring(24);
  }

  private static Packet routedBy(int router) {
    var mac = "0e:00:00:00:%02x:%02x".formatted(router >> 8, router & 255);
    return Packet.parse("eth " + mac + " > 0a:00:00:00:00:00 ip 10.1.0.1 > 10.9.99.1 udp 1 > 2");
  }

  /** A routed packet as hv1 sends it into the VLAN. */
  private Packet sent(TracedNetwork fabric, Packet routed) {
    var vlan = world.snapshot().get(LogicalSwitch.class, world.uuid(LogicalSwitch.class, "s"));
    var registers = Map.of(Field.DATAPATH, Bits.of(vlan.orElseThrow().getTunnelKey()));
    var lookup = Table.first(Stage.LOOKUP);
    return Tracer.trace(fabric, LearnedState.NOTHING, host("hv1"), lookup, registers, routed)
        .deliveries()
        .get(0)
        .packet();
  }

  /** What hv0 delivers of a frame from the VLAN. */
  private List<Packet> received(TracedNetwork fabric, Packet frame) {
    return Tracer.trace(fabric, LearnedState.NOTHING, host("hv0"), 1, frame).deliveries().stream()
        .map(delivery -> delivery.packet())
        .toList();
  }
}
