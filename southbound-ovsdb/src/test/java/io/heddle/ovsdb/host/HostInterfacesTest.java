package io.heddle.ovsdb.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.store.Edit;
import io.heddle.ovsdb.wire.RowValues;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Interfaces that Heddle creates on a host for logical ports. */
class HostInterfacesTest {
  private final TestStore network = new TestStore();
  private final InMemoryHost host = InMemoryHost.joining("hv1", "geneve", "192.0.2.1");
  private UUID bridge;

  @BeforeEach
  void fill() {
    network.chassis("hv1", "192.0.2.1", "geneve");
    network.chassis("hv2", "192.0.2.2", "geneve");
    network.observe(
        Edit.put(
            LogicalSwitch.newBuilder()
                .setName("s")
                .putOtherConfig("subnet_pool", "10.244.0.0/16")
                .build()));
    bridge = host.bridge("br-int");
  }

  private static LogicalSwitchPort.Builder port(String name) {
    return LogicalSwitchPort.newBuilder()
        .setName(name)
        .setLogicalSwitch("s")
        .addAddresses("0A:00:00:00:00:01 10.244.0.5 fd00::5")
        .setHost("hv1");
  }

  private HostConfiguration configure() {
    var configuration =
        HostConfiguration.of(
            network.row("hv1"),
            host.request(),
            host.state(),
            network.snapshot(),
            List.of("tcp:192.0.2.9:6653"));
    host.carryOut(configuration.edits());
    return configuration;
  }

  private HostRows.Interface row(String name) {
    return host.state().interfaces().values().find(row -> row.name().equals(name)).get();
  }

  private boolean has(String name) {
    return host.portsOf(host.state().bridge("br-int").get()).stream()
        .anyMatch(port -> port.name().equals(name));
  }

  @Test
  void createsTheInterfaceAndRemovesOnlyItsOwn() {
    host.port(bridge, "user0", RowValues.of().with("type", "internal"), Map.of());
    network.observe(
        Edit.put(port("net0").build()), Edit.put(port("elsewhere").setHost("hv2").build()));
    configure();
    var row = row("net0");
    assertEquals("internal", row.type());
    assertEquals("0a:00:00:00:00:01", row.mac().toLowerCase(java.util.Locale.ROOT));
    assertEquals(1442, row.mtuRequest().getAsInt());
    assertEquals("net0", row.externalIds().get("iface-id"));
    assertTrue(!has("elsewhere"));
    assertEquals(List.of(), configure().edits());
    host.set("Interface", row.uuid(), "mtu_request", 9000L);
    configure();
    assertEquals(1442, row("net0").mtuRequest().getAsInt());

    network.observe(Edit.put(port("net0").putOptions("interface", "net1").build()));
    configure();
    assertTrue(has("net1") && !has("net0"));
    network.observe(Edit.delete(LogicalSwitchPort.class, "net0"));
    configure();
    assertTrue(has("user0") && !has("net1"));
  }

  @Test
  void reportsTheCommandsUntilTheInterfaceIsUp() {
    network.observe(
        Edit.put(port("net0").build()),
        Edit.put(LogicalRouter.newBuilder().setName("r").build()),
        Edit.put(
            LogicalRouterPort.newBuilder()
                .setName("r-s")
                .setLogicalRouter("r")
                .setMac("0a:00:00:00:00:09")
                .build()),
        Edit.put(
            LogicalSwitchPort.newBuilder()
                .setName("s-r")
                .setLogicalSwitch("s")
                .setType("router")
                .putOptions("router-port", "r-s")
                .build()));
    configure();
    assertEquals(List.of(), configure().faults());
    host.set("Interface", row("net0").uuid(), "admin_state", "down");
    assertEquals(
        List.of(
            "interface \"net0\" of port \"net0\" is down; run on the host: ip address add"
                + " 10.244.0.5/24 dev net0 && ip address add fd00::5/LENGTH dev net0 && ip link set"
                + " net0 up && ip route add 10.244.0.0/16 via 10.244.0.1"),
        configure().faults());
    host.set("Interface", row("net0").uuid(), "admin_state", "up");
    assertEquals(List.of(), configure().faults());
  }

  @Test
  void leavesPortsOfOthersAloneAndReportsUnusableNames() {
    host.port(bridge, "user0", RowValues.of().with("type", "internal"), Map.of());
    network.observe(
        Edit.put(port("a").putOptions("interface", "user0").build()),
        Edit.put(port("b").putOptions("interface", "br-int").build()),
        Edit.put(port("c").putOptions("interface", "../etc").build()),
        Edit.put(port("d").putOptions("interface", "same").build()),
        Edit.put(port("a-name-that-is-too-long").build()));
    network.observe(Edit.put(port("e").putOptions("interface", "same").build()));
    var faults = configure().faults();
    assertEquals(5, faults.size(), faults.toString());
    assertEquals("", row("user0").externalIds().getOrDefault("iface-id", ""));
    assertEquals("d", row("same").externalIds().get("iface-id"));
  }
}
