package io.heddle.model.problem;

import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A machine that has connected as a host, and is not admitted. Members learn of each other's
 * waiting hosts by their problems.
 *
 * @param name the system-id that it reports
 * @param address the source address of its connection
 */
public record WaitingHost(String name, String address) {
  private static final String KIND = "host";
  private static final String AT = " at ";
  private static final Pattern ONE_WORD = Pattern.compile("\\w[\\w.-]*");

  /** Returns the host of a {@link #problem}. */
  public static Optional<WaitingHost> of(Problem problem) {
    int at = problem.name().lastIndexOf(AT);
    return problem.kind().equals(KIND) && at > 0
        ? Optional.of(
            new WaitingHost(
                problem.name().substring(0, at), problem.name().substring(at + AT.length())))
        : Optional.empty();
  }

  public Problem problem(Impact impact, String why) {
    return new Problem(impact, KIND, name + AT + address, why + ": " + command());
  }

  /** Returns the command that admits the host. A stranger chooses the name, so it is quoted. */
  public String command() {
    return "heddlectl admit "
        + (ONE_WORD.matcher(name).matches() ? name : "-- '" + name.replace("'", "'\\''") + "'");
  }
}
