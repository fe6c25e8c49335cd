package io.heddle.ovsdb.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.host.RemoteChassis;
import io.heddle.model.host.TunnelPlan;
import io.heddle.model.store.Edit;
import io.heddle.ovsdb.wire.RowValues;
import io.heddle.v1.Chassis;
import io.heddle.v1.Encap;
import io.heddle.v1.Migration;
import io.heddle.v1.NbGlobal;
import io.heddle.v1.SharedTunnel;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Only the hosts of new installations get one tunnel port for all others. */
class NewInstallationTest {
  private static final UUID GLOBAL = new UUID(1, 2);
  private static final List<String> SHARED = List.of("geneve flow");

  private final TestStore network = new TestStore();
  private final Map<String, InMemoryHost> hosts = new LinkedHashMap<>();

  private InMemoryHost host(int number, String types) {
    var host = InMemoryHost.joining("hv" + number, types, "192.0.2." + number);
    hosts.put("hv" + number, host);
    return host;
  }

  private void start(String... types) {
    for (int i = 0; i < types.length; i++) {
      host(i + 1, types[i]);
    }
    converge();
  }

  private void converge() {
    for (int round = 0; round < 10; round++) {
      hosts.forEach(
          (name, host) -> {
            var seen = Observation.of(name, host.request(), host.state(), network.snapshot());
            if (!seen.operations().isEmpty()) {
              network.observe(seen);
            } else {
              host.carryOut(edits(name));
            }
          });
    }
    hosts.keySet().forEach(name -> assertEquals(List.of(), edits(name)));
  }

  private List<HostEdit> edits(String name) {
    var host = hosts.get(name);
    return HostConfiguration.of(
            network.row(name),
            host.request(),
            host.state(),
            network.snapshot(),
            FollowedHost.TARGETS)
        .edits();
  }

  private void global(NbGlobal.Builder row) {
    network.apply(Edit.transaction(Edit.put(GLOBAL, row.build())));
    converge();
  }

  private void use(String use) {
    var next = SharedTunnel.newBuilder().setUse(use).build();
    for (var row : network.snapshot().rows(SharedTunnel.class).keySet()) {
      network.observe(Edit.update(row, next, "use"));
    }
    converge();
  }

  private List<String> tunnels(String name) {
    var state = hosts.get(name).state();
    return hosts.get(name).portsOf(state.bridge("br-int").orElseThrow()).stream()
        .flatMap(port -> state.interfacesOf(port).stream())
        .filter(row -> row.options().containsKey("remote_ip"))
        .map(row -> row.type() + " " + row.options().get("remote_ip"))
        .sorted()
        .toList();
  }

  @Test
  void eachHostHasOnePortForEachOfItsTypes() {
    start("geneve", "geneve", "vxlan", "geneve,vxlan");
    assertEquals(SHARED, tunnels("hv1"));
    assertEquals(List.of("vxlan flow"), tunnels("hv3"));
    assertEquals(List.of("geneve flow", "vxlan flow"), tunnels("hv4"));
    assertEquals(Map.of(), Map.copyOf(network.snapshot().rows(SharedTunnel.class)));
    global(NbGlobal.newBuilder().putOptions("name", "written by a client"));
    assertEquals(SHARED, tunnels("hv1"));
  }

  @Test
  void aNetworkKeepsItsPerHostPortsUntilAHostAsksForOthers() {
    for (int number : List.of(1, 2)) {
      network.chassis("hv" + number, "192.0.2." + number, "geneve");
      host(number, "geneve");
    }
    converge();
    var third = host(3, "geneve");
    converge();
    assertEquals(List.of("geneve 192.0.2.2", "geneve 192.0.2.3"), tunnels("hv1"));
    assertEquals(List.of("geneve 192.0.2.1", "geneve 192.0.2.2"), tunnels("hv3"));

    third.externalId("heddle-tunnel-ports", "shared");
    converge();
    third.externalId("heddle-tunnel-ports", "many");
    host(4, "geneve");
    converge();
    assertTrue(third.request().faults().get(0).contains("neither shared nor per-host"));
    assertEquals(3, tunnels("hv1").size());
    assertEquals(SHARED, tunnels("hv3"));
    assertEquals(SHARED, tunnels("hv4"));
  }

  @Test
  void aHostThatBringsItsTunnelsKeepsThem() {
    start("geneve");
    var host = host(2, "geneve");
    var columns = RowValues.of().with("type", "geneve");
    host.port(host.bridge("br-int"), "ovn-0", columns, Map.of("ovn-chassis-id", "hv1@192.0.2.1"));
    converge();
    assertEquals(SHARED, tunnels("hv1"));
    assertEquals(List.of("geneve 192.0.2.1"), tunnels("hv2"));
  }

  @Test
  void aNetworkThatMovesFromOvnIsNotNew() {
    var row = Migration.newBuilder().setNorthbound("unix:/nb").setSouthbound("unix:/sb");
    network.observe(Edit.put(row.setState("following").build()));
    var host = host(1, "geneve");
    assertEquals(
        Map.of(), TunnelOptions.ports(GLOBAL, host.request(), host.state(), network.snapshot()));
  }

  @Test
  void ipsecAndRemoteChassisGetPortsOfTheirOwn() {
    start("geneve", "geneve");
    global(NbGlobal.newBuilder().setIpsec(true));
    assertEquals(List.of("geneve 192.0.2.2"), tunnels("hv1"));
    network.observe(
        Edit.put(
            Chassis.newBuilder().setName("far").putOtherConfig(RemoteChassis.KEY, "true").build()),
        Edit.put(
            Encap.newBuilder().setChassis("far").setType("geneve").setIp("192.0.2.9").build()));
    global(NbGlobal.newBuilder());
    assertEquals(List.of("geneve 192.0.2.9", "geneve flow"), tunnels("hv1"));
  }

  @Test
  void anotherEncapsulationReplacesThePortWhenAllHostsUseIt() {
    start("geneve", "geneve");
    global(NbGlobal.newBuilder().putOptions(TunnelPlan.OPTION, "gre"));
    use("preferred");
    assertEquals(List.of("geneve flow", "gre flow"), tunnels("hv1"));
    use("settled");
    assertEquals(List.of("gre flow"), tunnels("hv1"));
    global(NbGlobal.newBuilder());
    assertEquals(List.of("geneve flow", "gre flow"), tunnels("hv1"));
    use("prepared");
    assertEquals(SHARED, tunnels("hv1"));
  }

  @Test
  void theSameEncapsulationUsesTheSamePort() {
    start("geneve", "geneve");
    var ports = hosts.get("hv1").state().interfaces();
    global(NbGlobal.newBuilder().putOptions(TunnelPlan.OPTION, "geneve"));
    assertEquals(2, network.snapshot().rows(SharedTunnel.class).size());
    use("settled");
    global(NbGlobal.newBuilder());
    use("prepared");
    assertEquals(0, network.snapshot().rows(SharedTunnel.class).size());
    assertEquals(ports, hosts.get("hv1").state().interfaces());
  }

  @Test
  void aHostFindsItsUnderlayOnlyIfThatMayBeABridge() {
    start("geneve");
    hosts.get("hv1").bridge("br-phys");
    converge();
    assertEquals(List.of("geneve 192.0.2.1", "geneve flow"), tunnels("hv1"));
    hosts.get("hv1").externalId("ovn-encap-mtu", "9000");
    converge();
    assertEquals(SHARED, tunnels("hv1"));
  }
}
