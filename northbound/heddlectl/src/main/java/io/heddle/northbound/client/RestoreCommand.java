package io.heddle.northbound.client;

import io.heddle.northbound.client.Heddlectl.FailedException;
import io.heddle.northbound.client.text.ErrorMessages;
import io.heddle.northbound.rowfile.UnusableFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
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
  public Integer call() {
    byte[] rows;
    try {
      rows = Files.readAllBytes(file);
    } catch (IOException e) {
      throw new FailedException(ErrorMessages.USAGE, List.of(UnusableFile.unreadable(file, e)));
    }
    try (var client = heddlectl.connect(spec.commandLine())) {
      spec.commandLine().getOut().printf("Restored; revision %d.%n", client.restore(rows));
    }
    return 0;
  }
}
