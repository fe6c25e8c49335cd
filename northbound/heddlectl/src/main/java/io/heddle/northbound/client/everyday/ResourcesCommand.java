package io.heddle.northbound.client.everyday;

import io.heddle.northbound.client.argument.Subcommand;
import io.heddle.northbound.client.text.RowText;
import io.heddle.v1.Resource;
import picocli.CommandLine.Command;

/** Prints a file for {@link DeclareCommand}. */
@Command(
    name = "resources",
    description = "Prints all networks, ports and other resources, as declare reads them.")
public final class ResourcesCommand extends Subcommand {
  @Override
  public Integer call() {
    try (var client = connect()) {
      client
          .resources()
          .list(Resource.newBuilder())
          .forEach(one -> out().println(RowText.json(one)));
    }
    return 0;
  }
}
