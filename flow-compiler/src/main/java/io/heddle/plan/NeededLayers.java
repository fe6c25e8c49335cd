package io.heddle.plan;

import io.heddle.engine.Reads;

/** The layers whose flows a member compiles. */
@FunctionalInterface
public interface NeededLayers {
  /** The query that asks runs again when the answer changes. */
  boolean includes(Layer layer, Reads network);
}
