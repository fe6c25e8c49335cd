package io.heddle.compiler;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.feature.Features;
import io.heddle.framework.plan.Layer;
import io.heddle.model.Work;
import io.heddle.model.store.Edit;
import io.heddle.v1.Acl;
import io.heddle.v1.AddressSet;
import io.heddle.v1.Chassis;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.PortGroup;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The flows of a large address set exist once, however many groups or switches name it. */
class SetLocalityTest {
  private static final int SMALL = 200;
  private static final int LARGE = 2_000;
  private static final int SCOPES = 12;

  enum Shape {
    BLOCKLIST_OF_GROUPS,
    BLOCKLIST_OF_SWITCHES,
    SECURITY_GROUPS
  }

  /** Switches with one port each, which is alone in its group and on its host. */
  private static TestNetwork network(Shape shape, int members) {
    var world = TestNetwork.of(SCOPES, 1, SCOPES);
    var edits = Edit.transaction().toBuilder();
    for (int i = 0; i < SCOPES; i++) {
      edits.addOperations(Edit.put(PortGroup.newBuilder().setName("g" + i).build()));
      var port = world.uuid(LogicalSwitchPort.class, "s" + i + "-p0");
      var joined = LogicalSwitchPort.newBuilder().addPortGroups("g" + i).build();
      edits.addOperations(Edit.update(port, joined, "port_groups"));
    }
    if (shape == Shape.SECURITY_GROUPS) {
      edits.addOperations(Edit.put(PortGroup.newBuilder().setName("set").build()));
      edits.addOperations(TestNetwork.logicalSwitch("clients"));
      for (int i = 0; i < members; i++) {
        var client = LogicalSwitchPort.newBuilder().setName("c" + i).setLogicalSwitch("clients");
        client.addAddresses(TestNetwork.address(1_000 + 3 * i)).addPortGroups("set");
        edits.addOperations(Edit.put(client.build()));
      }
    } else {
      edits.addOperations(Edit.put(blocklist(members)));
    }
    world.commit(edits.build());
    return world;
  }

  private static AddressSet blocklist(int members) {
    var set = AddressSet.newBuilder().setName("set");
    IntStream.range(0, members).forEach(i -> set.addAddresses("10.9." + i / 80 + "." + i % 80 * 3));
    return set.build();
  }

  private static Network.Step rule(TestNetwork world, Shape shape, int scope) {
    var acl = Acl.newBuilder().setDirection("to-lport").setPriority(1002).setAction("drop");
    var own = "outport == @g" + scope;
    var row =
        switch (shape) {
          case BLOCKLIST_OF_GROUPS ->
              acl.addPortGroups("g" + scope).setMatch(own + " && ip4.src == $set");
          case BLOCKLIST_OF_SWITCHES -> acl.addSwitches("s" + scope).setMatch("ip4.src == $set");
          case SECURITY_GROUPS ->
              acl.addPortGroups("g" + scope)
                  .setAction("allow-related")
                  .setMatch(own + " && ip4.src == $set_ip4 && tcp.dst == " + (8_000 + scope));
        };
    return world.commit(Edit.put(row.build()));
  }

  private static TestNetwork ruled(Shape shape, int members, int rules) {
    var world = network(shape, members);
    IntStream.range(0, rules).forEach(scope -> rule(world, shape, scope));
    assertEquals(List.of(), world.network().problems());
    return world;
  }

  private static int flows(Network network) {
    return network.units().values().stream().mapToInt(layer -> layer.sum().flows()).sum();
  }

  @ParameterizedTest
  @EnumSource
  void aFurtherRuleCostsTheSameWithASmallAndALargeSet(Shape shape) {
    var small = ruled(shape, SMALL, 6);
    var large = ruled(shape, LARGE, 6);
    int before = flows(large.network());
    Work.assertLocal(
        "one more rule",
        number -> work(small, shape, number),
        number -> work(large, shape, number));
    int added = flows(large.network()) - before;
    assertTrue(added < LARGE / 4, "five rules added " + added + " flows");
    assertEquals(Network.of(Features.ALL, large.snapshot()).hashes(), large.network().hashes());
  }

  private static long work(TestNetwork world, Shape shape, int number) {
    var work = new Work();
    work.run(() -> rule(world, shape, 5 + number));
    return work.take();
  }

  @Test
  void onlyHostsWithARuleHaveTheSet() {
    var world = ruled(Shape.BLOCKLIST_OF_GROUPS, SMALL, 6);
    for (int host = 0; host < SCOPES; host++) {
      var layers = world.network().layers(world.uuid(Chassis.class, "hv" + host));
      assertEquals(host < 6, layers.stream().anyMatch(Layer.Sets.class::isInstance), "hv" + host);
    }
  }

  @Test
  void aNewAddressIsOneFlow() {
    var world = ruled(Shape.BLOCKLIST_OF_GROUPS, SMALL, SCOPES);
    int before = flows(world.network());
    world.commit(
        Edit.update(world.uuid(AddressSet.class, "set"), blocklist(SMALL + 1), "addresses"));
    assertEquals(before + 1, flows(world.network()));
  }
}
