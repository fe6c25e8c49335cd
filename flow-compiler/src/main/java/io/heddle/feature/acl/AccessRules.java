package io.heddle.feature.acl;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.feature.acl.Acls.Applied;
import io.heddle.feature.acl.Acls.Meaning;
import io.heddle.feature.acl.Acls.MeaningOf;
import io.heddle.feature.acl.Acls.PacketsOf;
import io.heddle.feature.acl.Acls.Stored;
import io.heddle.feature.acl.Acls.Verdict;
import io.heddle.feature.acl.Filters.DropsOthers;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Punt;
import io.heddle.framework.flow.Table;
import io.heddle.framework.plan.Conjunctions;
import io.heddle.framework.plan.Coverage;
import io.heddle.framework.plan.Decision;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature;
import io.heddle.framework.plan.Feature.Rule;
import io.heddle.framework.punt.PacketIns;
import io.heddle.framework.rule.RulePlaces;
import io.heddle.model.problem.Impact;
import io.heddle.v1.Acl;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * Applies access rules to frames that enter or leave a switch by a port. In each tier the matching
 * rule with the highest priority decides. If several rules have the same match and priority, one
 * that drops decides, then one that passes, or else the oldest. The rules of a port group apply in
 * all switches that have ports of the group.
 */
public final class AccessRules implements Feature {
  private static final String RIVAL =
      "has the same priority and match as %s, which %s and decides; set another priority";

  @Override
  public List<Relation<?, ?>> relations() {
    return Relation.all(
        List.of(
            RuleScopes.BEYOND_VMS, RuleClauses.SAME, Cases.CASES, Acls.STORED, Functions.GROUPS),
        SharedSets.RELATIONS,
        RuleClauses.CLAUSES.relations(),
        List.of(Acls.FAULTS, Rivals.BEFORE));
  }

  @Override
  public List<PacketIns> packetIns() {
    return List.of(
        PacketIns.handled(
            Set.of(Punt.LOGGED_ENTERING, Punt.LOGGED_LEAVING),
            services -> new LogWriter(services.store())));
  }

  @Override
  public List<Relation<?, ?>> bills() {
    return AclBills.RELATIONS;
  }

  @Override
  public Coverage coverage() {
    return Coverage.MODELLED;
  }

  @Override
  public List<Rule<?>> rules() {
    return List.of(
        Rule.forEach(RuleScopes.DOUBTFUL_MATCHES, AccessRules::reportMatch),
        Rule.forEach(Domain.keys(RuleScopes.APPLIED), AccessRules::emit),
        Rule.forEach(Domain.keys(Acls.STORED), AccessRules::emitStored),
        Rule.forEach(Domain.keys(Functions.GROUPS), Functions::emitFragments),
        RuleClauses.CLAUSES.rule(),
        Rule.forEach(Domain.keys(Acls.FAULTS), AccessRules::reportScopes),
        Rule.forEach(Domain.keys(Rivals.BEFORE), AccessRules::reportRival),
        Rule.forEach(Domain.keys(Samples.OF_RULES), AccessRules::reportSamples),
        Rule.forEach(
            Domain.rows(Acl.class, AccessRules::hasDoubtfulSettings), AccessRules::reportSettings));
  }

  private static void reportMatch(UUID uuid, Reads network, Emission.Sink out) {
    for (var fault : Acls.faults(uuid, network)) {
      out.problem("Acl", label(uuid, network), fault);
    }
    Acls.unlikely(uuid, network)
        .ifPresent(fault -> out.problem(Impact.NOTICE, "Acl", label(uuid, network), fault));
  }

  private static boolean hasDoubtfulSettings(Acl row) {
    return !UnusedOptions.of(row).isEmpty() || row.hasNetworkFunctionGroup() || row.getLog();
  }

  private static void reportSettings(UUID uuid, Reads network, Emission.Sink out) {
    UnusedOptions.of(network.get(Acl.class, uuid).orElseThrow())
        .forEach(fault -> out.problem(Impact.NOTICE, "Acl", label(uuid, network), fault));
    Functions.fault(uuid, network)
        .ifPresent(fault -> out.problem(Impact.NOTICE, "Acl", label(uuid, network), fault));
    Logs.faults(uuid, network)
        .forEach(fault -> out.problem(Impact.DEGRADED, "Acl", label(uuid, network), fault));
  }

  private static void reportScopes(UUID uuid, Reads network, Emission.Sink out) {
    var reported = Acls.faults(uuid, network);
    network.related(Acls.FAULTS, uuid).stream()
        .filter(fault -> !reported.contains(fault))
        .sorted()
        .forEach(fault -> out.problem("Acl", label(uuid, network), fault));
  }

  private static void reportRival(UUID uuid, Reads network, Emission.Sink out) {
    var other = Acls.decider(network.related(Rivals.BEFORE, uuid), network);
    var why =
        switch (network.ask(new MeaningOf(other)).verdict()) {
          case DROP -> "drops";
          case PASS -> "passes";
          case ALLOW, ALLOW_STATELESS -> "is older";
        };
    var message = RIVAL.formatted(label(other, network), why);
    out.problem(unenforced(uuid, network), "Acl", label(uuid, network), message);
  }

  private static void reportSamples(UUID uuid, Reads network, Emission.Sink out) {
    Samples.faults(uuid, network)
        .forEach(fault -> out.problem(Impact.DEGRADED, "Acl", label(uuid, network), fault));
  }

  private static Impact unenforced(UUID uuid, Reads network) {
    return network.ask(new MeaningOf(uuid)).restricts() ? Impact.SECURITY : Impact.FAILURE;
  }

  private static String label(UUID uuid, Reads network) {
    var row = network.get(Acl.class, uuid).orElseThrow();
    return row.getName().isEmpty() ? uuid.toString() : row.getName();
  }

  private static void emit(Applied applied, Reads network, Emission.Sink out) {
    var packets = network.ask(new PacketsOf(applied));
    var meaning = packets.meaning();
    var layer = Acls.layer(applied, network);
    for (var table : meaning.tables()) {
      for (var match : decided(packets, table, network)) {
        var flow = flow(packets, table, match, network);
        if (table == Tables.stateless(meaning.leaving())) {
          out.flow(layer, flow);
        } else {
          var decision = Decision.of(applied.acl());
          observed(flow, applied, meaning, network)
              .forEach(some -> out.flow(layer, some, decision));
        }
      }
    }
  }

  /** The matches of the flows by which a rule decides in one of its tables. */
  private static List<Match> decided(Acls.Packets packets, Table table, Reads network) {
    var matches = new ArrayList<Match>(packets.matches().size());
    var place =
        packets.products().isEmpty()
            ? Optional.<Conjunctions.Place>empty()
            : RuleClauses.places(packets.applied(), network).stream()
                .filter(one -> one.table() == table)
                .findFirst();
    for (int i = 0; i < packets.matches().size(); i++) {
      int index = i;
      var share =
          place.flatMap(in -> SharedSets.of(packets, packets.products().get(index), in, network));
      if (share.isPresent()) {
        matches.addAll(share.get().results(packets.applied().acl(), network));
      } else if (Cases.decides(packets, table, packets.matches().get(i), network)) {
        matches.add(packets.matches().get(i));
      }
    }
    return matches;
  }

  /** Returns the flows that decide as this one does, and log and sample packets for the rule. */
  private static List<Flow> observed(Flow flow, Applied applied, Meaning meaning, Reads network) {
    var log = Logs.of(applied.acl(), meaning.leaving(), network).map(List::of).orElse(List.of());
    return Samples.sampling(Tables.copying(flow, log), applied.acl(), applied.scope(), network);
  }

  private static Flow flow(Acls.Packets packets, Table table, Match match, Reads network) {
    var meaning = packets.meaning();
    int priority = meaning.flowPriority();
    var set = meaning.set();
    if (table == Tables.stateless(meaning.leaving())) {
      return Tables.untracked(
          Flow.of(table, meaning.flowPriority(table), match), meaning.leaving());
    }
    return switch (packets.drops() ? Verdict.DROP : meaning.verdict()) {
      case ALLOW, ALLOW_STATELESS ->
          Tables.copying(
              Tables.accept(table, priority, match, set, packets.rule()),
              Functions.named(meaning.function()));
      case DROP ->
          network.get(Acl.class, packets.applied().acl()).orElseThrow().getAction().equals("reject")
              ? Tables.reject(table, priority, match, set)
              : Tables.refuse(table, priority, match, set);
      case PASS -> pass(meaning, match, network);
    };
  }

  private static Flow pass(Meaning meaning, Match match, Reads network) {
    if (OneSidedFields.isForReplies(match)) {
      // The request may stay in this tier or not, and each way may lead to a rule that drops it.
      return Tables.refuse(meaning.table(), meaning.flowPriority(), match, meaning.set());
    }
    var tables = Tables.tiers(meaning.set());
    var table = tables.get(meaning.tier());
    if (meaning.tier() + 1 < tables.size()) {
      return Flow.of(table, meaning.flowPriority(), match).then(tables.get(meaning.tier() + 1));
    }
    boolean drops = network.ask(new DropsOthers());
    return Tables.otherwise(table, meaning.flowPriority(), match, meaning.set(), drops);
  }

  private static void emitStored(Stored rule, Reads network, Emission.Sink out) {
    var here = Acls.here(rule.scope(), network);
    var layer = RulePlaces.layer(rule.chassis(), Acls.layer(rule.scope(), network));
    var row = decider(rule, network);
    Sessions.emitRule(here, rule, row, network.ask(new MeaningOf(row)).label(), layer, out);
    Samples.related(rule, here, network.related(Acls.STORED, rule), network)
        .forEach(observation -> RelatedPackets.emit(observation, rule, row, layer, out));
  }

  /**
   * Of several rules with the same match, only one decides: that of the first tier, and there the
   * one with the highest priority.
   */
  private static UUID decider(Stored rule, Reads network) {
    var rows = network.related(Acls.STORED, rule);
    if (rows.size() == 1) {
      return rows.iterator().next();
    }
    Comparator<UUID> order =
        Comparator.<UUID>comparingInt(uuid -> network.ask(new MeaningOf(uuid)).tier())
            .thenComparingInt(uuid -> -network.ask(new MeaningOf(uuid)).priority());
    var first = rows.stream().min(order).orElseThrow();
    return Acls.decider(
        rows.stream().filter(uuid -> order.compare(uuid, first) == 0).collect(Collectors.toSet()),
        network);
  }
}
