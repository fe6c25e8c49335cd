package io.heddle.feature.acl;

import com.google.common.collect.Iterables;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.feature.acl.Acls.Meaning;
import io.heddle.feature.acl.Acls.MeaningOf;
import io.heddle.feature.acl.Acls.Stored;
import io.heddle.feature.acl.Acls.Verdict;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.pipeline.SwitchNeeds.Need;
import io.heddle.framework.topology.PortGroups;
import io.heddle.framework.topology.PortGroups.Part;
import io.heddle.framework.topology.PortGroups.Scope;
import io.heddle.framework.topology.Routing;
import io.heddle.framework.topology.Topology.DatapathKey;
import io.heddle.v1.Acl;
import io.heddle.v1.Sample;
import io.heddle.v1.SampleCollector;
import io.heddle.v1.SamplingApp;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Samples of packets that match rules, which Open vSwitch exports by IPFIX. The observation domain
 * ID consists of the SamplingApp's ID and the switch's key, so each switch needs flows of its own.
 */
final class Samples {
  private static final int DATAPATH_BITS = 24;

  /** The Sample rows that name each rule. */
  static final Relation<UUID, UUID> OF_RULES =
      new Relation<>(
          "SAMPLES_OF_ACLS",
          Sample.class,
          (uuid, network) -> {
            var row = network.get(Sample.class, uuid).orElseThrow();
            return Stream.concat(row.getAclsNewList().stream(), row.getAclsEstList().stream())
                .map(UUID::fromString)
                .filter(acl -> network.row(Acl.class, acl).isPresent())
                .map(acl -> new Pair<>(acl, uuid))
                .toList();
          });

  private Samples() {}

  /** Packets that a rule samples. */
  private enum Kind {
    /** The first packets of connections, and all packets where no connections are tracked. */
    NEW("acl-new", "acls_new"),
    /** All other packets of connections, in both directions. */
    ESTABLISHED("acl-est", "acls_est");

    private final String application;
    private final String column;

    Kind(String application, String column) {
      this.application = application;
      this.column = column;
    }
  }

  private record Application(String type) implements Query<Optional<Integer>> {
    @Override
    public Optional<Integer> answer(Reads network) {
      return network.values(SamplingApp.class, "type", type).findFirst().map(SamplingApp::getId);
    }
  }

  /** The samples of a rule, for a switch with key 0; none without a SamplingApp. */
  private record Sampling(UUID acl, Kind kind) implements Query<List<Action.Sample>> {
    @Override
    public List<Action.Sample> answer(Reads network) {
      var application = network.ask(new Application(kind.application));
      var sample = application.flatMap(id -> sample(acl, kind, network));
      if (sample.isEmpty()) {
        return List.of();
      }
      int label = network.ask(new MeaningOf(acl)).label();
      long point = Integer.toUnsignedLong(label == 0 ? sample.get().getMetadata() : label);
      long domain = (long) application.get() << DATAPATH_BITS;
      return sample.get().getCollectorsList().stream()
          .flatMap(uuid -> network.get(SampleCollector.class, UUID.fromString(uuid)).stream())
          .filter(collector -> collector.getProbability() > 0)
          .map(
              collector ->
                  new Action.Sample(
                      collector.getProbability(),
                      Integer.toUnsignedLong(collector.getSetId()),
                      domain,
                      point))
          .distinct()
          .toList();
    }
  }

  private static List<Action.Sample> samples(UUID acl, Kind kind, Reads network) {
    return network.ask(new Application(kind.application)).isEmpty()
        ? List.of()
        : network.ask(new Sampling(acl, kind));
  }

  private static Optional<Sample> sample(UUID acl, Kind kind, Reads network) {
    var rows = network.index(Sample.class, kind.column, acl.toString());
    return rows.isEmpty() ? Optional.empty() : network.get(Sample.class, rows.iterator().next());
  }

  /** Why the packets of a rule are not sampled, although a Sample row names the rule. */
  static List<String> faults(UUID acl, Reads network) {
    var faults = new ArrayList<String>();
    for (var kind : Kind.values()) {
      if (sample(acl, kind, network).isPresent()
          && network.ask(new Application(kind.application)).isEmpty()) {
        faults.add(
            "not sampled: there is no SamplingApp of type " + kind.application + "; create it");
      }
    }
    return faults;
  }

  /** Established connections are sampled only for rules that accept replies, as in OVN. */
  private static List<Action.Sample> established(UUID acl, Reads network) {
    return network.get(Acl.class, acl).orElseThrow().getAction().equals("allow-related")
        ? samples(acl, Kind.ESTABLISHED, network)
        : List.of();
  }

  /** Returns the flows with which a rule decides and samples its packets. */
  static List<Flow> sampling(Flow decision, UUID acl, Scope scope, Reads network) {
    var began = samples(acl, Kind.NEW, network);
    var going = established(acl, network);
    if (began.isEmpty() && going.isEmpty()) {
      return List.of(decision);
    }
    var meaning = network.ask(new MeaningOf(acl));
    var flows = new ArrayList<Flow>();
    for (var in : switches(scope, network)) {
      var here = in(in, scope, decision, network);
      var datapath = network.ask(new DatapathKey(in));
      if (tracked(meaning, in, network)) {
        StateSplit.split(here, sample(began, datapath), sample(going, datapath))
            .forEach(flows::add);
      } else {
        flows.add(Tables.copying(here, sample(began, datapath)));
      }
    }
    return flows;
  }

  private static boolean tracked(Meaning meaning, UUID logicalSwitch, Reads network) {
    return meaning.verdict() == Verdict.ALLOW && Need.TRACKING.in(logicalSwitch, network);
  }

  private static boolean isUnobserved(UUID acl, Reads network) {
    return network.get(Acl.class, acl).filter(Logs::relates).isEmpty()
        && established(acl, network).isEmpty();
  }

  private static List<Action> sample(List<Action.Sample> samples, int datapath) {
    return samples.stream()
        .<Action>map(
            s ->
                new Action.Sample(
                    s.probability(), s.collectors(), s.domain() | datapath, s.point()))
        .toList();
  }

  /** The switches that have ports of a scope. */
  static List<UUID> switches(Scope scope, Reads network) {
    if (scope instanceof Scope.Switch one) {
      return List.of(one.logicalSwitch());
    }
    if (scope instanceof Scope.Links links) {
      return List.of(links.logicalSwitch());
    }
    long set = ((Scope.Groups) scope).set();
    return network.related(PortGroups.GROUPS_OF, set).stream()
        .flatMap(
            group ->
                network.related(PortGroups.SWITCHES_WITH, group).stream()
                    .filter(
                        in ->
                            network.related(PortGroups.SETS_IN, new Part(in, group)).contains(set)))
        .distinct()
        .sorted()
        .toList();
  }

  private static Flow in(UUID logicalSwitch, Scope scope, Flow flow, Reads network) {
    return scope instanceof Scope.Switch
        ? flow
        : StateSplit.matching(flow, here(logicalSwitch, scope, flow.match(), network));
  }

  private static Match here(UUID logicalSwitch, Scope scope, Match match, Reads network) {
    return scope instanceof Scope.Switch
        ? match
        : match.and(Field.DATAPATH, network.ask(new DatapathKey(logicalSwitch)));
  }

  /**
   * What happens to the other packets of connections that a rule accepted.
   *
   * @param here matches the packets of one switch
   * @param logs the log of replies and errors
   * @param samples the samples of all packets
   */
  record Observation(Match here, List<Action> logs, List<Action> samples) {
    List<Action> copies() {
      return Stream.concat(logs.stream(), samples.stream()).toList();
    }
  }

  /**
   * The logs and samples of replies in the connections of rules that say the same; empty if there
   * are none.
   */
  static List<Observation> related(Stored rule, Match here, Collection<UUID> rows, Reads network) {
    if (Iterables.all(rows, acl -> isUnobserved(acl, network))) {
      return List.of();
    }
    var logs = Logs.related(rows, !rule.leaving(), network).stream().toList();
    var sampled =
        rows.stream()
            .flatMap(uuid -> network.row(Acl.class, uuid).stream())
            .filter(row -> !established(row.uuid(), network).isEmpty())
            .min(Routing.FIRST)
            .map(row -> established(row.uuid(), network))
            .orElse(List.of());
    if (sampled.isEmpty()) {
      return logs.isEmpty() ? List.of() : List.of(new Observation(here, logs, List.of()));
    }
    return switches(rule.scope(), network).stream()
        .map(
            in ->
                new Observation(
                    here(in, rule.scope(), here, network),
                    logs,
                    sample(sampled, network.ask(new DatapathKey(in)))))
        .toList();
  }
}
