package io.heddle.web;

import io.heddle.model.state.Snapshot;
import io.heddle.v1.ConnectionReport;
import io.heddle.v1.NamedRow;
import io.heddle.v1.ObservedConnection;
import java.util.UUID;

/** Observed connections outlast their rows. The page shows no link for a row without a UUID. */
final class DeletedRows {
  private DeletedRows() {}

  static boolean has(NamedRow row, Snapshot snapshot) {
    return RowData.kind(row.getKind())
        .filter(kind -> snapshot.row(kind, UUID.fromString(row.getUuid())).isEmpty())
        .isPresent();
  }

  static ConnectionReport unlinked(ConnectionReport report, Snapshot snapshot) {
    var lines = report.getConnectionsList().stream().map(line -> unlinked(line, snapshot)).toList();
    return report.toBuilder().clearConnections().addAllConnections(lines).build();
  }

  static ObservedConnection unlinked(ObservedConnection line, Snapshot snapshot) {
    var shown = line.toBuilder();
    if (has(line.getRow(), snapshot)) {
      shown.getRowBuilder().clearUuid();
    }
    if (has(line.getSource().getRow(), snapshot)) {
      shown.getSourceBuilder().getRowBuilder().clearUuid();
    }
    if (has(line.getDestination().getRow(), snapshot)) {
      shown.getDestinationBuilder().getRowBuilder().clearUuid();
    }
    return shown.build();
  }
}
