package io.heddle.northbound.client;

import io.heddle.northbound.client.Heddlectl.FailedException;
import io.heddle.northbound.client.text.ErrorMessages;
import io.heddle.northbound.rowfile.RowFile;
import io.heddle.northbound.view.HistoryView;
import io.heddle.v1.Transaction;
import io.heddle.v1.api.ListHistoryRequest;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

/** Undoes a commit by a new one. */
@Command(
    name = "rollback",
    description = "Undoes one commit of any client, unless later commits conflict with that.",
    mixinStandardHelpOptions = true)
final class RollbackCommand implements Callable<Integer> {
  @ParentCommand private Heddlectl heddlectl;
  @Spec private CommandSpec spec;
  @Mixin private CommitOptions options = new CommitOptions();

  @Parameters(paramLabel = "REVISION", description = "the commit, as history lists it, or latest")
  private String commit;

  @Option(names = "--dry-run", description = "only show the plan, with the exit code of plan")
  private boolean dryRun;

  @Override
  public Integer call() {
    long revision = revision();
    var rows = new RowFile(List.of(), Transaction.newBuilder().setRollback(revision).build());
    var command = spec.commandLine();
    if (dryRun) {
      return PlanCommand.print(
          PlanCommand.plan(heddlectl, command, rows, false).getPlan(), options.json(), command);
    }
    options.commit(
        heddlectl,
        command,
        rows,
        receipt ->
            "rolled back revision " + revision + ", " + CommitOptions.rows(receipt.getRowsCount()));
    return 0;
  }

  private long revision() {
    if (commit.equals("latest")) {
      try (var client = heddlectl.connect(spec.commandLine())) {
        var newest = ListHistoryRequest.newBuilder().setLimit(1).build();
        return HistoryView.latest(client.history(newest).getCommitsList());
      } catch (IllegalArgumentException none) {
        throw new FailedException(ErrorMessages.REFUSED, List.of(none.getMessage()));
      }
    }
    try {
      return new HistoryCommand.Revision().convert(commit);
    } catch (TypeConversionException e) {
      throw new ParameterException(spec.commandLine(), e.getMessage(), e);
    }
  }
}
