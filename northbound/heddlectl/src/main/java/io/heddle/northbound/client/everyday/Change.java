package io.heddle.northbound.client.everyday;

import io.heddle.northbound.client.argument.CommitOptions;
import io.heddle.northbound.client.argument.Subcommand;
import io.heddle.northbound.client.connection.ResourceClient;
import io.heddle.northbound.client.text.ErrorMessages;
import io.heddle.northbound.command.CommandFailure;
import io.heddle.v1.ResourceChange;
import io.heddle.v1.ResourceChange.Action;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** A command that changes resources in one commit. */
@Command(addMethodSubcommands = false, abbreviateSynopsis = true)
abstract class Change extends Subcommand {
  @Mixin private CommitOptions commit = new CommitOptions();

  @Option(
      names = "--plan",
      description = "show what would change, and change nothing; the exit code is then 7")
  private boolean plan;

  @Option(
      names = "--force",
      description =
          "also if that opens ports, prunes ports that are up, or deletes rows of other clients")
  private boolean force;

  Action action() {
    return Action.UPDATE;
  }

  /** Adds the resources. */
  abstract void describe(ResourceChange.Builder change, ResourceClient present);

  @Override
  public final Integer call() throws Exception {
    try (var client = connect()) {
      commit.givenTimeout(commandLine()).ifPresent(client::allowForResources);
      // A command names one resource on purpose, whatever its owner. A file decides for itself.
      var change = ResourceChange.newBuilder().setAction(action()).setTakeOver(true);
      describe(change, client.resources());
      change.setForce(force);
      if (plan) {
        return ErrorMessages.exitCode(
            commit.commands(client, commandLine()).planChange(change.build()));
      }
      commit.commit(
          client,
          commandLine(),
          List.of(),
          (commands, within) -> commands.change(change.build(), within));
      return 0;
    }
  }

  /** The API takes an empty text for a field that is left out. */
  static String given(Optional<String> argument) {
    if (argument.equals(Optional.of(""))) {
      throw CommandFailure.invalid("an argument is empty");
    }
    return argument.orElse("");
  }

  abstract static class Adding extends Change {
    @Option(names = "--may-exist", description = "also succeed if it exists as asked")
    private boolean mayExist;

    @Option(names = "--update", description = "if it exists, change it to the given values")
    private boolean update;

    @Override
    Action action() {
      return update ? Action.CREATE_OR_UPDATE : mayExist ? Action.CREATE_IF_MISSING : Action.CREATE;
    }
  }

  abstract static class Removing extends Change {
    @Option(names = "--if-exists", description = "also succeed if there is none")
    private boolean ifExists;

    @Override
    Action action() {
      return ifExists ? Action.DELETE_IF_PRESENT : Action.DELETE;
    }
  }
}
