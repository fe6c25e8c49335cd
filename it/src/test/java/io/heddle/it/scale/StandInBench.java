package io.heddle.it.scale;

import static io.heddle.it.bench.BenchFigures.median;
import static io.heddle.it.bench.BenchFigures.percentile;
import static io.heddle.it.bench.BenchFigures.print;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.common.collect.Sets;
import io.heddle.framework.flow.Table;
import io.heddle.it.lab.Command;
import io.heddle.it.packets.DummySwitch;
import io.heddle.it.packets.SwitchPool;
import io.heddle.northbound.ovsdb.cloud.Shape;
import io.heddle.northbound.ovsdb.cloud.Tenants;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks the {@link StandIn} against real Open vSwitch. The same controller serves real hosts
 * first, and then stand-ins with their names and interfaces. Each stand-in must get the flows and
 * ports of its real host, and the times of the same changes are printed side by side.
 *
 * <p>Properties: {@code heddle.bench.hosts}, {@code heddle.bench.tenants} and {@code
 * heddle.bench.repetitions}.
 */
class StandInBench {
  private static final int HOSTS = Integer.getInteger("heddle.bench.hosts", 20);
  private static final int TENANTS = Integer.getInteger("heddle.bench.tenants", 100);
  private static final int REPETITIONS = Integer.getInteger("heddle.bench.repetitions", 200);
  private static final Pattern FLOW =
      Pattern.compile("cookie=0x(\\w+).*? table=(\\d+),(?:.*? priority=(\\d+))?");

  /** ovs-ofctl does not print the default priority. */
  private static final String DEFAULT_PRIORITY = "32768";

  private final Tenants shape = new Tenants(HOSTS, TENANTS, 5);

  @TempDir Path folder;

  @Test
  @Timeout(3_600)
  void standInsGetWhatRealHostsGet() throws Exception {
    var plans = HostPlan.of(shape, HOSTS, REPETITIONS);
    try (var members = new Members(folder, 1, Map.of());
        var client = members.client();
        var standIns = new StandIns()) {
      List<Set<String>> flows;
      List<Set<String>> interfaces;
      try (var pool = new SwitchPool(HOSTS)) {
        var hosts = plans.stream().map(plan -> plan.build(pool)).toList();
        hosts.forEach(members::adopt);
        members.awaitHosts(HOSTS);
        client.load(shape);
        // The first round warms the controller up for both kinds of host.
        addAndDeletePorts(client);
        report("real hosts", addAndDeletePorts(client));
        flows = hosts.stream().map(StandInBench::flows).toList();
        interfaces = hosts.stream().map(StandInBench::interfaces).toList();
      }
      members.awaitHosts(0);
      standIns.start(plans, members);
      members.awaitHosts(HOSTS);
      report("stand-ins", addAndDeletePorts(client));
      for (int i = 0; i < HOSTS; i++) {
        var standIn = standIns.all().get(i);
        var name = plans.get(i).name();
        assertEquals(
            Set.of(),
            Sets.symmetricDifference(interfaces.get(i), withoutTunnelNames(standIn.interfaces())),
            name);
        assertEquals(
            Set.of(),
            Sets.symmetricDifference(flows.get(i), standIn.ask(bridge -> bridge.flows().list())),
            name);
      }
      long modifications = standIns.sum(bridge -> bridge.flows().modifications());
      standIns.reconnect(members);
      assertEquals(
          modifications,
          standIns.sum(bridge -> bridge.flows().modifications()),
          "after a reconnect");
      assertEquals(
          shape.ports().size(), standIns.boot(Integer.MAX_VALUE).length, "VMs with a lease");
      print(
          "%d stand-ins have the %,d flows and the interfaces of the real hosts",
          HOSTS, standIns.sum(bridge -> bridge.flows().size()));
    }
  }

  /** Returns the milliseconds for each new port. */
  private double[] addAndDeletePorts(NorthboundClient client) throws IOException {
    var times = client.repeat(shape.changes().get(Shape.NEW_PORT), REPETITIONS);
    client.repeat(shape.changes().get(Shape.DELETED_PORT), REPETITIONS);
    return times;
  }

  private static void report(String hosts, double[] times) {
    print(
        "%d %s, add a port: median %.1f ms, p99 %.1f ms",
        HOSTS, hosts, median(times), percentile(times, 99));
  }

  /** As {@link StandInFlows#list}, without the flows that the switch has learned. */
  private static Set<String> flows(DummySwitch host) {
    var flows = new HashSet<String>();
    host.forEachFlow(
        line -> {
          var flow = FLOW.matcher(line).results().findFirst().orElseThrow();
          if (Table.of(Integer.parseInt(flow.group(2))).filter(Table::learned).isEmpty()) {
            flows.add(
                flow.group(2)
                    + " "
                    + Objects.requireNonNullElse(flow.group(3), DEFAULT_PRIORITY)
                    + " "
                    + flow.group(1));
          }
        });
    return flows;
  }

  /** As {@link StandIn#interfaces}. */
  private static Set<String> interfaces(DummySwitch host) {
    var command =
        "ovs-vsctl --db=%s --format=csv --data=bare --no-headings --columns=name,type,ofport,external_ids list Interface";
    return withoutTunnelNames(
        Command.run(
                List.of(command.formatted(host.database()).split(" ")), Map.of(), Members.PATIENCE)
            .lines()
            .map(line -> line.split(",", 4))
            .map(
                columns ->
                    String.join(
                        " ",
                        columns[0],
                        columns[1],
                        columns[2],
                        "" + columns[3].contains("ovn-installed")))
            .collect(Collectors.toSet()));
  }

  /**
   * The names of tunnels end with a number that depends on the order in which hosts have joined.
   */
  private static Set<String> withoutTunnelNames(Set<String> interfaces) {
    return interfaces.stream()
        .map(one -> one.replaceAll("^(ovn-\\S+)-\\w+ ", "$1 "))
        .collect(Collectors.toSet());
  }
}
