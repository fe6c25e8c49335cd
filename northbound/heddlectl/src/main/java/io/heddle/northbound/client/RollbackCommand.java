package io.heddle.northbound.client;

import io.heddle.northbound.client.argument.CommitOptions;
import io.heddle.northbound.client.argument.Subcommand;
import io.heddle.northbound.client.text.ErrorMessages;
import java.util.List;
import java.util.OptionalLong;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;

/** Undoes a commit by a new one. */
@Command(
    name = "rollback",
    description = "Undoes one commit of any client, unless later commits conflict with that.")
final class RollbackCommand extends Subcommand {
  @Mixin private CommitOptions options = new CommitOptions();

  @Parameters(paramLabel = "REVISION", description = "the commit, as history lists it, or latest")
  private String commit;

  @Option(names = "--dry-run", description = "only show the plan, with the exit code of plan")
  private boolean dryRun;

  @Override
  public Integer call() throws Exception {
    var revision = revision();
    if (dryRun) {
      try (var client = connect()) {
        var commands = options.commands(client, commandLine());
        return ErrorMessages.exitCode(commands.planRollback(revision));
      }
    }
    options.commit(
        commandLine(), List.of(), (commands, within) -> commands.rollback(revision, within));
    return 0;
  }

  private OptionalLong revision() {
    try {
      return commit.equals("latest")
          ? OptionalLong.empty()
          : OptionalLong.of(new HistoryCommand.Revision().convert(commit));
    } catch (TypeConversionException e) {
      throw usageError(e.getMessage());
    }
  }
}
