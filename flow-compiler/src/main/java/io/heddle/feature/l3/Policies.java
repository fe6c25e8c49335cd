package io.heddle.feature.l3;

import inet.ipaddr.IPAddressString;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.expression.BadExpression;
import io.heddle.expression.Expression;
import io.heddle.expression.Product;
import io.heddle.feature.l3.Chains.Place;
import io.heddle.feature.l3.Routes.Hop;
import io.heddle.feature.l3.Routes.HopIpv6;
import io.heddle.flow.IpAddress;
import io.heddle.model.schema.Row;
import io.heddle.plan.Conjunctions;
import io.heddle.rule.RouterNames;
import io.heddle.rule.RulePackets;
import io.heddle.rule.RulePlaces;
import io.heddle.rule.WrittenMatch;
import io.heddle.topology.ConnectedDatapaths.RouterDomain;
import io.heddle.topology.Routing;
import io.heddle.topology.Routing.PortTowards;
import io.heddle.topology.Routing.RouterPortOf;
import io.heddle.v1.LogicalRouterPolicy;
import io.heddle.v1.LogicalRouterPort;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.IntStream;

/** Queries about routers' policies that several features use. */
public final class Policies {
  /** Limit of next hops of one policy. */
  public static final int NEXT_HOPS = 256;

  /**
   * First bit of a next hop's position within its policy, in the key of the next hop; the lower
   * bits are the policy's key.
   */
  private static final int PLACE_SHIFT = 16;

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
     * @param hops at least one, in the policy's order
     */
    record Reroute(IpAddress.Family family, List<Hop.Out> hops) implements Verdict {}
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

  /** The packets that a policy matches. */
  private record SelectedBy(UUID policy, Optional<UUID> chassis) implements Query<RulePackets> {
    @Override
    public RulePackets answer(Reads network) {
      var row = network.get(LogicalRouterPolicy.class, policy).orElseThrow();
      var unknown = new LinkedHashSet<String>();
      var written = WrittenMatch.of(row.getMatch(), chassis, network);
      var router = UUID.fromString(row.getLogicalRouter());
      var names = new RouterNames(router, network, unknown, "policies", chassis);
      var packets =
          RulePackets.of(
              written, restricts(row), some -> products(packets(row, some), names), network);
      var faults = new ArrayList<>(packets.faults());
      if (chassis.isPresent()) {
        written.expression().ifPresent(match -> faults.addAll(RulePlaces.faults(match, network)));
      }
      unknown.forEach(
          name ->
              faults.add("the router has no port " + name + "; name one of its ports in match"));
      return new RulePackets(packets.products(), packets.drops(), List.copyOf(faults));
    }

    /** As for access rules, those for one chassis share no clauses with others. */
    private static List<Product> products(Expression packets, RouterNames names)
        throws BadExpression {
      return names.chassis().isEmpty()
          ? packets.products(names)
          : packets.matches(names).stream().map(m -> new Product(m, List.of())).toList();
    }

    /** Restricts a policy with next hops to packets of their IP version. */
    private static Expression packets(LogicalRouterPolicy row, Expression written)
        throws BadExpression {
      var hops = row.getAction().equals("reroute") ? nexthops(row) : List.<IpAddress>of();
      if (hops.isEmpty()) {
        return written;
      }
      var version = hops.get(0).family() == IpAddress.Family.IPV4 ? "ip4" : "ip6";
      return new Expression.All(List.of(written, Expression.parse(version)));
    }
  }

  private static List<IpAddress> nexthops(LogicalRouterPolicy row) {
    var texts = row.getNexthopsCount() > 0 ? row.getNexthopsList() : List.of(row.getNexthop());
    return texts.stream()
        .filter(text -> !text.isEmpty())
        .map(text -> IpAddress.of(new IPAddressString(text).getAddress().getBytes()))
        .distinct()
        .toList();
  }

  /**
   * The chassis where a policy applies, each on its own; one empty value if it is the same on all.
   */
  record PlacesOf(UUID policy) implements Query<List<Optional<UUID>>> {
    @Override
    public List<Optional<UUID>> answer(Reads network) {
      var row = network.get(LogicalRouterPolicy.class, policy).orElseThrow();
      var layer = network.ask(new RouterDomain(UUID.fromString(row.getLogicalRouter())));
      return WrittenMatch.places(row.getMatch(), restricts(row), layer, network);
    }
  }

  /** The policies of a row: one, or one for each chassis where it applies. */
  static List<Policy> all(UUID uuid, Reads network) {
    return network.ask(new PlacesOf(uuid)).stream()
        .flatMap(chassis -> network.ask(new PolicyOf(uuid, chassis)).policy().stream())
        .toList();
  }

  /** A policy on one chassis, or with an empty value what all chassis have in common. */
  record PolicyOf(UUID uuid, Optional<UUID> chassis) implements Query<Reading> {
    @Override
    public Reading answer(Reads network) {
      var row = network.get(LogicalRouterPolicy.class, uuid).orElseThrow();
      var selected = network.ask(new SelectedBy(uuid, chassis));
      var faults = new ArrayList<>(selected.faults());
      int mark = mark(row, faults);
      var place = place(row, row.getChain(), network, faults);
      var policy =
          place
              .flatMap(
                  at ->
                      selected.drops()
                          ? Optional.of(new Verdict.Drop())
                          : verdict(row, network, faults))
              .filter(verdict -> !selected.products().isEmpty())
              .map(
                  verdict ->
                      new Policy(
                          UUID.fromString(row.getLogicalRouter()),
                          chassis,
                          place.get(),
                          row.getPriority(),
                          row.getPolicyKey(),
                          selected.products(),
                          verdict,
                          mark));
      return new Reading(policy, List.copyOf(faults));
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
        LogicalRouterPolicy row, Reads network, List<String> faults) {
      return switch (row.getAction()) {
        case "allow" -> Optional.of(new Verdict.Allow());
        case "drop" -> Optional.of(new Verdict.Drop());
        case "jump" -> jump(row, network, faults);
        default -> reroute(row, network, faults);
      };
    }

    private static Optional<Verdict> jump(
        LogicalRouterPolicy row, Reads network, List<String> faults) {
      if (row.getJumpChain().isEmpty()) {
        faults.add("it jumps to no chain; set jump_chain");
        return Optional.empty();
      }
      var chain = new Chains.Chain(UUID.fromString(row.getLogicalRouter()), row.getJumpChain());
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

    private static Optional<Verdict> reroute(
        LogicalRouterPolicy row, Reads network, List<String> faults) {
      var nexthops = nexthops(row);
      if (nexthops.isEmpty()) {
        faults.add("it has no next hop; set nexthops");
        return Optional.empty();
      }
      if (nexthops.size() > NEXT_HOPS) {
        faults.add(
            "it has " + nexthops.size() + " next hops, more than " + NEXT_HOPS + "; remove some");
        return Optional.empty();
      }
      var family = nexthops.get(0).family();
      if (nexthops.stream().anyMatch(ip -> ip.family() != family)) {
        faults.add("its next hops mix IPv4 and IPv6; make a policy for each");
        return Optional.empty();
      }
      var hops =
          IntStream.range(0, nexthops.size())
              .filter(place -> !down(row, nexthops.get(place), network))
              .mapToObj(place -> hop(row, place, nexthops.get(place), network, faults))
              .flatMap(Optional::stream)
              .toList();
      return hops.isEmpty() ? Optional.empty() : Optional.of(new Verdict.Reroute(family, hops));
    }

    private static Optional<Hop.Out> hop(
        LogicalRouterPolicy row, int place, IpAddress nexthop, Reads network, List<String> faults) {
      var hop =
          port(row, nexthop, network)
              .flatMap(port -> network.ask(new RouterPortOf(port)))
              .map(
                  port ->
                      new Hop.Out(
                          (place + 1) << PLACE_SHIFT | row.getPolicyKey(),
                          port,
                          Optional.of(nexthop)));
      if (hop.isEmpty()) {
        faults.add(
            row.hasOutputPort()
                ? "output_port is no working port of the router; set another or enable it"
                : nexthop.linkLocal()
                    ? "next hop " + nexthop.text() + " is link-local; set output_port"
                    : "next hop "
                        + nexthop.text()
                        + " is in no network of the router; set an address in the network of one of"
                        + " its ports");
      }
      return hop;
    }
  }

  private static Optional<UUID> port(LogicalRouterPolicy row, IpAddress nexthop, Reads network) {
    return row.hasOutputPort()
        ? Optional.of(UUID.fromString(row.getOutputPort()))
            .filter(
                port ->
                    network
                        .get(LogicalRouterPort.class, port)
                        .filter(to -> to.getLogicalRouter().equals(row.getLogicalRouter()))
                        .isPresent())
        : network.ask(new PortTowards(UUID.fromString(row.getLogicalRouter()), nexthop));
  }

  /** Whether a session watches the next hop and says that it is down. */
  private static boolean down(LogicalRouterPolicy row, IpAddress nexthop, Reads network) {
    return row.getBfdSessionsList().stream()
        .map(session -> network.ask(new SessionState(UUID.fromString(session))))
        .anyMatch(state -> state.peer().equals(nexthop) && !state.up());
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
      new Relation<>(
          "CASES",
          LogicalRouterPolicy.class,
          (uuid, network) ->
              all(uuid, network).stream()
                  .flatMap(
                      policy ->
                          IntStream.range(0, policy.products().size()).mapToObj(policy::decided))
                  .map(decided -> new Pair<>(decided, uuid))
                  .toList());

  /** The policy that decides a case: the oldest, first of those for all chassis. */
  public static UUID decider(Case decided, Reads network) {
    var everywhere = network.related(CASES, decided.everywhere());
    var policies = everywhere.isEmpty() ? network.related(CASES, decided) : everywhere;
    return policies.size() == 1
        ? policies.iterator().next()
        : policies.stream()
            .flatMap(uuid -> network.row(LogicalRouterPolicy.class, uuid).stream())
            .min(Routing.FIRST)
            .map(Row::uuid)
            .orElseThrow();
  }

  /** The keys of the policies' next hops, by IPv6 address. */
  public static final Relation<HopIpv6, Integer> HOPS_IPV6 =
      new Relation<>(
          "POLICY_HOPS_IPV6",
          LogicalRouterPolicy.class,
          (uuid, network) ->
              all(uuid, network).stream()
                  .map(Policy::verdict)
                  .filter(Verdict.Reroute.class::isInstance)
                  .map(Verdict.Reroute.class::cast)
                  .flatMap(reroute -> reroute.hops().stream())
                  .flatMap(hop -> hop.ipv6().map(to -> new Pair<>(to, hop.key())).stream())
                  .distinct()
                  .toList());
}
