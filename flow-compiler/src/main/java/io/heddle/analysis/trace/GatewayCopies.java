package io.heddle.analysis.trace;

import io.heddle.analysis.trace.Trace.Copied;
import io.heddle.analysis.trace.Trace.Hop;
import io.heddle.analysis.trace.Trace.Resubmitted;
import io.heddle.analysis.trace.Trace.Step;
import io.heddle.analysis.trace.Trace.Tracked;
import io.heddle.analysis.trace.Trace.Tunnelled;
import io.heddle.framework.flow.Table;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The copies by which a gateway shows a VM's host the source port of a connection. They are no part
 * of the packet's way.
 */
public final class GatewayCopies {
  private final Set<Step> sent = new HashSet<>();

  private GatewayCopies() {}

  /** Returns a trace without their steps and hops, but with what hosts have learned from them. */
  public static Trace removedFrom(Trace trace) {
    var copies = new GatewayCopies();
    var hops = new ArrayList<Hop>();
    for (var hop : trace.hops()) {
      if (hop.tunnel().filter(copies.sent::contains).isEmpty()) {
        var steps = copies.without(hop.steps());
        hops.add(
            new Hop(
                hop.host(),
                hop.ofport(),
                hop.tunnel(),
                hop.packet(),
                steps,
                hop.effort(),
                hop.failure()));
      }
    }
    return new Trace(hops, trace.learned());
  }

  private List<Step> without(List<Step> steps) {
    var kept = new ArrayList<Step>();
    for (var step : steps) {
      if (step instanceof Copied copy && isOne(copy)) {
        PacketResults.all(copy.steps()).filter(Tunnelled.class::isInstance).forEach(sent::add);
      } else if (step instanceof Copied copy) {
        kept.add(new Copied(without(copy.steps())));
      } else if (step instanceof Resubmitted inner) {
        kept.add(new Resubmitted(inner.table(), without(inner.steps())));
      } else if (step instanceof Tracked inner) {
        kept.add(new Tracked(inner.action(), inner.connection(), without(inner.steps())));
      } else {
        kept.add(step);
      }
    }
    return kept;
  }

  /** Such a copy goes straight to the tables that find connections. */
  private static boolean isOne(Copied copy) {
    return copy.steps().stream()
        .filter(Resubmitted.class::isInstance)
        .flatMap(step -> ((Resubmitted) step).steps().stream())
        .anyMatch(step -> step instanceof Trace.Looked looked && looked.table() == Table.RECOVERY);
  }
}
