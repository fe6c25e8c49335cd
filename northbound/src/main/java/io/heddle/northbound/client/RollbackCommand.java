package io.heddle.northbound.client;

import io.heddle.northbound.rowfile.RowFile;
import io.heddle.v1.Transaction;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

/** Undoes a commit by a new one. */
@Command(
    name = "rollback",
    description = "Undoes one commit of any client, unless later commits conflict with that.",
    mixinStandardHelpOptions = true)
final class RollbackCommand implements Callable<Integer> {
  @ParentCommand private Heddlectl heddlectl;
  @Spec private CommandSpec spec;
  @Mixin private CommitOptions options = new CommitOptions();

  @Parameters(
      paramLabel = "REVISION",
      converter = HistoryCommand.Revision.class,
      description = "the commit, as history lists it")
  private long revision;

  @Option(names = "--dry-run", description = "only show the plan, with the exit code of plan")
  private boolean dryRun;

  @Override
  public Integer call() {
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
}
