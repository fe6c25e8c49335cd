package io.heddle.compiler;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.engine.Query;
import io.heddle.feature.Features;
import io.heddle.model.store.Edit;
import io.heddle.v1.Chassis;
import io.heddle.v1.LoadBalancer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/**
 * The work for a change to a load balancer, counted in queries and flows, does not depend on the
 * number of services or of switches that have them.
 */
class ServiceLocalityTest {
  private static final int CHASSIS = 2;

  private static TestNetwork offering(int services, int switches) {
    var world = LargeNetworks.services(services, switches, CHASSIS);
    assertEquals(List.of(), world.network().problems());
    return world;
  }

  /** Returns the number of queries that a new back end of one service runs. */
  private static int changing(int services, int switches) {
    var world = offering(services, switches);
    var ran = new ArrayList<Query<?>>();
    world.network().observe(ran::add);
    var changed = LoadBalancer.newBuilder().putVips("172.16.0.1:80", "10.0.0.2:80,10.0.0.4:80");
    var uuid = world.uuid(LoadBalancer.class, "lb0");
    var step = world.commit(Edit.update(uuid, changed.build(), "vips"));
    int units = step.units().values().stream().mapToInt(Network.UnitChanges::size).sum();
    assertTrue(units <= 4, () -> units + " units change");
    assertTrue(ran.size() < 40, () -> "one back end ran " + ran.size() + " queries: " + ran);
    return ran.size();
  }

  @Test
  void aBackEndCostsTheSameBesideManyServices() {
    assertEquals(changing(10, 10), changing(500, 10));
  }

  @Test
  void aBackEndCostsTheSameInManySwitches() {
    assertEquals(changing(10, 10), changing(10, 200));
  }

  private static Network.Step setVips(TestNetwork world, int count, String lastBackend) {
    var row = LoadBalancer.newBuilder();
    for (int i = 0; i < count; i++) {
      var backends = i == count - 1 ? lastBackend : "10.0.0.2:80,10.0.0.3:80";
      row.putVips("172.17.%d.%d:80".formatted(i / 250, 1 + i % 250), backends);
    }
    return world.commit(Edit.update(world.uuid(LoadBalancer.class, "lb0"), row.build(), "vips"));
  }

  private static long queriesOfOneMoreVip(int vips) {
    var world = offering(1, 2);
    setVips(world, vips, "10.0.0.2:80,10.0.0.3:80");
    long before = world.network().queriesRun();
    setVips(world, vips + 1, "10.0.0.4:80");
    return world.network().queriesRun() - before;
  }

  @Test
  void aVipRunsNoQueryOfTheOthersInItsRow() {
    assertEquals(queriesOfOneMoreVip(20), queriesOfOneMoreVip(400));
  }

  /** A long row is parsed only where it differs from its last version. */
  @Test
  void changesToALongRowHaveTheResultOfANewCompilation() {
    var world = offering(1, 2);
    var uuid = world.uuid(LoadBalancer.class, "lb0");
    var udp = LoadBalancer.newBuilder().setProtocol("udp").build();
    List<Supplier<Network.Step>> changes =
        List.of(
            () -> setVips(world, 40, "10.0.0.4:80"),
            () -> setVips(world, 40, "[fd00::4]:80"),
            () -> world.commit(Edit.update(uuid, udp, "protocol")),
            () -> setVips(world, 30, ""));
    for (var change : changes) {
      assertFalse(change.get().units().isEmpty());
      var fresh = Network.of(Features.ALL, world.snapshot());
      assertEquals(fresh.hashes(), world.network().hashes());
      assertEquals(fresh.problems(), world.network().problems());
    }
  }

  /** Returns the number of flows on one chassis. */
  private static int flows(int services, int switches) {
    var world = offering(services, switches);
    return world
        .network()
        .plan(world.uuid(Chassis.class, "hv0"))
        .mapToInt(unit -> unit.flows().size())
        .sum();
  }

  @Test
  void switchesShareTheFlowsOfTheirServices() {
    int few = flows(10, 20) - flows(10, 10);
    assertEquals(few, flows(200, 20) - flows(200, 10));
  }
}
