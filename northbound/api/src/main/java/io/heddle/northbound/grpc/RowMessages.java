package io.heddle.northbound.grpc;

import com.google.protobuf.Any;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Change;
import io.heddle.v1.api.RowChange;
import io.heddle.v1.api.RowMessage;

/** Converts rows and changes to API messages. */
final class RowMessages {
  private RowMessages() {}

  static RowMessage of(Row row) {
    return RowMessage.newBuilder()
        .setUuid(row.uuid().toString())
        .setCreated(row.created())
        .setVersion(row.version())
        .setRow(Any.pack(row.value()))
        .build();
  }

  static RowChange of(Change change) {
    var message = RowChange.newBuilder().setKind(change.kind().name());
    change.before().map(RowMessages::of).ifPresent(message::setBefore);
    change.after().map(RowMessages::of).ifPresent(message::setAfter);
    return message.build();
  }

  /** A row of a snapshot, as an event reports it. */
  static RowChange present(Row row) {
    return RowChange.newBuilder().setKind(row.kind().name()).setAfter(of(row)).build();
  }
}
