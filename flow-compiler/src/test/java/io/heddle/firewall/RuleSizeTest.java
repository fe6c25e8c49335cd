package io.heddle.firewall;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.compiler.TestNetwork;
import io.heddle.framework.flow.Flow;
import io.heddle.model.store.Edit;
import io.heddle.v1.Acl;
import io.heddle.v1.AddressSet;
import io.heddle.v1.Chassis;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Operation;
import io.heddle.v1.PortGroup;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The number of flows that rules with address sets take. */
class RuleSizeTest {
  private static final int CHANGES = 100;

  private static Operation rule(String direction, String match) {
    return Edit.put(
        Acl.newBuilder()
            .addPortGroups("g")
            .setDirection(direction)
            .setPriority(1_002)
            .setMatch(match)
            .setAction("allow-related")
            .build());
  }

  private static Operation set(String name, IntStream addresses) {
    var row = AddressSet.newBuilder().setName(name);
    addresses.forEach(i -> row.addAddresses("203.0.113." + i));
    return Edit.put(row.build());
  }

  /** A switch on one chassis whose ports are all in one group. */
  private static TestNetwork grouped(int ports) {
    var world = TestNetwork.of(1, ports, 1);
    world.commit(Edit.put(PortGroup.newBuilder().setName("g").build()));
    var member = LogicalSwitchPort.newBuilder().addPortGroups("g").build();
    world.commit(
        IntStream.range(0, ports)
            .mapToObj(i -> world.uuid(LogicalSwitchPort.class, "s0-p" + i))
            .map(uuid -> Edit.update(uuid, member, "port_groups"))
            .toArray(Operation[]::new));
    return world;
  }

  private static Set<Flow> flows(TestNetwork world) {
    assertEquals(List.of(), List.copyOf(world.network().problems()));
    var flows = new HashSet<Flow>();
    world
        .network()
        .plan(world.uuid(Chassis.class, "hv0"))
        .forEach(unit -> flows.addAll(unit.flows()));
    return flows;
  }

  /** Flows of a rule for a network without some addresses, for a group of ports. */
  private static int exceptions(int addresses, int ports) {
    var world = grouped(ports);
    world.commit(set("no", IntStream.range(0, addresses).map(i -> i * 3)));
    world.commit(set("peers", IntStream.of(3)));
    // With the first stateful rule the switch begins to track connections, which takes other flows.
    world.commit(rule("from-lport", "inport == @g && tcp"));
    int before = flows(world).size();
    world.commit(
        rule(
            "from-lport",
            "inport == @g"
                + " && ((ip4.dst == 203.0.113.0/24 && ip4.dst != $no) || ip4.dst == $peers)"));
    return flows(world).size() - before;
  }

  @Test
  void exceptionsGrowWithTheirAddressesAndNotWithPorts() {
    int few = exceptions(40, 10);
    int many = exceptions(80, 10);
    assertTrue(many <= 2 * few, few + " flows for 40 addresses, " + many + " for 80");
    assertEquals(many, exceptions(80, 20));
  }

  @Test
  void changesOfAnAddressSetLeaveNothingBehind() {
    var world = grouped(2);
    world.commit(set("s", IntStream.of(7)));
    world.commit(rule("to-lport", "outport == @g && ip4.src == $s && tcp.dst == {80, 443}"));
    world.commit(rule("to-lport", "outport == @g && ip4.src == $s && tcp.dst == {443, 8443}"));
    var before = flows(world);
    for (int i = 0; i < CHANGES; i++) {
      world.commit(set("s", IntStream.of(7, 9)));
      world.commit(set("s", IntStream.of(7)));
    }
    assertEquals(before, flows(world));
  }
}
