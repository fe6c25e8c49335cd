package io.heddle.ovsdb.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.net.DatapathCapability;
import io.heddle.ovsdb.wire.RowValues;
import io.heddle.v1.Chassis;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class DatapathCapabilitiesTest {
  private static final Map<String, String> KERNEL =
      Map.of("nd_ext", "false", "check_pkt_len", "true", "max_vlan_headers", "2");

  private final TestStore network = new TestStore();
  private final InMemoryHost host = InMemoryHost.joining("hv1", "geneve", "192.0.2.1");
  private final UUID root = host.state().root().orElseThrow().uuid();
  private final UUID bridge = host.bridge("br-int");

  @BeforeEach
  void fill() {
    network.chassis("hv1", "192.0.2.1", "geneve");
  }

  private UUID reported(String type, Map<String, String> capabilities) {
    var row = host.insert("Datapath", RowValues.of());
    host.set("Datapath", row, "capabilities", capabilities);
    host.set("Open_vSwitch", root, "datapaths", Map.of(type, row));
    return row;
  }

  private Map<String, String> observed() {
    var observation = Observation.of("hv1", host.request(), host.state(), network.snapshot());
    if (!observation.operations().isEmpty()) {
      network.observe(observation);
    }
    return network.row("hv1").as(Chassis.class).getDatapathCapabilitiesMap();
  }

  private List<HostEdit> missing() {
    var state = host.state();
    return DatapathCapabilities.edit(
            state.root().orElseThrow(), state.bridge("br-int").orElseThrow())
        .stream()
        .toList();
  }

  @Test
  void theChassisHasTheCapabilitiesThatFlowsNeed() {
    reported("system", KERNEL);
    assertEquals(Map.of("nd_ext", "false", "check_pkt_len", "true"), observed());
    host.set("Bridge", bridge, "datapath_type", "netdev");
    assertEquals(Map.of(), observed(), "nothing is known yet of the other type");
    reported("netdev", Map.of("nd_ext", "true"));
    assertEquals(Map.of("nd_ext", "true"), observed());
    host.set("Bridge", bridge, "datapath_id", "");
    host.set("Datapath", reported("netdev", Map.of()), "capabilities", Map.of());
    assertEquals(Map.of("nd_ext", "true"), observed(), "the bridge is away for a moment");
  }

  @Test
  void createsTheDatapathRowIfItIsSupported() {
    assertEquals(List.of(), missing(), "this Open vSwitch has no such rows");
    host.set("Open_vSwitch", root, "datapaths", Map.of());
    assertEquals(List.of(new HostEdit.AddDatapath(root, "system")), missing());
    host.set("Bridge", bridge, "datapath_id", "");
    assertEquals(List.of(), missing(), "it would stay empty");
    host.set("Bridge", bridge, "datapath_id", "00000000000000aa");
    host.carryOut(missing());
    assertEquals(List.of(), missing());
    host.set("Bridge", bridge, "datapath_type", "netdev");
    assertEquals(List.of(new HostEdit.AddDatapath(root, "netdev")), missing());
  }

  @Test
  void hostsThatOffloadCheckNoLengthsUnlessTheyAskForIt() {
    reported("system", KERNEL);
    for (var setting : List.of("hw-offload", "userspace-tso-enable")) {
      host.set("Open_vSwitch", root, "other_config", Map.of(setting, "True"));
      assertEquals("off", observed().get("check_pkt_len"));
    }
    var chassis = network.row("hv1").as(Chassis.class);
    assertFalse(DatapathCapability.CHECK_PKT_LEN.of(chassis));
    assertFalse(DatapathCapability.CHECK_PKT_LEN.reportedMissing(chassis), "it is no problem");
    set("heddle-check-pkt-len", "true");
    assertEquals("true", observed().get("check_pkt_len"));
    host.set("Open_vSwitch", root, "other_config", Map.of());
    set("heddle-check-pkt-len", "false");
    assertEquals("off", observed().get("check_pkt_len"));
  }

  @Test
  void settingsWithoutAnEffectAreProblems() {
    var key = "heddle-check-pkt-len";
    set(key, "east");
    var faults = Observation.of("hv1", host.request(), host.state(), network.snapshot()).faults();
    assertTrue(faults.toString().contains(key), faults::toString);
  }

  private void set(String key, String value) {
    var ids = new HashMap<>(host.state().root().orElseThrow().externalIds());
    ids.put(key, value);
    host.set("Open_vSwitch", root, "external_ids", ids);
  }
}
