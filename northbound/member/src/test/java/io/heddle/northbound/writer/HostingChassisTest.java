package io.heddle.northbound.writer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.Message;
import io.heddle.model.MemoryStore;
import io.heddle.model.SettableMembership;
import io.heddle.model.cluster.Membership.View;
import io.heddle.model.problem.Problems;
import io.heddle.model.store.Edit;
import io.heddle.runtime.Timings;
import io.heddle.runtime.VirtualTime;
import io.heddle.v1.Chassis;
import io.heddle.v1.GatewayChassis;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LostGateway;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class HostingChassisTest {
  private final VirtualTime time = new VirtualTime(1);
  private final MemoryStore store = new MemoryStore();
  private final SettableMembership members = new SettableMembership(View.alone("m1", 1));
  private HostingChassis hosting =
      new HostingChassis(store, members, new Problems(), time.process());

  @AfterEach
  void close() {
    hosting.close();
  }

  private void commit(Message... rows) {
    for (var row : rows) {
      store.commit(Edit.observation(Edit.put(row))).join();
    }
  }

  private void network() {
    commit(
        Chassis.newBuilder().setName("a").build(),
        Chassis.newBuilder().setName("b").build(),
        LogicalRouter.newBuilder().setName("r").build(),
        LogicalRouterPort.newBuilder()
            .setName("p")
            .setLogicalRouter("r")
            .setMac("0a:00:00:00:00:01")
            .build(),
        gateway("a", 20),
        gateway("b", 10));
  }

  private static GatewayChassis gateway(String chassis, int priority) {
    return GatewayChassis.newBuilder()
        .setName("p_" + chassis)
        .addRouterPorts("p")
        .setChassisName(chassis)
        .setPriority(priority)
        .build();
  }

  private Map<String, String> status() {
    time.runFor(Duration.ofMillis(50));
    var port = store.snapshot().index(LogicalRouterPort.class, "name", "p").iterator().next();
    return store.snapshot().get(LogicalRouterPort.class, port).orElseThrow().getStatusMap();
  }

  private static Map<String, String> at(String chassis) {
    return Map.of("hosting-chassis", chassis);
  }

  @Test
  void followsTheGateway() {
    network();
    assertEquals(at("a"), status());
    commit(LostGateway.newBuilder().setChassis("b").setGateway("a").build());
    assertEquals(at("b"), status());
    store.commit(Edit.observation(Edit.delete(Chassis.class, "b"))).join();
    assertEquals(at("a"), status());
    store
        .commit(
            Edit.transaction(
                Edit.delete(GatewayChassis.class, "p_a"), Edit.delete(GatewayChassis.class, "p_b")))
        .join();
    assertEquals(Map.of(), status());
  }

  @Test
  void onlyTheLeaderWrites() {
    var all = new TreeSet<>(List.of("m1", "m2", "m3"));
    members.set(new View("m1", all, all, Optional.of("m2"), 2));
    network();
    assertEquals(Map.of(), status());
    members.set(new View("m1", all, all, Optional.of("m1"), 3));
    assertEquals(at("a"), status());
  }

  @Test
  void aNewLeaderContinuesAfterManyCorrectPorts() {
    hosting.close();
    network();
    var others =
        IntStream.range(0, 5_000)
            .mapToObj(
                n ->
                    LogicalRouterPort.newBuilder()
                        .setName("q" + n)
                        .setLogicalRouter("r")
                        .setMac("0a:00:00:00:00:02")
                        .build());
    store.commit(Edit.observation(others.map(Edit::put).toList())).join();
    assertEquals(5_001, store.snapshot().rows(LogicalRouterPort.class).size());
    hosting = new HostingChassis(store, members, new Problems(), time.process());
    assertEquals(at("a"), status());
  }

  @Test
  void writesAgainAfterAFailure() {
    network();
    assertEquals(at("a"), status());
    hosting.close();
    commit(LostGateway.newBuilder().setChassis("b").setGateway("a").build());
    store.available(false);
    hosting = new HostingChassis(store, members, new Problems(), time.process());
    assertEquals(at("a"), status());
    store.available(true);
    time.runFor(Timings.RETRY);
    assertEquals(at("b"), status());
  }
}
