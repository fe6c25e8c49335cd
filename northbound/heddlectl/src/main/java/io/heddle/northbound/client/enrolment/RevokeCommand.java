package io.heddle.northbound.client.enrolment;

import io.heddle.northbound.client.argument.Subcommand;
import io.heddle.v1.api.RevokeRequest;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Excludes a host or client. */
@Command(
    name = "revoke",
    description = "Disconnects an invited host or client, and refuses its key and token.")
public final class RevokeCommand extends Subcommand {

  @Parameters(paramLabel = "NAME", description = "the name that it was invited with")
  private String name;

  @Override
  public Integer call() {
    InviteCommand.ask(
        commandLine(), service -> service.revoke(RevokeRequest.newBuilder().setName(name).build()));
    out().println(name + " is revoked.");
    return 0;
  }
}
