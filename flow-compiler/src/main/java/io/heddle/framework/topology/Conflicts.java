package io.heddle.framework.topology;

/** Receives the problems of rows that lose a conflict with an older row. */
@FunctionalInterface
public interface Conflicts {
  /** For callers that need only the winner. */
  Conflicts IGNORED = (kind, name, message) -> {};

  void problem(String kind, String name, String message);
}
