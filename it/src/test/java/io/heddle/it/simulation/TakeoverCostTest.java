package io.heddle.it.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.compiler.Network;
import io.heddle.compiler.Tenants;
import io.heddle.model.Thorough;
import io.heddle.model.Work;
import io.heddle.model.cluster.Ownership;
import io.heddle.model.schema.Row;
import io.heddle.v1.Chassis;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** A new owner of a correct host runs no query and changes nothing there. */
@Thorough
class TakeoverCostTest {
  private final GrowingCloud cloud = new GrowingCloud();
  private final SimulatedCluster cluster = cloud.cluster();

  TakeoverCostTest() {
    cloud.join(6);
    cloud.addTenants(6);
    cloud.rest(Duration.ofSeconds(10));
  }

  @Test
  void theHostsOfAKilledLeaderMoveInOneCommitAndReturn() {
    var before = owners();
    var leader = cloud.leader();
    var others = cloud.members().stream().filter(member -> !member.equals(leader)).toList();
    assertTrue(before.containsValue(leader.name()));

    assertFree(others, () -> cloud.lose(leader));
    owners()
        .forEach(
            (host, owner) ->
                assertEquals(
                    !before.get(host).equals(leader.name()), before.get(host).equals(owner), host));

    leader.start(SimulatedCluster.QUICK_START);
    cloud.until(() -> owners().equals(before));
    cloud.addTenants(1);
  }

  @Test
  void aHostThatOnlyItsOwnerCannotReachGetsAnotherOwner() {
    var host = cluster.hosts().get(Tenants.GATEWAYS);
    var owner = cluster.owner(host).orElseThrow();
    assertFree(
        cloud.members(),
        () -> {
          cluster.wires().cut(host.address(), owner.address());
          cloud.rest(OwnerInvariant.LIMIT);
        });
    assertNotEquals(owner, cluster.owner(host).orElseThrow());

    int flows = host.bridge().flows();
    cloud.addTenants(1);
    assertTrue(host.bridge().flows() > flows);
  }

  /** Comparing an interface allocates several kilobytes. */
  @Test
  void aNewOwnerComparesNoInterfaceThatItKnewAsAStandby() {
    var host = cluster.hosts().get(Tenants.GATEWAYS);
    // The first takeover also loads classes.
    bytesToTakeOver(host);
    long few = bytesToTakeOver(host);
    int interfaces = 500;
    for (int i = 0; i < interfaces; i++) {
      host.plug("spare" + i);
    }
    cloud.rest(Duration.ofSeconds(20));

    long each = (bytesToTakeOver(host) - few) / interfaces;

    assertTrue(each < 2_000, each + " bytes for each interface");
  }

  private long bytesToTakeOver(SimulatedHost host) {
    var work = new Work();
    var owner = cluster.owner(host).orElseThrow();
    work.run(() -> cloud.lose(owner));
    owner.start(SimulatedCluster.QUICK_START);
    cloud.rest(Duration.ofSeconds(40));
    return work.take();
  }

  private void assertFree(List<SimulatedMember> members, Runnable takeover) {
    long queries = queries(members);
    var counts = cloud.during(takeover);
    assertEquals(0, queries(members) - queries, "queries");
    assertEquals(1, counts.commits(), cluster.story()::summary);
    assertEquals(0, counts.bundles());
    assertEquals(0, counts.transactions());
  }

  private long queries(List<SimulatedMember> members) {
    return members.stream()
        .map(member -> member.life().orElseThrow().compileLoop().read(Network::queriesRun))
        .mapToLong(cluster.time()::join)
        .sum();
  }

  private Map<String, String> owners() {
    var rows = cluster.log().newest();
    var owners = Ownership.of(rows, "", false);
    return rows.rows(Chassis.class).values().stream()
        .collect(Collectors.toMap(Row::name, row -> owners.owner(row.name()).orElseThrow()));
  }
}
