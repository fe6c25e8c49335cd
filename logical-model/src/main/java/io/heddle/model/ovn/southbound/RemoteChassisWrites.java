package io.heddle.model.ovn.southbound;

import io.heddle.model.host.RemoteChassis;
import io.heddle.model.ovn.northbound.OvnWrites.Write;
import io.heddle.model.relation.Atom;
import io.heddle.model.relation.Datum;
import io.heddle.model.relation.Mutation;
import io.heddle.model.relation.Operation;
import io.heddle.model.relation.OvsdbRow;
import io.heddle.model.relation.RowChange;
import io.heddle.model.schema.Schema;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.Chassis;
import io.heddle.v1.Encap;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Lets clients write the rows of remote chassis, as ovn-kubernetes and ovn-ic do. A chassis has the
 * rows of Encap that its column {@code encaps} refers to; others vanish, as in ovsdb-server.
 */
final class RemoteChassisWrites {
  private static final String CHASSIS = "Chassis";
  private static final String ENCAP = "Encap";
  private static final String OTHER_CONFIG = "other_config";
  private static final Atom KEY = Atom.of(RemoteChassis.KEY);

  private RemoteChassisWrites() {}

  /** Returns whether an operation writes to these tables. */
  static boolean concerns(Operation.Writing operation) {
    return isTable(operation.table());
  }

  private static boolean isTable(String table) {
    return table.equals(CHASSIS) || table.equals(ENCAP);
  }

  /** Returns whether a transaction may be about remote chassis. {@link #refusal} has the rest. */
  static boolean mayApply(List<Operation> operations, Snapshot snapshot) {
    return operations.stream()
            .flatMap(RemoteChassisWrites::otherConfigs)
            .anyMatch(config -> config.containsKey(KEY))
        || snapshot.rows(Chassis.class).values().stream().anyMatch(RemoteChassis::is);
  }

  private static Stream<Datum> otherConfigs(Operation operation) {
    if (operation instanceof Operation.Insert insert) {
      return insert.row().get(OTHER_CONFIG).toJavaStream();
    } else if (operation instanceof Operation.Update update) {
      return update.row().get(OTHER_CONFIG).toJavaStream();
    }
    return operation instanceof Operation.Mutate mutate
        ? mutate.mutations().stream()
            .filter(mutation -> mutation.column().equals(OTHER_CONFIG))
            .map(Mutation::argument)
        : Stream.of();
  }

  /** Returns whether {@link #writes} handles a change. Each table handles its other ones. */
  static boolean handles(RowChange change) {
    return isTable(change.table())
        && change.after().isPresent()
        && (change.before().isEmpty()
            || change.columns().stream().anyMatch(one -> !one.column().equals("external_ids")));
  }

  /** Returns why the changes are refused: they write what a host of Heddle reports. */
  static Optional<String> refusal(Snapshot before, List<RowChange> changes) {
    var owners = owners(before, changes);
    for (var change : changes.stream().filter(RemoteChassisWrites::handles).toList()) {
      var chassis = change.table().equals(CHASSIS) ? change.uuid() : owners.get(change.uuid());
      if (chassis != null && !isRemote(chassis, before, changes) && !isHarmless(change)) {
        return Optional.of(
            "hosts report their own Chassis and Encap; clients can write only those with"
                + (" other_config:" + RemoteChassis.KEY + "=true"));
      }
    }
    return Optional.empty();
  }

  /** ovn-kubernetes also writes the marker and the tunnel's options for the nodes of its zone. */
  private static boolean isHarmless(RowChange change) {
    return change.before().isPresent()
        && change.columns().stream()
            .allMatch(
                one ->
                    switch (one.column()) {
                      case "external_ids", "options" -> true;
                      case OTHER_CONFIG ->
                          Stream.concat(one.added().stream(), one.removed().stream())
                              .allMatch(KEY::equals);
                      default -> false;
                    });
  }

  /** Whether a chassis is remote before or after the changes. */
  private static boolean isRemote(UUID chassis, Snapshot before, List<RowChange> changes) {
    return RemoteChassis.is(chassis, before)
        || written(chassis, before, changes).filter(RemoteChassis::is).isPresent();
  }

  /** Returns a chassis as the changes leave it, if they insert or update it. */
  static Optional<Chassis> written(UUID chassis, Snapshot before, List<RowChange> changes) {
    return changes.stream()
        .filter(change -> change.table().equals(CHASSIS) && change.uuid().equals(chassis))
        .flatMap(change -> change.after().stream())
        .map(row -> chassis(row, before).build())
        .findFirst();
  }

  /** The chassis of each changed Encap, and of each one of a changed chassis, afterwards. */
  private static Map<UUID, UUID> owners(Snapshot before, List<RowChange> changes) {
    var owners = new HashMap<UUID, UUID>();
    for (var change : changes) {
      if (change.table().equals(ENCAP)) {
        before
            .get(Encap.class, change.uuid())
            .ifPresent(encap -> owners.put(change.uuid(), UUID.fromString(encap.getChassis())));
      }
    }
    var chassis = changes.stream().filter(change -> change.table().equals(CHASSIS)).toList();
    chassis.forEach(change -> encaps(change.before()).forEach(owners::remove));
    chassis.forEach(
        change -> encaps(change.after()).forEach(encap -> owners.put(encap, change.uuid())));
    return owners;
  }

  private static Stream<UUID> encaps(Optional<OvsdbRow> chassis) {
    return chassis.stream()
        .flatMap(row -> row.get("encaps").keys().stream())
        .map(encap -> ((Atom.Id) encap).value());
  }

  /** Returns the writes for the changes that this class {@link #handles}. */
  static Stream<Write> writes(Snapshot before, List<RowChange> changes) {
    var owners = owners(before, changes);
    var kind = Schema.rows().kind(Encap.class);
    var writes = new ArrayList<Write>();
    for (var change : changes.stream().filter(RemoteChassisWrites::handles).toList()) {
      var row = change.after().orElseThrow();
      var owner = owners.get(change.uuid());
      if (change.table().equals(CHASSIS)) {
        writes.add(
            new Write(
                Schema.rows().kind(Chassis.class), row.uuid(), Optional.of(chassis(row, before))));
        encaps(change.before())
            .filter(encap -> !owners.containsKey(encap))
            .forEach(encap -> writes.add(new Write(kind, encap, Optional.empty())));
      } else if (owner != null && isRemote(owner, before, changes)) {
        writes.add(new Write(kind, row.uuid(), Optional.of(encap(row, owner))));
      }
    }
    return writes.stream();
  }

  private static Chassis.Builder chassis(OvsdbRow row, Snapshot before) {
    var old = before.get(Chassis.class, row.uuid()).orElse(Chassis.getDefaultInstance());
    return old.toBuilder()
        .setName(SouthboundData.text(row.get("name")))
        .setHostname(SouthboundData.text(row.get("hostname")))
        .clearOtherConfig()
        .putAllOtherConfig(SouthboundData.pairs(row.get(OTHER_CONFIG)))
        .clearExternalIds()
        .putAllExternalIds(ChassisTable.written(row, old));
  }

  private static Encap.Builder encap(OvsdbRow row, UUID chassis) {
    return Encap.newBuilder()
        .setChassis(chassis.toString())
        .setType(SouthboundData.text(row.get("type")))
        .setIp(SouthboundData.text(row.get("ip")))
        .putAllOptions(SouthboundData.pairs(row.get("options")));
  }
}
