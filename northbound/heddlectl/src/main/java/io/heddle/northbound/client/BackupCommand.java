package io.heddle.northbound.client;

import com.google.protobuf.UnsafeByteOperations;
import io.heddle.northbound.client.argument.BackupOptions;
import io.heddle.northbound.client.argument.JoinedCluster;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

/** Saves all rows. */
@Command(
    name = "backup",
    description = "Writes all rows to a file on this machine.",
    mixinStandardHelpOptions = true)
final class BackupCommand implements Callable<Integer> {
  @ParentCommand private Heddlectl heddlectl;
  @Spec private CommandSpec spec;

  @Mixin private BackupOptions options = new BackupOptions();

  @Option(
      names = "--stale-ok",
      description = "save the rows of one member, even if it cannot reach the others")
  private boolean staleOk;

  @Override
  public Integer call() {
    try (var client = heddlectl.connect(spec.commandLine())) {
      options.write(
          JoinedCluster.folderFor(heddlectl.server()),
          () -> UnsafeByteOperations.unsafeWrap(client.backup(staleOk)),
          spec.commandLine().getOut());
    }
    return 0;
  }
}
