package io.heddle.northbound.client.text;

import com.google.protobuf.Message;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.RowSource;
import io.heddle.v1.Chassis;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.PortBinding;
import io.heddle.v1.api.RowMessage;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/** Rows as listed by the server, so that the hosts of ports are found as the server does. */
public final class ListedRows implements RowSource {
  private final Map<UUID, Row> rows = new HashMap<>();

  /** The interfaces of each port. */
  private final Map<String, Set<UUID>> bindings = new HashMap<>();

  private final Map<String, Set<UUID>> chassis = new HashMap<>();
  private final Map<String, Set<UUID>> ports = new HashMap<>();

  public ListedRows(List<RowMessage> listed) {
    for (var message : listed) {
      var uuid = UUID.fromString(message.getUuid());
      var value = RowText.value(message);
      rows.put(uuid, new Row(uuid, value, message.getCreated(), message.getVersion()));
      if (value instanceof PortBinding binding) {
        bindings.computeIfAbsent(binding.getLogicalPort(), port -> new HashSet<>()).add(uuid);
      } else if (value instanceof Chassis host) {
        chassis.computeIfAbsent(host.getName(), name -> new HashSet<>()).add(uuid);
      } else if (value instanceof LogicalSwitchPort port) {
        ports.computeIfAbsent(port.getName(), name -> new HashSet<>()).add(uuid);
      }
    }
  }

  @Override
  public Optional<Row> row(Class<? extends Message> type, UUID uuid) {
    return Optional.ofNullable(rows.get(uuid)).filter(row -> type.isInstance(row.value()));
  }

  /**
   * Knows the port of interfaces, and the names of hosts and ports, which {@link
   * io.heddle.model.PortClaims} needs.
   */
  @Override
  public Set<UUID> index(Class<? extends Message> type, String index, String value) {
    var found = type == PortBinding.class ? bindings : type == Chassis.class ? chassis : ports;
    return found.getOrDefault(value, Set.of());
  }
}
