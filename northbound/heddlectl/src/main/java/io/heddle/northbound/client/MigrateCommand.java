package io.heddle.northbound.client;

import io.heddle.client.MigrationClient;
import io.heddle.northbound.client.argument.Subcommand;
import io.heddle.northbound.client.text.MigrationText;
import io.heddle.northbound.client.text.RowText;
import io.heddle.v1.api.MigrationStatus;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands that move a running OVN deployment to Heddle. */
@Command(
    name = "migrate",
    description = {
      "Moves a running OVN deployment to Heddle, host by host.",
      "\"heddlectl migrate COMMAND --help\" explains each step."
    },
    mixinStandardHelpOptions = true,
    addMethodSubcommands = false,
    subcommands = {
      MigrateCheckCommand.class,
      MigrateCommand.Start.class,
      MigrateHostCommand.class,
      MigrateCommand.Status.class,
      MigrateCommand.Finish.class,
      MigrateCommand.Cancel.class
    })
final class MigrateCommand {
  static final String ADDRESSES =
      "tcp:HOST:PORT, ssl:HOST:PORT or unix:/FILE; for a cluster its members, with commas";

  /** A command that makes one call and prints its result. */
  private abstract static class Call extends Subcommand {

    @Option(names = "--json", description = "print the state of the migration as JSON")
    private boolean json;

    abstract MigrationStatus call(MigrationClient client);

    abstract String text(MigrationStatus status);

    @Override
    public final Integer call() {
      try (var client = connect()) {
        var status = call(client.migration());
        out().print(json ? RowText.json(status) + "\n" : text(status));
      }
      return 0;
    }
  }

  @Command(
      name = "start",
      description = {
        "Imports OVN's rows with their UUIDs, tunnel keys and addresses, and then follows OVN.",
        "OVN still serves all hosts. Clients keep writing to OVN; Heddle refuses their writes until"
            + " \"migrate finish\". The controller connects to the addresses and reads the files, so"
            + " each member needs them. Repeat the command to change them."
      })
  static final class Start extends Call {
    @Parameters(index = "0", paramLabel = "NORTHBOUND", description = ADDRESSES)
    private String northbound;

    @Parameters(
        index = "1",
        paramLabel = "SOUTHBOUND",
        description = "the same; its listener must have no role")
    private String southbound;

    @Mixin private OvnOptions ovn = new OvnOptions();

    @Override
    MigrationStatus call(MigrationClient client) {
      return client.start(
          ovn.request().setNorthbound(northbound).setSouthbound(southbound).build());
    }

    @Override
    String text(MigrationStatus status) {
      return MigrationText.status(status)
          + "\nHeddle follows OVN. Clients must keep writing to OVN until \"heddlectl migrate finish\".\n";
    }
  }

  @Command(
      name = "status",
      description = "Shows whether Heddle follows OVN, and which controller serves each host.")
  static final class Status extends Call {
    @Override
    MigrationStatus call(MigrationClient client) {
      return client.status();
    }

    @Override
    String text(MigrationStatus status) {
      return MigrationText.status(status);
    }
  }

  @Command(
      name = "finish",
      description = {
        "Takes OVN's last changes, stops following it, and lets clients write to Heddle.",
        "All hosts must have moved. Stop OVN's clients first: Heddle does not get their later writes."
      })
  static final class Finish extends Call {
    @Option(
        names = "--force",
        description = "do not wait for OVN, and cut off the hosts that it still serves")
    private boolean force;

    @Override
    MigrationStatus call(MigrationClient client) {
      return client.finish(force);
    }

    @Override
    String text(MigrationStatus status) {
      return "Heddle no longer follows OVN. Clients must write to Heddle from now on.\n";
    }
  }

  @Command(
      name = "cancel",
      description = {
        "Stops following OVN and deletes the imported rows.",
        "OVN must serve all hosts."
      })
  static final class Cancel extends Call {
    @Override
    MigrationStatus call(MigrationClient client) {
      return client.cancel();
    }

    @Override
    String text(MigrationStatus status) {
      return "Heddle no longer follows OVN, and has deleted its copy of the rows.\n";
    }
  }
}
