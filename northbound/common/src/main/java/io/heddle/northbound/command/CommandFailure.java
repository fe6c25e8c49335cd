package io.heddle.northbound.command;

import java.util.List;

/** Ends a command with a message for the user. */
public final class CommandFailure extends IllegalArgumentException {
  private final boolean refused;
  private final transient List<String> lines;

  private CommandFailure(boolean refused, List<String> lines) {
    super(String.join("\n", lines));
    this.refused = refused;
    this.lines = lines;
  }

  /** Whether the controller's state is the cause, and not the command line or a file. */
  public boolean isRefused() {
    return refused;
  }

  public List<String> lines() {
    return lines;
  }

  public static CommandFailure refused(String why) {
    return new CommandFailure(true, List.of(why));
  }

  public static CommandFailure invalid(String fault) {
    return invalid(List.of(fault));
  }

  static CommandFailure invalid(List<String> faults) {
    return new CommandFailure(false, faults);
  }
}
