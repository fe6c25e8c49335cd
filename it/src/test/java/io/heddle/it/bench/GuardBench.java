package io.heddle.it.bench;

import static io.heddle.it.bench.BenchFigures.median;
import static io.heddle.it.bench.BenchFigures.percentile;
import static io.heddle.it.bench.BenchFigures.print;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.Lists;
import io.heddle.analysis.reach.Analyzer;
import io.heddle.analysis.reach.GuardWatch;
import io.heddle.model.analysis.AccessAnalysis;
import io.heddle.model.apply.StateMachine;
import io.heddle.model.cluster.MemberMessenger;
import io.heddle.model.problem.Problems;
import io.heddle.model.state.Outcome;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Edit;
import io.heddle.model.store.Store;
import io.heddle.northbound.guard.GuardedStore;
import io.heddle.northbound.raft.RaftStore;
import io.heddle.northbound.raft.settings.StoreSettings;
import io.heddle.runtime.Scheduler;
import io.heddle.v1.Acl;
import io.heddle.v1.GatewayChassis;
import io.heddle.v1.Guard;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Nat;
import io.heddle.v1.Operation;
import io.heddle.v1.PortGroup;
import io.heddle.v1.StaticRoute;
import io.heddle.v1.Transaction;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The time of a commit with guards, on one member with its store on disk. One router has 250
 * switches of 100 ports and a provider network. Each of 1,000 groups has 25 ports in five switches,
 * and ten ACLs as a security group has them.
 */
class GuardBench {
  private static final int SWITCHES = Integer.getInteger("heddle.bench.switches", 250);
  private static final int PORTS = 100;
  private static final int GROUPS = 4 * SWITCHES;
  private static final int GUARDS = 100;
  private static final int REPETITIONS = 40;

  @TempDir Path folder;

  @Test
  void commits() {
    try (var store = RaftStore.open(StoreSettings.alone(folder.resolve("store")));
        var analyzer = new Analyzer(Scheduler.system());
        var guarded =
            new GuardedStore(
                store, AccessAnalysis.of(analyzer), MemberMessenger.NONE, Scheduler.system());
        var watch = new GuardWatch(store, analyzer, new Problems())) {
      network().forEach(operations -> commit(store, Edit.observation(operations)));
      measure(
          "without guards, add an ACL",
          guarded,
          i -> acl(i % GROUPS, 1_500, "tcp.dst == " + (20_000 + i), "drop"));
      long start = System.nanoTime();
      commit(guarded, Edit.transaction(guards()));
      print(
          "%,d ports: add %d guards, with the first analysis: %.1f s",
          SWITCHES * PORTS, GUARDS, (System.nanoTime() - start) / 1e9);
      IntFunction<Integer> guardedGroup = i -> i % GUARDS * (GROUPS / GUARDS);
      measure(
          "add an ACL to a guarded group",
          guarded,
          i -> acl(guardedGroup.apply(i), 1_500, "tcp.dst == " + (30_000 + i), "drop"));
      measure(
          "add a port to a guarded group",
          guarded,
          i ->
              port(
                  guardedGroup.apply(i) / 20 * 5,
                  110 + i / GUARDS * 4 + i % 4,
                  guardedGroup.apply(i),
                  "new" + i));
      measure(
          "add a route",
          guarded,
          i ->
              Edit.put(
                  StaticRoute.newBuilder()
                      .setLogicalRouter("r")
                      .setIpPrefix("172.16." + i + ".0/24")
                      .setNexthop("discard")
                      .build()));
      time(
          "refuse an ACL",
          REPETITIONS,
          i ->
              assertInstanceOf(
                  Outcome.Refused.class,
                  guarded
                      .commit(Edit.transaction(acl(0, 2_000, "tcp.dst == 22", "allow-related")))
                      .join()));
      plans(store.snapshot(), analyzer);
    }
  }

  private static void plans(Snapshot before, Analyzer analyzer) {
    Map<String, IntFunction<Operation>> changes = new LinkedHashMap<>();
    changes.put(
        "an ACL", i -> acl(8 + i, 1_900, "ip4.src == $g7_ip4 && tcp.dst == 9", "allow-related"));
    changes.put("a port", i -> port(5 * i, 250, 20 * i + 1, "planned"));
    changes.forEach(
        (what, change) ->
            time(
                "the access that " + what + " changes",
                5,
                i -> {
                  var report =
                      analyzer
                          .compare(
                              before,
                              StateMachine.preview(before, Edit.transaction(change.apply(i)))
                                  .snapshot())
                          .join();
                  assertTrue(
                      report.getChangesCount() > 0 && !report.getTruncated(), report::toString);
                }));
  }

  private static void measure(String what, Store store, IntFunction<Operation> change) {
    time(what, REPETITIONS, i -> commit(store, Edit.transaction(change.apply(i))));
  }

  /** The first half of the runs warms up. */
  private static void time(String what, int repetitions, IntConsumer run) {
    var times = new double[2 * repetitions];
    for (int i = 0; i < times.length; i++) {
      long start = System.nanoTime();
      run.accept(i);
      times[i] = (System.nanoTime() - start) / 1e6;
    }
    var warm = Arrays.copyOfRange(times, repetitions, times.length);
    print(
        "%s: median %.1f ms, p99 %.1f ms, the first %.1f ms",
        what, median(warm), percentile(warm, 99), times[0]);
  }

  private static void commit(Store store, Transaction transaction) {
    var outcome = store.commit(transaction).join();
    assertInstanceOf(Outcome.Committed.class, outcome, outcome::toString);
  }

  private static List<List<Operation>> network() {
    var first = new ArrayList<Operation>();
    var groups =
        new ArrayList<>(List.of(Edit.put(LogicalRouter.newBuilder().setName("r").build())));
    IntStream.range(0, GROUPS)
        .forEach(g -> groups.add(Edit.put(PortGroup.newBuilder().setName("g" + g).build())));
    var pub = link("pub", "198.51.100.1/24", 255);
    pub.add(
        Edit.put(
            LogicalSwitchPort.newBuilder()
                .setName("ln")
                .setLogicalSwitch("pub")
                .setType("localnet")
                .addAddresses("unknown")
                .putOptions("network_name", "phys")
                .build()));
    pub.add(
        Edit.put(
            GatewayChassis.newBuilder()
                .setName("gw")
                .addRouterPorts("r-pub")
                .setChassisName("hv1")
                .build()));
    pub.add(
        Edit.put(
            StaticRoute.newBuilder()
                .setLogicalRouter("r")
                .setIpPrefix("0.0.0.0/0")
                .setNexthop("198.51.100.254")
                .build()));
    pub.add(
        Edit.put(
            Nat.newBuilder()
                .addRouters("r")
                .setType("snat")
                .setExternalIp("198.51.100.1")
                .setLogicalIp("10.0.0.0/8")
                .build()));
    var all = new ArrayList<List<Operation>>(List.of(first, groups, pub));
    for (int s = 0; s < SWITCHES; s++) {
      var operations = link("s" + s, "10.0." + s + ".1/24", s);
      for (int p = 0; p < PORTS; p++) {
        operations.add(port(s, 2 + p, s / 5 * 20 + p % 20, "p" + s + "-" + p));
      }
      all.add(operations);
    }
    var acls = IntStream.range(0, GROUPS).mapToObj(GuardBench::acls).flatMap(List::stream).toList();
    all.addAll(Lists.partition(acls, 1_000));
    return all;
  }

  private static List<Operation> link(String name, String network, int number) {
    var router =
        LogicalRouterPort.newBuilder()
            .setName("r-" + name)
            .setLogicalRouter("r")
            .setMac("0e:00:00:00:00:%02x".formatted(number))
            .addNetworks(network);
    var end =
        LogicalSwitchPort.newBuilder()
            .setName(name + "-r")
            .setLogicalSwitch(name)
            .setType("router")
            .addAddresses("router")
            .putOptions("router-port", "r-" + name);
    return new ArrayList<>(
        List.of(
            Edit.put(LogicalSwitch.newBuilder().setName(name).build()),
            Edit.put(router.build()),
            Edit.put(end.build())));
  }

  private static Operation port(int inSwitch, int host, int group, String name) {
    var addresses = "0a:00:00:00:%02x:%02x 10.0.%d.%d".formatted(inSwitch, host, inSwitch, host);
    return Edit.put(
        LogicalSwitchPort.newBuilder()
            .setName(name)
            .setLogicalSwitch("s" + inSwitch)
            .addAddresses(addresses)
            .addPortSecurity(addresses)
            .addPortGroups("g" + group)
            .build());
  }

  /** A group accepts itself, and six others on one port each. It sends what it likes. */
  private static List<Operation> acls(int group) {
    var acls = new ArrayList<Operation>();
    acls.add(acl(group, 1_000, "ip", "drop"));
    acls.add(acl(group, 1_001, "ip4.src == $g" + group + "_ip4", "allow-related"));
    for (int i = 1; i <= 6; i++) {
      acls.add(
          acl(
              group,
              1_001,
              "ip4.src == $g%d_ip4 && tcp.dst == %d".formatted(client(group, i), 5_000 + i),
              "allow-related"));
    }
    for (var action : List.of("drop", "allow-related")) {
      var sent =
          Acl.newBuilder().addPortGroups("g" + group).setDirection("from-lport").setAction(action);
      acls.add(
          Edit.put(
              sent.setPriority(action.equals("drop") ? 1_000 : 1_001)
                  .setMatch("inport == @g" + group + (action.equals("drop") ? " && ip" : " && ip4"))
                  .build()));
    }
    return acls;
  }

  private static int client(int group, int number) {
    return (group + 13 * number) % GROUPS;
  }

  private static Operation acl(int group, int priority, String match, String action) {
    return Edit.put(
        Acl.newBuilder()
            .addPortGroups("g" + group)
            .setDirection("to-lport")
            .setPriority(priority)
            .setMatch("outport == @g" + group + " && " + match)
            .setAction(action)
            .build());
  }

  /** Guards of all kinds. Each tenth one is about all other ports. */
  private static List<Operation> guards() {
    var guards = new ArrayList<Operation>();
    for (int i = 0; i < GUARDS; i++) {
      int group = i * (GROUPS / GUARDS);
      var guard = Guard.newBuilder().setName("guard" + i).setTo("group:g" + group);
      switch (i % 10) {
        case 0 ->
            guard
                .setRule("never-reaches")
                .setFrom("any")
                .setMatch("tcp.dst == 22")
                .setIgnoreSpoofing(true);
        case 1, 2, 3 -> guard.setRule("never-reaches").setFrom("outside").setIgnoreSpoofing(true);
        case 4, 5, 6 ->
            guard
                .setRule("always-reaches")
                .setFrom("group:g" + client(group, 1))
                .setMatch("tcp.dst == 5001");
        case 7, 8 -> guard.setRule("isolated").setFrom("group:g" + (group + 1));
        default -> guard.clearTo().setRule("deletes-at-most").setRows("Acl").setLimit(100);
      }
      guards.add(Edit.put(guard.build()));
    }
    return guards;
  }
}
