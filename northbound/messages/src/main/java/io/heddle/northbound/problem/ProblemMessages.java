package io.heddle.northbound.problem;

import io.heddle.model.problem.Impact;
import io.heddle.model.problem.Problem;
import io.heddle.model.schema.Uuids;
import io.heddle.v1.api.ProblemMessage;
import java.util.Arrays;
import java.util.UUID;

/** Converts problems to the messages that clients and other members receive, and back. */
public final class ProblemMessages {
  private ProblemMessages() {}

  public static ProblemMessage of(Problem problem) {
    return ProblemMessage.newBuilder()
        .setKind(problem.kind())
        .setName(problem.name())
        .setMessage(problem.message())
        .setRemedy(problem.advice().remedy())
        .setSecurity(problem.security())
        .setImpact(ProblemMessage.Impact.valueOf(problem.impact().name()))
        .setUuid(problem.row().map(UUID::toString).orElse(""))
        .build();
  }

  /** Reads a message; an impact that only newer members know counts as a failure. */
  public static Problem read(ProblemMessage message) {
    var impact =
        Arrays.stream(Impact.values())
            .filter(known -> known.name().equals(message.getImpact().name()))
            .findFirst()
            .orElse(Impact.FAILURE);
    return new Problem(
        message.getKind(),
        message.getName(),
        message.getMessage(),
        impact,
        Uuids.parse(message.getUuid()));
  }
}
