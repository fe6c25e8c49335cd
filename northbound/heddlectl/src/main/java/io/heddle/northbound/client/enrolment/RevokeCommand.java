package io.heddle.northbound.client.enrolment;

import io.heddle.v1.api.RevokeRequest;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Excludes a host or client. */
@Command(
    name = "revoke",
    description = "Disconnects an invited host or client, and refuses its key and token.",
    mixinStandardHelpOptions = true)
public final class RevokeCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;

  @Parameters(paramLabel = "NAME", description = "the name that it was invited with")
  private String name;

  @Override
  public Integer call() {
    InviteCommand.ask(
        spec.commandLine(),
        service -> service.revoke(RevokeRequest.newBuilder().setName(name).build()));
    spec.commandLine().getOut().println(name + " is revoked.");
    return 0;
  }
}
