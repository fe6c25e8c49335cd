package io.heddle.northbound.failure;

import java.util.List;

/** Ends a command with a message for the user. */
public final class CommandFailure extends IllegalArgumentException {
  private final Reason reason;
  private final transient List<String> lines;

  /** The sort of cause, for programs. All but the first are in the controller's state. */
  public enum Reason {
    INVALID,
    EXISTS,
    NOT_FOUND,
    IN_USE,
    OWNED,
    OTHER
  }

  private CommandFailure(Reason reason, List<String> lines) {
    super(String.join("\n", lines));
    this.reason = reason;
    this.lines = lines;
  }

  /** Whether the controller's state is the cause, and not the command line or a file. */
  public boolean isRefused() {
    return reason != Reason.INVALID;
  }

  public Reason reason() {
    return reason;
  }

  /** Begins each line with the place of the fault, unless that is empty. */
  public CommandFailure at(String place) {
    return place.isEmpty()
        ? this
        : new CommandFailure(reason, lines.stream().map(line -> place + ": " + line).toList());
  }

  public List<String> lines() {
    return lines;
  }

  public static CommandFailure refused(String why) {
    return refused(Reason.OTHER, why);
  }

  public static CommandFailure refused(Reason reason, String why) {
    return new CommandFailure(reason, List.of(why));
  }

  public static CommandFailure invalid(String fault) {
    return invalid(List.of(fault));
  }

  public static CommandFailure refused(List<String> reasons) {
    return new CommandFailure(Reason.OTHER, reasons);
  }

  /** Reports several failures at once, with the reason of the first. */
  public static CommandFailure all(List<CommandFailure> failures) {
    return new CommandFailure(
        failures.getFirst().reason,
        failures.stream().flatMap(one -> one.lines.stream()).distinct().toList());
  }

  public static CommandFailure invalid(List<String> faults) {
    return new CommandFailure(Reason.INVALID, faults);
  }
}
