package io.heddle.openflow.update;

import static org.junit.jupiter.api.Assertions.assertFalse;

import io.heddle.compiler.FollowedNetwork;
import io.heddle.compiler.Tenants;
import io.heddle.compiler.TestNetwork;
import io.heddle.framework.pipeline.NatAddresses;
import io.heddle.model.Work;
import io.heddle.model.store.Edit;
import io.heddle.v1.Nat;
import io.heddle.v1.Operation;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A gateway finds the connections of a changed NAT rule without a look at all other rules. */
class NatLocalityTest {
  private static final class Gateway {
    final Work work = new Work();
    final Reconciler reconciler = new Reconciler();
    final TestNetwork world = new TestNetwork();
    final FollowedNetwork network = new FollowedNetwork(world);

    Gateway(int floatingIps) {
      world.commit(Edit.observation(Tenants.cloud(1)));
      world.commit(Edit.observation(Tenants.tenant(0, false, "hv0")));
      var all = Nat.newBuilder().setType("snat").setExternalIp("198.19.0.1");
      world.commit(Edit.put(all.setLogicalIp("172.20.0.0/16").addRouters("r0").build()));
      world.commit(Edit.transaction(floating(0, floatingIps).toArray(Operation[]::new)));
      network.follow("gw0", reconciler.plan()::take);
      reconciler.resync(new FlowDump(), new Meters(), ZoneUses.NONE);
    }

    /** Adds a floating IP and removes it again. */
    long change(int number) {
      install(floating(10_000 + number, 1));
      install(List.of(Edit.delete(Nat.class, new UUID(7, 10_000 + number))));
      return work.take();
    }

    private void install(List<Operation> operations) {
      network.commit(operations);
      var addresses = new NatAddresses(world.snapshot());
      work.run(
          () -> {
            var bundle = reconciler.next();
            var used = reconciler.zones().backends();
            var zoned = reconciler.plan().zoned();
            var ended = EndedConnections.of(bundle, zoned, used, addresses, true);
            assertFalse(EndedConnections.again(List.of(ended), used).isOver());
          });
    }
  }

  private static List<Operation> floating(int first, int count) {
    return IntStream.range(first, first + count)
        .mapToObj(
            n ->
                Edit.put(
                    new UUID(7, n),
                    Nat.newBuilder()
                        .addRouters("r0")
                        .setType("dnat_and_snat")
                        .setExternalIp("198.18." + n / 250 + "." + (1 + n % 250))
                        .setLogicalIp("172.20." + n / 250 + "." + (1 + n % 250))
                        .build()))
        .toList();
  }

  @Test
  void aFloatingIpCostsTheSameBesideManyOthers() {
    Work.assertLocal("a floating IP", new Gateway(10)::change, new Gateway(1_000)::change);
  }
}
