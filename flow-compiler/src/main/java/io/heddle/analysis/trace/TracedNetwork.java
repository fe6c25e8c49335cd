package io.heddle.analysis.trace;

import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Priority;
import io.heddle.framework.plan.Unit;
import io.heddle.framework.plan.UnitKey;
import io.heddle.framework.topology.UserspaceDatapath;
import io.heddle.model.net.Address;
import io.heddle.model.net.DatapathCapability;
import io.heddle.model.net.TunnelProtocol;
import io.heddle.model.net.WatchPort;
import io.heddle.model.observation.PolicyIsolation;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.Schema;
import io.heddle.model.schema.SwitchPorts;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.Acl;
import io.heddle.v1.Chassis;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalSwitch;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The network for tracing: the flows of every host and the destinations of its OpenFlow ports. The
 * flows are the planned ones, not those that the switches actually have.
 */
public final class TracedNetwork {
  /** The switch or router in which a packet has met a shared flow. */
  record DatapathKey(long key) {}

  /** The destination of an OpenFlow port. */
  public sealed interface Wire {
    /** The interface of a VM, and the logical port that it claims; empty if it takes copies. */
    record Interface(String name, String logicalPort) implements Wire {
      /** The name that people know. */
      String shown() {
        return logicalPort.isEmpty() ? name : logicalPort;
      }
    }

    /** The tunnel port to all VTEPs of EVPN, where traces end. */
    record Vteps(int udpPort) implements Wire {
      /** The place of a delivery to a VTEP. */
      public static Interface end(Address from, Address to, long vni) {
        return new Interface(
            "to VTEP %s from %s, VNI %d".formatted(to.toString(), from.toString(), vni), "");
      }
    }

    /** An end of a patch by which the host watches another one ({@link WatchPort}). */
    record Watch(UUID chassis) implements Wire {}

    /**
     * A tunnel, with the host and port at its other end.
     *
     * @param remote whether another controller manages that host, so that traces end here
     * @param source the sender's address, if the port at the other end leads to all hosts
     */
    record Tunnel(String type, UUID chassis, int ofport, boolean remote, Optional<Address> source)
        implements Wire {
      public Tunnel(String type, UUID chassis, int ofport) {
        this(type, chassis, ofport, false, Optional.empty());
      }
    }

    /**
     * A tunnel port that leads to all hosts with a port for the protocol.
     *
     * @param own the address from which it sends
     * @param tunnels finds the tunnel to the host with an address
     */
    record SharedTunnel(
        TunnelProtocol protocol, Address own, Function<Address, Optional<Tunnel>> tunnels)
        implements Wire {}
  }

  /**
   * @param name name of the chassis
   * @param wires destinations by OpenFlow port number
   */
  public record Host(UUID chassis, String name, Map<Integer, Wire> wires) {
    public Host {
      wires = Map.copyOf(wires);
    }
  }

  private final Set<UUID> chassis;
  private final Function<UUID, Host> described;

  /**
   * Described hosts. A packet visits few of them, and each has as many wires as there are hosts.
   */
  private final Map<UUID, Host> hosts = new ConcurrentHashMap<>();

  private final Function<UUID, ? extends Collection<Unit>> plans;
  private final Function<UUID, Optional<Row>> rows;
  private final Function<DatapathKey, Optional<UUID>> datapaths;
  private final Snapshot snapshot;
  private final Map<UUID, FlowTables> rules = new ConcurrentHashMap<>();

  /**
   * @param plans returns the units of a host; called when a packet first reaches the host
   * @param rows returns the row with a UUID, of which people see the name
   */
  public TracedNetwork(
      Collection<Host> hosts,
      Function<UUID, ? extends Collection<Unit>> plans,
      Function<UUID, Optional<Row>> rows) {
    this(
        hosts.stream().map(Host::chassis).collect(Collectors.toUnmodifiableSet()),
        hosts.stream().collect(Collectors.toUnmodifiableMap(Host::chassis, h -> h))::get,
        plans,
        rows,
        key -> Optional.empty(),
        Snapshot.empty());
  }

  private TracedNetwork(
      Set<UUID> chassis,
      Function<UUID, Host> described,
      Function<UUID, ? extends Collection<Unit>> plans,
      Function<UUID, Optional<Row>> rows,
      Function<DatapathKey, Optional<UUID>> datapaths,
      Snapshot snapshot) {
    this.snapshot = snapshot;
    this.datapaths = datapaths;
    this.chassis = chassis;
    this.described = described;
    this.plans = plans;
    this.rows = rows;
  }

  /**
   * Creates the hosts, interfaces and tunnels of a snapshot, with these plans. Packets for a
   * gateway that has failed go to the one that has replaced it.
   */
  public static TracedNetwork of(
      Snapshot snapshot, Function<UUID, ? extends Collection<Unit>> plans) {
    return of(snapshot, plans, Failures.reported(snapshot));
  }

  /** The same with hosts that have failed. */
  public static TracedNetwork of(
      Snapshot snapshot, Function<UUID, ? extends Collection<Unit>> plans, Failures failures) {
    return new TracedNetwork(
        Set.copyOf(snapshot.rows(Chassis.class).keySet()),
        new HostWires(snapshot, failures)::host,
        plans,
        uuid -> row(snapshot, uuid),
        key ->
            Stream.of(LogicalSwitch.class, LogicalRouter.class)
                .flatMap(type -> snapshot.index(type, "tunnel_key", "" + key.key()).stream())
                .findFirst(),
        snapshot);
  }

  private static Optional<Row> row(Snapshot snapshot, UUID uuid) {
    return Schema.rows().kinds().stream()
        .flatMap(kind -> snapshot.row(kind, uuid).stream())
        .findFirst();
  }

  /** A row's name or, if it has none, the values of its first unique columns. */
  static String name(Row row) {
    if (row.value() instanceof Acl acl && !acl.getName().isEmpty()) {
      return acl.getName();
    }
    return row.kind().nameColumn().isPresent() || row.kind().unique().isEmpty()
        ? row.name()
        : row.kind().unique().get(0).stream()
            .map(column -> column.text(row.value()))
            .collect(Collectors.joining(" "));
  }

  public Collection<Host> hosts() {
    return chassis.stream().map(this::host).toList();
  }

  public Host host(UUID chassis) {
    if (!this.chassis.contains(chassis)) {
      throw new IllegalArgumentException("no chassis " + chassis);
    }
    return hosts.computeIfAbsent(chassis, described);
  }

  /**
   * Whether a host drops packets that come back from its datapath too often. Linux does not. A host
   * has Linux's datapath if it reports no other, and lacks a capability that Linux lacks.
   */
  boolean limitsRecirculations(UUID chassis) {
    return is(chassis, UserspaceDatapath::isUsedBy)
        || !is(chassis, DatapathCapability.ND_EXT::reportedMissing);
  }

  /** The behaviour of a host's connection tracking. */
  TrackingDatapath tracking(UUID chassis) {
    return new TrackingDatapath(
        is(chassis, UserspaceDatapath::isUsedBy), !limitsRecirculations(chassis));
  }

  private boolean is(UUID chassis, Predicate<Chassis> condition) {
    return row(chassis)
        .map(Row::value)
        .filter(row -> row instanceof Chassis host && condition.test(host))
        .isPresent();
  }

  FlowTables rules(UUID chassis) {
    return rules.computeIfAbsent(chassis, c -> new FlowTables(plans.apply(c)));
  }

  /** The row with this UUID, if the network has one. */
  public Optional<Row> row(UUID uuid) {
    return rows.apply(uuid);
  }

  /** The row of a decision, for people. The ACL for isolated pods is named after their policies. */
  public Optional<Row> row(Trace.Decided decided) {
    var port =
        decided
            .isolated()
            .flatMap(
                key ->
                    datapaths
                        .apply(new DatapathKey(key.datapath()))
                        .flatMap(in -> SwitchPorts.withKey(in, key.port(), snapshot)));
    return decided
        .decision()
        .row()
        .flatMap(this::row)
        .map(row -> PolicyIsolation.of(row).map(one -> one.named(row, port, snapshot)).orElse(row));
  }

  /** Description of a unit for people: its feature and subject. */
  public String describe(UnitKey key) {
    var subject = describe(key.subject());
    return subject.isEmpty() ? key.feature() : key.feature() + "/" + subject;
  }

  private String describe(Object subject) {
    if (subject instanceof UUID uuid) {
      return row(uuid).map(TracedNetwork::name).orElseGet(uuid::toString);
    }
    if (subject instanceof DatapathKey key) {
      return describe(datapaths.apply(key));
    }
    if (subject instanceof Long number) {
      return "0x" + Long.toHexString(number);
    }
    if (subject instanceof Address ip && !ip.isMac()) {
      return Family.of(ip) + "/" + describe(Bits.of(ip));
    }
    if (subject instanceof Priority priority) {
      return Integer.toString(priority.value());
    }
    if (subject instanceof Optional<?> some) {
      return some.map(this::describe).orElse("");
    }
    return subject instanceof Record parts
        ? Arrays.stream(parts.getClass().getRecordComponents())
            .map(part -> read(part, parts))
            .flatMap(part -> part instanceof Optional<?> maybe ? maybe.stream() : Stream.of(part))
            .map(this::describe)
            .filter(part -> !part.isEmpty())
            .collect(Collectors.joining("/"))
        : String.valueOf(subject);
  }

  private static Object read(RecordComponent part, Record of) {
    try {
      return part.getAccessor().invoke(of);
    } catch (ReflectiveOperationException e) {
      return part.getName();
    }
  }
}
