package io.heddle.it.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.heddle.compiler.CompileLoop;
import io.heddle.compiler.Network;
import io.heddle.compiler.Tenants;
import io.heddle.model.cluster.LargeGateways;
import io.heddle.model.cluster.Ownership;
import io.heddle.v1.Chassis;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Members compile and serve equal numbers of {@link LargeGateways}. */
class GatewayOwnersTest {
  private final GrowingCloud cloud = new GrowingCloud();

  @Test
  void largeGatewaysAreSpreadAlsoAfterTheLossAndReturnOfAMember() {
    cloud.join(1);
    cloud.addTenants(LargeGateways.ROWS - 1);
    assertNotEquals(List.of(1L, 1L, 1L), compiled(), "the hash alone is uneven");

    cloud.addTenants(1);
    assertEquals(List.of(1L, 1L, 1L), compiled());

    var before = owners();
    var lost = cloud.members().get(2);
    lost.kill();
    assertEquals(List.of(1L, 2L), compiled());
    assertEquals(2, owners().entrySet().stream().filter(before.entrySet()::contains).count());
    cloud.addTenants(1);

    lost.start(SimulatedCluster.QUICK_START);
    assertEquals(List.of(1L, 1L, 1L), compiled());
    cloud.addTenants(1);
  }

  private Map<String, String> owners() {
    return Ownership.of(cloud.cluster().log().newest(), "", false).gateways();
  }

  /** The numbers of gateways that the running members compile once they have settled, in order. */
  private List<Long> compiled() {
    cloud.rest(CompileLoop.LOAN.plusSeconds(30));
    return cloud.members().stream()
        .flatMap(member -> member.life().stream())
        .map(this::compiled)
        .sorted()
        .toList();
  }

  private long compiled(SimulatedMember.Life member) {
    var plans = member.compileLoop().read(Network::hashes);
    cloud.until(plans::isDone);
    return IntStream.range(0, Tenants.GATEWAYS)
        .mapToObj(n -> cloud.uuid(Chassis.class, "gw" + n))
        .filter(plans.join().chassis()::containsKey)
        .count();
  }
}
