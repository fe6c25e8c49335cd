package io.heddle.ovsdb.host;

import io.heddle.model.host.AdditionalClaim;
import io.heddle.model.host.HostNotes;
import io.heddle.model.host.PortClaims;
import io.heddle.model.host.ProviderPort;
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
import java.util.stream.Stream;

/**
 * Informs the programs that attach VMs and containers, through the {@code external_ids} of the
 * host's interfaces. An interface that has its port gets the port's {@link HostNotes}. While the
 * port is up, it also gets {@code ovn-installed}, as with OVN. So does an {@link AdditionalClaim},
 * once its own host has the flows.
 */
final class WorkingPorts {
  static final String MARK = "ovn-installed";
  private static final String WORKS = "true";

  private WorkingPorts() {}

  /** Returns the edits that add missing keys to an interface, and remove outdated ones. */
  static List<HostEdit> edits(Row chassis, Interface one, Snapshot snapshot) {
    var wanted = new HashMap<String, String>();
    var held = port(chassis, one, snapshot);
    held.ifPresent(
        port -> {
          wanted.putAll(HostNotes.of(port, snapshot));
          if (port.getUp()) {
            wanted.put(MARK, WORKS);
          }
        });
    var additional = held.isPresent() ? Optional.<Long>empty() : additional(chassis, one, snapshot);
    if (additional.isPresent()) {
      wanted.putAll(
          HostNotes.of(
              snapshot.byName(LogicalSwitchPort.class, one.logicalPort()).orElseThrow(), snapshot));
      wanted.put(MARK, WORKS);
    }
    var keys = new TreeSet<>(wanted.keySet());
    keys.addAll(HostNotes.in(one.externalIds()).keySet());
    keys.add(MARK);
    keys.removeIf(key -> Objects.equals(wanted.get(key), one.externalIds().get(key)));
    wanted.keySet().retainAll(keys);
    return keys.isEmpty()
        ? List.of()
        : List.of(new HostEdit.MarkInterface(one.uuid(), keys, wanted, additional.orElse(0L)));
  }

  /** Returns the port that the interface has. No single host has that of a physical network. */
  private static Optional<LogicalSwitchPort> port(Row chassis, Interface one, Snapshot snapshot) {
    return snapshot
        .values(LogicalSwitchPort.class, "name", one.logicalPort())
        .filter(port -> !port.getType().equals(ProviderPort.LOCALNET))
        .filter(
            port ->
                PortClaims.of(port, snapshot)
                    .holder()
                    .map(row -> row.as(PortBinding.class))
                    .filter(binding -> isOf(chassis, one, binding))
                    .isPresent())
        .findFirst();
  }

  /**
   * Returns the revision with the flows for the interface, if it is an additional one of a port
   * that is up.
   */
  private static Optional<Long> additional(Row chassis, Interface one, Snapshot snapshot) {
    for (var row :
        snapshot.streamRows(LogicalSwitchPort.class, "name", one.logicalPort()).toList()) {
      var port = row.as(LogicalSwitchPort.class);
      if (port.getUp() && !ProviderPort.is(port)) {
        var claims = PortClaims.of(port, snapshot);
        var holder = claims.holder();
        var waiting =
            port.getType().isEmpty() ? claims.waiting(PortClaims.requested(port)) : List.<Row>of();
        return Stream.concat(PortClaims.locations(port, snapshot).stream(), waiting.stream())
            .filter(
                claim ->
                    !holder.equals(Optional.of(claim))
                        && isOf(chassis, one, claim.as(PortBinding.class)))
            .findFirst()
            .map(claim -> Math.max(claim.version(), row.version()));
      }
    }
    return Optional.empty();
  }

  private static boolean isOf(Row chassis, Interface one, PortBinding claim) {
    return claim.getChassis().equals(chassis.uuid().toString())
        && claim.getInterface().equals(one.name());
  }
}
