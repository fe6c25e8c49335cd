package io.heddle.compiler;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.framework.plan.Layer;
import io.heddle.framework.plan.Layer.Datapaths;
import io.heddle.model.net.DatapathCapability;
import io.heddle.model.store.Edit;
import io.heddle.v1.Chassis;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Chassis have the flows that their datapaths can run. */
class DatapathLayersTest {
  private static final Layer WITH = new Datapaths(DatapathCapability.ND_EXT, true);
  private static final Layer WITHOUT = new Datapaths(DatapathCapability.ND_EXT, false);

  @Test
  void usesPortableFlowsUntilCapabilitiesAreReported() {
    var world = new TestNetwork();
    world.observe(Edit.put(Chassis.newBuilder().setName("hv1").build()));
    var chassis = world.uuid(Chassis.class, "hv1");
    assertTrue(world.network().layers(chassis).contains(WITHOUT));
    assertTrue(
        world
            .network()
            .layers(chassis)
            .contains(new Datapaths(DatapathCapability.CHECK_PKT_LEN, true)));

    var more = new Layer.Lacking(DatapathCapability.ND_EXT);
    assertFalse(world.network().layers(chassis).contains(more));
    var unable = Chassis.newBuilder().putDatapathCapabilities("nd_ext", "false").build();
    world.observe(Edit.update(chassis, unable, "datapath_capabilities"));
    assertTrue(world.network().layers(chassis).containsAll(Set.of(WITHOUT, more)));

    var capable = Chassis.newBuilder().putDatapathCapabilities("nd_ext", "true").build();
    var step = world.observe(Edit.update(chassis, capable, "datapath_capabilities"));
    assertTrue(step.units().isEmpty(), "no flow is compiled anew");
    var replaced = step.placements().get(chassis);
    assertEquals(Set.of(WITHOUT, more), replaced.lost());
    assertEquals(Set.of(WITH), replaced.gained());
  }
}
