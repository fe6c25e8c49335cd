package io.heddle.northbound.bgp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.MemoryStore;
import io.heddle.model.bgp.Attributes;
import io.heddle.model.bgp.Destination;
import io.heddle.model.bgp.EvpnCommunities;
import io.heddle.model.bgp.EvpnNlri;
import io.heddle.model.net.Address;
import io.heddle.model.net.AddressText;
import io.heddle.model.net.Prefix;
import io.heddle.model.state.Outcome;
import io.heddle.model.store.Edit;
import io.heddle.northbound.bgp.wire.Path;
import io.heddle.v1.Chassis;
import io.heddle.v1.Encap;
import io.heddle.v1.EvpnRoute;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Operation;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class EvpnRoutesTest {
  private static final UUID PEER = new UUID(1, 1);
  private static final long ROUTER_MAC = EvpnCommunities.routerMac(Address.mac(0x0c00_0000_0009L));
  private static final LearningRouter ROUTER =
      new LearningRouter(PEER, "", List.of(), Set.of(), Set.of("r-red"), Map.of());

  private final MemoryStore store = new MemoryStore();
  private final ReceivedRoutes received = new ReceivedRoutes();
  private EvpnRoutes routes = new EvpnRoutes(received, 3);

  @BeforeEach
  void fill() {
    store.subscribe((after, changes) -> changes.forEach(change -> routes.committed(change)));
    commit(
        Edit.put(vni("blue", 100).putOtherConfig("dynamic-routing-redistribute", "fdb").build()),
        Edit.put(vni("red", 5000).build()),
        Edit.put(
            LogicalSwitchPort.newBuilder()
                .setName("red-r")
                .setLogicalSwitch("red")
                .setType("router")
                .putOptions("router-port", "r-red")
                .build()),
        Edit.put(Chassis.newBuilder().setName("hv1").build()),
        Edit.put(
            Encap.newBuilder().setChassis("hv1").setType("geneve").setIp("192.0.2.1").build()));
    received.complete();
  }

  @Test
  void aSwitchTakesItsVniOfAnyAsUnlessItHasTargets() {
    receive(machine(1), "192.0.2.8", target("64512:100"), EvpnCommunities.mobility(3));
    receive(machine(2), "::ffff:192.0.2.9", target("4200000000:7"));
    assertEquals(List.of("blue 192.0.2.8 100 0c:00:00:00:00:01  3"), rows());
    commit(Edit.put(vni("blue", 100).putOtherConfig("evpn-route-targets", "4200000000:7").build()));
    assertEquals(List.of("blue 192.0.2.9 100 0c:00:00:00:00:02  0"), rows());
  }

  @Test
  void aTargetMayNameTheVniInAnyForm() {
    var targets = List.of("4200000001:100", "192.0.2.8:100", "65000:268435556");
    for (int i = 0; i < targets.size(); i++) {
      receive(machine(i), "192.0.2.8", target(targets.get(i)));
      assertEquals(i + 1, rows().size(), targets.get(i));
    }
  }

  @Test
  void theRowOfAVtepHasItsTagAndDerivedTarget() {
    receiveFloods(100, target("65000:268435556"));
    assertEquals(List.of("blue 192.0.2.8 100   0"), rows());
    var row = store.snapshot().rows(EvpnRoute.class).values().iterator().next().as(EvpnRoute.class);
    assertTrue(row.getTagged());
    assertEquals("65000:268435556", row.getDerivedTarget());
    assertEquals(List.of(), routes.problems(store.snapshot()));
  }

  @Test
  void aVtepWithTheVniButAnotherTargetIsAProblem() {
    receiveFloods(0, target("65000:7"));
    assertEquals(List.of(), rows());
    var problem = routes.problems(store.snapshot()).get(0);
    assertEquals("blue", problem.name());
    assertTrue(problem.message().contains("target:65000:7; add their target"), problem.message());
    commit(Edit.put(vni("blue", 100).putOtherConfig("evpn-route-targets", "65000:7").build()));
    assertEquals(1, rows().size());
    assertEquals(List.of(), routes.problems(store.snapshot()));
  }

  @Test
  void ignoresOwnAndUnusableRoutes() {
    long target = target("65000:100");
    receive(machine(1), "192.0.2.1", target);
    receive(machine(2), "224.0.0.1", target);
    // MPLS.
    receive(machine(3), "192.0.2.8", target, 0x030c_0000_0000_000aL);
    receive(machine(0x0100_0000_0000L), "192.0.2.8", target);
    receive(new EvpnNlri.Floods(1, 0, address("192.0.2.8")), "192.0.2.8", target);
    receive(network("10.1.0.0/16", false), "192.0.2.8", target("65000:5000"));
    receive(network("10.2.0.0/16", true), "192.0.2.8", target("65000:5000"), ROUTER_MAC);
    receive(network("10.3.0.0/16", false), "192.0.2.8", target, ROUTER_MAC);
    assertEquals(List.of(), rows());
    assertEquals(List.of(), networks());
  }

  @Test
  void networksShareTheRowOfTheirVtep() {
    var host =
        new EvpnNlri.Machine(
            1,
            0,
            Address.mac(0x0c00_0000_0001L),
            AddressText.address("10.0.0.7"),
            100,
            OptionalInt.of(5000));
    receive(host, "192.0.2.9", target("65000:100"), target("65000:5000"), ROUTER_MAC);
    receive(network("10.1.0.0/16", false), "192.0.2.9", target("65000:5000"), ROUTER_MAC);
    var router = "red 192.0.2.9 5000 0c:00:00:00:00:09 192.0.2.9 0";
    assertEquals(List.of("blue 192.0.2.9 100 0c:00:00:00:00:01 10.0.0.7 0", router), rows());
    assertEquals(List.of("10.0.0.7/32", "10.1.0.0/16"), networks());
    withdraw(host);
    assertEquals(List.of(router), rows());
    withdraw(network("10.1.0.0/16", false));
    assertEquals(List.of(), rows());
    assertEquals(List.of(), networks());
  }

  @Test
  void aRouteBeyondTheLimitWaitsForRoom() {
    for (int i = 1; i <= 4; i++) {
      receive(machine(i), "192.0.2.8", target("65000:100"));
      rows();
    }
    assertEquals(3, rows().size());
    assertEquals(1, routes.problems().size());
    withdraw(machine(1));
    assertTrue(rows().get(2).contains("0c:00:00:00:00:04"), rows()::toString);
    assertEquals(List.of(), routes.problems());
  }

  @Test
  void rowsOutlastARestartUntilThePeersHaveSentAll() {
    receive(machine(1), "192.0.2.8", target("65000:100"));
    var before = rows();
    var again = new ReceivedRoutes();
    routes = new EvpnRoutes(again, 3);
    assertEquals(before, rows());
    again.complete();
    routes.forget();
    assertEquals(List.of(), rows());
  }

  private static LogicalSwitch.Builder vni(String name, int vni) {
    return LogicalSwitch.newBuilder().setName(name).putOtherConfig("dynamic-routing-vni", "" + vni);
  }

  private static long target(String text) {
    return EvpnCommunities.target(text).orElseThrow();
  }

  private static Address address(String text) {
    return AddressText.address(text).orElseThrow();
  }

  private static EvpnNlri machine(long number) {
    return new EvpnNlri.Machine(
        1, 0, Address.mac(0x0c00_0000_0000L + number), Optional.empty(), 100, OptionalInt.empty());
  }

  private static EvpnNlri network(String prefix, boolean indirect) {
    return new EvpnNlri.Network(1, 0, Prefix.parseNetwork(prefix).orElseThrow(), 5000, indirect);
  }

  private void receive(EvpnNlri route, String nextHop, Long... communities) {
    receive(route, Attributes.via(address(nextHop)).withExtendedCommunities(List.of(communities)));
  }

  private void receiveFloods(long tag, long target) {
    var vtep = address("192.0.2.8");
    receive(
        new EvpnNlri.Floods(1, tag, vtep),
        Attributes.via(vtep)
            .withExtendedCommunities(List.of(target))
            .withTunnel(new Attributes.PmsiTunnel(EvpnNlri.Floods.INGRESS_REPLICATION, 100, vtep)));
  }

  private void receive(EvpnNlri route, Attributes attributes) {
    var path = Path.internal(attributes, 100);
    received.put(Destination.of("", route), new ReceivedRoutes.Received(PEER, 0, route, path));
    routes.changed(Set.of(Destination.of("", route)));
  }

  private void withdraw(EvpnNlri route) {
    received.remove(Destination.of("", route), PEER, 0);
    routes.changed(Set.of(Destination.of("", route)));
  }

  private void commit(Operation... operations) {
    var outcome = store.commit(Edit.observation(operations)).join();
    assertTrue(outcome instanceof Outcome.Committed, outcome::toString);
  }

  private List<String> networks() {
    return routes.networks(ROUTER).map(Prefix::toString).sorted().toList();
  }

  /** Writes all rows that are due, and returns those of the store. */
  private List<String> rows() {
    do {
      routes.follow(store);
      var edits = routes.edits(store.snapshot());
      if (!edits.isEmpty()) {
        commit(edits.toArray(Operation[]::new));
      }
    } while (routes.isBusy());
    var snapshot = store.snapshot();
    return snapshot.rows(EvpnRoute.class).values().stream()
        .map(row -> row.as(EvpnRoute.class))
        .map(
            row ->
                "%s %s %d %s %s %d"
                    .formatted(
                        snapshot
                            .row(LogicalSwitch.class, UUID.fromString(row.getLogicalSwitch()))
                            .orElseThrow()
                            .name(),
                        row.getVtep(),
                        row.getVni(),
                        row.getMac(),
                        row.getIp(),
                        row.getSequence()))
        .sorted()
        .toList();
  }
}
