package io.heddle.northbound.client;

import io.heddle.northbound.client.argument.Subcommand;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Keeps a commit that would be rolled back otherwise. */
@Command(name = "confirm", description = "Keeps a commit that was made with --confirm-within.")
final class ConfirmCommand extends Subcommand {

  @Parameters(
      arity = "0..1",
      paramLabel = "REVISION",
      converter = HistoryCommand.Revision.class,
      description = "the commit (default: the only one that waits)")
  private long revision;

  @Override
  public Integer call() throws Exception {
    try (var client = connect()) {
      changes(client, false).confirm(revision);
    }
    return 0;
  }
}
