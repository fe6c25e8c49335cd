package io.heddle.northbound.client;

import static io.heddle.northbound.failure.CommandFailure.refused;

import io.heddle.client.HeddleClient;
import io.heddle.model.migration.HostController;
import io.heddle.model.net.Formats;
import io.heddle.northbound.client.argument.Subcommand;
import io.heddle.northbound.client.text.ErrorMessages;
import io.heddle.northbound.client.text.FailedException;
import io.heddle.northbound.client.text.RowText;
import io.heddle.v1.Format;
import io.heddle.v1.api.MigratingHost;
import io.heddle.v1.api.MigrationStatus;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The command {@code migrate host}. It allows a step, which the host's own command then takes. */
@Command(
    name = "host",
    description = {
      "Moves one host from OVN to Heddle, or back, and prints the command for the host.",
      "The host changes its controller when that command runs there. Its VMs keep their"
          + " connections. Both commands can be repeated."
    })
final class MigrateHostCommand extends Subcommand {
  /** Stops ovn-controller only when Heddle has marked the host. It may have stopped already. */
  private static final String CONNECT =
      "ovs-vsctl get-manager | grep -qxF '%1$s' ||"
          + " ovs-vsctl --id=@m create Manager 'target=\"%1$s\"' -- add Open_vSwitch . manager_options @m;"
          + " ovs-vsctl --timeout=30 wait-until Open_vSwitch . 'external_ids:heddle-ovn-remote!=\"\"' &&"
          + " { ovn-appctl -t ovn-controller exit --restart || true; }";

  private static final String TIMEOUT =
      "If it ends with \"Alarm clock\", the host does not reach Heddle, and ovn-controller keeps running.\n";
  private static final String START = "systemctl start ovn-controller";

  /** Heddle may have put the address back already, or have hidden it behind ovn-remote-CHASSIS. */
  private static final String RETURN =
      "ovs-vsctl del-controller br-int -- set Open_vSwitch ."
          + " external_ids:ovn-remote=\"$(ovs-vsctl --if-exists get Open_vSwitch ."
          + " external_ids:heddle-ovn-remote external_ids:ovn-remote | grep -m 1 .)\""
          + " -- remove Open_vSwitch . external_ids"
          + " \"$(ovs-vsctl get Open_vSwitch . external_ids:system-id | sed 's/[^\"]/ovn-remote-&/')\" && "
          + START;

  private static final String WATCH = "\"heddlectl migrate status\" shows when %s serves it.\n";

  @Parameters(paramLabel = "HOST", description = "the name of its chassis, or its hostname")
  private String name;

  /** The host as its administrator knows it. */
  private String label = "";

  @Option(names = "--back", description = "return the host to OVN")
  private boolean back;

  @Option(
      names = "--force",
      description = "with --back: record that OVN serves a host that does not reach Heddle")
  private boolean force;

  @Option(
      names = "--manager",
      paramLabel = "TARGET",
      description =
          "where the host reaches Heddle, such as tcp:192.0.2.10:6640 (default: a live member)")
  private String manager = "";

  @Override
  public Integer call() {
    if (force && !back) {
      throw usageError("--force needs --back");
    }
    Formats.fault(Format.OVSDB_TARGET, manager)
        .ifPresent(
            fault -> {
              throw usageError("--manager: " + fault);
            });
    try (var client = connect()) {
      var status = client.migration().status();
      var host = host(status);
      name = host.getName();
      label =
          List.of("", name).contains(host.getHostname())
              ? name
              : host.getHostname() + " (chassis " + name + ")";
      var controller =
          HostController.named(host.getState())
              .orElseThrow(() -> refused(name + " is in another zone, and does not move"));
      var text = back ? back(controller, client) : move(controller, host, status, client);
      out()
          .print(text.lines().map(line -> RowText.safe(line) + "\n").collect(Collectors.joining()));
    }
    return 0;
  }

  private MigratingHost host(MigrationStatus status) {
    if (status.getState().equals("none")) {
      throw refused("there is no migration; \"heddlectl migrate start\" begins one");
    }
    var unknown = "the migration has no host " + name + "; \"heddlectl migrate status\" lists them";
    return status.getHostsList().stream()
        .filter(host -> host.getName().equals(name))
        .findFirst()
        .or(() -> withHostname(status))
        .orElseThrow(() -> new FailedException(ErrorMessages.NOT_FOUND, List.of(unknown)));
  }

  /** Accepts any letter case, and a hostname without its domain. */
  private Optional<MigratingHost> withHostname(MigrationStatus status) {
    var wanted = name.toLowerCase(Locale.ROOT) + ".";
    var found =
        status.getHostsList().stream()
            .filter(
                host ->
                    !name.isEmpty()
                        && (host.getHostname().toLowerCase(Locale.ROOT) + ".").startsWith(wanted))
            .toList();
    if (found.size() > 1) {
      throw refused(
          found.size()
              + " hosts have the hostname "
              + name
              + "; name the chassis, as in \"heddlectl migrate status\"");
    }
    return found.stream().findFirst();
  }

  private String move(
      HostController controller, MigratingHost host, MigrationStatus status, HeddleClient client) {
    if (controller.isHeddle()) {
      client.migration().setHost(name, HostController.HEDDLE);
      return controller == HostController.HEDDLE
          ? "Heddle serves " + name + " already.\n"
          : "Heddle keeps " + name + ", unless the command for its return has run there.\n";
    }
    var target =
        Optional.of(manager)
            .filter(given -> !given.isEmpty())
            .or(() -> ManagerTarget.of(client, connector().server(), status, host.getAddress()))
            .orElseThrow(
                () -> refused("cannot tell where " + name + " reaches Heddle; add --manager"));
    // A host that is moving may be Heddle's by now.
    if (controller == HostController.OVN) {
      client.migration().setHost(name, HostController.MOVING);
    }
    return instruction(CONNECT.formatted(target)) + TIMEOUT + WATCH.formatted("Heddle");
  }

  private String back(HostController controller, HeddleClient client) {
    if (controller.isHeddle()) {
      client.migration().setHost(name, force ? HostController.OVN : HostController.RETURNING);
      return instruction(RETURN) + (force ? "" : WATCH.formatted("OVN"));
    } else if (controller == HostController.OVN) {
      return "OVN serves " + name + " already.\n";
    }
    client.migration().setHost(name, HostController.OVN);
    return "The move is called off, but ovn-controller may have stopped. " + instruction(START);
  }

  private String instruction(String command) {
    return "Run this as root on " + label + ":\n\n    " + command + "\n\n";
  }
}
