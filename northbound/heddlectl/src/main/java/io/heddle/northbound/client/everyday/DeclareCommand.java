package io.heddle.northbound.client.everyday;

import io.heddle.northbound.client.connection.ResourceClient;
import io.heddle.northbound.command.CommandFiles;
import io.heddle.v1.ResourceChange;
import io.heddle.v1.ResourceChange.Action;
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

  @Override
  Action action() {
    return absent ? Action.DELETE_IF_PRESENT : Action.CREATE_OR_UPDATE;
  }

  @Override
  void describe(ResourceChange.Builder change, ResourceClient present) {
    change.addAllResources(
        CommandFiles.resources(Optional.of(file).filter(name -> !name.equals("-")).map(Path::of)));
  }
}
