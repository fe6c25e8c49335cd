package io.heddle.northbound.client;

import com.google.protobuf.Message;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.heddle.model.gateway.Drain;
import io.heddle.model.gateway.GatewayChoice;
import io.heddle.model.schema.Row;
import io.heddle.model.store.Edit;
import io.heddle.northbound.client.Heddlectl.FailedException;
import io.heddle.northbound.client.argument.SecondsParameter;
import io.heddle.northbound.client.argument.Subcommand;
import io.heddle.northbound.client.connection.HeddleClient;
import io.heddle.northbound.client.text.ErrorMessages;
import io.heddle.northbound.client.text.ListedRows;
import io.heddle.northbound.client.text.RowText;
import io.heddle.northbound.command.CommandFailure;
import io.heddle.northbound.rowfile.RowFile;
import io.heddle.v1.Chassis;
import io.heddle.v1.GatewayChassis;
import io.heddle.v1.HaChassis;
import io.heddle.v1.Migration;
import io.heddle.v1.Receipt;
import io.heddle.v1.api.ProblemMessage;
import io.heddle.v1.api.Stage;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Begins or ends the {@link Drain} of a host, and waits until hosts and BGP peers have it. */
@Command(
    name = "drain",
    description = {
      "Moves a host's gateway roles to other hosts, and says when it can be switched off.",
      "Fails with a list of the VMs and roles that only this host has. It can be repeated."
    })
class DrainCommand extends Subcommand {
  /** Hosts hand a gateway over in three seconds, and peers pass routes on meanwhile. */
  private static final Duration HANDOVER = Duration.ofSeconds(4);

  /** Bridges learn from cached flows when these are revalidated, twice a second. */
  private static final Duration SETTLING = Duration.ofMillis(1500);

  private static final Duration POLL = Duration.ofMillis(200);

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
  public Integer call() throws InterruptedException {
    try (var client = connect()) {
      if (drains()) {
        requireSupport(client);
      }
      var host = host(client);
      var doubts = drains() && !force ? Successors.doubts(client, host.name()) : List.<String>of();
      if (!doubts.isEmpty()) {
        throw new FailedException(ErrorMessages.REFUSED, doubts);
      }
      var receipt = isStaged(client, host) ? handOver(client, host) : change(client, host);
      if (!drains()) {
        client.waitFor(client.status().getRevision(), Stage.INSTALLED, timeout);
        print(name + " is in service.");
        return 0;
      }
      TimeUnit.NANOSECONDS.sleep(HANDOVER.toNanos());
      // The leader has chosen other learned routes meanwhile.
      await(client, client.status().getRevision());
      var remaining =
          client.problems(receipt.getRowsList()).stream()
              .map(ProblemMessage::getMessage)
              .filter(text -> text.startsWith(Drain.INCOMPLETE));
      var obstacles =
          Stream.concat(remaining, unreached(client, host)).map(text -> name + " " + text).toList();
      if (!obstacles.isEmpty()) {
        throw new FailedException(ErrorMessages.REFUSED, obstacles);
      }
      print(name + " can be switched off.");
    }
    return 0;
  }

  /** Changes the gateways while they announce nothing, so that no bridge drops replies. */
  private Receipt handOver(HeddleClient client, Row host) throws InterruptedException {
    var quiet = mark(client, host, Drain.HANDOVER, true);
    try {
      awaitSilence(client, quiet.getRevision());
      TimeUnit.NANOSECONDS.sleep(SETTLING.toNanos());
      var receipt = change(client, host(client));
      TimeUnit.NANOSECONDS.sleep(SETTLING.toNanos());
      return receipt;
    } finally {
      mark(client, host(client), Drain.HANDOVER, false);
    }
  }

  /** A host that does not follow must not prevent its drain. The next stage reports it. */
  private void awaitSilence(HeddleClient client, long revision) {
    try {
      client.waitFor(revision, Stage.INSTALLED, timeout);
    } catch (StatusRuntimeException e) {
      if (e.getStatus().getCode() != Status.Code.DEADLINE_EXCEEDED) {
        throw e;
      }
    }
  }

  private Receipt change(HeddleClient client, Row host) throws InterruptedException {
    var receipt = mark(client, host, Drain.KEY, drains());
    print(
        "revision %d: %s is %s"
            .formatted(receipt.getRevision(), name, drains() ? "draining" : "returning"));
    await(client, receipt.getRevision());
    return receipt;
  }

  /** OVN would keep the host as the gateway, on its own hosts only. */
  private static void requireSupport(HeddleClient client) {
    if (!ListedRows.list(client, Migration.class).isEmpty()) {
      throw CommandFailure.refused(
          "OVN knows no drain; finish the migration first, or lower the host's gateway priorities");
    }
  }

  /** Whether gateways change, or an interrupted command has left them without announcements. */
  private boolean isStaged(HeddleClient client, Row host) {
    var chassis = host.as(Chassis.class);
    var gateways = List.<Class<? extends Message>>of(GatewayChassis.class, HaChassis.class);
    return Drain.handsOver(chassis)
        || (Drain.is(chassis) != drains()
            && GatewayChoice.isCandidate(host.name(), ListedRows.of(client, gateways)));
  }

  private Row host(HeddleClient client) {
    var all = ListedRows.list(client, Chassis.class);
    var named = all.stream().filter(row -> row.name().equals(name)).toList();
    var found =
        named.isEmpty() && !name.isEmpty()
            ? all.stream()
                .filter(row -> row.as(Chassis.class).getHostname().equalsIgnoreCase(name))
                .toList()
            : named;
    if (found.size() != 1) {
      var fault = found.isEmpty() ? "there is no host " : "several hosts have the hostname ";
      throw new FailedException(
          found.isEmpty() ? ErrorMessages.NOT_FOUND : ErrorMessages.REFUSED,
          List.of(fault + name + "; \"heddlectl chassis\" lists their names"));
    }
    return found.get(0);
  }

  private Receipt mark(HeddleClient client, Row host, String key, boolean set) {
    var row = Chassis.newBuilder().putAllExternalIds(host.as(Chassis.class).getExternalIdsMap());
    if (set) {
      row.putExternalIds(key, "true");
    } else {
      row.removeExternalIds(key);
    }
    var transaction =
        Edit.transaction(Edit.update(host.uuid(), row.build(), "external_ids")).toBuilder()
            .addPreconditions(Edit.unchanged(Chassis.class, host.uuid(), host.version()));
    return new ApiController(connector(), client)
        .commit(new RowFile(List.of("host " + name), transaction.build()));
  }

  /** Waits until hosts have the flows of a revision, and all sessions have sent its routes. */
  private void await(HeddleClient client, long revision) throws InterruptedException {
    client.waitFor(revision, Stage.INSTALLED, timeout);
    long begun = System.nanoTime();
    while (true) {
      var late =
          client.activity().getMembersList().stream()
              .flatMap(
                  member ->
                      member.getBgpSessionsList().stream()
                          .filter(
                              session ->
                                  session.getState().equals("Established")
                                      && session.getRevision() < revision)
                          .map(
                              session ->
                                  "member %s has not sent its routes to %s yet"
                                      .formatted(member.getMember(), session.getPeer())))
              .toList();
      if (late.isEmpty()) {
        return;
      } else if (System.nanoTime() - begun > timeout.toNanos()) {
        throw new FailedException(ErrorMessages.TIMED_OUT, late);
      }
      TimeUnit.NANOSECONDS.sleep(POLL.toNanos());
    }
  }

  /** A revision counts as installed also if the host has no controller, and keeps its old flows. */
  private static Stream<String> unreached(HeddleClient client, Row host) {
    boolean connected =
        client.status().getChassisList().stream()
            .anyMatch(
                state -> state.getUuid().equals(host.uuid().toString()) && state.getConnected());
    return connected
        ? Stream.of()
        : Stream.of(
            "is not connected, so it may still act as a gateway; connect it, unless it is off already");
  }

  private void print(String line) {
    out().println(RowText.safe(line));
    out().flush();
  }
}
