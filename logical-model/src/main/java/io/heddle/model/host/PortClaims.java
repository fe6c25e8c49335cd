package io.heddle.model.host;

import io.heddle.model.schema.RequestedChassis;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.RowSource;
import io.heddle.model.state.Change;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.Chassis;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.PortBinding;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Interfaces that claim to be a logical port. Any host can claim any port. If the port's {@code
 * options:requested-chassis} lists chassis, only their claims count. If it has {@code
 * options:iface-id-ver}, only those with this version count (ovn-nb(5)).
 *
 * @param accepted valid claims, of which the first is in effect (see also {@link AdditionalClaim});
 *     sorted by the chassis' position in the option, then the newest first. After the VM has
 *     announced a move, its last place is the first. Without the option, those that are {@link
 *     #waiting} come last, the oldest first
 * @param refused claims by chassis that are not listed or with another version, the newest first
 */
public record PortClaims(List<Row> accepted, List<Row> refused) {
  /** The option of a port, and the key in {@code external_ids} of its interface. */
  public static final String VERSION = "iface-id-ver";

  private static final String ACTIVATION = "activation-strategy";

  /**
   * Where a port may be.
   *
   * @param chassis by name or hostname, in order of preference; empty if any chassis may have it
   * @param announcements protocols of the frames by which the port's VM shows that it has moved to
   *     another of these chassis; empty for all of them
   * @param version the {@code iface-id-ver} that its interface must have; empty for any
   * @param remote whether it is on the first of the chassis, a {@link RemoteChassis}, without an
   *     interface
   */
  public record Requested(
      List<String> chassis, List<String> announcements, String version, boolean remote) {
    public static final Requested ANYWHERE = new Requested(List.of(), List.of(), "", false);

    /** A stored claim without a version stays until it is renewed. */
    public boolean hasVersion(Row claim) {
      var binding = claim.as(PortBinding.class);
      return version.isEmpty()
          || !binding.hasIfaceIdVer()
          || binding.getIfaceIdVer().equals(version);
    }
  }

  private static final PortClaims NONE = new PortClaims(List.of(), List.of());

  private static final Comparator<Row> NEWEST_FIRST =
      Comparator.comparingLong(Row::created).reversed().thenComparing(Row::uuid);

  private static final Comparator<Row> SILENT_LAST =
      Comparator.comparing(PortClaims::isSilent)
          .thenComparingLong(claim -> isSilent(claim) ? claim.created() : 0);
  private static final Comparator<Row> LAST_ARRIVAL_FIRST =
      Comparator.comparingLong((Row claim) -> arrival(claim)).reversed();

  /** Returns where the port may be. */
  public static Requested requested(LogicalSwitchPort port) {
    if (port.getType().isEmpty() && port.getOptionsCount() == 0) {
      return Requested.ANYWHERE;
    }
    var chassis = RequestedChassis.of(port);
    if (port.getType().equals(RemoteChassis.PORT_TYPE)) {
      var names =
          chassis.isEmpty() && port.hasRemoteChassis() ? List.of(port.getRemoteChassis()) : chassis;
      return new Requested(names.stream().limit(1).toList(), List.of(), "", true);
    }
    var version = port.getOptionsOrDefault(VERSION, "");
    return chassis.isEmpty() && version.isEmpty()
        ? Requested.ANYWHERE
        : new Requested(
            chassis, chassis.size() > 1 ? words(port, ACTIVATION) : List.of(), version, false);
  }

  /** Returns the elements of an option that is a list, separated by commas. */
  static List<String> words(LogicalSwitchPort port, String option) {
    var text = port.getOptionsOrDefault(option, "");
    return text.isEmpty()
        ? List.of()
        : Stream.of(text.split(",")).map(String::strip).filter(word -> !word.isEmpty()).toList();
  }

  private static boolean isSilent(Row claim) {
    return claim.as(PortBinding.class).getSilent();
  }

  /**
   * Returns the claims that get the port as soon as its VM sends from their interfaces. Only a port
   * without requested chassis has any.
   */
  public List<Row> waiting(Requested requested) {
    return requested.chassis().isEmpty()
        ? accepted.stream().skip(1).filter(PortClaims::isSilent).toList()
        : List.of();
  }

  private static long arrival(Row claim) {
    return Integer.toUnsignedLong(claim.as(PortBinding.class).getArrival());
  }

  /**
   * Returns the claims of the interface that has a port. An address that several VMs share is where
   * the VM is that has it; see {@link VirtualPort}.
   */
  public static PortClaims of(LogicalSwitchPort port, RowSource rows) {
    return VirtualPort.is(port)
        ? VirtualPort.holder(port, rows)
            .map(parent -> of(parent.as(LogicalSwitchPort.class), rows))
            .orElse(NONE)
        : of(port.getName(), carrier(port), requested(port), rows);
  }

  /**
   * The name of the port whose interface carries a port's frames: itself, or the port of the VM
   * that runs a container.
   */
  public static String carrier(LogicalSwitchPort port) {
    return port.getParentName().isEmpty() ? port.getName() : port.getParentName();
  }

  /**
   * Returns the claims of a port. A container is where its VM is, if the VM has a port and the
   * container may be there.
   *
   * @param port its name
   * @param carrier see {@link #carrier}
   * @param requested see {@link #requested}
   */
  public static PortClaims of(String port, String carrier, Requested requested, RowSource rows) {
    if (carrier.equals(port)) {
      return of(port, requested, rows);
    }
    var claims =
        requestedFor(carrier, rows).stream()
            .flatMap(ofVm -> of(carrier, ofVm, rows).accepted().stream().limit(1))
            .toList();
    return requested.chassis().isEmpty()
        ? new PortClaims(claims, List.of())
        : divide(claims, requested, rows);
  }

  /** Returns where the port with this name may be; empty if there is no such port. */
  static Optional<Requested> requestedFor(String port, RowSource rows) {
    return rows.rowByName(LogicalSwitchPort.class, port)
        .map(row -> requested(row.as(LogicalSwitchPort.class)));
  }

  private static PortClaims of(String port, Requested requested, RowSource rows) {
    if (requested.remote()) {
      return new PortClaims(
          RemoteChassis.claim(port, requested.chassis(), rows).stream().toList(), List.of());
    }
    var claims = rows.rows(PortBinding.class, "logical_port", port);
    if (claims.isEmpty()) {
      return NONE;
    }
    claims.sort(NEWEST_FIRST);
    if (requested.chassis().isEmpty()) {
      claims.sort(SILENT_LAST);
    }
    var placed =
        requested.chassis().isEmpty()
            ? new PortClaims(claims, List.of())
            : divide(claims, requested, rows);
    if (requested.version().isEmpty()) {
      return placed;
    }
    var accepted = placed.accepted().stream().filter(requested::hasVersion).toList();
    return new PortClaims(
        accepted, claims.stream().filter(claim -> !accepted.contains(claim)).toList());
  }

  private static PortClaims divide(List<Row> claims, Requested requested, RowSource rows) {
    var refused = new ArrayList<>(claims);
    var accepted = new ArrayList<Row>(1);
    for (var name : requested.chassis()) {
      var theirs = refused.stream().filter(claim -> isOf(name, claim, rows)).toList();
      accepted.addAll(theirs);
      refused.removeAll(theirs);
    }
    if (requested.chassis().size() > 1) {
      accepted.sort(LAST_ARRIVAL_FIRST);
    }
    return new PortClaims(accepted, refused);
  }

  /**
   * Returns the claims of a port that its VM has on several of the requested chassis, one for each
   * chassis in the order of the option. A container has those of its VM.
   */
  public static List<Row> locations(LogicalSwitchPort port, RowSource rows) {
    var requested = requested(port);
    var vm = rows.byName(LogicalSwitchPort.class, carrier(port));
    if (requested.chassis().size() < 2 || vm.isEmpty()) {
      return List.of();
    }
    var claims = of(vm.get(), rows).accepted();
    return requested.chassis().stream()
        .flatMap(name -> claims.stream().filter(claim -> isOf(name, claim, rows)).limit(1))
        .filter(claim -> claim.as(PortBinding.class).getOfport() != 0)
        .distinct()
        .toList();
  }

  /** The value for {@code arrival} of the claim at which the port's VM has just arrived. */
  public int nextArrival() {
    return 1 + (int) accepted.stream().mapToLong(PortClaims::arrival).max().orElse(0);
  }

  /**
   * Matches a chassis by name, or by hostname if no chassis has that name. Hosts report their own
   * hostname, which must not override the name of another chassis.
   */
  static boolean isOf(String name, Row claim, RowSource rows) {
    var uuid = UUID.fromString(claim.as(PortBinding.class).getChassis());
    return rows.get(Chassis.class, uuid)
        .filter(
            chassis ->
                chassis.getName().equals(name)
                    || (chassis.getHostname().equals(name)
                        && rows.index(Chassis.class, "name", name).isEmpty()))
        .isPresent();
  }

  /** Returns whether a chassis has a valid claim, whether it is in effect or not. */
  public boolean includes(UUID chassis) {
    return accepted.stream()
        .anyMatch(claim -> claim.as(PortBinding.class).getChassis().equals(chassis.toString()));
  }

  /** Returns the chassis of the {@link #holder}. */
  public Optional<UUID> chassis() {
    return holder().map(claim -> UUID.fromString(claim.as(PortBinding.class).getChassis()));
  }

  /** Returns whether there are claims besides the one in effect. */
  public boolean contested() {
    return accepted.size() > 1 || !refused.isEmpty();
  }

  /** Returns the claim in effect, if there is one and its interface has an OpenFlow port number. */
  public Optional<Row> holder() {
    return accepted.isEmpty() || accepted.get(0).as(PortBinding.class).getOfport() == 0
        ? Optional.empty()
        : Optional.of(accepted.get(0));
  }

  /**
   * Returns the names of the ports whose location may have changed because another row than theirs
   * changed.
   *
   * @param after the snapshot after the change
   */
  public static Set<String> moved(Snapshot after, Change change) {
    var type = change.kind().type();
    if (type == PortBinding.class) {
      return withDependents(
          change
              .sides()
              .map(row -> row.as(PortBinding.class).getLogicalPort())
              .collect(Collectors.toSet()),
          after);
    } else if (type == LogicalSwitchPort.class) {
      return change.before().map(PortClaims::place).equals(change.after().map(PortClaims::place))
          ? Set.of()
          : dependents(namesOf(change), after);
    }
    return type == Chassis.class ? withDependents(renamed(after, change), after) : Set.of();
  }

  private static Set<String> namesOf(Change change) {
    var names = new HashSet<String>();
    Consumer<Row> add = row -> names.add(row.name());
    change.before().ifPresent(add);
    change.after().ifPresent(add);
    return names;
  }

  /** What determines the location of a VM's port, besides claims. */
  private static List<Object> place(Row row) {
    var port = row.as(LogicalSwitchPort.class);
    return List.of(
        port.getName(), port.getLogicalSwitch(), port.getType(), carrier(port), requested(port));
  }

  /**
   * Adds the ports of containers in VMs that have these ports, and the addresses that these VMs and
   * containers share with others.
   */
  public static Set<String> withDependents(Set<String> ports, Snapshot after) {
    var all = dependents(ports, after);
    all.addAll(ports);
    return all;
  }

  private static Set<String> dependents(Set<String> ports, Snapshot after) {
    var containers = named("parent_name", ports, after);
    var all = new HashSet<>(containers);
    all.addAll(named("virtual_parent", ports, after));
    all.addAll(named("virtual_parent", containers, after));
    return all;
  }

  /** Returns the names of the ports that refer to one of these ports in a column. */
  private static Set<String> named(String column, Set<String> ports, Snapshot after) {
    var found = new HashSet<String>();
    for (var port : ports) {
      for (var uuid : after.index(LogicalSwitchPort.class, column, port)) {
        after.row(LogicalSwitchPort.class, uuid).ifPresent(row -> found.add(row.name()));
      }
    }
    return found;
  }

  /**
   * Returns the ports of chassis that a name may now match differently, or that became or ceased to
   * be remote.
   */
  private static Set<String> renamed(Snapshot after, Change change) {
    if (change.before().map(PortClaims::names).equals(change.after().map(PortClaims::names))) {
      return Set.of();
    }
    var names = namesOf(change);
    var ports = new HashSet<String>();
    var namesakes =
        names.stream().flatMap(name -> after.index(Chassis.class, "hostname", name).stream());
    Stream.concat(change.after().map(Row::uuid).stream(), namesakes)
        .flatMap(chassis -> after.values(PortBinding.class, "chassis", chassis.toString()))
        .forEach(claim -> ports.add(claim.getLogicalPort()));
    if (change.sides().anyMatch(RemoteChassis::is)) {
      var requested = new HashSet<>(names);
      change.sides().forEach(row -> requested.add(row.as(Chassis.class).getHostname()));
      ports.addAll(named(RequestedChassis.INDEX, requested, after));
      ports.addAll(named(RemoteChassis.BINDING, requested, after));
    }
    return ports;
  }

  private static List<Object> names(Row chassis) {
    return List.of(
        chassis.name(), chassis.as(Chassis.class).getHostname(), RemoteChassis.is(chassis));
  }
}
