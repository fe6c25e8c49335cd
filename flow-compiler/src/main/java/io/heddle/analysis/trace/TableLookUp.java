package io.heddle.analysis.trace;

import io.heddle.analysis.trace.Trace.Hit;
import io.heddle.analysis.trace.Trace.Looked;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Table;
import java.util.List;
import java.util.Optional;

/**
 * Finds the flow of one host that applies to a packet in a table.
 *
 * @param known the learned flows that apply
 */
record TableLookUp(TracedNetwork fabric, TracedNetwork.Host host, LearnedState known) {
  Looked in(Table table, PacketState state) {
    if (table.learned()) {
      var hit = known.matching(host.chassis(), table, state::get).map(TableLookUp::hit);
      return new Looked(table, hit, List.of(), state.registers());
    }
    var rules = fabric.rules(host.chassis()).matching(table, state::get);
    var hit = rules.stream().findFirst().map(rule -> hit(rule, state));
    var conflicts =
        rules.stream().map(FlowTables.Rule::flow).filter(f -> differs(f, rules)).toList();
    return new Looked(table, hit, conflicts, state.registers());
  }

  /**
   * Whether a flow has another effect than the first one. Matches of one expression can overlap,
   * and then it does not matter which flow applies.
   */
  private static boolean differs(Flow flow, List<FlowTables.Rule> rules) {
    var first = rules.get(0).flow();
    return !flow.actions().equals(first.actions()) || !flow.next().equals(first.next());
  }

  private static Hit hit(LearnedState.Entry entry) {
    return new Hit(
        entry.key(),
        entry.actions(),
        Optional.empty(),
        entry.origin(),
        entry.cookie(),
        Optional.empty(),
        Optional.empty());
  }

  private Hit hit(FlowTables.Rule rule, PacketState state) {
    var flow = rule.flow();
    var decision = fabric.rules(host.chassis()).decision(rule, state::get);
    return new Hit(
        flow.key(),
        flow.actions(),
        flow.next(),
        rule.origin(),
        flow.cookie(),
        decision,
        flow.ownCause());
  }
}
