package io.heddle.model.allocation;

import io.heddle.model.net.PortAddresses;
import io.heddle.model.schema.IndexKey;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.RowIdentity;
import io.heddle.v1.LogicalSwitchPort;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Ports whose addresses may change in a draft: because of their own row, of the router port to
 * which they connect, or of their switch's plan.
 */
public record ChangedPorts(PendingTransaction draft, UsedAddresses used) {
  /**
   * Returns the ports in the order of operations, followed by those affected only through a router
   * port or a plan, the oldest first.
   */
  Set<RowIdentity> of(Set<RowIdentity> switches) {
    var ports = new LinkedHashSet<RowIdentity>();
    for (var place : draft.places()) {
      if (place.kind().equals(UsedAddresses.PORTS) && (draft.rereads() || changed(place))) {
        ports.add(place);
      }
    }
    for (var place : draft.places()) {
      if (place.kind().equals(UsedAddresses.ROUTER_PORTS)) {
        Stream.of(draft.old(place), draft.row(place))
            .flatMap(Optional::stream)
            .flatMap(row -> used.switchPorts(row.name()).stream())
            .flatMap(uuid -> draft.row(UsedAddresses.PORTS, uuid).stream())
            .sorted(ChangedPlans.OLDEST_FIRST)
            .map(row -> new RowIdentity(UsedAddresses.PORTS, row.uuid()))
            .peek(port -> draft.touch(port, place))
            .forEach(ports::add);
      }
    }
    for (var place : switches) {
      draft
          .index(new IndexKey(UsedAddresses.PORTS, "logical_switch", place.uuid().toString()))
          .stream()
          .flatMap(uuid -> draft.valid(new RowIdentity(UsedAddresses.PORTS, uuid)).stream())
          .sorted(ChangedPlans.OLDEST_FIRST)
          .map(row -> new RowIdentity(UsedAddresses.PORTS, row.uuid()))
          .peek(port -> draft.touch(port, place))
          .forEach(ports::add);
    }
    return ports;
  }

  private boolean changed(RowIdentity place) {
    var old = draft.validOld(place).map(row -> row.as(LogicalSwitchPort.class));
    var now = draft.valid(place).map(row -> row.as(LogicalSwitchPort.class));
    return old.isEmpty() || now.isEmpty() || !same(old.get(), now.get());
  }

  /** Allocated addresses differ only if a rollback writes them. */
  private static boolean same(LogicalSwitchPort one, LogicalSwitchPort other) {
    return one.getLogicalSwitch().equals(other.getLogicalSwitch())
        && UsedAddresses.end(one).equals(UsedAddresses.end(other))
        && one.getDynamicAddresses().equals(other.getDynamicAddresses())
        && one.getAddressesList().equals(other.getAddressesList());
  }

  /**
   * Quick check that excludes most ports: they have only static addresses, in switches that
   * allocate none.
   */
  public static boolean mayAsk(Row row, UsedAddresses used) {
    var port = row.as(LogicalSwitchPort.class);
    return !port.getType().isEmpty()
        || !port.getDynamicAddresses().isEmpty()
        || PortAddresses.namesDynamic(port)
        || used.plan(UUID.fromString(port.getLogicalSwitch())).isPresent();
  }
}
