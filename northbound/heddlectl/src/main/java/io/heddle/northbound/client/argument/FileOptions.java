package io.heddle.northbound.client.argument;

import io.heddle.northbound.client.file.CommandFiles;
import io.heddle.northbound.rowfile.FileChange;
import io.heddle.northbound.rowfile.ResourceFile;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The file of {@code apply}, {@code plan} and {@code declare}. */
public final class FileOptions {
  /** The description of --force. */
  public static final String FORCE =
      "also if that opens ports, prunes ports that are up, or deletes rows of other clients";

  @Parameters(
      paramLabel = "FILE",
      description =
          "JSON or YAML with resources and rows; a directory of such files; or - for standard input")
  private String file;

  @Option(
      names = "--prune",
      description =
          "also remove the owner's other resources and rows, and give fields that are left out their defaults")
  private boolean prune;

  @Option(
      names = "--owner",
      paramLabel = "NAME",
      description =
          "the name that marks them; no other file may use it (default: the owner in the file)")
  private Optional<String> owner;

  @Option(names = "--take-over", description = "also accept resources and rows of other owners")
  private boolean takeOver;

  /**
   * @param absent whether its resources and rows are removed
   */
  public FileChange read(boolean absent, boolean force) {
    var path = Optional.of(file).filter(name -> !name.equals("-")).map(Path::of);
    return CommandFiles.change(
        path, new ResourceFile.Options(owner, prune, absent, takeOver), force);
  }
}
