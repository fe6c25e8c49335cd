package io.heddle.northbound.client.enrolment;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.heddle.model.change.ConfirmationTime;
import io.heddle.northbound.client.argument.Connector;
import io.heddle.northbound.client.argument.Subcommand;
import io.heddle.northbound.client.text.RowText;
import io.heddle.northbound.failure.CommandFailure;
import io.heddle.tls.Enrolled;
import io.heddle.v1.api.EnrolmentGrpc;
import io.heddle.v1.api.InviteRequest;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Function;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Prints the command by which a machine joins. */
@Command(
    name = "invite",
    description = "Prints the command by which a member, host or client joins.")
public final class InviteCommand extends Subcommand {

  @Parameters(index = "0", paramLabel = "TYPE", description = "member, host or client")
  private Enrolled.Type type;

  @Parameters(
      index = "1",
      paramLabel = "NAME",
      description = "the name that it gets; with --uses, that of the invitation")
  private String name;

  @Option(
      names = "--role",
      paramLabel = "ROLE",
      description = "for a client: read, agent, write or admin")
  private String role = "";

  @Option(
      names = "--valid",
      paramLabel = "TIME",
      description = "how long the command works, such as 10m or 48h (default: 1h)")
  private Optional<String> valid;

  @Option(
      names = "--uses",
      paramLabel = "NUMBER",
      description = "admit so many new hosts, each under its hostname (default: one machine)")
  private Optional<Integer> uses;

  @Option(names = "--json", description = "print the command and its token as JSON")
  private boolean json;

  @Override
  public Integer call() {
    var request = InviteRequest.newBuilder().setType(type.toString()).setName(name).setRole(role);
    uses.ifPresent(request::setUses);
    try {
      valid.map(ConfirmationTime::seconds).ifPresent(request::setValidSeconds);
    } catch (IllegalArgumentException e) {
      throw usageError("--valid: " + e.getMessage());
    }
    var invitation = ask(commandLine(), service -> service.invite(request.build()));
    if (!json) {
      err()
          .printf(
              "Run this on %s before %s:%n",
              uses.isPresent() ? "each host" : name,
              Instant.ofEpochSecond(invitation.getExpires()));
    }
    out().println(json ? RowText.json(invitation) : invitation.getCommand());
    return 0;
  }

  static <T> T ask(CommandLine command, Function<EnrolmentGrpc.EnrolmentBlockingStub, T> call) {
    try (var client = Connector.of(command).connect(command)) {
      return client.enrolment(call);
    } catch (StatusRuntimeException e) {
      if (e.getStatus().getCode() == Status.Code.UNIMPLEMENTED) {
        throw CommandFailure.refused(
            "this controller has no authority of its own; \"heddle create\" sets one up");
      }
      throw e;
    }
  }
}
