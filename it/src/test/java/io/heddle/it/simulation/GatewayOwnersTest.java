package io.heddle.it.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.compiler.Tenants;
import io.heddle.model.cluster.LargeGateways;
import io.heddle.model.cluster.Ownership;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Members serve equal numbers of {@link LargeGateways}. */
class GatewayOwnersTest {
  private GrowingCloud cloud;

  @Test
  void largeGatewaysAreSpreadAlsoAfterTheLossAndReturnOfAMember() {
    cloud = new GrowingCloud();
    cloud.join(1);
    cloud.addTenants(LargeGateways.ROWS - 1);
    assertNotEquals(List.of(1L, 1L, 1L), owned(), "the hash alone is uneven");

    cloud.addTenants(1);
    assertEquals(List.of(1L, 1L, 1L), owned());

    var before = owners();
    var lost = cloud.members().get(2);
    lost.kill();
    assertEquals(List.of(1L, 2L), owned());
    assertEquals(2, owners().entrySet().stream().filter(before.entrySet()::contains).count());
    cloud.addTenants(1);

    lost.start(SimulatedCluster.QUICK_START);
    assertEquals(List.of(1L, 1L, 1L), owned());
    cloud.addTenants(1);
  }

  @Test
  void theirOwnersGetFewerHostsAndALossMovesOnlyTheHostsOfTheLostMember() {
    cloud = new GrowingCloud(4);
    cloud.join(6);
    cloud.addTenants(LargeGateways.ROWS);
    cloud.rest(Duration.ofSeconds(5));
    var before = ownership();
    var names = IntStream.range(0, 1_000).mapToObj(n -> "hv" + n).toList();
    long ofOwners =
        names.stream()
            .filter(name -> owners().containsValue(before.owner(name).orElseThrow()))
            .count();
    assertTrue(ofOwners < 500, ofOwners + " instead of three sevenths");
    cloud.addTenants(1);

    var lost =
        cloud.members().stream()
            .skip(1)
            .filter(member -> owners().containsValue(member.name()))
            .findFirst()
            .orElseThrow();
    lost.kill();
    assertEquals(List.of(1L, 1L, 1L), owned());
    var after = ownership();
    for (var name : names) {
      var former = before.owner(name).orElseThrow();
      assertEquals(
          !former.equals(lost.name()), former.equals(after.owner(name).orElseThrow()), name);
    }
    cloud.addTenants(1);
  }

  private Ownership ownership() {
    return Ownership.of(cloud.cluster().log().newest(), "", false);
  }

  private Map<String, String> owners() {
    return ownership().gateways();
  }

  /** The numbers of gateways that the running members own once they have settled, in order. */
  private List<Long> owned() {
    cloud.rest(Duration.ofSeconds(30));
    return cloud.members().stream()
        .filter(member -> member.life().isPresent())
        .map(
            member ->
                IntStream.range(0, Tenants.GATEWAYS)
                    .filter(n -> ownership().owner("gw" + n).orElseThrow().equals(member.name()))
                    .count())
        .sorted()
        .toList();
  }
}
