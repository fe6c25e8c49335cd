package io.heddle.northbound.client.argument;

import io.heddle.northbound.client.change.ChangeCommands;
import picocli.CommandLine.Option;

/** The option of plans and commits that protects observed connections. */
public final class KeepObserved {
  @Option(
      names = "--keep-observed",
      description =
          "refuse the change if an observed connection would fail, or if samples are lacking")
  private boolean wanted;

  public ChangeCommands appliedTo(ChangeCommands commands) {
    return commands.keepingObserved(wanted);
  }
}
