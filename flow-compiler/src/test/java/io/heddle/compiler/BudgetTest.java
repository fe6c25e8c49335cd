package io.heddle.compiler;

import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Message;
import io.heddle.feature.Features;
import io.heddle.framework.budget.Budget;
import io.heddle.model.problem.Problem;
import io.heddle.model.store.Edit;
import io.heddle.v1.Acl;
import io.heddle.v1.AddressSet;
import io.heddle.v1.LoadBalancer;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPolicy;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.Nat;
import io.heddle.v1.NbGlobal;
import io.heddle.v1.Operation;
import io.heddle.v1.Qos;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The newest rows beyond the network's budget get a problem, and few flows. */
class BudgetTest {
  private static final int SWITCHES = 8;
  private static final int VALUES = 200;

  private final TestNetwork world = TestNetwork.of(SWITCHES, 1, 2);
  private final UUID global = new UUID(9, 0);

  /** Rows whose flows are a product. */
  enum Shape {
    LIST_IN_SWITCHES(n -> acl(n, "ip4.src == " + list()).build()),
    SET_AT_PRIORITIES(n -> acl(n, "ip4.src == $large").build()),
    OUTSIDE_A_SET(n -> acl(n, "ip4.src != $medium").build()),
    TWO_SETS_OF_A_FIELD(n -> acl(n, "ip4.src == $small && ip4.src != 10.9.0.0").build()),
    QOS(n -> qos(n, "ip4.src == $medium")),
    POLICY(
        n ->
            LogicalRouterPolicy.newBuilder()
                .setLogicalRouter("r")
                .setPriority(n)
                .setAction("drop")
                .setMatch("ip4.src == $large")
                .build()),
    NAT(
        n ->
            Nat.newBuilder()
                .addRouters("r")
                .setType("snat")
                .setExternalIp("198.18.0." + n)
                .setLogicalIp("10.8." + n + ".0/24")
                .setExemptedExtIps("medium")
                .build());

    @SuppressWarnings("ImmutableEnumChecker") // The functions have no state.
    private final IntFunction<Message> row;

    Shape(IntFunction<Message> row) {
      this.row = row;
    }
  }

  private static String address(int number) {
    int spread = number * 0x9e37_79b9;
    return "10." + (spread >>> 24) + "." + (spread >>> 16 & 255) + "." + (spread >>> 8 & 255);
  }

  private static List<String> addresses(int count) {
    return IntStream.range(0, count).mapToObj(BudgetTest::address).toList();
  }

  private static String list() {
    return "{" + String.join(", ", addresses(VALUES)) + "}";
  }

  private static List<String> switches() {
    return IntStream.range(0, SWITCHES).mapToObj(n -> "s" + n).toList();
  }

  private static Acl.Builder acl(int priority, String match) {
    var acl = Acl.newBuilder().addAllSwitches(switches()).setDirection("to-lport");
    return acl.setPriority(priority).setAction("drop").setMatch(match);
  }

  private static Qos qos(int priority, String match) {
    var qos = Qos.newBuilder().addAllSwitches(switches()).setDirection("to-lport");
    return qos.setPriority(priority).putBandwidth("rate", 1_000).setMatch(match).build();
  }

  private static Operation set(String name, int size) {
    var row = AddressSet.newBuilder().setName(name).addAllAddresses(addresses(size));
    return Edit.put(new UUID(8, name.hashCode()), row.build());
  }

  private void budget(String flows) {
    world.commit(Edit.put(global, NbGlobal.newBuilder().putOptions(Budget.OPTION, flows).build()));
  }

  private void add(int number, Message row) {
    world.commit(Edit.put(new UUID(7, number), row));
  }

  /** The numbers of the rows with a problem about the budget. */
  private List<Long> beyond() {
    var fresh = Network.of(Features.ALL, world.snapshot());
    assertEquals(fresh.hashes(), world.network().hashes());
    assertEquals(Set.copyOf(fresh.problems()), Set.copyOf(world.network().problems()));
    return fresh.problems().stream()
        .filter(problem -> problem.message().contains("budget;"))
        .map(problem -> problem.row().orElseThrow().getLeastSignificantBits())
        .sorted()
        .toList();
  }

  private int flows() {
    return world.network().units().values().stream().mapToInt(layer -> layer.sum().flows()).sum();
  }

  @ParameterizedTest
  @EnumSource
  void theNewestRowWaitsUntilAnOlderOneIsDeleted(Shape shape) {
    var router = Edit.put(LogicalRouter.newBuilder().setName("r").build());
    world.commit(router, set("small", VALUES), set("medium", 300), set("large", 6_000));
    budget("1");
    add(1, shape.row.apply(1));
    var message = world.network().problems().stream().map(Problem::message).collect(joining());
    long each = Long.parseLong(message.replaceAll(".*needs about (\\d+) flows.*", "$1"));
    assertTrue(each > 500, message);

    budget("" + (2 * each + each / 2));
    add(2, shape.row.apply(2));
    assertEquals(List.of(), beyond());
    int before = flows();
    add(3, shape.row.apply(3));
    add(4, shape.row.apply(4));
    assertEquals(List.of(3L, 4L), beyond());
    assertTrue(flows() - before <= 4 * SWITCHES, flows() - before + " flows");

    world.commit(Edit.delete(shape.row.apply(1).getClass(), new UUID(7, 1)));
    assertEquals(List.of(4L), beyond());
  }

  @Test
  void aSmallRuleNeedsNoBudgetAndASmallerOneTakesTheRest() {
    budget("1000");
    add(1, acl(1, "ip4.src == " + list()).build());
    add(2, acl(2, "ip4.src == " + list()).clearSwitches().addSwitches("s0").build());
    add(3, acl(3, "tcp.dst == {22, 443}").build());
    assertEquals(List.of(1L), beyond());
  }

  @Test
  void rulesThatShareASetPayForItOnce() {
    world.commit(set("large", 6_000));
    budget("2000");
    for (int n = 0; n < SWITCHES; n++) {
      var rule = acl(1, "ip4.src == $large && tcp.dst == " + (80 + n));
      add(n, rule.clearSwitches().addSwitches("s" + n).build());
    }
    assertEquals(List.of(), beyond());
    world.commit(set("large", 9_000));
    assertEquals(SWITCHES, beyond().size());
  }

  @Test
  void aLoadBalancerOfManySwitchesOffersNothing() {
    var balancer = LoadBalancer.newBuilder().setName("lb");
    addresses(50).forEach(vip -> balancer.putVips(vip + ":80", "10.0.0.1:80"));
    budget("2100");
    int before = flows();
    add(1, balancer.build());
    var attached = LogicalSwitch.newBuilder().addLoadBalancer("lb").build();
    for (var name : switches()) {
      world.commit(Edit.update(world.uuid(LogicalSwitch.class, name), attached, "load_balancer"));
      assertEquals(name.compareTo("s5") > 0 ? List.of(1L) : List.of(), beyond(), name);
    }
    assertEquals(before, flows());
  }

  @Test
  void rulesOfManySwitchesAreReplacedByTheFirst() {
    var many = IntStream.range(0, 70).mapToObj(n -> "t" + n).toList();
    world.commit(Edit.transaction(many.stream().map(TestNetwork::logicalSwitch).toList()));
    budget("1");
    IntFunction<Acl> rule =
        n -> acl(n, "tcp.dst == " + n).clearSwitches().addAllSwitches(many).build();
    add(1, rule.apply(1));
    int before = flows();
    IntStream.rangeClosed(2, 5).forEach(n -> add(n, rule.apply(n)));
    assertEquals(5, beyond().size());
    assertEquals(before, flows());
  }

  @Test
  void theDefaultRefusesAFewRulesThatWouldFillAnyHeap() {
    var many = IntStream.range(0, 300).mapToObj(n -> "t" + n).toList();
    world.commit(Edit.transaction(many.stream().map(TestNetwork::logicalSwitch).toList()));
    world.commit(set("large", 6_000));
    var match = "ip4.src == 10.0.0.0/8 && ip4.src != $large";
    add(1, acl(1, match).addAllSwitches(many).build());
    assertEquals(List.of(1L), beyond());
  }

  @Test
  void anInvalidOptionIsReported() {
    budget("many");
    assertEquals(
        List.of("options:flow_budget has no effect; set a positive number of flows"),
        world.network().problems().stream().map(Problem::message).toList());
  }
}
