package io.heddle.compiler;

import static io.heddle.compiler.Tenants.inside;
import static io.heddle.compiler.Tenants.mac;

import io.heddle.model.apply.StateMachine;
import io.heddle.model.state.Outcome;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Edit;
import io.heddle.v1.LoadBalancer;
import io.heddle.v1.LoadBalancerGroup;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Operation;
import io.heddle.v1.PortGroup;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The two networks of the benchmarks, with all ports bound. */
final class Clouds {
  private static final int SERVICES = 100;

  private Clouds() {}

  /** {@link Tenants} whose VMs are on random hosts. */
  static Snapshot tenants(int hosts, int tenants, int vms) {
    var snapshot =
        after(after(Snapshot.empty(), List.of(Tenants.newestFormat())), Tenants.cloud(hosts));
    for (int t = 0; t < tenants; t++) {
      snapshot = after(snapshot, tenant(t, hosts, vms));
    }
    return snapshot;
  }

  static List<Operation> tenant(int t, int hosts, int vms) {
    var rows = Tenants.unbound(t, false, vms);
    var random = new Random(t);
    for (int vm = 0; vm < vms; vm++) {
      rows.add(
          TestNetwork.bind("p" + t + "-" + vm, "hv" + random.nextInt(hosts), 1 + vms * t + vm));
    }
    return rows;
  }

  /** One router, a switch for each host, services on every switch, and one group of all pods. */
  static Snapshot pods(int hosts, int pods) {
    var rows = new ArrayList<Operation>();
    rows.add(Edit.put(PortGroup.newBuilder().setName("all").build()));
    rows.add(Tenants.rule("all", "to-lport", 1000, "outport == @all && ip", "drop"));
    rows.add(Tenants.rule("all", "from-lport", 1000, "inport == @all && ip", "drop"));
    rows.add(Tenants.rule("all", "from-lport", 1001, "inport == @all && ip4", "allow-related"));
    for (var match :
        List.of("ip4.src == $all_ip4", "tcp.dst == {22, 80, 443}", "icmp4", "udp.dst == 53")) {
      rows.add(
          Tenants.rule("all", "to-lport", 1001, "outport == @all && " + match, "allow-related"));
    }
    rows.add(Edit.put(LogicalRouter.newBuilder().setName("r").build()));
    var group = LoadBalancerGroup.newBuilder().setName("services");
    for (int n = 0; n < SERVICES; n++) {
      rows.add(service(n, hosts, pods));
      group.addLoadBalancer("lb" + n);
    }
    rows.add(Edit.put(group.build()));
    var snapshot = after(after(Snapshot.empty(), List.of(Tenants.newestFormat())), rows);
    for (int host = 0; host < hosts; host++) {
      snapshot = after(snapshot, node(host, pods));
    }
    return snapshot;
  }

  static List<Operation> node(int host, int pods) {
    var rows = TestNetwork.chassis("hv" + host, host, "geneve");
    rows.add(
        Edit.put(
            LogicalSwitch.newBuilder()
                .setName("s" + host)
                .addLoadBalancerGroup("services")
                .build()));
    rows.add(
        Edit.put(
            LogicalRouterPort.newBuilder()
                .setName("rs" + host)
                .setLogicalRouter("r")
                .setMac(mac(host, 999))
                .addNetworks(inside(host, 1) + "/24")
                .build()));
    rows.add(
        Edit.put(
            LogicalSwitchPort.newBuilder()
                .setName("sr" + host)
                .setLogicalSwitch("s" + host)
                .setType("router")
                .addAddresses("router")
                .putOptions("router-port", "rs" + host)
                .build()));
    for (int pod = 0; pod < pods; pod++) {
      var name = "p" + host + "-" + pod;
      var addresses = mac(host, pod) + " " + inside(host, 10 + pod);
      rows.add(
          Edit.put(
              LogicalSwitchPort.newBuilder()
                  .setName(name)
                  .setLogicalSwitch("s" + host)
                  .addAddresses(addresses)
                  .addPortSecurity(addresses)
                  .addPortGroups("all")
                  .build()));
      rows.add(TestNetwork.bind(name, "hv" + host, 1 + pod));
    }
    return rows;
  }

  private static Operation service(int n, int hosts, int pods) {
    var backends =
        IntStream.range(0, 3)
            .mapToObj(i -> inside((3 * n + i) % hosts, 10 + n % pods) + ":8080")
            .collect(Collectors.joining(","));
    return Edit.put(
        LoadBalancer.newBuilder()
            .setName("lb" + n)
            .setProtocol("tcp")
            .putVips("10.96.0." + n + ":80", backends)
            .build());
  }

  private static Snapshot after(Snapshot before, List<Operation> rows) {
    var result = StateMachine.apply(before, Edit.observation(rows));
    if (result.outcome() instanceof Outcome.Refused refused) {
      throw new IllegalStateException(refused.violations().toString());
    }
    return result.snapshot();
  }
}
