package io.heddle.model.ovn.southbound;

import com.google.protobuf.Message;
import io.heddle.model.ovn.northbound.OvnWrites.Write;
import io.heddle.model.relation.Datum;
import io.heddle.model.relation.OvsdbRow;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.Schema;
import io.heddle.model.state.Change;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.MacBinding;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/** Neighbours that routers have learnt. Clients delete rows that they know to be outdated. */
final class MacBindingTable implements RowDerivation {
  @Override
  public String table() {
    return "MAC_Binding";
  }

  @Override
  public List<Class<? extends Message>> kinds() {
    return List.of(MacBinding.class);
  }

  @Override
  public boolean shows(Row row, Snapshot snapshot) {
    return router(row, snapshot).isPresent();
  }

  private static Optional<UUID> router(Row row, Snapshot snapshot) {
    var port = row.as(MacBinding.class).getLogicalPort();
    return snapshot
        .byName(LogicalRouterPort.class, port)
        .map(found -> UUID.fromString(found.getLogicalRouter()));
  }

  @Override
  public Optional<Datum> get(String column, Row row, Snapshot snapshot) {
    var binding = row.as(MacBinding.class);
    return switch (column) {
      case "logical_port" -> SouthboundData.text(binding.getLogicalPort());
      case "ip" -> SouthboundData.text(binding.getIp());
      case "mac" -> SouthboundData.text(binding.getMac());
      case "datapath" -> router(row, snapshot).flatMap(SouthboundData::row);
      default -> Optional.empty();
    };
  }

  @Override
  public List<Class<? extends Message>> sources() {
    return List.of(LogicalRouterPort.class);
  }

  @Override
  public Stream<UUID> touched(Change change, Snapshot before, Snapshot after) {
    return change
        .sides()
        .map(Row::name)
        .distinct()
        .flatMap(name -> after.index(MacBinding.class, "logical_port", name).stream());
  }

  /** ovn-kubernetes rewrites all columns at each start. The datapath is derived from the port. */
  @Override
  public Set<String> writable() {
    return Set.of("logical_port", "ip", "mac", "datapath", "timestamp");
  }

  @Override
  public boolean deletable() {
    return true;
  }

  @Override
  public boolean insertable() {
    return true;
  }

  @Override
  public Write write(OvsdbRow row, Snapshot before) {
    var written =
        MacBinding.newBuilder()
            .setLogicalPort(SouthboundData.text(row.get("logical_port")))
            .setIp(SouthboundData.text(row.get("ip")))
            .setMac(SouthboundData.text(row.get("mac")));
    return new Write(Schema.rows().kind(MacBinding.class), row.uuid(), Optional.of(written));
  }
}
