package io.heddle.feature.l3;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.feature.l3.Policies.Policy;
import io.heddle.feature.l3.Policies.PolicyOf;
import io.heddle.feature.l3.Policies.Verdict;
import io.heddle.framework.budget.Bill;
import io.heddle.framework.budget.Budget;
import io.heddle.framework.budget.MatchCost;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Priority;
import io.heddle.framework.pipeline.DropSamples;
import io.heddle.framework.plan.AddressSource;
import io.heddle.framework.plan.Conjunctions;
import io.heddle.framework.plan.Conjunctions.Clause;
import io.heddle.framework.plan.Coverage;
import io.heddle.framework.plan.Decision;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature;
import io.heddle.framework.plan.Feature.Rule;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.rule.AddressSets;
import io.heddle.framework.rule.RulePlaces;
import io.heddle.framework.rule.WrittenMatch;
import io.heddle.framework.topology.ConnectedDatapaths.RouterDomain;
import io.heddle.framework.topology.Presence;
import io.heddle.framework.topology.Routing.RouterOf;
import io.heddle.model.problem.Impact;
import io.heddle.v1.Chassis;
import io.heddle.v1.LogicalRouterPolicy;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Applies a router's policies to packets for which it has a route. The matching policy with the
 * highest priority allows the packet, drops it, sends it to another next hop, or lets the policies
 * of a chain decide ({@link Chains}). If several policies have the same match and priority, one
 * that drops decides, or else the oldest. A policy can also give packets a mark, which they keep on
 * this chassis.
 */
public final class RouterPolicies implements Feature {
  /** Even a policy of priority 0 comes before the flow for packets without a policy. */
  private static final int LEAST = 1;

  /** Clauses of policies that match several addresses and ports at once. */
  private static final Conjunctions CLAUSES =
      new Conjunctions("POLICY", Domain.rows(LogicalRouterPolicy.class), RouterPolicies::clauses);

  private static final Relation<?, ?> BILLS =
      Budget.bills("POLICY_BILLS", Domain.rows(LogicalRouterPolicy.class), RouterPolicies::bill);

  @Override
  public List<Relation<?, ?>> relations() {
    return Stream.of(
            Chains.RELATIONS,
            List.of(Policies.CASES, Policies.DROPPED_ON, Policies.HOPS_IPV6, Policies.MIXED),
            CLAUSES.relations())
        .<Relation<?, ?>>flatMap(List::stream)
        .toList();
  }

  @Override
  public List<Relation<?, ?>> bills() {
    return List.of(BILLS);
  }

  @Override
  public Coverage coverage() {
    return Coverage.MODELLED;
  }

  @Override
  public List<Rule<?>> rules() {
    return List.of(
        Rule.forEach(Domain.rows(LogicalRouterPolicy.class), RouterPolicies::emit), CLAUSES.rule());
  }

  private static List<Relation.Pair<Clause, Action.Conjunction>> clauses(UUID uuid, Reads network) {
    // Policies for one chassis have no clauses.
    return Policies.all(uuid, network).stream()
        .filter(policy -> policy.chassis().isEmpty())
        .flatMap(policy -> clauses(uuid, policy, network).stream())
        .toList();
  }

  private static List<Relation.Pair<Clause, Action.Conjunction>> clauses(
      UUID uuid, Policy policy, Reads network) {
    var router = network.ask(new RouterOf(policy.router()));
    if (!router.enabled()) {
      return List.of();
    }
    var place =
        new Conjunctions.Place(
            network.ask(new RouterDomain(router.uuid())),
            policy.place().table(),
            Priority.of(LEAST + policy.priority()),
            policy.place().of(Match.of(Field.DATAPATH, router.datapath())));
    Function<String, AddressSource> sets = name -> AddressSets.named(name, network).orElseThrow();
    return IntStream.range(0, policy.products().size())
        .filter(i -> decides(uuid, policy, i, network))
        .boxed()
        .flatMap(
            i ->
                Conjunctions.clauses(policy.products().get(i), policy.numbers(), i, place, sets)
                    .stream())
        .toList();
  }

  /** The chassis of a router are not known yet, so all count. */
  private static Optional<Bill> bill(UUID uuid, Reads network) {
    var row = network.get(LogicalRouterPolicy.class, uuid).orElseThrow();
    var match = MatchCost.meant(row.getMatch(), network);
    var cost = new MatchCost(uuid, match, Policies.restricts(row), network);
    LongSupplier all = () -> network.all(Chassis.class).size();
    var chassis = cost.chassis(row.getMatch(), all);
    int further = SharedRows.routers(row).size();
    var charges =
        chassis.isEmpty() && further == 0
            ? cost.inEach(1)
            : cost.combined(chassis.orElse(1) + further * all.getAsLong());
    return Bill.of(LogicalRouterPolicy.class, uuid, charges);
  }

  private static boolean decides(UUID uuid, Policy policy, int product, Reads network) {
    return Policies.decider(policy.decided(product), network).equals(uuid);
  }

  private static void emit(UUID uuid, Reads network, Emission.Sink out) {
    var row = network.get(LogicalRouterPolicy.class, uuid).orElseThrow();
    var first = network.ask(new RouterOf(UUID.fromString(row.getLogicalRouter())));
    if (first.enabled()) {
      report(uuid, row, first.uuid(), network, out);
    }
    for (var policy : Policies.all(uuid, network)) {
      var router = network.ask(new RouterOf(policy.router()));
      if (router.enabled()) {
        emitIn(router.datapath(), uuid, policy, network, out);
      }
    }
  }

  private static void report(
      UUID uuid, LogicalRouterPolicy row, UUID router, Reads network, Emission.Sink out) {
    var domain = network.ask(new RouterDomain(router));
    var faults =
        new LinkedHashSet<>(
            WrittenMatch.faults(row.getMatch(), Policies.restricts(row), List.of(domain), network));
    faults.addAll(network.ask(new PolicyOf(uuid, router, Optional.empty())).faults());
    Policies.uses(uuid, network).forEach(use -> faults.addAll(network.ask(use).faults()));
    SharedRows.fault(row).ifPresent(faults::add);
    faults.forEach(fault -> problem(uuid, fault, network, out));
  }

  private static void emitIn(
      int datapath, UUID uuid, Policy policy, Reads network, Emission.Sink out) {
    var domain = network.ask(new RouterDomain(policy.router()));
    var matches = decided(uuid, policy, network, out);
    boolean overruled =
        matches.keySet().stream()
            .anyMatch(i -> !Policies.overruledOn(policy, i, network).isEmpty());
    // Two layers of one chassis must not have the same flow.
    var places =
        overruled
            ? Presence.with(domain, network).map(Optional::of).toList()
            : List.of(policy.chassis());
    for (var chassis : places) {
      var here =
          matches.entrySet().stream()
              .filter(
                  match ->
                      chassis
                          .filter(
                              one ->
                                  Policies.overruledOn(policy, match.getKey(), network)
                                      .contains(one))
                          .isEmpty())
              .map(Map.Entry::getValue)
              .toList();
      emit(uuid, policy, datapath, here, RulePlaces.layer(chassis, domain), network, out);
    }
  }

  /** The matches that no other policy decides, by product; reports the other policies. */
  private static Map<Integer, Match> decided(
      UUID uuid, Policy policy, Reads network, Emission.Sink out) {
    var row = network.get(LogicalRouterPolicy.class, uuid).orElseThrow();
    var overriding = new LinkedHashSet<UUID>();
    var matches = new LinkedHashMap<Integer, Match>();
    for (int i = 0; i < policy.products().size(); i++) {
      if (decides(uuid, policy, i, network)) {
        var product = policy.products().get(i);
        matches.put(i, Conjunctions.result(product, policy.numbers(), i, Match.ALL));
      } else if (!Reroutes.mixes(row, policy.products().get(i))) {
        overriding.add(Policies.decider(policy.decided(i), network));
      }
    }
    for (var other : overriding) {
      var share = matches.isEmpty() ? "all" : "some";
      out.problem(
          policy.verdict() instanceof Verdict.Drop && !drops(other, network)
              ? Impact.SECURITY
              : Impact.DEGRADED,
          "LogicalRouterPolicy",
          PolicyLabel.of(uuid, network),
          "policy "
              + PolicyLabel.of(other, network)
              + " handles "
              + share
              + " of its packets; give them different priorities");
    }
    return matches;
  }

  private static boolean drops(UUID policy, Reads network) {
    return network.get(LogicalRouterPolicy.class, policy).orElseThrow().getAction().equals("drop");
  }

  private static void problem(UUID uuid, String fault, Reads network, Emission.Sink out) {
    out.problem("LogicalRouterPolicy", PolicyLabel.of(uuid, network), fault);
  }

  private static void emit(
      UUID uuid,
      Policy policy,
      int datapath,
      List<Match> matches,
      Layer layer,
      Reads network,
      Emission.Sink out) {
    var priority = Priority.of(LEAST + policy.priority());
    var place = policy.place();
    var table = place.table();
    var here =
        matches.stream().map(match -> place.of(match.and(Field.DATAPATH, datapath))).toList();
    var mark =
        policy.mark() == 0
            ? List.<Action>of()
            : List.of(Action.load(Field.PACKET_MARK, Integer.toUnsignedLong(policy.mark())));
    if (policy.verdict() instanceof Verdict.Reroute reroute) {
      var group =
          new NextHops.Group(datapath, policy.key(), reroute.families(), reroute.hops(), network);
      NextHops.ofPolicies(table, mark).emit(group, priority, here, layer, out);
      return;
    }
    for (var match : here) {
      if (policy.verdict() instanceof Verdict.Jump jump) {
        var chain = Action.load(Field.POLICY_CHAIN, jump.to().number());
        out.flow(layer, Flow.of(table, priority, match, chain).then(jump.to().table()));
      } else if (policy.verdict() instanceof Verdict.Allow) {
        out.flow(layer, Flow.of(table, priority, match, mark).proceed());
      } else {
        var samples = DropSamples.of(datapath, network).in(table);
        out.flow(layer, Flow.of(table, priority, match, samples), Decision.of(uuid));
      }
    }
  }
}
