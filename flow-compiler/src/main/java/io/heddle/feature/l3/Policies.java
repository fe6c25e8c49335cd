package io.heddle.feature.l3;

import io.heddle.engine.Domain;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.feature.l3.Chains.Place;
import io.heddle.feature.l3.Routes.Hop;
import io.heddle.feature.l3.Routes.HopIpv6;
import io.heddle.framework.budget.Budget;
import io.heddle.framework.expression.BadExpression;
import io.heddle.framework.expression.Expression;
import io.heddle.framework.expression.Product;
import io.heddle.framework.flow.Family;
import io.heddle.framework.pipeline.MixedHops;
import io.heddle.framework.plan.Conjunctions;
import io.heddle.framework.rule.RouterNames;
import io.heddle.framework.rule.RulePackets;
import io.heddle.framework.rule.RulePlaces;
import io.heddle.framework.topology.ConnectedDatapaths.RouterDomain;
import io.heddle.framework.topology.Presence;
import io.heddle.framework.topology.Routing;
import io.heddle.model.net.Address;
import io.heddle.model.schema.Row;
import io.heddle.v1.LogicalRouterPolicy;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Queries about routers' policies that several features use. */
public final class Policies {
  /** Limit of next hops of one policy. */
  public static final int NEXT_HOPS = 256;

  private Policies() {}

  /** What happens to a policy's packets. */
  public sealed interface Verdict {
    /** They follow their route. */
    record Allow() implements Verdict {}

    record Drop() implements Verdict {}

    /** The policies of a chain decide. */
    record Jump(Chains.Place to) implements Verdict {}

    /**
     * They go to one of these next hops instead.
     *
     * @param families the IP versions of the packets
     * @param hops at least one, in the policy's order
     */
    record Reroute(Set<Family> families, List<Hop.Out> hops) implements Verdict {}
  }

  /**
   * A policy that can be applied.
   *
   * @param chassis the only chassis where it applies; empty if it is the same on all
   * @param place the place of its chain
   * @param key its policy_key
   * @param products the packets that it matches, each product on its own
   * @param mark the mark that packets get if they are not dropped; 0 leaves the mark unchanged
   */
  public record Policy(
      UUID router,
      Optional<UUID> chassis,
      Place place,
      int priority,
      int key,
      List<Product> products,
      Verdict verdict,
      int mark) {
    Conjunctions.Numbers numbers() {
      return Conjunctions.Numbers.of(key);
    }

    Case decided(int product) {
      return new Case(router, chassis, place, priority, products.get(product));
    }
  }

  /**
   * The result of reading a policy's row.
   *
   * @param policy empty if it cannot be applied at all
   * @param faults descriptions of what is wrong with it
   */
  public record Reading(Optional<Policy> policy, List<String> faults) {}

  /** Whether packets could pass that should not, if a policy had no effect. */
  static boolean restricts(LogicalRouterPolicy row) {
    return row.getAction().equals("drop") || row.getAction().equals("jump");
  }

  /** A valid reroute beyond the budget drops too, because its packets may need a firewall. */
  private static boolean restricts(UUID policy, LogicalRouterPolicy row, Reads network) {
    return restricts(row) || (row.getAction().equals("reroute") && !Budget.admits(policy, network));
  }

  /** The packets that a policy matches. */
  private record SelectedBy(UUID policy, UUID router, Optional<UUID> chassis)
      implements Query<RulePackets> {
    @Override
    public RulePackets answer(Reads network) {
      var row = network.get(LogicalRouterPolicy.class, policy).orElseThrow();
      var unknown = new LinkedHashSet<String>();
      var written =
          Budget.match(policy, row.getMatch(), chassis, network)
              .dropping(row.getAction().equals("drop"), network);
      var names = new RouterNames(router, network, unknown, "policies", chassis);
      var packets =
          RulePackets.of(
              written,
              restricts(policy, row, network),
              some -> products(row, some, names),
              network);
      var faults = new ArrayList<>(packets.faults());
      if (chassis.isPresent()) {
        written.expression().ifPresent(match -> faults.addAll(RulePlaces.faults(match, network)));
      }
      unknown.forEach(
          name ->
              faults.add("the router has no port " + name + "; name one of its ports in match"));
      return new RulePackets(packets.products(), packets.drops(), List.copyOf(faults));
    }

    /** A policy with next hops has separate products for each IP version; see {@link #decider}. */
    private static List<Product> products(
        LogicalRouterPolicy row, Expression packets, RouterNames names) throws BadExpression {
      if (!row.getAction().equals("reroute")) {
        return names.expand(packets);
      }
      var products = new ArrayList<Product>();
      for (var version : List.of("ip4", "ip6")) {
        products.addAll(
            names.expand(new Expression.All(List.of(packets, Expression.parse(version)))));
      }
      return products;
    }
  }

  /**
   * The chassis where a policy applies, each on its own; one empty value if it is the same on all.
   */
  record PlacesOf(UUID policy) implements Query<List<Optional<UUID>>> {
    @Override
    public List<Optional<UUID>> answer(Reads network) {
      var row = network.get(LogicalRouterPolicy.class, policy).orElseThrow();
      var layer = network.ask(new RouterDomain(UUID.fromString(row.getLogicalRouter())));
      return Budget.places(policy, row.getMatch(), restricts(policy, row, network), layer, network);
    }
  }

  /** The policies of a row: one, or one for each router and chassis where it applies. */
  static List<Policy> all(UUID uuid, Reads network) {
    return uses(uuid, network).flatMap(use -> network.ask(use).policy().stream()).toList();
  }

  /** Further routers have flows for each chassis, which need no key; see {@link SharedRows}. */
  static Stream<PolicyOf> uses(UUID uuid, Reads network) {
    var row = network.get(LogicalRouterPolicy.class, uuid).orElseThrow();
    var first = UUID.fromString(row.getLogicalRouter());
    return Stream.concat(
        network.ask(new PlacesOf(uuid)).stream().map(chassis -> new PolicyOf(uuid, first, chassis)),
        SharedRows.routers(row).stream()
            .flatMap(
                router ->
                    Presence.with(network.ask(new RouterDomain(router)), network)
                        .map(chassis -> new PolicyOf(uuid, router, Optional.of(chassis)))));
  }

  /** A policy on one chassis, or with an empty value what all chassis have in common. */
  record PolicyOf(UUID uuid, UUID router, Optional<UUID> chassis) implements Query<Reading> {
    @Override
    public Reading answer(Reads network) {
      var row = network.get(LogicalRouterPolicy.class, uuid).orElseThrow();
      var selected = network.ask(new SelectedBy(uuid, router, chassis));
      var faults = new ArrayList<>(selected.faults());
      int mark = mark(row, faults);
      var place = place(row, row.getChain(), network, faults);
      var policy =
          place
              .flatMap(
                  at ->
                      selected.drops() || isSharedJump(row)
                          ? Optional.of(new Verdict.Drop())
                          : verdict(row, selected.products(), network, faults))
              .filter(verdict -> !selected.products().isEmpty())
              .map(
                  verdict ->
                      new Policy(
                          router,
                          chassis,
                          place.get(),
                          row.getPriority(),
                          row.getPolicyKey(),
                          selected.products(),
                          verdict,
                          mark));
      return new Reading(policy, List.copyOf(faults));
    }

    private boolean isSharedJump(LogicalRouterPolicy row) {
      return row.getAction().equals("jump") && !row.getLogicalRouter().equals(router.toString());
    }

    private static int mark(LogicalRouterPolicy row, List<String> faults) {
      var text = row.getOptionsOrDefault("pkt_mark", "0");
      try {
        return Integer.parseUnsignedInt(text);
      } catch (NumberFormatException e) {
        faults.add("options:pkt_mark is no number of 32 bits: " + text + "; set one");
        return 0;
      }
    }

    private static Optional<Verdict> verdict(
        LogicalRouterPolicy row, List<Product> products, Reads network, List<String> faults) {
      return switch (row.getAction()) {
        case "allow" -> Optional.of(new Verdict.Allow());
        case "drop" -> Optional.of(new Verdict.Drop());
        case "jump" -> jump(row, network, faults);
        default -> Reroutes.of(row, products, network, faults);
      };
    }

    private static Optional<Verdict> jump(
        LogicalRouterPolicy row, Reads network, List<String> faults) {
      if (row.getJumpChain().isEmpty()) {
        faults.add("it jumps to no chain; set jump_chain");
        return Optional.empty();
      }
      var chain = new Chains.Chain(UUID.fromString(row.getLogicalRouter()), row.getJumpChain());
      if (SharedRows.isIncomplete(chain.router(), chain.name(), network)) {
        faults.add(
            "drops its packets: chain "
                + chain.name()
                + " has a policy that is shared with another router; give each router a policy of its own");
        return Optional.of(new Verdict.Drop());
      }
      var found = network.ask(new Chains.PlaceOf(chain));
      if (found.beyondLimit()) {
        faults.add("drops its packets: " + found.fault());
        return Optional.of(new Verdict.Drop());
      }
      return place(row, row.getJumpChain(), network, faults).map(Verdict.Jump::new);
    }

    /** The place of one of the router's chains. */
    private static Optional<Place> place(
        LogicalRouterPolicy row, String chain, Reads network, List<String> faults) {
      var router = UUID.fromString(row.getLogicalRouter());
      var found = network.ask(new Chains.PlaceOf(new Chains.Chain(router, chain)));
      if (found.place().isEmpty()) {
        faults.add(found.fault());
      }
      return found.place();
    }
  }

  /** Packets at one priority of a router, about which only one policy can decide. */
  public record Case(
      UUID router, Optional<UUID> chassis, Place place, int priority, Product packets) {
    private Case everywhere() {
      return new Case(router, Optional.empty(), place, priority, packets);
    }
  }

  /** The policies for each case; there should be only one. */
  public static final Relation<Case, UUID> CASES =
      Relation.toSubjects(
          "CASES",
          Domain.rows(LogicalRouterPolicy.class),
          (uuid, network) ->
              all(uuid, network).stream()
                  .flatMap(
                      policy ->
                          IntStream.range(0, policy.products().size()).mapToObj(policy::decided)));

  /** For a case of all chassis, those chassis on which a policy of their own drops its packets. */
  static final Relation<Case, UUID> DROPPED_ON =
      new Relation<>(
          "POLICY_CHASSIS_DROPS",
          Domain.rows(LogicalRouterPolicy.class, Policies::restricts),
          (uuid, network) ->
              all(uuid, network).stream()
                  .filter(
                      policy ->
                          policy.chassis().isPresent() && policy.verdict() instanceof Verdict.Drop)
                  .flatMap(
                      policy ->
                          IntStream.range(0, policy.products().size())
                              .mapToObj(
                                  i ->
                                      new Pair<>(
                                          policy.decided(i).everywhere(),
                                          policy.chassis().orElseThrow())))
                  .distinct()
                  .toList());

  /** The chassis on which a policy for all chassis gives way to one that drops. */
  static Set<UUID> overruledOn(Policy policy, int product, Reads network) {
    return policy.chassis().isPresent() || policy.verdict() instanceof Verdict.Drop
        ? Set.of()
        : network.related(DROPPED_ON, policy.decided(product));
  }

  /**
   * The policy that decides a case: the oldest that drops, or else the oldest; first of those for
   * all chassis. A policy whose next hops have the other IP version than the packets comes last.
   */
  public static UUID decider(Case decided, Reads network) {
    var everywhere = network.related(CASES, decided.everywhere());
    boolean own =
        everywhere.isEmpty()
            || (decided
                    .chassis()
                    .filter(
                        here -> network.related(DROPPED_ON, decided.everywhere()).contains(here))
                    .isPresent()
                && everywhere.stream()
                    .noneMatch(uuid -> drops(uuid, decided.router(), Optional.empty(), network)));
    var policies = own ? network.related(CASES, decided) : everywhere;
    var chassis = own ? decided.chassis() : Optional.<UUID>empty();
    return policies.size() == 1
        ? policies.iterator().next()
        : policies.stream()
            .flatMap(uuid -> network.row(LogicalRouterPolicy.class, uuid).stream())
            .min(
                Comparator.comparing(
                        (Row row) ->
                            Reroutes.mixes(row.as(LogicalRouterPolicy.class), decided.packets()))
                    .thenComparing(row -> !drops(row.uuid(), decided.router(), chassis, network))
                    .thenComparing(Routing.FIRST))
            .map(Row::uuid)
            .orElseThrow();
  }

  private static boolean drops(UUID policy, UUID router, Optional<UUID> chassis, Reads network) {
    return network
        .ask(new PolicyOf(policy, router, chassis))
        .policy()
        .filter(found -> found.verdict() instanceof Verdict.Drop)
        .isPresent();
  }

  /** The keys of the policies' next hops, by IPv6 address. */
  public static final Relation<HopIpv6, Integer> HOPS_IPV6 =
      ofHops(
          "POLICY_HOPS_IPV6",
          (hop, packets, network) ->
              hop.ipv6(packets).map(to -> new Pair<>(to, hop.key())).stream());

  static final Relation<MixedHops.Place, Address> MIXED =
      MixedHops.ALL.part(ofHops("MIXED_POLICIES", Hop.Out::mixed));

  private interface HopPair<K, V> {
    Stream<Pair<K, V>> of(Hop.Out hop, Family packets, Reads network);
  }

  private static <K, V> Relation<K, V> ofHops(String name, HopPair<K, V> pair) {
    return new Relation<>(
        name,
        LogicalRouterPolicy.class,
        (uuid, network) ->
            all(uuid, network).stream()
                .map(Policy::verdict)
                .filter(Verdict.Reroute.class::isInstance)
                .map(Verdict.Reroute.class::cast)
                .flatMap(
                    reroute ->
                        reroute.hops().stream()
                            .flatMap(
                                hop ->
                                    reroute.families().stream()
                                        .flatMap(packets -> pair.of(hop, packets, network))))
                .distinct()
                .toList());
  }
}
