package io.heddle.feature.acl;

import io.heddle.engine.Reads;
import io.heddle.feature.acl.Acls.Verdict;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Limit;
import io.heddle.framework.flow.Meter;
import io.heddle.framework.flow.Punt;
import io.heddle.framework.pipeline.MeterRows;
import io.heddle.framework.topology.Routing;
import io.heddle.v1.Acl;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The copies of packets that the controller gets for its log. The rule's Meter row limits them, or
 * {@link Meter#LOGS} if it has none.
 */
final class Logs {
  private static final String UNLABELLED =
      "options:log-related has no effect, because the rule has no label; set one";

  private Logs() {}

  /** The action that sends a copy of a rule's packets to the controller, if the rule logs them. */
  static Optional<Action> of(UUID acl, boolean leaving, Reads network) {
    var row = network.get(Acl.class, acl).orElseThrow();
    int key = row.getAclKey();
    if (!row.getLog()) {
      return Optional.empty();
    }
    var meter = network.ask(new MeterRows.Named(row.getMeter()));
    var limit =
        meter
            .limit()
            .map(shared -> meter.fair() ? shared.withId(Meter.ofRule(key)) : shared)
            .orElseGet(() -> builtIn(key));
    var reason = leaving ? Punt.LOGGED_LEAVING : Punt.LOGGED_ENTERING;
    return Optional.of(new Action.Punt(reason, limit, key));
  }

  private static Limit builtIn(int key) {
    return Meter.LOGS.limit(Meter.share(0, key));
  }

  /** Which settings of a rule's log have no effect; none if the rule does not log. */
  static List<String> faults(UUID acl, Reads network) {
    var row = network.get(Acl.class, acl).orElseThrow();
    if (!row.getLog()) {
      return List.of();
    }
    var meter =
        network
            .ask(new MeterRows.Named(row.getMeter()))
            .fault()
            .map(fault -> "its log has the limit for rules without a meter: " + fault);
    boolean unlabelled =
        wantsRelated(row) && row.getLabel() == 0 && Verdict.of(row.getAction()) == Verdict.ALLOW;
    return Stream.concat(meter.stream(), unlabelled ? Stream.of(UNLABELLED) : Stream.empty())
        .toList();
  }

  /**
   * The copy for the log of replies and errors in the connections of rules that say the same. Only
   * rules with a label can ask for it, as in OVN.
   *
   * @param leaving whether the replies leave the switch
   */
  static Optional<Action> related(Collection<UUID> rules, boolean leaving, Reads network) {
    return rules.stream()
        .flatMap(uuid -> network.row(Acl.class, uuid).stream())
        .filter(row -> relates(row.as(Acl.class)))
        .min(Routing.FIRST)
        .flatMap(row -> of(row.uuid(), leaving, network));
  }

  static boolean relates(Acl row) {
    return row.getLog() && row.getLabel() != 0 && wantsRelated(row);
  }

  private static boolean wantsRelated(Acl row) {
    return row.getOptionsOrDefault("log-related", "false").equalsIgnoreCase("true");
  }
}
