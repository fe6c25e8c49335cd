package io.heddle.northbound.client;

import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

/** Brings back the rows of a backup. */
@Command(
    name = "restore",
    description = "Replaces all rows with those of a backup, in one commit.",
    mixinStandardHelpOptions = true)
final class RestoreCommand implements Callable<Integer> {
  @ParentCommand private Heddlectl heddlectl;
  @Spec private CommandSpec spec;

  @Parameters(paramLabel = "FILE", description = "a file that \"heddlectl backup\" has written")
  private Path file;

  @Override
  public Integer call() throws Exception {
    try (var client = heddlectl.connect(spec.commandLine())) {
      new ApiController(heddlectl, client).commands(spec.commandLine(), false).restore(file);
    }
    return 0;
  }
}
