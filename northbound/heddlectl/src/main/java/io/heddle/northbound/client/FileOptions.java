package io.heddle.northbound.client;

import io.heddle.northbound.client.Heddlectl.FailedException;
import io.heddle.northbound.client.text.ErrorMessages;
import io.heddle.northbound.rowfile.RowFile;
import java.nio.file.Path;
import java.util.List;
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
          "with --prune: the name that marks the file's rows (default: the file's path in its git repository, or else its name)")
  private Optional<String> owner;

  RowFile rows() {
    if (owner.isPresent() && !prune) {
      throw new FailedException(ErrorMessages.USAGE, List.of("--owner needs --prune"));
    }
    try {
      var path = Optional.of(file).filter(name -> !name.equals("-")).map(Path::of);
      var rows =
          path.isEmpty() ? RowFile.read("standard input", System.in) : RowFile.read(path.get());
      return prune ? rows.pruning(owner, path) : rows;
    } catch (RowFile.MalformedException e) {
      throw new FailedException(ErrorMessages.USAGE, e.faults());
    }
  }
}
