package io.heddle.ovsdb.host;

import io.heddle.model.HostNotes;
import io.heddle.model.PortClaims;
import io.heddle.model.ProviderPort;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Snapshot;
import io.heddle.ovsdb.host.HostRows.Interface;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.PortBinding;
import java.util.HashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;

/**
 * Informs the programs that attach VMs and containers, through the {@code external_ids} of the
 * host's interfaces. An interface that has its port gets the port's {@link HostNotes}. While the
 * port is up, it also gets {@code ovn-installed}, as with OVN.
 */
final class WorkingPorts {
  static final String MARK = "ovn-installed";
  private static final String WORKS = "true";

  private WorkingPorts() {}

  /** Returns the edits that add missing keys to an interface, and remove outdated ones. */
  static List<HostEdit> edits(Row chassis, Interface one, Snapshot snapshot) {
    var wanted = new HashMap<String, String>();
    port(chassis, one, snapshot)
        .ifPresent(
            port -> {
              wanted.putAll(HostNotes.of(port, snapshot));
              if (port.getUp()) {
                wanted.put(MARK, WORKS);
              }
            });
    var keys = new TreeSet<>(wanted.keySet());
    keys.addAll(HostNotes.in(one.externalIds()).keySet());
    keys.add(MARK);
    keys.removeIf(key -> Objects.equals(wanted.get(key), one.externalIds().get(key)));
    wanted.keySet().retainAll(keys);
    return keys.isEmpty()
        ? List.of()
        : List.of(new HostEdit.MarkInterface(one.uuid(), keys, wanted));
  }

  /** Returns the port that the interface has. No single host has that of a physical network. */
  private static Optional<LogicalSwitchPort> port(Row chassis, Interface one, Snapshot snapshot) {
    return snapshot.index(LogicalSwitchPort.class, "name", one.logicalPort()).stream()
        .flatMap(uuid -> snapshot.get(LogicalSwitchPort.class, uuid).stream())
        .filter(port -> !port.getType().equals(ProviderPort.LOCALNET))
        .filter(
            port ->
                PortClaims.of(port, snapshot)
                    .holder()
                    .map(row -> row.as(PortBinding.class))
                    .filter(binding -> binding.getChassis().equals(chassis.uuid().toString()))
                    .filter(binding -> binding.getInterface().equals(one.name()))
                    .isPresent())
        .findFirst();
  }
}
