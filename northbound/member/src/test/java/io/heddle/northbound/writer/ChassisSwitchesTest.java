package io.heddle.northbound.writer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.Message;
import io.heddle.model.MemoryStore;
import io.heddle.model.RefusingStore;
import io.heddle.model.SettableMembership;
import io.heddle.model.cluster.Membership.View;
import io.heddle.model.problem.Problem;
import io.heddle.model.problem.Problems;
import io.heddle.model.store.Edit;
import io.heddle.model.store.Refusals;
import io.heddle.runtime.Timings;
import io.heddle.runtime.VirtualTime;
import io.heddle.v1.Chassis;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ChassisSwitchesTest {
  private static final String POOL = "10.244.0.0/16";

  private final VirtualTime time = new VirtualTime(1);
  private final MemoryStore store = new MemoryStore();
  private final SettableMembership members = new SettableMembership(View.alone("m1", 1));
  private final Problems problems = new Problems();
  private ChassisSwitches switches = new ChassisSwitches(store, members, problems, time.process());

  @BeforeEach
  void begin() {
    commit(chassis("a"), chassis("b"));
  }

  @AfterEach
  void close() {
    switches.close();
  }

  private void commit(Message... rows) {
    for (var row : rows) {
      store.commit(Edit.observation(Edit.put(row))).join();
      time.runFor(Timings.GATHERING);
    }
  }

  private static Chassis chassis(String name) {
    return Chassis.newBuilder().setName(name).build();
  }

  private static LogicalRouter router(String... options) {
    var row = LogicalRouter.newBuilder().setName("pods");
    for (int i = 0; i < options.length; i += 2) {
      row.putOptions(options[i], options[i + 1]);
    }
    return row.build();
  }

  private static LogicalSwitchPort vm(String logicalSwitch) {
    return LogicalSwitchPort.newBuilder()
        .setName("vm")
        .setLogicalSwitch(logicalSwitch)
        .addAddresses("dynamic")
        .build();
  }

  /** The subnets of all switches by name. */
  private Map<String, String> subnets() {
    time.runFor(Timings.GATHERING);
    var subnets = new TreeMap<String, String>();
    for (var row : store.snapshot().rows(LogicalSwitch.class).values()) {
      var config = row.as(LogicalSwitch.class).getOtherConfigMap();
      subnets.put(row.name(), config.getOrDefault("subnet", "none"));
    }
    return subnets;
  }

  private List<String> networks() {
    return store.snapshot().rows(LogicalRouterPort.class).values().stream()
        .flatMap(row -> row.as(LogicalRouterPort.class).getNetworksList().stream())
        .sorted()
        .toList();
  }

  @Test
  void lastingRefusalsAreAProblemAndAreRepeatedSlowly() {
    switches.close();
    var refusing = new RefusingStore(store);
    refusing.refuse(transaction -> true);
    switches = new ChassisSwitches(refusing, members, problems, time.process());
    commit(router("subnet_pool", POOL));
    assertEquals(List.of(), problems.list());
    time.runFor(Duration.ofMinutes(1));
    assertEquals(
        List.of(
            "cannot write the switches of chassis: the store refuses the change: not today; remove"
                + " the cause"),
        problems.list().stream().map(Problem::message).toList());
    assertEquals(7, refusing.refusals());
    refusing.refuse(transaction -> false);
    time.runFor(Refusals.LONGEST_PAUSE);
    assertEquals(2, subnets().size());
    assertEquals(List.of(), problems.list());
  }

  @Test
  void eachChassisGetsASubnetOfTheRoutersPool() {
    commit(router("subnet_pool", POOL));
    assertEquals(Map.of("pods-a", "10.244.0.0/24", "pods-b", "10.244.1.0/24"), subnets());
    assertEquals(List.of("10.244.0.1/24", "10.244.1.1/24"), networks());
    commit(chassis("c"), vm("pods-c"));
    assertEquals("10.244.2.0/24", subnets().get("pods-c"));
    var uuid = store.snapshot().index(LogicalSwitchPort.class, "name", "vm").iterator().next();
    var port = store.snapshot().get(LogicalSwitchPort.class, uuid).orElseThrow();
    assertEquals("10.244.2.2", port.getDynamicAddresses().replaceAll(".* ", ""));
    commit(router("subnet_pool", "10.9.0.0/16", "subnet_length", "25"));
    assertEquals(
        Map.of("pods-a", "10.9.0.0/25", "pods-b", "10.9.0.128/25", "pods-c", "10.9.1.0/25"),
        subnets());
    assertEquals(List.of(), problems.list());
  }

  @Test
  void aSwitchGoesWithItsChassisButNotWhileItHasPorts() {
    commit(router("subnet_pool", POOL), vm("pods-b"));
    store.commit(Edit.observation(Edit.delete(Chassis.class, "a"))).join();
    store.commit(Edit.observation(Edit.delete(Chassis.class, "b"))).join();
    assertEquals(Map.of("pods-b", "10.244.1.0/24"), subnets());
    assertEquals(List.of("10.244.1.1/24"), networks());
    store.commit(Edit.transaction(Edit.delete(LogicalSwitchPort.class, "vm"))).join();
    assertEquals(Map.of(), subnets());
    assertEquals(List.of(), networks());
    commit(chassis("a"));
    assertEquals(Map.of("pods-a", "10.244.0.0/24"), subnets());
    commit(router());
    assertEquals(Map.of(), subnets());
  }

  @Test
  void whatPreventsASwitchIsAProblem() {
    commit(
        LogicalRouter.newBuilder().setName("other").build(),
        LogicalRouterPort.newBuilder()
            .setName("pods-a")
            .setLogicalRouter("other")
            .setMac("0a:00:00:00:00:01")
            .build(),
        router("subnet_pool", POOL));
    assertEquals(Map.of("pods-b", "10.244.0.0/24"), subnets());
    var taken =
        "options:subnet_pool: a gets no switch, because there is another port pods-a; rename it";
    assertEquals(List.of(new Problem("LogicalRouter", "pods", taken)), problems.list());
    commit(router("subnet_pool", "many"));
    assertEquals(Map.of("pods-b", "10.244.0.0/24"), subnets());
    var invalid = "options:subnet_pool \"many\" is not a network such as 10.244.0.0/16; correct it";
    assertEquals(
        List.of(
            new Problem("LogicalRouter", "pods", invalid),
            new Problem("LogicalRouter", "pods", taken)),
        problems.list());
  }

  @Test
  void onlyTheLeaderWrites() {
    var all = new TreeSet<>(List.of("m1", "m2", "m3"));
    members.set(new View("m1", all, all, Optional.of("m2"), 2));
    commit(router("subnet_pool", POOL));
    assertEquals(Map.of(), subnets());
    members.set(new View("m1", all, all, Optional.of("m1"), 3));
    assertEquals(2, subnets().size());
  }

  @Test
  void writesAgainAfterAFailure() {
    switches.close();
    commit(router("subnet_pool", POOL));
    store.available(false);
    switches = new ChassisSwitches(store, members, problems, time.process());
    assertEquals(Map.of(), subnets());
    store.available(true);
    time.runFor(Timings.RETRY);
    assertEquals(2, subnets().size());
  }
}
