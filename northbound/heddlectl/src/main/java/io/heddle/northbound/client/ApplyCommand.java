package io.heddle.northbound.client;

import io.heddle.northbound.client.argument.CommitOptions;
import io.heddle.northbound.client.argument.FileOptions;
import io.heddle.northbound.client.argument.Subcommand;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Writes all rows of a file in one transaction and prints warnings about their problems. */
@Command(
    name = "apply",
    description = "Writes the resources and rows of a file or directory, all of them or none.")
final class ApplyCommand extends Subcommand {
  @Mixin private FileOptions file = new FileOptions();
  @Mixin private CommitOptions options = new CommitOptions();

  @Option(names = "--force", description = FileOptions.FORCE)
  private boolean force;

  @Override
  public Integer call() throws Exception {
    var rows = file.read(false, force);
    options.commit(
        commandLine(), rows.labels(), (commands, within) -> commands.apply(rows, within));
    return 0;
  }
}
