package io.heddle.analysis.trace;

/**
 * Cost of a packet for a switch, counted as in {@link io.heddle.framework.pipeline.Bounds}.
 *
 * @param lookUps look-ups after the first
 * @param depth nested resubmits that did not go to a later table
 * @param recirculations how often the packet came back from the datapath, nested
 */
public record ProcessingCost(int lookUps, int depth, int recirculations) {
  static final ProcessingCost NONE = new ProcessingCost(0, 0, 0);
}
