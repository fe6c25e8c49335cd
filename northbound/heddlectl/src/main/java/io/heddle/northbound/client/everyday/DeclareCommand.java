package io.heddle.northbound.client.everyday;

import io.heddle.northbound.client.connection.ResourceClient;
import io.heddle.northbound.command.CommandFiles;
import io.heddle.northbound.rowfile.ResourceFile;
import io.heddle.v1.ResourceChange;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The command for many resources at once. */
@Command(
    name = "declare",
    description = "Adds or changes the networks, ports and other resources of a file.")
public final class DeclareCommand extends Change {
  @Parameters(paramLabel = "FILE", description = "JSON or YAML; - for standard input")
  private String file;

  @Option(names = "--absent", description = "remove them instead")
  private boolean absent;

  @Option(
      names = "--prune",
      description =
          "also remove the owner's other resources, and give fields that are left out their defaults")
  private boolean prune;

  @Option(
      names = "--owner",
      paramLabel = "NAME",
      description = "the name that marks the file's resources (default: the owner in the file)")
  private Optional<String> owner;

  @Option(names = "--take-over", description = "also accept resources of other owners")
  private boolean takeOver;

  @Override
  void describe(ResourceChange.Builder change, ResourceClient present) {
    var path = Optional.of(file).filter(name -> !name.equals("-")).map(Path::of);
    var options = new ResourceFile.Options(owner, prune, absent, takeOver);
    change.clear().mergeFrom(CommandFiles.resources(path, options));
  }
}
