package io.heddle.model.ovn.southbound;

import com.google.protobuf.Message;
import io.heddle.model.ovn.northbound.OvnWrites.Write;
import io.heddle.model.relation.Datum;
import io.heddle.model.relation.OvsdbRow;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.Schema;
import io.heddle.model.state.Change;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.NbGlobal;
import io.heddle.v1.SbConnection;
import io.heddle.v1.SbGlobal;
import io.heddle.v1.SbSsl;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/** Global settings, derived from the row of NB_Global. */
final class GlobalTable implements RowDerivation {
  /** Columns that refer to the listeners of ovsdb-server. */
  static final Set<String> LISTENERS = Set.of("connections", "ssl");

  @Override
  public String table() {
    return "SB_Global";
  }

  @Override
  public List<Class<? extends Message>> kinds() {
    return List.of(NbGlobal.class);
  }

  @Override
  public Optional<Datum> get(String column, Row row, Snapshot snapshot) {
    var global = row.as(NbGlobal.class);
    return switch (column) {
      // Chassis are asked to install the newest compiled configuration.
      case "nb_cfg" -> SouthboundData.number(global.getSbCfg());
      case "options" -> SouthboundData.pairs(global.getOptionsMap());
      case "ipsec" -> SouthboundData.truth(global.getIpsec());
      case "external_ids" ->
          SouthboundData.pairs(
              kept(snapshot)
                  .map(kept -> kept.as(SbGlobal.class).getExternalIdsMap())
                  .orElse(Map.of()));
      default ->
          ListenerTable.ALL.stream()
              .filter(table -> table.column().equals(column))
              .findFirst()
              .flatMap(table -> SouthboundData.rows(table.rows(snapshot)));
    };
  }

  private static Optional<Row> kept(Snapshot snapshot) {
    return snapshot.rows(SbGlobal.class).values().stream().findFirst();
  }

  @Override
  public List<Class<? extends Message>> sources() {
    return List.of(SbGlobal.class, SbConnection.class, SbSsl.class);
  }

  @Override
  public Stream<UUID> touched(Change change, Snapshot before, Snapshot after) {
    return after.rows(NbGlobal.class).keySet().stream();
  }

  @Override
  public Set<String> writable() {
    return Set.of("external_ids");
  }

  @Override
  public Write write(OvsdbRow row, Snapshot before) {
    // The UUID only has to be the same on all members; rows of different kinds may share it.
    var uuid = kept(before).map(Row::uuid).orElse(row.uuid());
    var written =
        SbGlobal.newBuilder().putAllExternalIds(SouthboundData.pairs(row.get("external_ids")));
    return new Write(Schema.rows().kind(SbGlobal.class), uuid, Optional.of(written));
  }
}
