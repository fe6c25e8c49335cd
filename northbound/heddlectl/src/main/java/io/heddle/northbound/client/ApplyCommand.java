package io.heddle.northbound.client;

import io.heddle.v1.Receipt;
import io.heddle.v1.Transaction;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

/** Writes all rows of a file in one transaction and prints warnings about their problems. */
@Command(
    name = "apply",
    description = "Writes the rows of a JSON or YAML file, all of them or none.",
    mixinStandardHelpOptions = true)
final class ApplyCommand implements Callable<Integer> {
  @ParentCommand private Heddlectl heddlectl;
  @Spec private CommandSpec spec;
  @Mixin private FileOptions file = new FileOptions();
  @Mixin private CommitOptions options = new CommitOptions();

  @Override
  public Integer call() {
    var rows = file.rows();
    options.commit(
        heddlectl, spec.commandLine(), rows, receipt -> text(rows.transaction(), receipt));
    return 0;
  }

  private static String text(Transaction transaction, Receipt receipt) {
    int all = receipt.getRowsCount();
    int written = transaction.getOperationsCount();
    return transaction.getOwner().isEmpty()
        ? CommitOptions.rows(all)
        : CommitOptions.rows(written) + ", " + (all - written) + " pruned";
  }
}
