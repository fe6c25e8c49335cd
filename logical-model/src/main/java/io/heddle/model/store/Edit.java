package io.heddle.model.store;

import com.google.protobuf.Any;
import com.google.protobuf.FieldMask;
import com.google.protobuf.Message;
import io.heddle.model.schema.Schema;
import io.heddle.v1.Operation;
import io.heddle.v1.Precondition;
import io.heddle.v1.Put;
import io.heddle.v1.RowRef;
import io.heddle.v1.RowVersion;
import io.heddle.v1.Transaction;
import java.util.List;
import java.util.UUID;

/** Factory methods for transactions. */
public final class Edit {
  private Edit() {}

  /** Writes the row with this name; a kind without names gets a new row. */
  public static Operation put(Message row) {
    return Operation.newBuilder().setPut(Put.newBuilder().setRow(Any.pack(row))).build();
  }

  public static Operation put(UUID uuid, Message row) {
    return Operation.newBuilder()
        .setPut(Put.newBuilder().setUuid(uuid.toString()).setRow(Any.pack(row)))
        .build();
  }

  /** Updates only the named fields of an existing row. */
  public static Operation update(UUID uuid, Message row, String... fields) {
    return Operation.newBuilder()
        .setPut(
            Put.newBuilder()
                .setUuid(uuid.toString())
                .setRow(Any.pack(row))
                .setUpdateMask(FieldMask.newBuilder().addAllPaths(List.of(fields))))
        .build();
  }

  public static Operation delete(Class<? extends Message> type, String name) {
    return Operation.newBuilder()
        .setDelete(RowRef.newBuilder().setKind(Schema.rows().kind(type).name()).setName(name))
        .build();
  }

  public static Operation delete(Class<? extends Message> type, UUID uuid) {
    return Operation.newBuilder()
        .setDelete(
            RowRef.newBuilder().setKind(Schema.rows().kind(type).name()).setUuid(uuid.toString()))
        .build();
  }

  /**
   * Makes a transaction fail unless the row has this version.
   *
   * @param version 0 if the row must not exist
   */
  public static Precondition unchanged(Class<? extends Message> type, UUID row, long version) {
    var ref = RowRef.newBuilder().setKind(Schema.rows().kind(type).name()).setUuid(row.toString());
    return Precondition.newBuilder()
        .setRow(RowVersion.newBuilder().setRow(ref).setVersion(version))
        .build();
  }

  public static Transaction transaction(List<Operation> operations) {
    return Transaction.newBuilder().addAllOperations(operations).build();
  }

  public static Transaction transaction(Operation... operations) {
    return transaction(List.of(operations));
  }

  /** Returns a transaction with observations of Heddle itself. */
  public static Transaction observation(List<Operation> operations) {
    return transaction(operations).toBuilder().setObservation(true).build();
  }

  public static Transaction observation(Operation... operations) {
    return observation(List.of(operations));
  }
}
