package io.heddle.northbound.client;

import io.heddle.northbound.client.argument.CommitOptions;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

/** Writes all rows of a file in one transaction and prints warnings about their problems. */
@Command(
    name = "apply",
    description = "Writes the rows of a JSON or YAML file, all of them or none.",
    mixinStandardHelpOptions = true)
final class ApplyCommand implements Callable<Integer> {
  @ParentCommand private Heddlectl heddlectl;
  @Spec private CommandSpec spec;
  @Mixin private FileOptions file = new FileOptions();
  @Mixin private CommitOptions options = new CommitOptions();

  @Override
  public Integer call() throws Exception {
    var rows = file.rows();
    options.commit(
        heddlectl,
        spec.commandLine(),
        rows.labels(),
        (commands, within) -> commands.apply(rows, within));
    return 0;
  }
}
