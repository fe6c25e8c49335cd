package io.heddle.northbound.view;

import io.heddle.v1.Difference;
import io.heddle.v1.Receipt;
import io.heddle.v1.RowDifference;
import io.heddle.v1.Transaction;
import java.util.Optional;
import java.util.function.LongFunction;

/** The lines that report a commit. */
public record ReceiptView(Receipt receipt, Terminal terminal) {
  /**
   * @param history returns the changes of a revision, which name the pruned rows
   */
  public String applied(Transaction transaction, LongFunction<Optional<Difference>> history) {
    int all = receipt.getRowsCount();
    int written = Math.min(transaction.getOperationsCount(), all);
    int pruned = all - written;
    var wrote = "Wrote " + written + " rows";
    return transaction.getOwner().isEmpty()
        ? text(wrote, ": " + rows(all))
        : text(wrote + ", pruned " + pruned, ": " + rows(written) + ", " + pruned + " pruned")
            + (pruned == 0 ? "" : deletions(history));
  }

  private String deletions(LongFunction<Optional<Difference>> history) {
    var lines =
        history.apply(receipt.getRevision()).stream()
            .flatMap(difference -> difference.getRowsList().stream())
            .filter(row -> row.getType() == RowDifference.Type.DELETED)
            .map(DifferenceView::brief);
    return DifferenceView.join(lines.toList(), terminal);
  }

  public String written() {
    return text("Wrote " + rows(receipt.getRowsCount()), ": " + rows(receipt.getRowsCount()));
  }

  public String rolledBack(long revision) {
    return text(
        "Rolled back revision " + revision,
        ": rolled back revision " + revision + ", " + rows(receipt.getRowsCount()));
  }

  public String confirmed(long revision) {
    return text("Confirmed revision " + revision, ": confirmed revision " + revision);
  }

  public String deleted() {
    return text("Deleted", "");
  }

  public static String rows(int count) {
    return count + (count == 1 ? " row" : " rows");
  }

  /** The console ends its sentence with the new revision, and heddlectl begins with it. */
  private String text(String console, String heddlectl) {
    var revision = "revision " + Long.toUnsignedString(receipt.getRevision());
    var line =
        terminal == Terminal.CONSOLE ? console + "; " + revision + "." : revision + heddlectl;
    return line + "\n" + HistoryView.reminder(receipt, terminal);
  }
}
