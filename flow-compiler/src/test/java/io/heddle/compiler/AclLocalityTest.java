package io.heddle.compiler;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.engine.Query;
import io.heddle.model.Depth;
import io.heddle.model.store.Edit;
import io.heddle.v1.Acl;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Operation;
import io.heddle.v1.PortGroup;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * The work for a change to a port group or its rules, counted in queries and flows, does not depend
 * on the number of its ports.
 */
class AclLocalityTest {
  private static final int PORTS_PER_CHASSIS = 20;
  private static final int LARGE = Depth.choose(200, 1_000);

  private static Operation acl(String direction, int priority, String match, String action) {
    return Edit.put(
        Acl.newBuilder()
            .addPortGroups("g")
            .setDirection(direction)
            .setPriority(priority)
            .setMatch(match)
            .setAction(action)
            .build());
  }

  /** A switch whose ports are all in one group with seven rules, as Neutron's default ones. */
  private static TestNetwork grouped(int ports) {
    var world = TestNetwork.of(1, ports, ports / PORTS_PER_CHASSIS);
    world.commit(Edit.put(PortGroup.newBuilder().setName("g").build()));
    world.commit(
        acl("from-lport", 1001, "inport == @g && ip", "drop"),
        acl("to-lport", 1001, "outport == @g && ip", "drop"),
        acl("from-lport", 1002, "inport == @g && ip4", "allow-related"),
        acl("from-lport", 1002, "inport == @g && ip6", "allow-related"),
        acl("to-lport", 1002, "outport == @g && ip4 && ip4.src == $g_ip4", "allow-related"),
        acl("to-lport", 1002, "outport == @g && ip6 && ip6.src == $g_ip6", "allow-related"),
        acl("to-lport", 1002, "outport == @g && tcp.dst == 22", "allow-related"));
    world.commit(
        IntStream.range(1, ports)
            .mapToObj(i -> joined(world, "s0-p" + i))
            .toArray(Operation[]::new));
    assertEquals(List.of(), world.network().problems());
    return world;
  }

  private static Operation joined(TestNetwork world, String port) {
    var uuid = world.uuid(LogicalSwitchPort.class, port);
    var change = LogicalSwitchPort.newBuilder().addPortGroups("g").build();
    return Edit.update(uuid, change, "port_groups");
  }

  private static int units(Network.Step step) {
    return step.units().values().stream().mapToInt(Network.UnitChanges::size).sum();
  }

  private static List<Query<?>> watched(TestNetwork world) {
    var ran = new ArrayList<Query<?>>();
    world.network().observe(ran::add);
    return ran;
  }

  @Test
  void aPortCostsNoMoreInALargeGroup() {
    int small = joining(100);
    int large = joining(LARGE);
    assertTrue(large <= small, () -> small + " queries, and " + large + " in a large group");
  }

  private static int joining(int ports) {
    var world = grouped(ports);
    var ran = watched(world);
    int units = units(world.commit(joined(world, "s0-p0")));
    assertTrue(units <= 3, () -> units + " units change");
    assertTrue(ran.size() < 40, () -> "one port ran " + ran.size() + " queries: " + ran);
    return ran.size();
  }

  @Test
  void aRuleCostsTheSameInASmallAndInALargeGroup() {
    assertEquals(ruling(100), ruling(LARGE));
  }

  private static int ruling(int ports) {
    var world = grouped(ports);
    var ran = watched(world);
    var step = world.commit(acl("to-lport", 1003, "outport == @g && udp.dst == 53", "allow"));
    assertEquals(2, units(step), "the rule and its replies");
    assertTrue(ran.size() < 40, () -> "one rule ran " + ran.size() + " queries: " + ran);
    return ran.size();
  }
}
