package io.heddle.analysis.explain;

import io.heddle.analysis.trace.Trace;
import io.heddle.model.analysis.Reachability.Step;
import java.util.List;

/**
 * The answer to a {@link Question}.
 *
 * @param works whether the packet arrives and its reply returns
 * @param verdict the result, in a sentence
 * @param steps what happened to the packet and then to its reply
 * @param legs the way of the packet and of its reply, as far as they came
 * @param assumptions what the verdict depends on, although no row determines it
 */
public record Explanation(
    boolean works, String verdict, List<Step> steps, List<Leg> legs, List<String> assumptions) {
  /** A part of the way that Heddle's flows determine. It ends where a physical network begins. */
  public record Leg(boolean reply, Trace trace) {}

  public Explanation {
    steps = List.copyOf(steps);
    legs = List.copyOf(legs);
    assumptions = List.copyOf(assumptions);
  }
}
