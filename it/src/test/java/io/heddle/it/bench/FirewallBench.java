package io.heddle.it.bench;

import static io.heddle.it.bench.BenchFigures.median;
import static io.heddle.it.bench.BenchFigures.percentile;
import static io.heddle.it.bench.BenchFigures.print;

import io.heddle.it.packets.SwitchPool;
import io.heddle.model.schema.FormatVersion;
import io.heddle.model.store.Edit;
import io.heddle.v1.Acl;
import io.heddle.v1.ClusterVersion;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Operation;
import io.heddle.v1.PortGroup;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Changes to access rules on real switches: the network of {@link RouterBench}, with all ports in
 * one group that has seven rules. Measures the time from the commit until every chassis has
 * confirmed the change, and counts the flows that differ afterwards. Does the same with OVN if it
 * is installed.
 */
class FirewallBench {
  private static final int CHASSIS = Integer.getInteger("heddle.bench.chassis", 50);
  private static final int PORTS = Integer.getInteger("heddle.bench.ports", 20);

  /** Rounds of changes until Java has compiled the code that they use, which delays them. */
  private static final int WARM_UP = 250;

  private static final int REPETITIONS = 40;

  @TempDir Path folder;

  /** Heddle's medians in milliseconds by the name of the change. */
  private final Map<String, Double> ours = new LinkedHashMap<>();

  /** A rule of the group. */
  private record Rule(String direction, int priority, String match, String action) {
    Operation row() {
      return row(UUID.randomUUID());
    }

    Operation row(UUID uuid) {
      return Edit.put(
          uuid,
          Acl.newBuilder()
              .addPortGroups("g")
              .setDirection(direction)
              .setPriority(priority)
              .setMatch(match)
              .setAction(action)
              .build());
    }

    /** Its arguments for ovn-nbctl. */
    List<String> words() {
      return List.of("--type=port-group", "acl-add", "g", direction, "" + priority, match, action);
    }

    static Rule opening(int port) {
      return new Rule("to-lport", 1002, "outport == @g && udp.dst == " + port, "allow-related");
    }
  }

  /** As Neutron's default security group has them, and one for SSH. */
  private static final List<Rule> RULES =
      List.of(
          new Rule("from-lport", 1001, "inport == @g && ip", "drop"),
          new Rule("to-lport", 1001, "outport == @g && ip", "drop"),
          new Rule("from-lport", 1002, "inport == @g && ip4", "allow-related"),
          new Rule("from-lport", 1002, "inport == @g && ip6", "allow-related"),
          new Rule("to-lport", 1002, "outport == @g && ip4.src == $g_ip4", "allow-related"),
          new Rule("to-lport", 1002, "outport == @g && ip6.src == $g_ip6", "allow-related"),
          new Rule("to-lport", 1002, "outport == @g && tcp.dst == 22", "allow-related"));

  private interface Change {
    Duration run(int i) throws Exception;
  }

  private static double[] time(Change change) throws Exception {
    var times = new double[REPETITIONS];
    for (int i = 0; i < REPETITIONS; i++) {
      times[i] = change.run(i).toNanos() / 1e6;
    }
    return times;
  }

  @Test
  @Timeout(1_800)
  void portGroupBesideOvn() throws Exception {
    heddle();
    if (!OvnCentral.isInstalled()) {
      print("OVN is not installed here (ovn-central, ovn-host), so nothing stands beside it");
      return;
    }
    try (var pool = new SwitchPool(CHASSIS);
        var ovn = new OvnCluster(pool, CHASSIS, PORTS)) {
      ovn.provision();
      var words = new ArrayList<>(List.of("--wait=hv", "pg-add", "g"));
      words.addAll(ports());
      for (var rule : RULES) {
        words.add("--");
        words.addAll(rule.words());
      }
      ovn.nbctl(words.toArray(String[]::new));
      for (int i = 0; i <= REPETITIONS; i++) {
        ovn.addPort(i);
      }
      beside(ovn, "port added to the group", i -> ovn.join("g", "new" + i));
      beside(ovn, "rule added to the group", i -> ovn.sync(Rule.opening(5_000 + i).words()));
      beside(ovn, "port of the group deleted", ovn::deletePort);
    }
  }

  private static List<String> ports() {
    return IntStream.range(0, CHASSIS * PORTS)
        .mapToObj(i -> "s" + i / PORTS + "-p" + i % PORTS)
        .toList();
  }

  private void heddle() throws Exception {
    try (var pool = new SwitchPool(CHASSIS);
        var cluster = cluster(pool)) {
      cluster.awaitUp(CHASSIS * PORTS);
      for (int i = 0; i <= REPETITIONS + 1; i++) {
        cluster.install(RouterBench.newPort(i));
      }
      warmUp(cluster);
      time(
          cluster, "port added to the group", i -> cluster.time(List.of(join(cluster, "new" + i))));
      time(
          cluster,
          "rule added to the group",
          i -> cluster.time(List.of(Rule.opening(5_000 + i).row())));
      time(
          cluster,
          "port of the group deleted",
          i -> cluster.time(List.of(Edit.delete(LogicalSwitchPort.class, "new" + i))));
    }
  }

  /** Adds and deletes a rule and a port of the group; nothing of them is left. */
  private static void warmUp(LiveCluster cluster) throws Exception {
    var port = "new" + (REPETITIONS + 1);
    var row = RouterBench.newPort(REPETITIONS + 1).get(0);
    for (int i = 0; i < WARM_UP; i++) {
      var rule = UUID.randomUUID();
      cluster.install(List.of(Rule.opening(4_000).row(rule)));
      cluster.install(List.of(Edit.delete(Acl.class, rule)));
      cluster.install(List.of(row));
      cluster.install(List.of(join(cluster, port)));
      cluster.install(List.of(Edit.delete(LogicalSwitchPort.class, port)));
    }
  }

  /** A cluster whose ports are all in the group. */
  private LiveCluster cluster(SwitchPool pool) throws Exception {
    var transactions = RouterBench.transactions(CHASSIS, PORTS);
    var first = new ArrayList<>(transactions.get(0));
    first.add(Edit.put(ClusterVersion.newBuilder().setVersion(FormatVersion.VERSION).build()));
    first.add(Edit.put(PortGroup.newBuilder().setName("g").build()));
    var cluster = new LiveCluster(folder, pool, CHASSIS, first);
    for (var operations : transactions.subList(1, transactions.size())) {
      cluster.commit(operations);
    }
    cluster.commit(RULES.stream().map(Rule::row).toList());
    cluster.install(ports().stream().map(port -> join(cluster, port)).toList());
    return cluster;
  }

  private static Operation join(LiveCluster cluster, String port) {
    var change = LogicalSwitchPort.newBuilder().addPortGroups("g").build();
    return Edit.update(cluster.uuid(LogicalSwitchPort.class, port), change, "port_groups");
  }

  private void time(LiveCluster cluster, String what, Change change) throws Exception {
    var times = time(change);
    ours.put(what, median(times));
    long flows = ChangedFlows.count(cluster.switches(), () -> change.run(REPETITIONS));
    print(
        "%d chassis, %d ports each in one group, %s: installed on all after median %.1f ms, p95 %.1f ms; flows changed on all switches %,d",
        CHASSIS, PORTS, what, median(times), percentile(times, 95), flows);
  }

  private void beside(OvnCluster ovn, String what, Change change) throws Exception {
    double theirs = median(time(change));
    long flows = ChangedFlows.count(ovn.switches(), () -> change.run(REPETITIONS));
    print(
        "beside OVN, %s: OVN %.0f ms, Heddle %.1f ms: %.1f times; flows changed by OVN %,d",
        what, theirs, ours.get(what), theirs / ours.get(what), flows);
  }
}
