package io.heddle.ovsdb.host;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.model.store.Edit;
import io.heddle.ovsdb.host.HostRows.Port;
import io.heddle.ovsdb.wire.RowValues;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProviderPatchesTest {
  private static final List<String> UNTAGGED =
      List.of(
          "br-ex patch-ln-to-br-int > patch-br-int-to-ln",
          "br-int patch-br-int-to-ln > patch-ln-to-br-int ln");

  private final TestStore network = new TestStore();
  private final InMemoryHost host = InMemoryHost.joining("hv1", "geneve", "192.0.2.1");
  private UUID integration;
  private UUID provider;

  @BeforeEach
  void fill() {
    network.chassis("hv1", "192.0.2.1", "geneve");
    network.observe(Edit.put(LogicalSwitch.newBuilder().setName("s").build()));
    integration = host.bridge("br-int");
    provider = host.bridge("br-ex");
    host.externalId("ovn-bridge-mappings", "other:br-other, phys:br-ex");
  }

  private static LogicalSwitchPort.Builder port(String type) {
    return LogicalSwitchPort.newBuilder()
        .setName("ln")
        .setLogicalSwitch("s")
        .setType(type)
        .putOptions("network_name", "phys");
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

  /** Patch ports as "BRIDGE PORT[=TAG] > PEER [LOGICAL PORT]". */
  private List<String> patches() {
    var state = host.state();
    return state
        .bridges()
        .values()
        .toJavaStream()
        .flatMap(
            bridge ->
                host.portsOf(bridge).stream()
                    .filter(p -> state.interfacesOf(p).get(0).type().equals("patch"))
                    .map(p -> bridge.name() + " " + text(state, p)))
        .sorted()
        .toList();
  }

  private static String text(HostState state, Port port) {
    var row = state.interfacesOf(port).get(0);
    var tag = port.tag().isPresent() ? "=" + port.tag().getAsInt() : "";
    tag += port.outerTag().map(type -> "/" + type).orElse("");
    var claims = row.externalIds().getOrDefault("iface-id", "");
    return (port.name() + tag + " > " + row.options().get("peer") + " " + claims).strip();
  }

  @Test
  void connectsTheBridgesOfANetwork() {
    network.observe(Edit.put(port("localnet").build()));
    assertEquals(List.of(), configure().faults());
    assertEquals(UNTAGGED, patches());
    assertEquals(List.of(), configure().edits());
  }

  @ParameterizedTest
  @CsvSource({
    "false,802.1q,=100",
    "false,802.1AD,=100/802.1ad",
    "true,802.11ad,=100/802.1ad",
    "true,802.11q,=100/802.1q",
    "true,other,=100/802.1q"
  })
  void theTagHasItsTypeAndLeavesRoomForThoseOfVms(String passes, String type, String expected) {
    network.observe(Edit.put(port("localnet").setTag(100).build()));
    configure();
    network.observe(
        Edit.put(
            LogicalSwitch.newBuilder()
                .setName("s")
                .putOtherConfig("vlan-passthru", passes)
                .build()),
        Edit.put(port("localnet").setTag(100).putOptions("ethtype", type).build()));
    configure();
    assertEquals("br-ex patch-ln-to-br-int" + expected + " > patch-br-int-to-ln", patches().get(0));
    assertEquals(List.of(), configure().edits());
  }

  @Test
  void followsTagAndMappingsAndRemovesThePorts() {
    network.observe(Edit.put(port("localnet").setTag(100).build()));
    configure();
    assertEquals("br-ex patch-ln-to-br-int=100 > patch-br-int-to-ln", patches().get(0));
    var uuid = network.snapshot().index(LogicalSwitchPort.class, "name", "ln").iterator().next();
    network.observe(Edit.update(uuid, LogicalSwitchPort.getDefaultInstance(), "tag"));
    configure();
    assertEquals(UNTAGGED, patches());
    host.externalId("ovn-bridge-mappings", "");
    configure();
    assertEquals(List.of(), patches());
  }

  @Test
  void keepsThePortsOfOvn() {
    network.observe(Edit.put(port("localnet").build()));
    var marks = Map.of("ovn-localnet-port", "ln");
    var here = RowValues.of().with("type", "patch").with("ofport", 7L);
    host.port(
        integration,
        "patch-br-int-to-ln",
        here.with("options", Map.of("peer", "patch-ln-to-br-int")),
        marks);
    host.port(
        provider,
        "patch-ln-to-br-int",
        here.with("options", Map.of("peer", "patch-br-int-to-ln")),
        marks);
    configure();
    assertEquals(UNTAGGED, patches());
    var kept = host.state().interfaces().values().find(i -> i.name().equals("patch-br-int-to-ln"));
    assertEquals(7, kept.get().ofport().getAsInt());
  }

  @Test
  void oneChassisHasALayer2Gateway() {
    network.observe(Edit.put(port("l2gateway").putOptions("l2gateway-chassis", "hv2").build()));
    configure();
    assertEquals(List.of(), patches());
    var uuid = network.snapshot().index(LogicalSwitchPort.class, "name", "ln").iterator().next();
    var moved = port("l2gateway").putOptions("l2gateway-chassis", "hv1").build();
    network.observe(Edit.update(uuid, moved, "options"));
    configure();
    assertEquals(UNTAGGED, patches());
  }

  @Test
  void aMissingBridgeIsReported() {
    network.observe(Edit.put(port("localnet").putOptions("network_name", "other").build()));
    assertEquals(
        List.of(
            "ovn-bridge-mappings connects the network \"other\" with bridge \"br-other\", which"
                + " does not exist; create it"),
        configure().faults());
    host.externalId("ovn-bridge-mappings", "phys");
    assertEquals(
        List.of(
            "ovn-bridge-mappings contains \"phys\", which is not NETWORK:BRIDGE; write it in this form"),
        host.request().faults());
    assertEquals(Set.of(), host.request().bridgeMappings().bridges().keySet());
  }
}
