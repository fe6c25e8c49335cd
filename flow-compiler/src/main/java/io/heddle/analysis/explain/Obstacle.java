package io.heddle.analysis.explain;

/** Why a packet does not get through, in a sentence without its full stop. */
final class Obstacle extends Exception {
  Obstacle(String sentence) {
    super(sentence);
  }
}
