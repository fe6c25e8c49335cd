package io.heddle.northbound.client;

import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import io.heddle.client.HeddleClient;
import io.heddle.model.problem.WaitingHost;
import io.heddle.northbound.client.argument.SecondsParameter;
import io.heddle.northbound.client.argument.Subcommand;
import io.heddle.northbound.client.text.ErrorMessages;
import io.heddle.northbound.client.text.RowText;
import io.heddle.northbound.view.StatusText;
import io.heddle.northbound.view.TextTable;
import io.heddle.v1.api.ChassisStatus;
import io.heddle.v1.api.SystemStatus;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Shows the state of the controller and of each chassis. */
@Command(
    name = "status",
    description = "Shows whether the controller is ready and which revision each chassis runs.")
final class StatusCommand extends Subcommand {
  private static final Duration BETWEEN_LOOKS = Duration.ofMillis(200);

  @Option(
      names = "--until-ready",
      converter = SecondsParameter.class,
      paramLabel = "SECONDS",
      defaultValue = "0",
      description = "first wait until the controller is ready, for at most this time")
  private Duration patience;

  @Option(names = "--json", description = "print as JSON")
  private boolean json;

  @Override
  public Integer call() {
    try (var client = connect()) {
      var status = status(client);
      out().print(json ? RowText.json(status) + "\n" : text(status));
      return status.getReady() ? 0 : ErrorMessages.NOT_READY;
    }
  }

  private SystemStatus status(HeddleClient client) {
    long end = System.nanoTime() + patience.toNanos();
    while (true) {
      try {
        var status = client.northbound().status();
        if (status.getReady() || System.nanoTime() - end >= 0) {
          return status;
        }
      } catch (StatusRuntimeException e) {
        if (e.getStatus().getCode() != Code.UNAVAILABLE || System.nanoTime() - end >= 0) {
          throw e;
        }
      }
      LockSupport.parkNanos(BETWEEN_LOOKS.toNanos());
    }
  }

  private static String text(SystemStatus status) {
    var text = new StringBuilder();
    text.append("ready     ").append(status.getReady() ? "yes" : "no").append('\n');
    status
        .getLackingList()
        .forEach(lack -> text.append("  ").append(RowText.safe(lack)).append('\n'));
    text.append("revision  ").append(Long.toUnsignedString(status.getRevision())).append('\n');
    text.append("compiled  ").append(Long.toUnsignedString(status.getCompiled())).append('\n');
    if (status.getPlanned() != 0) {
      text.append("plan      ").append(RowText.safe(status.getPlan()));
      text.append(" of revision ").append(Long.toUnsignedString(status.getPlanned())).append('\n');
    }
    text.append(StatusText.members(status.getMembers(), status.getSilentMembersList()));
    if (!status.getVersion().isEmpty()) {
      text.append("version   ").append(RowText.safe(status.getVersion()));
      text.append(", up for ").append(StatusText.uptime(status.getUptimeSeconds())).append('\n');
    }
    if (status.getProblems() > 0) {
      text.append("problems  ").append(status.getProblems());
      text.append("; heddlectl problems lists them\n");
    }
    if (status.getChassisCount() > 0) {
      var table = new TextTable("CHASSIS", "CONNECTED", "INSTALLED", "PLAN", "UUID");
      status.getChassisList().forEach(chassis -> add(table, chassis));
      text.append('\n').append(table.text());
    }
    if (status.getWaitingCount() > 0) {
      var table = new TextTable("WAITING", "ADDRESS", "TO ADMIT");
      for (var host : status.getWaitingList()) {
        var command = new WaitingHost(host.getName(), host.getAddress()).command();
        table.add(host.getName(), host.getAddress(), command);
      }
      text.append('\n').append(table.text());
    }
    return text.toString();
  }

  private static void add(TextTable table, ChassisStatus chassis) {
    table.add(
        chassis.getName(),
        chassis.getRemote() ? "remote" : chassis.getConnected() ? "yes" : "no",
        chassis.getConnected() ? Long.toUnsignedString(chassis.getInstalled()) : "-",
        chassis.getPlan().isEmpty() ? "-" : RowText.safe(chassis.getPlan()),
        chassis.getUuid());
  }
}
