package io.heddle.model.problem;

import io.heddle.v1.PlannedProblem;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;

/**
 * Something that the store accepted but that cannot be implemented as requested. Problems are equal
 * if their kind, name, message and impact are.
 *
 * @param kind the kind of row or another subject ("connection")
 * @param name the name of the row or subject
 * @param message what is wrong, and what to do about it
 * @param impact how much it affects the network
 * @param row the affected row, if it is known
 */
public record Problem(String kind, String name, String message, Impact impact, Optional<UUID> row) {
  /** Order of problems in lists: the most severe come first. */
  public static final Comparator<Problem> ORDER =
      Comparator.comparing(Problem::impact)
          .thenComparing(Problem::kind)
          .thenComparing(Problem::name)
          .thenComparing(Problem::message);

  public Problem {
    Objects.requireNonNull(impact, "impact");
  }

  /** Creates a problem of the usual impact: one port, rule or service does not work. */
  public Problem(String kind, String name, String message) {
    this(Impact.FAILURE, kind, name, message);
  }

  public Problem(Impact impact, String kind, String name, String message) {
    this(kind, name, message, impact, Optional.empty());
  }

  /** Whether traffic passes, or can be read, that should not. */
  public boolean security() {
    return impact == Impact.SECURITY;
  }

  /** Returns the fault and its remedy separately. */
  public Advice advice() {
    return Advice.of(message);
  }

  /** Returns the problems as plans show them. */
  public static List<PlannedProblem> planned(Collection<Problem> problems) {
    return problems.stream()
        .map(
            problem ->
                PlannedProblem.newBuilder()
                    .setKind(problem.kind)
                    .setName(problem.name)
                    .setMessage(problem.message)
                    .setImpact(problem.impact.text())
                    .build())
        .toList();
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Problem problem
        && problem.kind.equals(kind)
        && problem.name.equals(name)
        && problem.message.equals(message)
        && problem.impact == impact;
  }

  @Override
  public int hashCode() {
    return Objects.hash(kind, name, message);
  }
}
