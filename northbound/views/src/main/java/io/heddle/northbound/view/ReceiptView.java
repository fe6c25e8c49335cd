package io.heddle.northbound.view;

import io.heddle.v1.FieldDifference;
import io.heddle.v1.Receipt;
import io.heddle.v1.ResourceResult;
import io.heddle.v1.RowDifference;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The lines that report a commit. */
public record ReceiptView(Receipt receipt) {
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
    return text(": " + summary)
        + DifferenceView.join(Stream.concat(changed, result.getNotesList().stream()).toList());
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
    return text(": " + rows(receipt.getRowsCount()));
  }

  public String rolledBack(long revision) {
    return text(": rolled back revision " + revision + ", " + rows(receipt.getRowsCount()));
  }

  public String confirmed(long revision) {
    return text(": confirmed revision " + revision);
  }

  public String deleted() {
    return text("");
  }

  public static String rows(int count) {
    return count + (count == 1 ? " row" : " rows");
  }

  private String text(String details) {
    var line = "revision " + Long.toUnsignedString(receipt.getRevision()) + details;
    return line + "\n" + HistoryView.reminder(receipt);
  }
}
