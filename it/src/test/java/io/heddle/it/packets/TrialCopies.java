package io.heddle.it.packets;

import io.heddle.analysis.trace.Trace;
import io.heddle.framework.flow.Table;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A logged rule sends its copy also while it only judges the segment of a moved VM on trial. The
 * controller ignores such copies, so the results of a trace leave them out.
 */
final class TrialCopies {
  private static final Set<Table> TRIALS = Set.of(Table.SWITCH_IN_PICKUP, Table.SWITCH_OUT_PICKUP);

  private TrialCopies() {}

  /** All packet-ins of a trace, with those of trials. */
  static Stream<Trace.Handover> and(Trace trace) {
    var trials = trace.hops().stream().flatMap(TrialCopies::trials).toList();
    return Stream.concat(
        trace.handovers().stream(),
        trials.isEmpty() ? Stream.empty() : and(new Trace(trials, trace.learned())));
  }

  private static Stream<Trace.Hop> trials(Trace.Hop hop) {
    return hop.allSteps()
        .flatMap(
            step ->
                step instanceof Trace.Resubmitted inner && TRIALS.contains(inner.table())
                    ? Stream.of(with(inner.steps(), hop))
                    : Stream.empty());
  }

  private static Trace.Hop with(List<Trace.Step> steps, Trace.Hop hop) {
    return new Trace.Hop(
        hop.host(), hop.ofport(), hop.tunnel(), hop.packet(), steps, hop.effort(), hop.failure());
  }
}
