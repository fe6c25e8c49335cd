package io.heddle.northbound.client;

import io.heddle.northbound.client.argument.FileOptions;
import io.heddle.northbound.client.argument.KeepObserved;
import io.heddle.northbound.client.argument.Subcommand;
import io.heddle.northbound.client.text.ErrorMessages;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Shows what {@code apply} would do. */
@Command(
    name = "plan",
    description = "Shows what apply would do with a file, and changes nothing.",
    footer =
        "%nThe exit code is 0 if no row would change, 7 if some would, and 1 if apply would be refused.")
final class PlanCommand extends Subcommand {
  @Mixin private FileOptions file = new FileOptions();

  @Option(
      names = "--out",
      paramLabel = "FILE",
      description = "save the plan for apply, which refuses it once the configuration has changed")
  private Optional<Path> out;

  @Mixin private KeepObserved keep = new KeepObserved();

  @Option(names = "--json", description = "print the plan as JSON")
  private boolean json;

  @Option(names = "--force", description = FileOptions.FORCE)
  private boolean force;

  @Option(names = "--rows", description = "also list the rows of resources")
  private boolean withRows;

  @Override
  public Integer call() {
    var rows = file.read(false, force);
    try (var client = connect()) {
      return ErrorMessages.exitCode(
          keep.appliedTo(changes(client, json)).plan(rows, out, withRows));
    }
  }
}
