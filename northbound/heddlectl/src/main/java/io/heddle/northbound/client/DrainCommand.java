package io.heddle.northbound.client;

import io.heddle.northbound.client.argument.SecondsParameter;
import io.heddle.northbound.client.argument.Subcommand;
import io.heddle.northbound.client.change.DrainCommands;
import io.heddle.northbound.client.text.RowText;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Asks for the drain of a host or for its return, and waits for the leader's verdict. */
@Command(
    name = "drain",
    description = {
      "Moves a host's gateway roles to other hosts, and says when it can be switched off.",
      "Fails with a list of the VMs and roles that only this host has. It can be repeated."
    })
class DrainCommand extends Subcommand {
  @Parameters(paramLabel = "HOST", description = "the name of its chassis, or its hostname")
  private String name;

  @Option(
      names = "--timeout",
      converter = SecondsParameter.class,
      paramLabel = "SECONDS",
      defaultValue = "60",
      description = "maximum time for hosts, and for BGP sessions, to follow (default: 60)")
  private Duration timeout;

  @Option(names = "--force", description = "do not check the hosts that take over")
  private boolean force;

  /** The command {@code undrain}. */
  @Command(name = "undrain", description = "Gives a drained host its gateway roles back.")
  static final class Undo extends DrainCommand {
    @Override
    boolean drains() {
      return false;
    }
  }

  boolean drains() {
    return true;
  }

  @Override
  public Integer call() throws Exception {
    try (var client = connect()) {
      var commands = new DrainCommands(changes(client, false), this::print, timeout);
      if (drains()) {
        commands.drain(name, force);
      } else {
        commands.undrain(name);
      }
    }
    return 0;
  }

  private void print(String line) {
    out().println(RowText.safe(line));
    out().flush();
  }
}
