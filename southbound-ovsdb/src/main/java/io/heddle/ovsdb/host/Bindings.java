package io.heddle.ovsdb.host;

import io.heddle.model.host.Moves;
import io.heddle.model.host.PortClaims;
import io.heddle.model.net.PortAddresses;
import io.heddle.model.schema.FormatVersion;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.Schema;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Edit;
import io.heddle.ovsdb.host.HostRows.Bridge;
import io.heddle.ovsdb.host.HostRows.Interface;
import io.heddle.v1.Operation;
import io.heddle.v1.PortBinding;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Stream;

/** Compares the interfaces that claim logical ports with the host's {@link PortBinding} rows. */
final class Bindings {
  private final UUID chassis;
  private final Moves moves;

  /** The names of the interfaces that claim a port. */
  private final NavigableSet<String> claims = new TreeSet<>();

  /** The name of the first interface that exceeds {@link Observation#BINDINGS_PER_HOST}. */
  private Optional<String> firstUnbound = Optional.empty();

  /** Why an interface cannot be bound, by its name. */
  private final Map<String, String> faults = new TreeMap<>();

  /** The interfaces that differed last time. The store may have refused their changes. */
  private Set<String> differing = Set.of();

  Bindings(UUID chassis, Moves moves) {
    this.chassis = chassis;
    this.moves = moves;
  }

  /** Returns the binding of an interface. */
  static Optional<Row> stored(UUID chassis, String name, Snapshot snapshot) {
    return snapshot
        .streamRows(PortBinding.class, "chassis,interface", chassis + "," + name)
        .findFirst();
  }

  /**
   * Returns the difference for all interfaces.
   *
   * @param changed the interfaces that may have changed since the last call, here or in the store
   * @param bridge the integration bridge; empty if it does not exist
   */
  Observation compare(
      Set<String> changed, HostState host, Optional<Bridge> bridge, Snapshot snapshot) {
    Function<String, Optional<Interface>> claim =
        name ->
            bridge
                .flatMap(b -> host.interfaceOf(b, name))
                .filter(row -> row.ofport().isPresent() && !row.logicalPort().isEmpty());
    changed.forEach(claims::remove);
    changed.stream().filter(name -> claim.apply(name).isPresent()).forEach(claims::add);
    var names = new TreeSet<>(changed);
    names.addAll(differing);
    if (moveLimit()) {
      names.addAll(claims);
    }
    differing = new HashSet<>();
    var operations = new ArrayList<Operation>();
    for (var name : names) {
      boolean allowed = firstUnbound.filter(first -> first.compareTo(name) <= 0).isEmpty();
      faults.remove(name);
      var valid = claim.apply(name).filter(row -> allowed && isValid(row));
      if (operations.addAll(operations(valid, stored(chassis, name, snapshot), snapshot))) {
        differing.add(name);
      }
    }
    var excess =
        firstUnbound.map(
            first ->
                "it claims "
                    + claims.size()
                    + " ports; only "
                    + Observation.BINDINGS_PER_HOST
                    + " are bound; move VMs to other hosts");
    return new Observation(
        List.of(), operations, Stream.concat(excess.stream(), faults.values().stream()).toList());
  }

  /** Returns the binding that an interface needs; empty if it has no valid claim. */
  Optional<PortBinding> wanted(Interface row, PortBinding known) {
    return Optional.of(row)
        .filter(claim -> claim.ofport().isPresent() && !claim.logicalPort().isEmpty())
        .filter(this::isValid)
        .map(claim -> observed(claim, known));
  }

  /** Updates {@link #firstUnbound}, and returns whether it has changed. */
  private boolean moveLimit() {
    var before = firstUnbound;
    firstUnbound =
        claims.size() > Observation.BINDINGS_PER_HOST
            ? claims.stream().skip(Observation.BINDINGS_PER_HOST).findFirst()
            : Optional.empty();
    return !firstUnbound.equals(before);
  }

  private boolean isValid(Interface claim) {
    var kind = Schema.rows().kind(PortBinding.class);
    var name = claim.name();
    var id = claim.logicalPort();
    var fault =
        HostText.fault(kind.column("interface"), name)
            .map(why -> "the interface name " + HostText.quote(name) + " " + why)
            .or(
                () ->
                    HostText.fault(kind.column("logical_port"), id)
                        .map(
                            why ->
                                "external_ids:iface-id of interface %s, %s, %s"
                                    .formatted(HostText.quote(name), HostText.quote(id), why)));
    fault.ifPresent(why -> faults.put(name, why + "; correct it"));
    return fault.isEmpty();
  }

  /** A binding for another logical port is a new claim, with a new age. */
  private List<Operation> operations(
      Optional<Interface> claim, Optional<Row> stored, Snapshot snapshot) {
    var port = claim.map(Interface::logicalPort);
    var same =
        stored.filter(row -> port.equals(Optional.of(row.as(PortBinding.class).getLogicalPort())));
    if (same.isPresent()) {
      var known = same.get().as(PortBinding.class);
      var observed = withMove(observed(claim.orElseThrow(), known), same, snapshot);
      return observed.equals(known) ? List.of() : List.of(Edit.put(same.get().uuid(), observed));
    }
    var operations = new ArrayList<Operation>(2);
    stored.ifPresent(row -> operations.add(Edit.delete(PortBinding.class, row.uuid())));
    claim
        .map(row -> observed(row, PortBinding.getDefaultInstance()))
        .map(observed -> withMove(observed, Optional.empty(), snapshot))
        .map(observed -> observed.toBuilder().setSilent(hasRival(observed, snapshot)).build())
        .ifPresent(observed -> operations.add(Edit.put(observed)));
    return operations;
  }

  /** Whether another interface claims the port of a new binding, and so may have its VM. */
  private boolean hasRival(PortBinding binding, Snapshot snapshot) {
    return FormatVersion.of(snapshot) >= FormatVersion.VERSION
        && snapshot
            .values(PortBinding.class, "logical_port", binding.getLogicalPort())
            .anyMatch(
                other ->
                    !other.getChassis().equals(binding.getChassis())
                        || claims.contains(other.getInterface()));
  }

  private PortBinding withMove(PortBinding binding, Optional<Row> stored, Snapshot snapshot) {
    return !binding.getMoved() && moves.ledTo(binding, stored, snapshot)
        ? binding.toBuilder().setMoved(true).build()
        : binding;
  }

  private PortBinding observed(Interface claim, PortBinding known) {
    return versioned(claim)
        .setLogicalPort(claim.logicalPort())
        .setChassis(chassis.toString())
        .setInterface(claim.name())
        .setOfport(claim.ofport().orElseThrow())
        .setAttachedMac(attachedMac(claim))
        // These fields do not come from the host's database.
        .setSeenMac(known.getSeenMac())
        .setArrival(known.getArrival())
        .setMoved(known.getMoved())
        .setSilent(known.getSilent())
        .setCtZone(known.getCtZone())
        .build();
  }

  /** A version that the store cannot hold counts as none. */
  private static PortBinding.Builder versioned(Interface claim) {
    var column = Schema.rows().kind(PortBinding.class).column("iface_id_ver");
    var version = claim.externalIds().getOrDefault(PortClaims.VERSION, "");
    return PortBinding.newBuilder()
        .setIfaceIdVer(HostText.fault(column, version).isEmpty() ? version : "");
  }

  /** The VM's MAC address; empty if the host has none or an invalid one. */
  private static String attachedMac(Interface claim) {
    var mac = claim.externalIds().getOrDefault("attached-mac", "");
    return PortAddresses.macFault(mac).isEmpty() ? mac : "";
  }
}
