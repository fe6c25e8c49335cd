package io.heddle.northbound.client;

import io.heddle.northbound.client.argument.CommitOptions;
import io.heddle.northbound.client.argument.Subcommand;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Writes all rows of a file in one transaction and prints warnings about their problems. */
@Command(
    name = "apply",
    description = "Writes the rows of a JSON or YAML file, all of them or none.")
final class ApplyCommand extends Subcommand {
  @Mixin private FileOptions file = new FileOptions();
  @Mixin private CommitOptions options = new CommitOptions();

  @Override
  public Integer call() throws Exception {
    var rows = file.rows();
    options.commit(
        commandLine(), rows.labels(), (commands, within) -> commands.apply(rows, within));
    return 0;
  }
}
