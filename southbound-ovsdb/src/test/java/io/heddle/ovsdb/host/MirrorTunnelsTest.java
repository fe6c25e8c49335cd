package io.heddle.ovsdb.host;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.model.store.Edit;
import io.heddle.ovsdb.wire.RowValues;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Mirror;
import io.heddle.v1.MirrorPort;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The ports that hosts get for mirrors, and the rows about them. */
class MirrorTunnelsTest {
  private static final String GRE =
      "gre {df_default=false, key=7, remote_ip=198.51.100.9} {mirror-id=mirror-16711680}";

  private final TestStore network = new TestStore();
  private final InMemoryHost host = InMemoryHost.joining("hv1", "geneve", "192.0.2.1");
  private UUID bridge;

  @BeforeEach
  void fill() {
    network.chassis("hv1", "192.0.2.1", "geneve");
    network.observe(Edit.put(LogicalSwitch.newBuilder().setName("s").build()));
    network.observe(Edit.put(mirror("gre", "198.51.100.9", 7)));
    bridge = host.bridge("br-int");
  }

  private static Mirror mirror(String type, String sink, long index) {
    return Mirror.newBuilder()
        .setName("m")
        .setType(type)
        .setFilter("both")
        .setSink(sink)
        .setIndex(index)
        .build();
  }

  private void port(String name, String type) {
    network.observe(
        Edit.put(
            LogicalSwitchPort.newBuilder()
                .setName(name)
                .setLogicalSwitch("s")
                .setType(type)
                .addMirrorRules("m")
                .build()));
  }

  private void vm(String port) {
    host.port(
        bridge,
        "tap-" + port,
        RowValues.of().with("ofport", 5L).with("external_ids", Map.of("iface-id", port)),
        Map.of());
  }

  /** Observes and configures the host until nothing changes. */
  private HostConfiguration converge() {
    for (int i = 0; i < 3; i++) {
      network.observe(Observation.of("hv1", host.request(), host.state(), network.snapshot()));
      host.carryOut(configuration().edits());
    }
    var last = configuration();
    assertEquals(List.of(), last.edits());
    return last;
  }

  private HostConfiguration configuration() {
    return HostConfiguration.of(
        network.row("hv1"),
        host.request(),
        host.state(),
        network.snapshot(),
        List.of("tcp:192.0.2.9:6653"));
  }

  /** The ports for mirrors, by name. */
  private Map<String, String> tunnels() {
    var tunnels = new TreeMap<String, String>();
    host.state()
        .interfaces()
        .values()
        .filter(row -> row.name().startsWith("mirror-"))
        .forEach(
            row ->
                tunnels.put(
                    row.name(),
                    row.type()
                        + " "
                        + new TreeMap<>(row.options())
                        + " "
                        + new TreeMap<>(row.externalIds())));
    return tunnels;
  }

  private List<String> rows() {
    return network.snapshot().rows(MirrorPort.class).values().stream()
        .map(row -> row.as(MirrorPort.class))
        .map(row -> row.getInterface() + " " + row.getMirrorId() + " " + row.getOfport())
        .sorted()
        .toList();
  }

  private void number(String name, long ofport) {
    var row = host.state().interfaces().values().find(i -> i.name().equals(name)).get();
    host.set("Interface", row.uuid(), "ofport", ofport);
  }

  @Test
  void aHostHasTunnelsForTheMirrorsOfItsPorts() {
    port("p1", "");
    converge();
    assertEquals(Map.of(), tunnels(), "the port is elsewhere");
    vm("p1");
    var configuration = converge();
    assertEquals(Map.of("mirror-16711680", GRE), tunnels());
    assertEquals(
        List.of(
            "the gre tunnel mirror-16711680 for a mirror does not come up; see the log of"
                + " ovs-vswitchd"),
        configuration.unsettled());
    assertEquals(List.of(), rows());
    number("mirror-16711680", 9);
    assertEquals(List.of(), converge().unsettled());
    assertEquals(List.of("mirror-16711680 mirror-16711680 9"), rows());
  }

  @Test
  void aTunnelFollowsItsMirror() {
    port("p1", "");
    vm("p1");
    converge();
    number("mirror-16711680", 9);
    var uuid = network.snapshot().index(Mirror.class, "name", "m").iterator().next();
    network.observe(Edit.update(uuid, mirror("erspan", "2001:DB8::9", 5), "type", "sink", "index"));
    converge();
    assertEquals(
        Map.of(
            "mirror-16711680",
            "ip6erspan {df_default=false, erspan_idx=5, erspan_ver=1, key=5,"
                + " remote_ip=2001:db8::9} {mirror-id=mirror-16711680}"),
        tunnels());
    network.observe(Edit.update(uuid, mirror("gre", "nonsense", 5), "type", "sink"));
    converge();
    assertEquals(List.of(), rows());
    assertEquals(List.of(), mirrorPorts());
  }

  /** The bridge's ports for mirrors. The database deletes their interfaces later. */
  private List<String> mirrorPorts() {
    return host.portsOf(host.state().bridge("br-int").orElseThrow()).stream()
        .map(port -> port.name())
        .filter(name -> name.startsWith("mirror-"))
        .toList();
  }

  @Test
  void allHostsHaveTunnelsForLinks() {
    port("s-r", "router");
    converge();
    assertEquals(Map.of("mirror-16711680", GRE), tunnels());
  }

  @Test
  void interfacesOfTheHostTakeCopies() {
    var mon = Map.of("mirror-id", "mon");
    host.port(
        bridge, "eth5", RowValues.of().with("ofport", 4L).with("external_ids", mon), Map.of());
    converge();
    assertEquals(List.of("eth5 mon 4"), rows());
    host.port(
        bridge, "eth4", RowValues.of().with("ofport", 6L).with("external_ids", mon), Map.of());
    converge();
    assertEquals(List.of("eth4 mon 6"), rows());
    var observed = Observation.of("hv1", host.request(), host.state(), network.snapshot());
    assertEquals(
        List.of(
            "the interfaces \"eth4\" and \"eth5\" have the same external_ids:mirror-id; the first"
                + " one is used: correct the other"),
        observed.faults());
  }
}
