package io.heddle.northbound.view;

import io.heddle.v1.FieldDifference;
import io.heddle.v1.Receipt;
import io.heddle.v1.ResourceResult;
import io.heddle.v1.RowDifference;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The lines that report a commit. */
public record ReceiptView(Receipt receipt, Terminal terminal) {
  /**
   * Counts the resources, and names those that have changed. The notes name the new and the removed
   * ones.
   */
  public String declared(ResourceResult result) {
    var difference = result.getDifference();
    var counts =
        Stream.of(
                difference.getAdded() + " added",
                difference.getChanged() + " changed",
                difference.getDeleted() + " removed")
            .filter(count -> !count.startsWith("0"))
            .collect(Collectors.joining(", "));
    var summary =
        !counts.isEmpty()
            ? counts
            : receipt.getRowsCount() == 0 ? "no changes" : rows(receipt.getRowsCount());
    var changed =
        difference.getRowsList().stream()
            .filter(one -> one.getType() == RowDifference.Type.CHANGED)
            .map(ReceiptView::changed);
    return text(Character.toUpperCase(summary.charAt(0)) + summary.substring(1), ": " + summary)
        + DifferenceView.join(
            Stream.concat(changed, result.getNotesList().stream()).toList(), terminal);
  }

  private static String changed(RowDifference one) {
    var fields =
        one.getFieldsList().stream()
            .map(FieldDifference::getName)
            .collect(Collectors.joining(", "));
    return "changes "
        + one.getKind()
        + " "
        + one.getName()
        + (fields.isEmpty() ? "" : ": " + fields);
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
