package io.heddle.northbound.client.everyday;

import io.heddle.client.ResourceClient;
import io.heddle.northbound.client.argument.CommitOptions;
import io.heddle.northbound.client.argument.FileOptions;
import io.heddle.northbound.client.argument.Subcommand;
import io.heddle.northbound.client.text.ErrorMessages;
import io.heddle.northbound.rowfile.FileChange;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** A command that makes one commit, or plans it. */
@Command(addMethodSubcommands = false, abbreviateSynopsis = true)
abstract class Committing extends Subcommand {
  @Mixin private CommitOptions commit = new CommitOptions();

  @Option(
      names = "--plan",
      description = "show what would change, and change nothing; the exit code is then 7")
  private boolean plan;

  @Option(names = "--rows", description = "with --plan, also list the rows of resources")
  private boolean withRows;

  @Option(names = "--force", description = FileOptions.FORCE)
  private boolean force;

  abstract FileChange change(ResourceClient present, boolean force);

  @Override
  public final Integer call() throws Exception {
    try (var client = connect()) {
      commit.givenTimeout(commandLine()).ifPresent(client::allowForResources);
      var change = change(client.resources(), force);
      if (plan) {
        return ErrorMessages.exitCode(
            commit.commands(client, commandLine()).plan(change, Optional.empty(), withRows));
      }
      commit.commit(
          client,
          commandLine(),
          change.labels(),
          (commands, within) -> commands.apply(change, within));
      return 0;
    }
  }
}
