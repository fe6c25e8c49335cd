package io.heddle.model.ovn.southbound;

import com.google.protobuf.Message;
import io.heddle.model.ovn.northbound.OvnWrites.Write;
import io.heddle.model.relation.Datum;
import io.heddle.model.relation.OvsdbRow;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.Schema;
import io.heddle.model.state.Change;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.Chassis;
import io.heddle.v1.Encap;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/** Hosts with at least one tunnel endpoint; OVN has no others. */
final class ChassisTable implements RowDerivation {
  @Override
  public String table() {
    return "Chassis";
  }

  @Override
  public List<Class<? extends Message>> kinds() {
    return List.of(Chassis.class);
  }

  @Override
  public boolean shows(Row row, Snapshot snapshot) {
    return isShown(row.uuid().toString(), snapshot);
  }

  /** Returns whether the table contains the chassis, so that other rows may refer to it. */
  static boolean isShown(String chassis, Snapshot snapshot) {
    return !snapshot.index(Encap.class, "chassis", chassis).isEmpty();
  }

  /** Returns the chassis with this name, if the table contains it. */
  static Optional<UUID> shown(String name, Snapshot snapshot) {
    return snapshot.index(Chassis.class, "name", name).stream()
        .filter(chassis -> isShown(chassis.toString(), snapshot))
        .findFirst();
  }

  /** Returns the chassis that an encapsulation added to the table or removed from it. */
  static Stream<UUID> appeared(Change change, Snapshot before, Snapshot after) {
    return ofEncap(change)
        .filter(c -> isShown(c.toString(), before) != isShown(c.toString(), after));
  }

  @Override
  public Optional<Datum> get(String column, Row row, Snapshot snapshot) {
    var chassis = row.as(Chassis.class);
    return switch (column) {
      case "name" -> SouthboundData.text(chassis.getName());
      case "hostname" -> SouthboundData.text(chassis.getHostname());
      case "encaps" ->
          SouthboundData.rows(snapshot.index(Encap.class, "chassis", row.uuid().toString()));
      case "other_config" -> SouthboundData.pairs(chassis.getOtherConfigMap());
      case "external_ids" -> SouthboundData.pairs(externalIds(chassis));
      default -> Optional.empty();
    };
  }

  /** Older clients expect the contents of other_config in this column. */
  private static Map<String, String> externalIds(Chassis chassis) {
    var all = new HashMap<>(chassis.getOtherConfigMap());
    all.putAll(chassis.getExternalIdsMap());
    return all;
  }

  @Override
  public List<Class<? extends Message>> sources() {
    return List.of(Encap.class);
  }

  @Override
  public Stream<UUID> touched(Change change, Snapshot before, Snapshot after) {
    return ofEncap(change).distinct();
  }

  /** Returns the chassis of an encapsulation that was added, removed or changed. */
  static Stream<UUID> ofEncap(Change change) {
    return change.sides().map(row -> UUID.fromString(row.as(Encap.class).getChassis()));
  }

  @Override
  public Set<String> writable() {
    return Set.of("external_ids");
  }

  @Override
  public boolean deletable() {
    return true;
  }

  /**
   * Deletes a chassis. If Heddle connects to the host, a new row with the same target makes it
   * connect again; other hosts connect by themselves.
   */
  @Override
  public Stream<Write> delete(UUID row, Snapshot before) {
    var chassis = before.get(Chassis.class, row).orElseThrow();
    var gone = RowDerivation.super.delete(row, before);
    if (chassis.getTarget().isEmpty()) {
      return gone;
    }
    var again = Chassis.newBuilder().setName(chassis.getName()).setTarget(chassis.getTarget());
    var uuid = UUID.nameUUIDFromBytes(row.toString().getBytes(StandardCharsets.UTF_8));
    var put = new Write(Schema.rows().kind(Chassis.class), uuid, Optional.of(again));
    return Stream.concat(gone, Stream.of(put));
  }

  @Override
  public Write write(OvsdbRow row, Snapshot before) {
    var chassis = before.get(Chassis.class, row.uuid()).orElseThrow();
    var written = chassis.toBuilder().clearExternalIds().putAllExternalIds(written(row, chassis));
    return new Write(Schema.rows().kind(Chassis.class), row.uuid(), Optional.of(written));
  }

  /** Returns the external_ids that a client wrote, without those that the table had added. */
  static Map<String, String> written(OvsdbRow row, Chassis before) {
    var ids = SouthboundData.pairs(row.get("external_ids"));
    ids.entrySet().removeAll(before.getOtherConfigMap().entrySet());
    return ids;
  }
}
