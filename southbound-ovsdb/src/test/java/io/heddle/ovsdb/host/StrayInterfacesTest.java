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
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class StrayInterfacesTest {
  private final TestStore network = new TestStore();
  private final InMemoryHost host = InMemoryHost.joining("hv1", "geneve", "192.0.2.1");
  private final UUID integration = host.bridge("br-int");
  private final UUID other = host.bridge("br-ex");

  @BeforeEach
  void fill() {
    network.apply(
        Edit.transaction(
            Edit.put(LogicalSwitch.newBuilder().setName("blue").build()),
            Edit.put(
                LogicalSwitchPort.newBuilder().setName("p1").setLogicalSwitch("blue").build())));
  }

  private void plug(UUID bridge, String name, String port, RowValues columns) {
    host.port(bridge, name, columns.with("external_ids", Map.of("iface-id", port)), Map.of());
  }

  private List<String> found() {
    var state = host.state();
    var strays = new StrayInterfaces();
    for (var row : state.interfaces().values()) {
      strays.update(row.name(), state, state.bridge("br-int").orElseThrow());
    }
    return strays.messages(network.snapshot());
  }

  @Test
  void workingInterfacesAndThoseOfOtherProgramsAreFine() {
    plug(integration, "tap1", "p1", RowValues.of().with("ofport", 1L));
    plug(other, "tap2", "not ours", RowValues.of().with("ofport", 2L));
    // Open vSwitch has not looked at it yet.
    plug(integration, "tap3", "p3", RowValues.of());
    assertEquals(List.of(), found());
  }

  @Test
  void reportsInterfacesThatCannotServeTheirPort() {
    plug(
        integration,
        "tap1",
        "p1",
        RowValues.of().with("ofport", -1L).with("error", "No such device"));
    plug(other, "tap2", "p1", RowValues.of().with("ofport", 2L));
    var found = found();
    assertEquals(2, found.size(), found::toString);
    assertTrue(found.get(0).contains("\"tap1\" of port \"p1\" cannot be opened"), found.get(0));
    assertTrue(found.get(0).contains("\"No such device\""), found.get(0));
    assertTrue(
        found.get(1).contains("is in bridge \"br-ex\"; move it to \"br-int\""), found.get(1));
  }

  @Test
  void aPortThatAnotherInterfaceServesHasNoProblem() {
    plug(other, "tap2", "p1", RowValues.of().with("ofport", 2L));
    var binding = PortBinding.newBuilder().setLogicalPort("p1").setInterface("tap1").setOfport(1);
    var elsewhere = network.chassis("hv2", "192.0.2.2", "geneve").name();
    network.observe(Edit.put(binding.setChassis(elsewhere).build()));
    assertEquals(List.of(), found());
  }

  @Test
  void manyAreSummarised() {
    for (int i = 0; i < StrayInterfaces.REPORTED + 3; i++) {
      plug(other, "tap" + i, "p1", RowValues.of().with("ofport", i + 1L));
    }
    var found = found();
    assertEquals(StrayInterfaces.REPORTED + 1, found.size());
    assertTrue(found.get(StrayInterfaces.REPORTED).startsWith("3 more"), found::toString);
  }
}
