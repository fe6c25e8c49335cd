package io.heddle.northbound.client.everyday;

import io.grpc.Status;
import io.heddle.northbound.client.argument.CommitOptions;
import io.heddle.northbound.client.argument.Subcommand;
import io.heddle.northbound.client.connection.HeddleClient;
import io.heddle.northbound.client.text.ErrorMessages;
import io.heddle.northbound.client.text.RowText;
import io.heddle.northbound.command.CommandFailure;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * A command that reads rows and derives one transaction from them. It starts again if another
 * client commits meanwhile, so two commands never take the same address or name.
 */
@Command(addMethodSubcommands = false, abbreviateSynopsis = true)
abstract class Change extends Subcommand {
  /** Maximum number of attempts while other clients commit. */
  private static final int ATTEMPTS = 50;

  private static final Duration LONGEST_PAUSE = Duration.ofMillis(250);

  @Mixin private CommitOptions commit = new CommitOptions();

  @Option(
      names = "--plan",
      description = "show what would change, and change nothing; the exit code is then 7")
  private boolean plan;

  /** Writes the change into the draft, or throws a {@link CommandFailure}. */
  abstract void draft(Rows rows, Draft draft);

  @Override
  public final Integer call() throws Exception {
    try (var client = connect()) {
      for (int i = 0; i < ATTEMPTS; i++) {
        try {
          return attempt(client);
        } catch (RuntimeException e) {
          if (Status.fromThrowable(e).getCode() != Status.Code.ABORTED) {
            throw e;
          }
          Thread.sleep(ThreadLocalRandom.current().nextLong(LONGEST_PAUSE.toMillis()));
        }
      }
    }
    throw CommandFailure.refused(
        "other clients changed rows during each of "
            + ATTEMPTS
            + " attempts; try again, or use heddlectl apply");
  }

  private int attempt(HeddleClient client) throws Exception {
    var rows = new Rows(client);
    long configuration = rows.configuration();
    var draft = new Draft(rows);
    draft(rows, draft);
    var file = draft.basedOn(configuration);
    if (plan) {
      return ErrorMessages.exitCode(changes(client, commit.json()).plan(file, Optional.empty()));
    }
    commit.commit(
        client,
        commandLine(),
        file.labels(),
        (commands, within) -> {
          var receipt = commands.apply(file, within);
          if (!commit.json()) {
            draft.notes().forEach(note -> out().println(RowText.safe(note)));
          }
          return receipt;
        });
    return 0;
  }
}
