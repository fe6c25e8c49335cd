package io.heddle.northbound.ovsdb;

import com.google.protobuf.InvalidProtocolBufferException;
import io.heddle.model.relation.Operation;
import io.heddle.model.relation.OperationMessages;
import io.heddle.v1.OvsdbTransaction;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The operations of a waiting transaction, serialized as in the log. As objects they would take ten
 * times as much memory.
 *
 * @param tables the table of each operation; empty if the operation has none
 */
record KeptOperations(byte[] bytes, List<String> tables) {
  /** Approximate heap bytes per operation for its table name and its result. */
  private static final long EACH = 64;

  static KeptOperations of(List<Operation> operations) {
    return new KeptOperations(
        OperationMessages.write(operations).toByteArray(),
        operations.stream().map(o -> o instanceof Operation.OnTable on ? on.table() : "").toList());
  }

  List<Operation> operations() {
    try {
      return OperationMessages.read(OvsdbTransaction.parseFrom(bytes));
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("these operations were serialised by this process", e);
    }
  }

  long size() {
    return bytes.length + EACH * tables.size();
  }

  /** The tables on which the results of the operations up to this one depend. */
  Set<String> tablesTo(int operation) {
    return new HashSet<>(tables.subList(0, operation + 1));
  }
}
