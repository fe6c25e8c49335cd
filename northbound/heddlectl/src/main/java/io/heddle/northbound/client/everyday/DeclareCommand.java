package io.heddle.northbound.client.everyday;

import io.heddle.client.ResourceClient;
import io.heddle.northbound.client.argument.FileOptions;
import io.heddle.northbound.rowfile.FileChange;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command for many resources at once. */
@Command(
    name = "declare",
    description =
        "Like apply, and with --plan like plan. It can also remove the resources of a file.")
public final class DeclareCommand extends Committing {
  @Mixin private FileOptions file = new FileOptions();

  @Option(names = "--absent", description = "remove them instead")
  private boolean absent;

  @Override
  FileChange change(ResourceClient present, boolean force) {
    return file.read(absent, force);
  }
}
