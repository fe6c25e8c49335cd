package io.heddle.compiler;

import static io.heddle.compiler.TestNetwork.bind;
import static io.heddle.compiler.TestNetwork.port;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.engine.Query;
import io.heddle.feature.gateway.Gateways.Drained;
import io.heddle.feature.gateway.LocalRouting.MacsOf;
import io.heddle.framework.pipeline.TunnelPeers;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.topology.Remotes.SpeaksOvn;
import io.heddle.framework.topology.Topology.AbilitiesOf;
import io.heddle.framework.topology.Topology.ChassisKey;
import io.heddle.framework.topology.Topology.ChassisName;
import io.heddle.model.Depth;
import io.heddle.model.Work;
import io.heddle.model.store.Edit;
import io.heddle.v1.Chassis;
import io.heddle.v1.ChassisPrivate;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.MacBinding;
import io.heddle.v1.Operation;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/**
 * The work for a change, counted in queries, depends on what the change affects and not on the size
 * of the network.
 */
class LocalityTest {
  private static List<Query<?>> addPort(TestNetwork world) {
    var ran = new ArrayList<Query<?>>();
    world.network().observe(ran::add);
    world.observe(port("new", "s0", "02:ff:00:00:00:01 10.99.0.1"), bind("new", "hv0", 30_000));
    world.network().observe(q -> {});
    return ran;
  }

  @Test
  void theCostOfAPortDoesNotGrowWithTheNetwork() {
    var small = addPort(TestNetwork.of(Depth.choose(4, 20), 50, 10));
    var large = addPort(TestNetwork.of(Depth.choose(12, 100), 50, 10));
    assertEquals(small.size(), large.size());
    assertTrue(small.size() < 30, () -> "one port ran " + small.size() + " queries: " + small);
  }

  /** The engine checks an answer without running its query, but that is work too. */
  @Test
  void aPortInALargeNetworkLeavesTheAnswersOfTheOthersUnchecked() {
    long each = (bytesOfAPort(1_050) - bytesOfAPort(50)) / 1_000;
    assertTrue(each < 12, each + " bytes for each other port");
  }

  private static long bytesOfAPort(int others) {
    var world = new TestNetwork();
    var rows = new ArrayList<>(Tenants.cloud(3));
    rows.addAll(Tenants.router(0));
    for (int n = 0; n < others; n++) {
      rows.add(port("p" + n, "s0", Tenants.mac(1, n) + " 10.1." + n / 200 + "." + n % 200));
      rows.add(bind("p" + n, "hv" + n % 2, 1 + n));
    }
    world.observe(rows.toArray(Operation[]::new));
    var work = new Work();
    long least = Long.MAX_VALUE;
    for (int n = 0; n < 5; n++) {
      world.observe(port("new" + n, "s0", Tenants.mac(2, n) + " 10.2.0." + n));
      var binding = bind("new" + n, "hv2", 1 + n);
      var unused = work.of(() -> world.observe(binding));
      least = Math.min(least, work.take());
    }
    return least;
  }

  @Test
  void aChangeToOnePortRunsNoQueryOfAnother() {
    var world = TestNetwork.of(4, 5, 2);
    var port = world.uuid(LogicalSwitchPort.class, "s0-p0");
    var others = new HashSet<>(world.snapshot().rows(LogicalSwitchPort.class).keySet());
    others.remove(port);
    var ran = new ArrayList<Query<?>>();
    world.network().observe(ran::add);
    world.commit(
        Edit.update(
            port,
            LogicalSwitchPort.newBuilder().addAddresses("02:aa:00:00:00:01 10.77.0.1").build(),
            "addresses"));
    assertTrue(ran.size() > 3, "the change ran hardly anything");
    for (var query : ran) {
      others.forEach(
          other -> assertTrue(!query.toString().contains(other.toString()), query::toString));
    }
  }

  /** OpenStack sets port security for every port. */
  @Test
  void portSecurityIsFewFlowsOnOneChassisAndRunsNoQueryOfAnotherPort() {
    var world = TestNetwork.of(4, 5, 2);
    var port = world.uuid(LogicalSwitchPort.class, "s0-p0");
    var others = new HashSet<>(world.snapshot().rows(LogicalSwitchPort.class).keySet());
    others.remove(port);
    for (var other : others) {
      secure(world, other, "02:00:00:00:00:01 10.0.0.1");
    }
    var ran = new ArrayList<Query<?>>();
    world.network().observe(ran::add);
    int before = flows(world);
    secure(world, port, "02:00:00:00:00:00 10.0.0.9");
    assertEquals(9, flows(world) - before);
    var step = secure(world, port, "02:00:00:00:00:00 10.0.0.9 fd00::9");
    assertEquals(18, flows(world) - before);
    var host = new Layer.Host(world.uuid(Chassis.class, "hv0"));
    assertEquals(Set.of(host), step.units().keySet());
    assertTrue(ran.size() > 3, "the changes ran hardly anything");
    for (var query : ran) {
      others.forEach(
          other -> assertTrue(!query.toString().contains(other.toString()), query::toString));
    }
  }

  private static Network.Step secure(TestNetwork world, UUID port, String security) {
    var row = LogicalSwitchPort.newBuilder().addPortSecurity(security).build();
    return world.commit(Edit.update(port, row, "port_security"));
  }

  private static int flows(TestNetwork world) {
    return world
        .network()
        .plan(world.uuid(Chassis.class, "hv0"))
        .mapToInt(unit -> unit.flows().size())
        .sum();
  }

  @Test
  void aRequestedChassisRunsNoQueryOfAnotherPort() {
    var world = TestNetwork.of(4, 5, 2);
    world.observe(bind("s0-p0", "hv1", 20_000));
    var port = world.uuid(LogicalSwitchPort.class, "s0-p0");
    var others = new HashSet<>(world.snapshot().rows(LogicalSwitchPort.class).keySet());
    others.remove(port);
    for (var chassis : List.of("hv0", "hv1", "hv0,hv1", "")) {
      var ran = new ArrayList<Query<?>>();
      world.network().observe(ran::add);
      var options = LogicalSwitchPort.newBuilder().putOptions("requested-chassis", chassis).build();
      var step = world.commit(Edit.update(port, options, "options"));
      assertTrue(!step.units().isEmpty(), "it moves by \"" + chassis + "\"");
      for (var query : ran) {
        others.forEach(
            other -> assertTrue(!query.toString().contains(other.toString()), query::toString));
      }
    }
  }

  @Test
  void allocatedAddressesRunNoQueryOfAnotherPort() {
    var world = TestNetwork.of(2, 5, 2);
    var subnet = LogicalSwitch.newBuilder().putOtherConfig("subnet", "10.200.0.0/16").build();
    world.commit(
        Edit.update(world.uuid(LogicalSwitch.class, "s0"), subnet, "other_config"),
        port("d0", "s0", "dynamic"));
    world.observe(bind("d0", "hv0", 20_000));
    var others = world.snapshot().rows(LogicalSwitchPort.class).keySet();
    var ran = new ArrayList<Query<?>>();
    world.network().observe(ran::add);
    var step = world.observe(port("d1", "s0", "dynamic"), bind("d1", "hv1", 20_000));
    int units = step.units().values().stream().mapToInt(Network.UnitChanges::size).sum();
    assertTrue(units >= 3, "an ARP answer, a known address and a place at least");
    for (var query : ran) {
      others.forEach(
          other -> assertTrue(!query.toString().contains(other.toString()), query::toString));
    }
  }

  private static Operation binding(String ip, String mac) {
    return Edit.put(MacBinding.newBuilder().setLogicalPort("r-s0").setIp(ip).setMac(mac).build());
  }

  /**
   * Ports with a rejected address do not add to the cost, because problems only report their
   * number.
   */
  @Test
  void theCostOfADuplicateAddressIsConstant() {
    assertEquals(rival(20), rival(200));
  }

  private static int rival(int ports) {
    var world = TestNetwork.of(1, 1, 1);
    for (int i = 0; i < ports; i++) {
      world.commit(port("r" + i, "s0", "02:aa:00:00:00:01 10.77.0.1"));
    }
    var ran = new ArrayList<Query<?>>();
    world.network().observe(ran::add);
    world.commit(port("last", "s0", "02:aa:00:00:00:01 10.77.0.1"));
    assertTrue(world.network().problems().size() < 30, "few are named");
    assertTrue(
        world.network().problems().stream().anyMatch(p -> p.message().contains("more ports")),
        "the others are counted");
    return ran.size();
  }

  @Test
  void aLearnedBindingRunsNoQueryOfAPort() {
    var world = TestNetwork.of(4, 5, 2);
    var ports = world.snapshot().rows(LogicalSwitchPort.class).keySet();
    world.commit(Edit.put(LogicalRouter.newBuilder().setName("r").build()));
    for (var name : List.of("s0", "s1")) {
      world.commit(
          Edit.put(
              LogicalRouterPort.newBuilder()
                  .setName("r-" + name)
                  .setLogicalRouter("r")
                  .setMac("0e:00:00:00:00:0" + name.charAt(1))
                  .addNetworks("172.16." + name.charAt(1) + ".1/24")
                  .build()),
          Edit.put(
              LogicalSwitchPort.newBuilder()
                  .setName(name + "-r")
                  .setLogicalSwitch(name)
                  .setType("router")
                  .addAddresses("router")
                  .putOptions("router-port", "r-" + name)
                  .build()));
    }
    world.observe(binding("172.16.0.10", "0c:00:00:00:00:10"));
    var ran = new ArrayList<Query<?>>();
    world.network().observe(ran::add);
    var step = world.observe(binding("172.16.0.11", "0c:00:00:00:00:11"));
    int units = step.units().values().stream().mapToInt(Network.UnitChanges::size).sum();
    assertEquals(1, units);
    assertTrue(ran.size() <= 2, () -> "one binding ran " + ran.size() + " queries: " + ran);
    for (var query : ran) {
      ports.forEach(
          port -> assertTrue(!query.toString().contains(port.toString()), query::toString));
    }
  }

  @Test
  void changesOfUnusedFieldsStopAtTheFirstQuery() {
    var world = TestNetwork.of(4, 5, 2);
    var port = world.uuid(LogicalSwitchPort.class, "s0-p0");
    var ran = new ArrayList<Query<?>>();
    world.network().observe(ran::add);
    var step =
        world.observe(
            Edit.update(
                port,
                LogicalSwitchPort.newBuilder().putExternalIds("a", "b").build(),
                "external_ids"));
    assertTrue(step.units().isEmpty() && step.placements().isEmpty());
    assertTrue(ran.size() <= 5, () -> "ran " + ran);
  }

  @Test
  void anUnrelatedSwitchRunsOnlyQueriesAboutItsRow() {
    var world = TestNetwork.of(4, 5, 2);
    var ran = new ArrayList<Query<?>>();
    world.network().observe(ran::add);
    world.commit(TestNetwork.logicalSwitch("lonely"));
    var uuid = world.uuid(LogicalSwitch.class, "lonely").toString();
    assertTrue(ran.stream().allMatch(query -> query.toString().contains(uuid)), ran::toString);
    assertTrue(ran.size() <= 8, ran::toString);
  }

  private static Operation[] link(String one, String other) {
    return new Operation[] {end(one, other), end(other, one)};
  }

  private static Operation end(String here, String there) {
    return Edit.put(
        LogicalSwitchPort.newBuilder()
            .setName(here + "-" + there)
            .setLogicalSwitch(here)
            .setType("switch")
            .setPeer(there + "-" + here)
            .build());
  }

  /**
   * Checks that the change runs no query about existing ports, and returns the number of queries.
   */
  private static int besides(TestNetwork world, Operation... operations) {
    var others = world.snapshot().rows(LogicalSwitchPort.class).keySet();
    var ran = new ArrayList<Query<?>>();
    world.network().observe(ran::add);
    world.observe(operations);
    world.network().observe(q -> {});
    for (var query : ran) {
      others.forEach(
          other -> assertTrue(!query.toString().contains(other.toString()), query::toString));
    }
    return ran.size();
  }

  @Test
  void aLinkRunsNoQueryOfThePortsOfItsSwitches() {
    int few = besides(TestNetwork.of(4, 5, 2), link("s0", "s1"));
    int many = besides(TestNetwork.of(Depth.choose(5, 20), 50, 2), link("s0", "s1"));
    assertEquals(few, many);
  }

  @Test
  void aPortOfALinkedSwitchDoesNotAffectOthers() {
    var added = new Operation[] {port("new", "s0", "02:ff:00:00:00:01"), bind("new", "hv0", 9_000)};
    int alone = besides(TestNetwork.of(4, 5, 2), added);
    var linked = TestNetwork.of(4, 5, 2);
    linked.commit(link("s0", "s1"));
    linked.commit(link("s1", "s2"));
    assertEquals(alone, besides(linked, added));
  }

  private static int addChassis(int chassis) {
    var world = TestNetwork.of(10, 5, chassis);
    var ran = new ArrayList<Query<?>>();
    world.network().observe(ran::add);
    var step = world.commit(Edit.observation(TestNetwork.chassis("new", chassis, "geneve")));
    assertEquals(1 + 3, step.placements().size(), "only the three hubs get a new peer");
    assertTrue(ran.size() < 45, () -> "one chassis ran " + ran.size() + " queries: " + ran);
    return ran.size();
  }

  @Test
  void aNewChassisDoesNotAffectOthers() {
    assertEquals(addChassis(5), addChassis(50));
  }

  /** Heddle stores these columns for other clients and does not compile them. */
  @Test
  void columnsForOtherClientsAreNotCompiled() {
    var world = TestNetwork.of(10, 5, 5);
    var chassis = world.uuid(Chassis.class, "hv0");
    var ran = new ArrayList<Query<?>>();
    world.network().observe(ran::add);
    var told = Chassis.newBuilder().putOtherConfig("ovn-cms-options", "enable-chassis-as-gw");
    var number = ChassisPrivate.newBuilder().setChassis("hv0").setNbCfg(1);
    var step =
        world.observe(Edit.update(chassis, told.build(), "other_config"), Edit.put(number.build()));
    assertTrue(step.units().isEmpty() && step.placements().isEmpty());
    assertEquals(
        Set.of(
            new ChassisKey(chassis),
            new ChassisName(chassis),
            new AbilitiesOf(chassis),
            new MacsOf(chassis),
            new Drained(chassis),
            new TunnelPeers.ZonesOf(chassis),
            new SpeaksOvn(chassis)),
        Set.copyOf(ran),
        "what reads the row and nothing else");
  }
}
