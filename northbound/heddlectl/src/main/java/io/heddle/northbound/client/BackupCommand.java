package io.heddle.northbound.client;

import com.google.protobuf.UnsafeByteOperations;
import io.heddle.northbound.client.argument.BackupOptions;
import io.heddle.northbound.client.argument.JoinedCluster;
import io.heddle.northbound.client.argument.Subcommand;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Saves all rows. */
@Command(name = "backup", description = "Writes all rows to a file on this machine.")
final class BackupCommand extends Subcommand {

  @Mixin private BackupOptions options = new BackupOptions();

  @Option(
      names = "--stale-ok",
      description = "save the rows of one member, even if it cannot reach the others")
  private boolean staleOk;

  @Override
  public Integer call() {
    try (var client = connect()) {
      options.write(
          JoinedCluster.folderFor(connector().server()),
          () -> UnsafeByteOperations.unsafeWrap(client.cluster().backup(staleOk)),
          out());
    }
    return 0;
  }
}
