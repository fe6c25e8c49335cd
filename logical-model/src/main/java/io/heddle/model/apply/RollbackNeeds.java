package io.heddle.model.apply;

import io.heddle.model.allocation.NumberAllocation;
import io.heddle.model.allocation.SubnetPool;
import io.heddle.model.net.Address;
import io.heddle.model.net.PortAddresses;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Change;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The rows, names, numbers and addresses that a rollback needs and that later commits can deny it.
 */
final class RollbackNeeds {
  private final Snapshot snapshot;

  /** Claims that no later row may have. */
  private final Set<Object> free = new HashSet<>();

  /** The UUIDs of the rows to which restored rows refer. */
  private final Set<String> referred = new HashSet<>();

  RollbackNeeds(Snapshot snapshot, List<Change> undone) {
    this.snapshot = snapshot;
    for (var change : undone) {
      if (change.before().isEmpty()) {
        free.add(reference(change.uuid().toString()));
      } else {
        var returning = possessions(change.before());
        returning.removeAll(possessions(change.after()));
        free.addAll(returning);
        references(change.before()).forEach(referred::add);
      }
    }
  }

  /** Returns whether a later change has taken something that is needed, and still has it. */
  boolean areDeniedBy(Change later) {
    var now = snapshot.row(later.kind(), later.uuid());
    if (later.after().isEmpty()) {
      return now.isEmpty() && dependOn(later);
    }
    var taken = claims(later.after());
    taken.retainAll(free);
    if (taken.isEmpty()) {
      return false;
    }
    taken.removeAll(claims(later.before()));
    return !Collections.disjoint(taken, claims(now));
  }

  /** Returns whether a restored row refers to the changed one, as a port does to its switch. */
  boolean dependOn(Change later) {
    return referred.contains(later.uuid().toString());
  }

  private static Set<Object> claims(Optional<Row> row) {
    var claims = possessions(row);
    references(row).forEach(uuid -> claims.add(reference(uuid)));
    return claims;
  }

  private static Object reference(String uuid) {
    return List.of("reference", uuid);
  }

  private static Stream<String> references(Optional<Row> row) {
    return row.stream()
        .flatMap(r -> r.kind().references().stream().flatMap(c -> c.texts(r.value()).stream()));
  }

  /** Returns the things that only one row can have. */
  private static Set<Object> possessions(Optional<Row> row) {
    var found = new HashSet<Object>();
    if (row.isEmpty()) {
      return found;
    }
    var kind = row.get().kind();
    var value = row.get().value();
    kind.uniqueIndexes().forEach(index -> found.addAll(index.keys(value)));
    kind.nameOf(value).ifPresent(name -> found.add(List.of(kind, name)));
    if (kind.options().getMaxRows() == 1) {
      found.add(kind);
    }
    for (var column : kind.allocated()) {
      if (!column.isDefault(value)) {
        found.add(
            List.of(
                NumberAllocation.pool(kind, column.allocated().orElseThrow(), value),
                column.value(value)));
      }
    }
    if (value instanceof LogicalSwitchPort port) {
      addAddresses(port, found);
    } else if (value instanceof LogicalSwitch network
        && SubnetPool.isNamed(network.getOtherConfigMap())) {
      Stream.of("subnet", "ipv6_prefix")
          .filter(network::containsOtherConfig)
          .forEach(key -> found.add(List.of(key, network.getOtherConfigOrThrow(key))));
    }
    return found;
  }

  private static void addAddresses(LogicalSwitchPort port, Set<Object> found) {
    Stream.concat(port.getAddressesList().stream(), Stream.of(port.getDynamicAddresses()))
        .flatMap(text -> PortAddresses.known(text).stream())
        .flatMap(Address::of)
        .forEach(
            address ->
                found.add(address.isMac() ? address : List.of(port.getLogicalSwitch(), address)));
    if (port.hasTag() && port.hasParentName()) {
      found.add(List.of("tag", port.getParentName(), port.getTag()));
    }
  }
}
