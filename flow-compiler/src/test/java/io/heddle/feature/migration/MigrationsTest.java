package io.heddle.feature.migration;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.framework.plan.Layer;
import io.heddle.model.MemoryStore;
import io.heddle.model.schema.Schema;
import io.heddle.packets.TestScene;
import io.heddle.v1.Chassis;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class MigrationsTest {
  private final TestScene scene = new TestScene(new MemoryStore(), TestScene.Witness.NOBODY);

  private Set<Layer> layers(String host) {
    var uuids = scene.snapshot().named(Schema.rows().kind(Chassis.class), host);
    return Set.copyOf(scene.network().layers(uuids.iterator().next()));
  }

  /** The flows of a large network take time, during which the VM would reach nothing. */
  @Test
  void newHostHasTheNetworksBeforeTheVmArrives() {
    List.of(
            "host hv1 geneve 192.0.2.1",
            "host hv2 geneve 192.0.2.2",
            "switch s1",
            "switch s2",
            "row PortGroup name=g",
            "port vm on s1 at hv1 addresses \"0a:0a 10.0.1.10\"",
            "port container on s2 addresses \"0c:01 10.0.2.1\"",
            "set LogicalSwitchPort vm port_groups=g",
            "set LogicalSwitchPort container parent_name=vm tag_request=7",
            "set LogicalSwitchPort vm options.requested-chassis=hv1,hv2"
                + " options.activation-strategy=rarp",
            "bind vm at hv2 as next")
        .forEach(scene::perform);
    var before = layers("hv2");
    scene.perform("set PortBinding interface=next arrival=1");
    assertEquals(layers("hv2"), before);
    scene.perform("set LogicalSwitchPort vm options.requested-chassis=hv1");
    assertEquals(2, before.stream().filter(Layer.Datapath.class::isInstance).count());
    assertEquals(0, layers("hv2").stream().filter(Layer.Datapath.class::isInstance).count());
  }
}
