package io.heddle.model.ovn.southbound;

import io.heddle.model.host.RemoteChassis;
import io.heddle.model.ovn.northbound.OvnWrites.Write;
import io.heddle.model.relation.Atom;
import io.heddle.model.relation.Operation;
import io.heddle.model.relation.RowChange;
import io.heddle.model.schema.Schema;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.Chassis;
import io.heddle.v1.LogicalSwitchPort;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Lets clients write {@code Port_Binding.chassis} of ports of type remote. ovn-ic names the active
 * gateway of another zone there, possibly in the transaction that inserts this chassis.
 */
final class RemotePortWrites {
  private static final String COLUMN = "chassis";

  private RemotePortWrites() {}

  /** Returns whether an operation writes only this column. {@link #refusal} checks the rows. */
  static boolean permits(Operation.Writing operation) {
    return operation instanceof Operation.Update update
        && update.table().equals(RouterPortTable.TABLE)
        && update.row().keySet().forAll(COLUMN::equals);
  }

  static boolean handles(RowChange change) {
    return change.table().equals(RouterPortTable.TABLE);
  }

  /** Returns why the changes are refused: they concern a port or a host of this zone. */
  static Optional<String> refusal(Snapshot before, List<RowChange> changes) {
    return changes.stream()
        .filter(RemotePortWrites::handles)
        .filter(
            change ->
                port(change, before).isEmpty()
                    || (reference(change).isPresent()
                        && chassis(change, before, changes).isEmpty()))
        .findFirst()
        .map(
            change ->
                "hosts bind their own ports; clients can bind only ports of type remote, to a chassis with"
                    + (" other_config:" + RemoteChassis.KEY + "=true"));
  }

  /** Returns the writes for changes without a {@link #refusal}. */
  static Stream<Write> writes(Snapshot before, List<RowChange> changes) {
    var kind = Schema.rows().kind(LogicalSwitchPort.class);
    return changes.stream()
        .filter(RemotePortWrites::handles)
        .map(
            change -> {
              var port = port(change, before).orElseThrow().toBuilder().clearRemoteChassis();
              chassis(change, before, changes)
                  .map(Chassis::getName)
                  .ifPresent(port::setRemoteChassis);
              return new Write(kind, change.uuid(), Optional.of(port));
            });
  }

  private static Optional<LogicalSwitchPort> port(RowChange change, Snapshot before) {
    return before
        .get(LogicalSwitchPort.class, change.uuid())
        .filter(port -> port.getType().equals(RemoteChassis.PORT_TYPE));
  }

  private static Optional<UUID> reference(RowChange change) {
    return change.after().orElseThrow().get(COLUMN).keys().stream()
        .map(atom -> ((Atom.Id) atom).value())
        .findFirst();
  }

  private static Optional<Chassis> chassis(
      RowChange change, Snapshot before, List<RowChange> changes) {
    return reference(change)
        .flatMap(
            uuid ->
                RemoteChassisWrites.written(uuid, before, changes)
                    .or(() -> before.get(Chassis.class, uuid)))
        .filter(RemoteChassis::is);
  }
}
