package io.heddle.feature.multicast;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.compiler.TestNetwork;
import io.heddle.engine.Query;
import io.heddle.framework.plan.Layer;
import io.heddle.model.store.Edit;
import io.heddle.v1.Chassis;
import io.heddle.v1.IgmpGroup;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Operation;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The work for a report does not depend on the number of groups and ports. */
class GroupLocalityTest {
  private final TestNetwork world = TestNetwork.of(2, 20, 2);

  private Operation member(String port, int group) {
    var uuid = world.uuid(LogicalSwitchPort.class, port);
    return Edit.put(
        IgmpGroup.newBuilder().setPort(uuid.toString()).setAddress("239.0.0." + group).build());
  }

  @Test
  void aMemberAffectsOnlyItsGroup() {
    var snooping = LogicalSwitch.newBuilder().putOtherConfig("mcast_snoop", "true").build();
    world.commit(Edit.update(world.uuid(LogicalSwitch.class, "s0"), snooping, "other_config"));
    // Ports are on both chassis in turn.
    for (int i = 1; i < 20; i++) {
      world.observe(member("s0-p" + i, i), member("s0-p" + i, 100));
    }
    var ports = new HashSet<>(world.snapshot().rows(LogicalSwitchPort.class).keySet());
    ports.remove(world.uuid(LogicalSwitchPort.class, "s0-p0"));
    var ran = new ArrayList<Query<?>>();
    world.network().observe(ran::add);
    var step = world.observe(member("s0-p0", 100));
    // Both chassis have members of the group already, so only its own one changes.
    assertEquals(Set.of(new Layer.Host(world.uuid(Chassis.class, "hv0"))), step.units().keySet());
    assertTrue(ran.size() < 6, ran::toString);
    var other = Pattern.compile("239\\.0\\.0\\.1\\b");
    for (var query : ran) {
      assertTrue(!other.matcher(query.toString()).find(), query::toString);
      ports.forEach(
          port -> assertTrue(!query.toString().contains(port.toString()), query::toString));
    }
  }
}
