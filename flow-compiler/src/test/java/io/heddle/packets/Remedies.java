package io.heddle.packets;

import io.heddle.model.problem.Problem;

/** Checks that the message of a problem tells operators what to do. */
final class Remedies {
  private Remedies() {}

  static Problem require(Problem problem) {
    if (problem.advice().remedy().isEmpty()) {
      throw new AssertionError("This problem does not say what to do: " + problem);
    }
    return problem;
  }
}
