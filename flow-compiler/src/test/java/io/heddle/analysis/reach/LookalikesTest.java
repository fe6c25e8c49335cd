package io.heddle.analysis.reach;

import static io.heddle.compiler.Tenants.floatingIp;
import static io.heddle.compiler.Tenants.inside;
import static io.heddle.compiler.Tenants.routerIp;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.heddle.analysis.reach.network.AccessModel;
import io.heddle.analysis.reach.network.AccessModel.Purpose;
import io.heddle.compiler.Tenants;
import io.heddle.model.MemoryStore;
import io.heddle.model.Seeds;
import io.heddle.model.state.Outcome;
import io.heddle.model.store.Edit;
import io.heddle.v1.AccessChange;
import io.heddle.v1.Acl;
import io.heddle.v1.LoadBalancer;
import io.heddle.v1.LogicalRouterPolicy;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Nat;
import io.heddle.v1.Operation;
import io.heddle.v1.StaticRoute;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;

/**
 * A plan says the same whether or not tenants stand for each other. They do not in a provider
 * network with an ACL, so the second cloud has one that allows what is allowed anyway.
 */
class LookalikesTest {
  private static final int TENANTS = 7;

  private static final class Cloud {
    private final MemoryStore store = new MemoryStore();
    private final AccessModel model = UntimedAnalysis.model();

    void commit(List<Operation> rows) {
      assertInstanceOf(Outcome.Committed.class, store.commit(Edit.observation(rows)).join());
    }

    List<String> plan(List<Operation> rows) {
      var before = store.snapshot();
      commit(rows);
      return model
          .answer(Purpose.PLAN, now -> AccessDifference.between(now, before, store.snapshot()))
          .getChangesList()
          .stream()
          .map(AccessChange::getSentence)
          .sorted()
          .toList();
    }
  }

  @ParameterizedTest
  @Seeds(4)
  void aPlanIsTheSameAsWithAWalkForEachTenant(long seed) {
    var random = new Random(seed);
    var shared = new Cloud();
    var separate = new Cloud();
    var both = List.of(shared, separate);
    // One commit each, so that rows get the same UUIDs, by which one of two causes is chosen.
    var base = new ArrayList<>(Tenants.cloud(0));
    shared.commit(base);
    base.add(
        Edit.put(
            Acl.newBuilder()
                .addSwitches("public")
                .setDirection("to-lport")
                .setMatch("udp.dst == 9")
                .setAction("allow")
                .build()));
    separate.commit(base);
    for (int t = 0; t < TENANTS; t++) {
      var rows =
          random.nextInt(5) == 0
              ? Tenants.unbound(t, false, 2).stream().filter(row -> !isSnat(row)).toList()
              : Tenants.unbound(t, random.nextBoolean(), 1 + random.nextInt(2));
      both.forEach(cloud -> cloud.commit(rows));
    }
    for (int step = 0; step < 12; step++) {
      var rows = step % 2 == 0 ? oddity(step, random) : rule(random);
      assertEquals(separate.plan(rows), shared.plan(rows), "step " + step + ": " + rows);
    }
  }

  private static boolean isSnat(Operation row) {
    return row.toString().contains("\"snat\"");
  }

  /** An ACL for the VMs of the first tenants, which may tell the others apart. */
  private static List<Operation> rule(Random random) {
    int other = random.nextInt(TENANTS);
    var group = "g" + random.nextInt(2);
    var sources =
        List.of(
            "ip4",
            "ip4",
            "ip4.src == " + routerIp(other),
            "ip4.src == " + floatingIp(other),
            "ip4.src == " + inside(other, 10),
            "ip4.src == 100.64.0.0/28",
            "ip4.src == 10.0.0.0/8",
            "tcp.src == 1000");
    var match =
        "outport == @%s && %s && tcp.dst == %d"
            .formatted(group, sources.get(random.nextInt(sources.size())), 22 + random.nextInt(3));
    boolean drops = random.nextInt(3) == 0;
    return List.of(
        Tenants.rule(
            group, "to-lport", drops ? 1003 : 1002, match, drops ? "drop" : "allow-related"));
  }

  /** Something that sets one tenant apart. */
  private static List<Operation> oddity(int step, Random random) {
    int t = random.nextInt(TENANTS);
    var router = "r" + t;
    var server = floatingIp(random.nextInt(2));
    var nat = Nat.newBuilder().addRouters(router).setExternalIp("100.65.0." + step);
    return switch (random.nextInt(7)) {
      case 0 ->
          List.of(
              Tenants.rule(
                  "g" + t, "from-lport", 1003, "inport == @g" + t + " && tcp.dst == 23", "drop"));
      case 1 -> List.of(Edit.put(nat.setType("dnat").setLogicalIp(server).build()));
      case 2 -> List.of(Edit.put(nat.setType("snat").setLogicalIp("0.0.0.0/" + step).build()));
      case 3 ->
          List.of(
              Edit.put(
                  StaticRoute.newBuilder()
                      .setLogicalRouter(router)
                      .setIpPrefix(server)
                      .setNexthop(routerIp((t + 1) % TENANTS))
                      .build()));
      case 4 ->
          List.of(
              Edit.put(
                  LogicalRouterPolicy.newBuilder()
                      .setLogicalRouter(router)
                      .setPriority(step)
                      .setMatch("ip4.src == " + inside(t, 11) + " && tcp.dst == 22")
                      .setAction("drop")
                      .build()));
      case 5 ->
          List.of(
              Edit.put(
                  LogicalSwitchPort.newBuilder()
                      .setName("extra" + step)
                      .setLogicalSwitch("s" + t)
                      .addAddresses(Tenants.mac(t, 100 + step) + " " + inside(t, 100 + step))
                      .build()));
      default ->
          List.of(
              Edit.put(
                  LoadBalancer.newBuilder()
                      .setName("lb" + step)
                      .putVips(inside(t, 200 + step) + ":80", server + ":23")
                      .build()),
              Edit.put(
                  LogicalSwitch.newBuilder()
                      .setName("s" + t)
                      .addLoadBalancer("lb" + step)
                      .build()));
    };
  }
}
