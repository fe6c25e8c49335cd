package io.heddle.model.observation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Timestamp;
import io.heddle.model.MemoryStore;
import io.heddle.model.net.AddressText;
import io.heddle.model.state.Outcome;
import io.heddle.model.store.Edit;
import io.heddle.v1.Acl;
import io.heddle.v1.Chassis;
import io.heddle.v1.ConnectionQuery;
import io.heddle.v1.ConnectionReport;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Nat;
import io.heddle.v1.ObservedConnection.Verdict;
import io.heddle.v1.Operation;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Two tenants with the same addresses, each with two switches at a router. */
class ObservationsTest {
  private static final UUID ACL = new UUID(3, 4);
  private static final UUID HOST = new UUID(1, 2);

  private final MemoryStore store = new MemoryStore();
  private final SampleNames names = new SampleNames(store.snapshot());
  private String destination = "10.0.2.9";
  private Instant now = Instant.ofEpochSecond(1_000_000);
  private Observations observations = new Observations(() -> now, () -> 0, 10, 4);

  ObservationsTest() {
    store.subscribe(names::committed);
    commit(Edit.put(HOST, Chassis.newBuilder().setName("hv1").build()));
    for (var tenant : List.of("a", "b")) {
      commit(Edit.put(LogicalRouter.newBuilder().setName(tenant).build()));
      for (int i = 1; i <= 2; i++) {
        var name = tenant + i;
        commit(
            Edit.put(LogicalSwitch.newBuilder().setName(name).build()),
            Edit.put(
                LogicalRouterPort.newBuilder()
                    .setName("r-" + name)
                    .setLogicalRouter(tenant)
                    .setMac("0e:00:00:00:00:0" + i)
                    .addNetworks("10.0.%d.1/24".formatted(i))
                    .build()),
            Edit.put(
                port(name + "-r", name, "router")
                    .setType("router")
                    .putOptions("router-port", "r-" + name)
                    .build()),
            Edit.put(
                port(tenant + "/vm" + i, name, "0a:00:00:00:00:01 10.0.%d.9".formatted(i))
                    .putExternalIds(tenant.equals("a") ? "k8s.heddle.io/owner" : "other", "x")
                    .build()));
      }
    }
    commit(
        Edit.put(
            ACL,
            Acl.newBuilder()
                .addSwitches("a2")
                .setName("no-ssh")
                .setDirection("to-lport")
                .setMatch("tcp.dst == 22")
                .setAction("drop")
                .build()));
  }

  private static LogicalSwitchPort.Builder port(String name, String owner, String addresses) {
    return LogicalSwitchPort.newBuilder()
        .setName(name)
        .setLogicalSwitch(owner)
        .addAddresses(addresses);
  }

  private void commit(Operation... operations) {
    assertInstanceOf(Outcome.Committed.class, store.commit(Edit.transaction(operations)).join());
  }

  /** A TCP packet from 10.0.1.9 to 10.0.2.9. */
  private void sample(Cause cause, String in, int inport, int port) {
    sample(cause, in, inport, 0, port);
  }

  private void sample(Cause cause, String in, int inport, int outport, int port) {
    var snapshot = store.snapshot();
    var uuid = snapshot.index(LogicalSwitch.class, "name", in).iterator().next();
    int datapath = snapshot.get(LogicalSwitch.class, uuid).orElseThrow().getTunnelKey();
    int row = cause == Cause.DROPPED_TO_PORT ? Mark.number(ACL) : 0;
    now = now.plusMillis(10);
    observations.add(
        new SampledPacket(
            HOST,
            new Mark(cause, row, datapath, inport, outport),
            "",
            AddressText.address("10.0.1.9"),
            AddressText.address(destination),
            6,
            port),
        1,
        names);
  }

  private ConnectionReport report(ConnectionQuery.Builder query, int members) {
    var filter = new ConnectionFilter(query.build());
    return filter.merge(Collections.nCopies(members, observations.read(filter)), store.snapshot());
  }

  private List<String> read(ConnectionQuery.Builder query) {
    return report(query, 1).getConnectionsList().stream()
        .map(
            c ->
                "%s > %s:%d %s %s x%d"
                    .formatted(
                        c.getSource().getRow().getName(),
                        c.getDestination().getRow().getName(),
                        c.getPort(),
                        c.getCause(),
                        c.getRow().getName(),
                        c.getPackets()))
        .toList();
  }

  private static ConnectionQuery.Builder all() {
    return ConnectionQuery.newBuilder();
  }

  @Test
  void endsAreThoseOfTheTenantAndFiltersSelectThem() {
    sample(Cause.DROPPED_TO_PORT, "a2", 0, 22);
    sample(Cause.DROPPED_TO_PORT, "a2", 0, 22);
    sample(Cause.UNFILTERED, "b1", 0, 80);
    var dropped = List.of("a/vm1 > a/vm2:22 dropped-to-port no-ssh x2");
    var accepted = List.of("b/vm1 > b/vm2:80 unfiltered  x1");

    assertEquals(List.of(accepted.get(0), dropped.get(0)), read(all()));
    assertEquals(dropped, read(all().setPort("a/vm2")));
    assertEquals(accepted, read(all().setPort("80")));
    assertEquals(dropped, read(all().setPod("a/")));
    assertEquals(dropped, read(all().setPod("a/vm1")));
    assertEquals(List.of(), read(all().setPod("b/vm1")));
    assertEquals(dropped, read(all().setRule("no-ssh")));
    assertEquals(dropped, read(all().setRule(ACL.toString())));
    assertEquals(accepted, read(all().addVerdicts(Verdict.ACCEPTED)));
    assertEquals(accepted, read(all().setNetwork("b1")));
    assertEquals(2, read(all().setAddress("10.0.2.0/24")).size());
    assertEquals(2, read(all().setAddress("10.0.1.9")).size());
    assertEquals(List.of(), read(all().setAddress("fd00::/8")));
    assertTrue(report(all().setLimit(1), 1).getTruncated());
    assertThrows(IllegalArgumentException.class, () -> read(all().setAddress("vm1")));
  }

  @Test
  void aRenamedRuleKeepsItsCount() {
    sample(Cause.DROPPED_TO_PORT, "a2", 0, 22);
    commit(Edit.update(ACL, Acl.newBuilder().setName("closed").build(), "name"));
    sample(Cause.DROPPED_TO_PORT, "a2", 0, 22);
    assertEquals(List.of("a/vm1 > a/vm2:22 dropped-to-port closed x2"), read(all()));
  }

  @Test
  void aRefusalIsRepairedWhenLaterConnectionsPass() {
    sample(Cause.ALLOWED_FROM_PORT, "a1", 0, 22);
    sample(Cause.DROPPED_TO_PORT, "a2", 0, 22);
    var before = new Conversations(traffic(), store.snapshot());
    assertFalse(before.isRepaired(before.refused().getFirst()));

    now = now.plusSeconds(10);
    sample(Cause.ALLOWED_FROM_PORT, "a1", 0, 22);
    var after = new Conversations(traffic(), store.snapshot());
    assertTrue(after.isRepaired(after.refused().getFirst()));
  }

  @Test
  void aConnectionThatTheReceiverDropsIsNotShownAsAccepted() {
    var link = store.snapshot().index(LogicalSwitchPort.class, "name", "a1-r").iterator().next();
    int toRouter = store.snapshot().get(LogicalSwitchPort.class, link).orElseThrow().getTunnelKey();
    sample(Cause.ALLOWED_FROM_PORT, "a1", 0, 22);
    sample(Cause.ALLOWED_TO_PORT, "a1", 0, toRouter, 22);
    sample(Cause.DROPPED_TO_PORT, "a2", 0, 22);
    assertEquals(List.of("a/vm1 > a/vm2:22 dropped-to-port no-ssh x1"), read(all()));
    assertEquals(List.of(), read(all().addVerdicts(Verdict.ACCEPTED)));

    now = now.plusSeconds(10);
    sample(Cause.ALLOWED_FROM_PORT, "a1", 0, 22);
    assertEquals(1, read(all().addVerdicts(Verdict.ACCEPTED)).size());
  }

  @Test
  void neitherIsOneToItsFloatingIp() {
    commit(
        Edit.put(
            Nat.newBuilder()
                .addRouters("a")
                .setType("dnat_and_snat")
                .setExternalIp("203.0.113.9")
                .setLogicalIp(destination)
                .build()));
    sample(Cause.DROPPED_TO_PORT, "a2", 0, 22);
    destination = "203.0.113.9";
    sample(Cause.UNFILTERED, "a1", 0, 22);
    assertEquals(List.of("a/vm1 > a/vm2:22 dropped-to-port no-ssh x1"), read(all()));
  }

  @Test
  void aScanDoesNotHideOlderAcceptedConnections() {
    sample(Cause.UNFILTERED, "a1", 0, 80);
    for (int port = 1; port <= 3; port++) {
      sample(Cause.UNFILTERED, "a1", 0, port);
      sample(Cause.DROPPED_TO_PORT, "a2", 0, port);
    }
    assertEquals(
        List.of("a/vm1 > a/vm2:80 unfiltered  x1"),
        read(all().addVerdicts(Verdict.ACCEPTED).setLimit(1)));
  }

  @Test
  void aRoutedConnectionHasOneLineAndOldOnesCanBeLeftOut() {
    sample(Cause.UNFILTERED, "a1", 0, 80);
    sample(Cause.UNFILTERED, "a2", 0, 80);
    assertEquals(List.of("a/vm1 > a/vm2:80 unfiltered  x1"), read(all()));

    now = now.plusSeconds(1);
    sample(Cause.UNFILTERED, "a1", 0, 81);
    var since = Timestamp.newBuilder().setSeconds(now.getEpochSecond());
    assertEquals(List.of("a/vm1 > a/vm2:81 unfiltered  x1"), read(all().setSince(since)));
  }

  @Test
  void anAddressBeyondAPhysicalNetworkHasNoName() {
    sample(Cause.UNFILTERED, "a1", 0, 80);
    commit(Edit.put(port("uplink", "a2", "unknown").setType("localnet").build()));
    sample(Cause.UNFILTERED, "a1", 0, 81);
    assertEquals(
        List.of("a/vm1 > :81 unfiltered  x1", "a/vm1 > a/vm2:80 unfiltered  x1"), read(all()));
  }

  @Test
  void namesOutlastTheirRowsAndSumsExpire() {
    sample(Cause.DROPPED_TO_PORT, "a2", 0, 22);
    commit(Edit.delete(LogicalSwitchPort.class, "a/vm2"), Edit.delete(Acl.class, ACL));
    assertEquals(List.of("a/vm1 > a/vm2:22 dropped-to-port no-ssh x1"), read(all()));

    sample(Cause.UNFILTERED, "a1", 0, 80);
    assertEquals("a/vm1 > :80 unfiltered  x1", read(all()).get(0));

    now = now.plus(ObservationLimits.AGE).plusSeconds(1);
    assertEquals(List.of(), read(all()));
  }

  @Test
  void aScanDisplacesOnlyItsOwnSumsAndMemoryIsBounded() {
    sample(Cause.DROPPED_TO_PORT, "a2", 0, 22);
    IntStream.range(1_000, 2_000).forEach(port -> sample(Cause.NO_ROUTE, "b1", 77, port));
    assertEquals(1, read(all().setPort("22")).size());
    assertEquals(1 + 4, read(all()).size());
    assertEquals(996, report(all(), 1).getSampling().getEvicted());

    IntStream.range(100, 200).forEach(sender -> sample(Cause.NO_ROUTE, "b1", sender, sender));
    assertEquals(10, read(all()).size());
  }

  private Traffic traffic() {
    return Traffic.of(List.of(observations.traffic()), List.of(), store.snapshot());
  }

  @Test
  void aScanEvictsNoOtherConnectionOfItsSenderAndIsReported() {
    observations = new Observations(() -> now, () -> 0, 1_000, 50);
    sample(Cause.UNFILTERED, "a1", 77, 443);
    destination = "10.0.2.10";
    IntStream.range(1, 201).forEach(port -> sample(Cause.UNFILTERED, "a1", 77, port));

    var seen = new Conversations(traffic(), store.snapshot());
    assertEquals(50, seen.opened().size());
    assertEquals(
        List.of(443),
        seen.opened().stream().filter(one -> !seen.isScan(one)).map(one -> one.getPort()).toList());
    var gaps = traffic().basis().getGapsList();
    assertTrue(gaps.stream().anyMatch(gap -> gap.startsWith("151 sums of")), gaps::toString);
  }

  @Test
  void theObservedTimeBeginsAgainWhenMoreIsObserved() {
    commit(
        Edit.put(
            LogicalSwitch.newBuilder().setName("c").putOtherConfig("observe", "true").build()));
    observations.receiving(store.snapshot());
    now = now.plusSeconds(90);
    assertEquals(90, traffic().basis().getSeconds());
    assertTrue(traffic().basis().getGaps(0).endsWith("not observed: a1, a2, b1, b2"));

    commit(
        Edit.put(
            LogicalSwitch.newBuilder().setName("d").putOtherConfig("observe", "true").build()));
    observations.receiving(store.snapshot());
    now = now.plusSeconds(5);
    assertEquals(5, traffic().basis().getSeconds());
    now = now.plus(ObservationLimits.AGE);
    assertEquals(ObservationLimits.AGE.toSeconds(), traffic().basis().getSeconds());
  }

  @Test
  void equalSumsOfMembersAreAdded() {
    sample(Cause.DROPPED_TO_PORT, "a2", 0, 22);
    observations.lost(5);
    var report = report(all(), 3);
    assertEquals(1, report.getConnectionsCount());
    assertEquals(3, report.getConnections(0).getPackets());
    assertEquals(15, report.getSampling().getLost());
  }
}
