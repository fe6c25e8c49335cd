package io.heddle.northbound.client;

import io.heddle.northbound.client.argument.PassphraseOption;
import io.heddle.northbound.client.argument.Subcommand;
import io.heddle.northbound.client.file.BackupFile;
import io.heddle.northbound.client.text.ErrorMessages;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Brings back the rows of a backup. */
@Command(
    name = "restore",
    description = {
      "Replaces the configuration with that of a backup, in one commit.",
      "Hosts, bindings and learned addresses stay as they are."
    })
final class RestoreCommand extends Subcommand {

  @Parameters(paramLabel = "FILE", description = "a file that \"heddlectl backup\" has written")
  private Path file;

  @Option(names = "--plan", description = "only show what would change, with the exit code of plan")
  private boolean plan;

  @Mixin private PassphraseOption passphrase = new PassphraseOption();

  @Override
  public Integer call() throws Exception {
    var backup = BackupFile.read(file, passphrase.read());
    try (var client = connect()) {
      var commands = changes(client, false);
      if (plan) {
        return ErrorMessages.exitCode(commands.planRestore(backup));
      }
      commands.restore(backup);
    }
    return 0;
  }
}
