package io.heddle.northbound.view;

import com.google.protobuf.Timestamp;
import io.heddle.model.store.AuditQuery;
import io.heddle.v1.HistoryEntry;
import io.heddle.v1.Receipt;
import java.time.Instant;
import java.util.List;
import java.util.StringJoiner;
import java.util.stream.Collectors;

/** The command {@code history}: commits that changed the configuration. */
public record HistoryView(List<HistoryEntry> commits) {
  public String text() {
    var table = new TextTable("REVISION", "TIME", "WHO", "ENDPOINT", "ROWS", "NOTE");
    for (var commit : commits) {
      var origin = commit.getOrigin();
      table.add(
          Long.toUnsignedString(commit.getRevision()),
          origin.hasTime() ? time(origin.getTime()) : "",
          AuditQuery.who(origin),
          origin.getDoor(),
          rows(commit),
          note(commit));
    }
    return table.textUnlessEmpty();
  }

  private static String rows(HistoryEntry commit) {
    var rows = commit.getDifference().getRowsList();
    int more = new DifferenceView(commit.getDifference()).count() - rows.size();
    return rows.stream().map(DifferenceView::brief).collect(Collectors.joining(", "))
        + (more > 0 ? " and " + more + " more" : "");
  }

  private static String note(HistoryEntry commit) {
    var notes = new StringJoiner("; ");
    if (commit.getUndoes() != 0) {
      notes.add("rolls back " + commit.getUndoes());
    }
    if (commit.hasConfirmBy()) {
      notes.add("confirm by " + time(commit.getConfirmBy()));
    }
    return notes.toString();
  }

  /** The line that tells how to keep a commit; empty if it waits for no confirmation. */
  static String reminder(Receipt receipt) {
    return receipt.hasConfirmBy()
        ? "It is rolled back at %s unless you run: heddlectl confirm %d\n"
            .formatted(time(receipt.getConfirmBy()), receipt.getRevision())
        : "";
  }

  private static String time(Timestamp time) {
    return Instant.ofEpochSecond(time.getSeconds()).toString();
  }
}
