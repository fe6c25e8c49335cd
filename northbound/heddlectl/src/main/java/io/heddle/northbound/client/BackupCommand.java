package io.heddle.northbound.client;

import io.heddle.northbound.command.CommandFiles;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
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

  @Parameters(paramLabel = "FILE", description = "the file; an existing one is replaced")
  private Path file;

  @Option(
      names = "--stale-ok",
      description = "save the rows of one member, even if it cannot reach the others")
  private boolean staleOk;

  @Override
  public Integer call() {
    CommandFiles.refuseFolder(file.toAbsolutePath().toString());
    byte[] rows;
    try (var client = heddlectl.connect(spec.commandLine())) {
      rows = client.backup(staleOk);
    }
    CommandFiles.write(file, out -> out.write(rows));
    spec.commandLine().getOut().printf("Wrote %,d bytes to %s.%n", rows.length, file);
    return 0;
  }
}
