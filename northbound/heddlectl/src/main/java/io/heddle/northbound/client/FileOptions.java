package io.heddle.northbound.client;

import io.heddle.northbound.command.CommandFiles;
import io.heddle.northbound.rowfile.RowFile;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The file of {@code apply} and {@code plan}. */
final class FileOptions {
  @Parameters(paramLabel = "FILE", description = "the file, or - for standard input")
  private String file;

  @Option(
      names = "--prune",
      description =
          "also delete the rows that an earlier --prune wrote from this file and that it no longer has")
  private boolean prune;

  @Option(
      names = "--owner",
      paramLabel = "NAME",
      description =
          "needed for --prune: the name that marks the file's rows; no other file may use it")
  private Optional<String> owner;

  RowFile rows() {
    var path = Optional.of(file).filter(name -> !name.equals("-")).map(Path::of);
    return CommandFiles.rows(path, prune, owner);
  }
}
