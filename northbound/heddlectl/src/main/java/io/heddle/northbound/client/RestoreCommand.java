package io.heddle.northbound.client;

import io.heddle.northbound.client.argument.PassphraseOption;
import io.heddle.northbound.client.text.ErrorMessages;
import io.heddle.northbound.command.BackupFile;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

/** Brings back the rows of a backup. */
@Command(
    name = "restore",
    description = {
      "Replaces the configuration with that of a backup, in one commit.",
      "Hosts, bindings and learned addresses stay as they are."
    },
    mixinStandardHelpOptions = true)
final class RestoreCommand implements Callable<Integer> {
  @ParentCommand private Heddlectl heddlectl;
  @Spec private CommandSpec spec;

  @Parameters(paramLabel = "FILE", description = "a file that \"heddlectl backup\" has written")
  private Path file;

  @Option(names = "--plan", description = "only show what would change, with the exit code of plan")
  private boolean plan;

  @Mixin private PassphraseOption passphrase = new PassphraseOption();

  @Override
  public Integer call() throws Exception {
    var backup = BackupFile.read(file, passphrase.read());
    try (var client = heddlectl.connect(spec.commandLine())) {
      var commands = new ApiController(heddlectl, client).commands(spec.commandLine(), false);
      if (plan) {
        return ErrorMessages.exitCode(commands.planRestore(backup));
      }
      commands.restore(backup);
    }
    return 0;
  }
}
