package io.heddle.ovsdb.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.store.Edit;
import io.heddle.ovsdb.wire.RowValues;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.PortBinding;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class HostQueuesTest {
  private final TestStore network = new TestStore();
  private final InMemoryHost host = InMemoryHost.joining("hv1", "geneve", "192.0.2.1");
  private UUID provider;
  private UUID card;

  @BeforeEach
  void fill() {
    var chassis = network.chassis("hv1", "192.0.2.1", "geneve").uuid().toString();
    network.observe(Edit.put(LogicalSwitch.newBuilder().setName("s").build()));
    host.bridge("br-int");
    provider = host.bridge("br-ex");
    card = host.port(provider, "eth1", RowValues.of().with("ofport", 1L), Map.of());
    host.externalId("ovn-bridge-mappings", "phys:br-ex");
    network.observe(
        Edit.put(port("ln").setType("localnet").putOptions("network_name", "phys").build()));
    for (var name : List.of("a", "b")) {
      network.observe(Edit.put(port(name).build()));
      network.observe(
          Edit.put(
              PortBinding.newBuilder()
                  .setLogicalPort(name)
                  .setChassis(chassis)
                  .setInterface("tap-" + name)
                  .setOfport(name.equals("a") ? 7 : 8)
                  .build()));
    }
  }

  private static LogicalSwitchPort.Builder port(String name) {
    return LogicalSwitchPort.newBuilder().setName(name).setLogicalSwitch("s");
  }

  /** Replaces the options of a port. */
  private void limit(String port, Map<String, String> options) {
    var uuid = network.snapshot().index(LogicalSwitchPort.class, "name", port).iterator().next();
    var row = LogicalSwitchPort.newBuilder().putAllOptions(options).build();
    network.observe(Edit.update(uuid, row, "options"));
  }

  /** Applies edits until none remain, and returns the faults. */
  private List<String> converge() {
    for (int round = 0; round < 4; round++) {
      var configuration =
          HostConfiguration.of(
              network.row("hv1"),
              host.request(),
              host.state(),
              network.snapshot(),
              List.of("tcp:192.0.2.9:6653"));
      if (configuration.edits().isEmpty()) {
        return configuration.faults();
      }
      host.carryOut(configuration.edits());
    }
    throw new AssertionError("edits remain");
  }

  private String id(String port) {
    return network.snapshot().index(PortBinding.class, "logical_port", port).stream()
        .map(uuid -> network.snapshot().get(PortBinding.class, uuid).orElseThrow().getCtZone())
        .map(String::valueOf)
        .findFirst()
        .orElseThrow();
  }

  /** The settings of the network card's queues by ID. */
  private Map<String, Map<String, String>> queues() {
    var state = host.state();
    var queues = new TreeMap<String, Map<String, String>>();
    state.ports().get(card).get().shaping().stream()
        .flatMap(uuid -> state.shapings().get(uuid).toJavaStream())
        .flatMap(shaping -> shaping.queues().entrySet().stream())
        .forEach(
            entry ->
                queues.put(
                    entry.getKey(),
                    state.queues().get(UUID.fromString(entry.getValue())).get().otherConfig()));
    return queues;
  }

  @Test
  void followsTheOptionsOfPorts() {
    assertEquals(List.of(), converge());
    assertEquals(0, host.state().shapings().size());

    limit("a", Map.of("qos_max_rate", "8000000", "qos_burst", "80000"));
    limit("b", Map.of("qos_min_rate", "1000000"));
    assertEquals(List.of(), converge());
    assertEquals(
        Map.of(
            id("a"), Map.of("max-rate", "8000000", "burst", "80000"),
            id("b"), Map.of("min-rate", "1000000")),
        queues());
    var shaping = host.state().shapings().values().get();
    assertEquals(Map.of("max-rate", "34359738360"), shaping.otherConfig());

    limit("a", Map.of("qos_max_rate", "9000000"));
    limit("b", Map.of());
    converge();
    assertEquals(Map.of(id("a"), Map.of("max-rate", "9000000")), queues());
    assertEquals(1, host.state().queues().size());

    limit("a", Map.of("qos_max_rate", "0"));
    converge();
    assertEquals(Map.of(), queues());
    assertEquals(0, host.state().queues().size());
    assertEquals(0, host.state().shapings().size());
  }

  @Test
  void aLocalnetPortHasAQueueOnEachHost() {
    var own = network.row("hv1").uuid();
    for (var chassis : List.of(own, network.chassis("hv2", "192.0.2.2", "geneve").uuid())) {
      var claim = PortBinding.newBuilder().setLogicalPort("ln").setInterface("patch").setOfport(9);
      network.observe(Edit.put(claim.setChassis(chassis.toString()).build()));
    }
    limit("ln", Map.of("network_name", "phys", "qos_max_rate", "1000000"));
    assertEquals(List.of(), converge());
    assertEquals(List.of(Map.of("max-rate", "1000000")), List.copyOf(queues().values()));
    limit("ln", Map.of("network_name", "phys"));
    converge();
    assertEquals(Map.of(), queues());
  }

  @Test
  void usesTheSpeedOfANetworkCard() {
    limit("a", Map.of("qos_min_rate", "1"));
    converge();
    var row = host.state().ports().get(card).get().interfaces().iterator().next();
    host.set("Interface", row, "link_speed", 1_000_000_000L);
    converge();
    var shaping = host.state().shapings().values().get();
    assertEquals(Map.of("max-rate", "1000000000"), shaping.otherConfig());
    host.set("Interface", row, "link_speed", Set.of());
    converge();
    assertEquals(shaping, host.state().shapings().values().get());
  }

  @Test
  void removesOnlyWhatItMade() {
    limit("a", Map.of("qos_max_rate", "1000000"));
    converge();
    var own = host.state().shapings().values().get();
    var foreign =
        host.insert("Queue", RowValues.of().with("other_config", Map.of("max-rate", "5")));
    var ids = new TreeMap<>(own.queues());
    ids.put("0", foreign.toString());
    host.set("QoS", own.uuid(), "queues", ids);
    var other = host.insert("QoS", RowValues.of().with("queues", Map.of("3", foreign)));
    converge();
    assertEquals(Set.of("0", id("a")), queues().keySet());

    limit("a", Map.of());
    converge();
    assertEquals(Set.of(foreign), host.state().queues().keySet().toJavaSet());
    assertEquals(Set.of(other), host.state().shapings().keySet().toJavaSet());
  }

  @Test
  void keepsOtherSettingsOfANetworkCard() {
    var foreign = host.insert("QoS", RowValues.of().with("type", "linux-hfsc"));
    host.set("Port", card, "qos", Set.of(foreign));
    limit("a", Map.of("qos_max_rate", "1000000"));
    assertEquals(
        List.of(
            "port \"eth1\" has QoS settings of its own, so options:qos_max_rate and others of"
                + " logical ports have no effect there; remove one of them"),
        converge());
    assertEquals(Map.of(), queues());
  }

  @Test
  void followsTheNetworkToAnotherCard() {
    limit("a", Map.of("qos_max_rate", "1000000"));
    converge();
    var bond =
        host.port(
            provider,
            "bond",
            RowValues.of()
                .with("type", "dpdk")
                .with("external_ids", Map.of("ovn-egress-iface", "true")),
            Map.of());
    converge();
    assertEquals(Map.of(), queues());
    card = bond;
    assertEquals(Set.of(id("a")), queues().keySet());
    assertEquals(1, host.state().queues().size());
    host.externalId("ovn-bridge-mappings", "");
    converge();
    assertEquals(0, host.state().queues().size());
    assertTrue(host.state().shapings().isEmpty());
  }
}
