package io.heddle.ovsdb.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.host.TunnelPlan;
import io.heddle.model.net.TunnelProtocol;
import io.heddle.model.schema.Row;
import io.heddle.model.store.Edit;
import io.heddle.ovsdb.host.HostConfiguration.ControllerAddress;
import io.heddle.ovsdb.host.HostRows.Interface;
import io.heddle.ovsdb.wire.RowValues;
import io.heddle.v1.Encap;
import io.heddle.v1.NbGlobal;
import io.heddle.v1.SharedTunnel;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SharedPortsTest {
  private static final UUID GLOBAL = new UUID(1, 1);
  private static final String GENEVE = "geneve:4899";

  private final TestStore network = new TestStore();
  private final InMemoryHost host = InMemoryHost.joining("hv1", "geneve", "192.0.2.1");
  private UUID bridge;

  @BeforeEach
  void fill() {
    bridge = host.bridge("br-int");
    network.chassis("hv2", "192.0.2.2", "geneve");
    converge();
  }

  private void want(String encapsulation) {
    var row = NbGlobal.newBuilder().putOptions(TunnelPlan.OPTION, encapsulation).build();
    network.apply(Edit.transaction(Edit.put(GLOBAL, row)));
  }

  /** Writes what the host reports and carries out what is missing there, until nothing changes. */
  private HostConfiguration converge() {
    for (int i = 0; i < 5; i++) {
      var seen = Observation.of("hv1", host.request(), host.state(), network.snapshot());
      if (!seen.operations().isEmpty()) {
        network.observe(seen);
      }
      host.carryOut(configuration().edits());
    }
    assertEquals(List.of(), configuration().edits());
    var seen = Observation.of("hv1", host.request(), host.state(), network.snapshot());
    assertEquals(List.of(), seen.operations());
    return configuration();
  }

  private HostConfiguration configuration() {
    return HostConfiguration.of(
        network.row("hv1"),
        host.request(),
        host.state(),
        network.snapshot(),
        List.of(new ControllerAddress(false, "192.0.2.100", 6653).target()));
  }

  private List<Interface> tunnels() {
    var state = host.state();
    return host.portsOf(state.bridge("br-int").orElseThrow()).stream()
        .flatMap(port -> state.interfacesOf(port).stream())
        .filter(row -> row.options().containsKey("remote_ip"))
        .toList();
  }

  private List<String> remotes() {
    return tunnels().stream().map(row -> row.options().get("remote_ip")).sorted().toList();
  }

  private Row row(String encapsulation) {
    return network.snapshot().rows(SharedTunnel.class).values().stream()
        .filter(row -> row.as(SharedTunnel.class).getEncapsulation().equals(encapsulation))
        .filter(
            row ->
                row.as(SharedTunnel.class)
                    .getChassis()
                    .equals(network.row("hv1").uuid().toString()))
        .findFirst()
        .orElseThrow();
  }

  private String use(String encapsulation) {
    return row(encapsulation).as(SharedTunnel.class).getUse();
  }

  private void use(String encapsulation, String use) {
    var next = SharedTunnel.newBuilder().setUse(use).build();
    network.observe(Edit.update(row(encapsulation).uuid(), next, "use"));
  }

  private void other(String encapsulation, String use) {
    network.observe(
        Edit.put(
            new UUID(9, TunnelProtocol.parse(encapsulation).orElseThrow().ofport()),
            SharedTunnel.newBuilder()
                .setChassis(network.row("hv2").uuid().toString())
                .setEncapsulation(encapsulation)
                .setUse(use)
                .build()));
  }

  @Test
  void aHostWithGreHasOnePortForAllOthers() {
    host.externalId("ovn-encap-type", "gre");
    converge();
    var port = tunnels().get(0);
    assertEquals(List.of("flow"), remotes());
    assertEquals("gre", port.type());
    assertEquals(TunnelProtocol.GRE.ofport(), port.ofport().orElseThrow());
    assertEquals(
        Map.of("remote_ip", "flow", "local_ip", "192.0.2.1", "key", "flow", "csum", "false"),
        port.options());
    assertEquals("prepared", use("gre"));
    assertTrue(row("gre").as(SharedTunnel.class).getOwn(), "its settings list GRE");
    var types =
        network.snapshot().index(Encap.class, "chassis", network.row("hv1").uuid().toString());
    assertEquals(1, types.size());
    host.externalId("ovn-encap-type", "gre,geneve");
    converge();
    assertEquals(List.of("192.0.2.2", "flow"), remotes());
    host.externalId("ovn-encap-type", "geneve");
    converge();
    assertEquals(List.of("192.0.2.2"), remotes());
    assertEquals(0, network.snapshot().rows(SharedTunnel.class).size());
  }

  @Test
  void openVSwitchHasAnotherTypeForGreOverIpv6() {
    host.externalId("ovn-encap-type", "gre");
    converge();
    host.externalId("ovn-encap-ip", "2001:db8::1");
    converge();
    assertEquals("ip6gre", tunnels().get(0).type());
    assertEquals("2001:db8::1", tunnels().get(0).options().get("local_ip"));
    assertEquals("false", tunnels().get(0).options().get("csum"));
  }

  @Test
  void theOldTunnelStaysUntilBothHostsAreSettled() {
    assertEquals(List.of("192.0.2.2"), remotes());
    want(GENEVE);
    converge();
    assertEquals(List.of("192.0.2.2", "flow"), remotes());
    assertEquals("prepared", use(GENEVE));
    var port = tunnels().stream().filter(row -> row.options().containsKey("dst_port")).toList();
    assertEquals("4899", port.get(0).options().get("dst_port"));
    assertEquals("true", port.get(0).options().get("csum"));
    use(GENEVE, "settled");
    other(GENEVE, "preferred");
    converge();
    assertEquals(List.of("192.0.2.2", "flow"), remotes());
    other(GENEVE, "settled");
    converge();
    assertEquals(List.of("flow"), remotes());

    want("");
    converge();
    assertEquals(List.of("192.0.2.2", "flow"), remotes());
    assertTrue(row(GENEVE).as(SharedTunnel.class).getReplaceable(), "it has its own tunnels");
    use(GENEVE, "spare");
    converge();
    assertEquals(List.of("192.0.2.2", "flow"), remotes());
    use(GENEVE, "prepared");
    converge();
    assertEquals(List.of("192.0.2.2"), remotes());
  }

  @Test
  void aHostThatCannotCreateThePortKeepsItsTunnels() {
    want("gre");
    host.port(
        bridge,
        "heddle-tun498",
        RowValues.of().with("type", "gre").with("ofport", -1L).with("error", "no such module"),
        Map.of("heddle", "shared-tunnel"));
    var seen = Observation.of("hv1", host.request(), host.state(), network.snapshot());
    network.observe(seen);
    assertEquals("failed", use("gre"));
    assertEquals(
        List.of(
            "its port for gre tunnels does not come up: Open vSwitch reports \"no such module\";"
                + " load the module ip_gre, or ip6_gre over IPv6; the host keeps its other"
                + " tunnels"),
        configuration().unsettled());
    assertEquals(List.of("192.0.2.2", "flow"), converge().tunnels() == 2 ? remotes() : List.of());
    assertEquals("prepared", use("gre"));
  }

  @Test
  void aHostThatJoinsAfterTheChangeNeedsNoOtherTunnels() {
    want("vxlan:8472");
    network.chassis("hv3", "192.0.2.3", "geneve");
    converge();
    assertEquals(List.of("192.0.2.2", "flow"), remotes());
    network.observe(
        Edit.put(
            new UUID(8, 8),
            SharedTunnel.newBuilder()
                .setChassis(network.row("hv3").uuid().toString())
                .setEncapsulation("vxlan:8472")
                .setUse("failed")
                .build()));
    converge();
    assertEquals(List.of("192.0.2.2", "192.0.2.3", "flow"), remotes());
  }

  @Test
  void twoProtocolsWithTheSamePortNumberCannotFollowEachOther() {
    want(GENEVE);
    converge();
    use(GENEVE, "settled");
    want("geneve:" + (4899 + 241));
    assertTrue(
        converge().unsettled().get(0).contains("change options:encapsulation to another UDP port"),
        "it says what to do");
    assertEquals("settled", use(GENEVE));
  }
}
