package io.heddle.northbound.client.argument;

import io.heddle.northbound.client.file.CommandFiles;
import io.heddle.northbound.failure.CommandFailure;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The option of the commands that write or read backups. */
public final class PassphraseOption {
  @Option(
      names = "--passphrase-file",
      paramLabel = "FILE",
      description = "the backup is encrypted with the first line of this file")
  private Optional<Path> file = Optional.empty();

  public PassphraseOption() {}

  /** The bytes are key material: any other decoding would lock users out of their backups. */
  public Optional<String> read() {
    return file.map(
        path ->
            new String(CommandFiles.read(path), StandardCharsets.UTF_8)
                .lines()
                .findFirst()
                .filter(line -> !line.isBlank())
                .orElseThrow(
                    () -> CommandFailure.invalid(path + " has no passphrase in its first line")));
  }
}
