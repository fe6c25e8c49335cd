package io.heddle.northbound.client.doctor;

import io.heddle.v1.api.ProblemMessage;
import java.util.Set;

/**
 * A fault of an installation.
 *
 * @param subject a member, a host, a row or "cluster"
 */
record Finding(String subject, String fault, String remedy) {
  /** The message of a problem has its remedy after a semicolon. */
  static Finding of(ProblemMessage problem) {
    var parts = problem.getMessage().split("; ", 2);
    boolean machine = Set.of("Controller", "Chassis").contains(problem.getKind());
    return new Finding(
        machine ? problem.getName() : problem.getKind() + " " + problem.getName(),
        parts[0],
        parts.length == 2
            ? parts[1]
            : "correct it; troubleshooting.md in the manual lists the usual causes");
  }
}
