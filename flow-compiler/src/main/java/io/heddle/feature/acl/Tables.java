package io.heddle.feature.acl;

import static io.heddle.framework.flow.Action.load;

import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.flow.Table;
import io.heddle.framework.pipeline.RejectedPackets;
import io.heddle.framework.rule.RuleSet;
import java.util.ArrayList;
import java.util.List;

/** The tables that evaluate rules, and the ways between them. */
final class Tables {
  /** Number in place of a rule's for packets that no rule is about. */
  static final long NO_RULE = 1;

  /** Number in place of a rule's for packets that are dropped. */
  static final long REFUSED = 0xffff_ffffL;

  private static final List<Table> ENTERING =
      List.of(
          Table.SWITCH_IN_FILTER,
          Table.SWITCH_IN_FILTER_1,
          Table.SWITCH_IN_FILTER_2,
          Table.SWITCH_IN_FILTER_3);

  private static final List<Table> BALANCED =
      List.of(
          Table.SWITCH_IN_AFTER_LB,
          Table.SWITCH_IN_AFTER_LB_1,
          Table.SWITCH_IN_AFTER_LB_2,
          Table.SWITCH_IN_AFTER_LB_3);

  private static final List<Table> LEAVING =
      List.of(
          Table.SWITCH_OUT_FILTER,
          Table.SWITCH_OUT_FILTER_1,
          Table.SWITCH_OUT_FILTER_2,
          Table.SWITCH_OUT_FILTER_3);

  private Tables() {}

  /** The tables of a rule set, by tier. */
  static List<Table> tiers(RuleSet set) {
    return switch (set) {
      case ENTERING -> ENTERING;
      case BALANCED -> BALANCED;
      case LEAVING -> LEAVING;
    };
  }

  /** The first table with rules. */
  static Table first(boolean leaving) {
    return leaving ? Table.SWITCH_OUT_FILTER : Table.SWITCH_IN_FILTER;
  }

  /** The table after connection tracking. */
  static Table replies(boolean leaving) {
    return leaving ? Table.SWITCH_OUT_REPLIES : Table.SWITCH_IN_REPLIES;
  }

  /** The table where switches learn the rules of connections whose datagrams had fragments. */
  static Table fragmented(boolean leaving) {
    return leaving ? Table.SWITCH_OUT_FRAGMENTED : Table.SWITCH_IN_FRAGMENTED;
  }

  static Table stateless(boolean leaving) {
    return leaving ? Table.SWITCH_OUT_STATELESS : Table.SWITCH_IN_STATELESS;
  }

  static Table session(boolean leaving) {
    return leaving ? Table.SWITCH_OUT_SESSION : Table.SWITCH_IN_SESSION;
  }

  /** The register for the number of the rule that decided. */
  static Field rule(boolean leaving) {
    return leaving ? Field.RULE_OUT : Field.RULE;
  }

  /** Accepts packets, which then pass the next set of rules. */
  static Flow accept(Table table, int priority, Match match, RuleSet set, long rule) {
    // After load balancers, the rule that accepted the packet before them stays if there is no
    // other.
    var flow =
        set == RuleSet.BALANCED && rule == NO_RULE
            ? Flow.of(table, priority, match)
            : Flow.of(table, priority, match, load(rule(set == RuleSet.LEAVING), rule));
    return set == RuleSet.ENTERING ? flow.then(Stage.QOS) : decided(flow, set);
  }

  /** Refuses packets. The session table drops them, and ends their connections. */
  static Flow refuse(Table table, int priority, Match match, RuleSet set) {
    return decided(
        Flow.of(table, priority, match, load(rule(set == RuleSet.LEAVING), REFUSED)), set);
  }

  /** Refuses packets, and sends copies to the controller, which answers them. */
  static Flow reject(Table table, int priority, Match match, RuleSet set) {
    boolean leaving = set == RuleSet.LEAVING;
    var refused = load(rule(leaving), REFUSED);
    return decided(Flow.of(table, priority, match, RejectedPackets.copy(leaving), refused), set);
  }

  /** Returns the same flow with more actions before its own. */
  static Flow copying(Flow flow, List<Action> copies) {
    if (copies.isEmpty()) {
      return flow;
    }
    var actions = new ArrayList<>(copies);
    actions.addAll(flow.actions());
    return flow.with(flow.match(), actions);
  }

  /** Sends packets that are not tracked to the rules. */
  static Flow untracked(Flow flow, boolean leaving) {
    return copying(flow, List.of(load(rule(leaving), 0), Functions.NONE)).then(first(leaving));
  }

  /** Decides about packets that no rule is about. */
  static Flow otherwise(Table table, int priority, Match match, RuleSet set, boolean drops) {
    return drops
        ? refuse(table, priority, match, set)
        : accept(table, priority, match, set, NO_RULE);
  }

  private static Flow decided(Flow flow, RuleSet set) {
    return set == RuleSet.LEAVING ? flow.then(Table.SWITCH_OUT_SESSION) : flow.then(Stage.SESSIONS);
  }

  /** Lets packets pass without further rules, and leaves their connection as it is. */
  static Flow passed(Flow flow, boolean leaving) {
    return leaving
        ? flow.then(Table.SWITCH_OUT_FUNCTION)
        : copying(flow, List.of(Action.set(Flag.PASSED))).then(Stage.QOS);
  }

  /** The same for replies and ICMP errors about a connection that rules accepted. */
  static Flow answered(Flow flow, boolean leaving) {
    return passed(leaving ? flow : copying(flow, List.of(Action.set(Flag.ANSWER))), leaving);
  }
}
