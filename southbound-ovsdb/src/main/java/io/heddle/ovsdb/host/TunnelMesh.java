package io.heddle.ovsdb.host;

import io.heddle.model.host.RemoteChassis;
import io.heddle.model.host.TransportZones;
import io.heddle.model.host.TunnelPlan;
import io.heddle.model.host.TunnelPlan.Separate;
import io.heddle.model.migration.Migrations;
import io.heddle.model.net.TunnelPort;
import io.heddle.model.net.TunnelType;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Snapshot;
import io.heddle.ovsdb.host.HostRows.Bridge;
import io.heddle.ovsdb.host.HostRows.Interface;
import io.heddle.ovsdb.host.HostRows.Port;
import io.heddle.ovsdb.wire.RowValues;
import io.heddle.v1.Chassis;
import io.heddle.v1.Encap;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Computes the tunnel ports of one host that lead to a single chassis: one for each encapsulation
 * type that both support, unless {@link SharedPorts} replace it. Ports are identified by the same
 * mark as in OVN, so a host that OVN managed keeps its tunnels.
 */
final class TunnelMesh {
  /**
   * Key in a tunnel port's external_ids. Its value is "CHASSIS@IP", or "CHASSIS@IP%LOCAL-IP" from
   * OVN 24 on.
   */
  static final String CHASSIS_MARK = "ovn-chassis-id";

  /** Number of characters of the chassis' name in the names of its tunnels, as in OVN. */
  private static final int NAME_PART = 6;

  /** Identifies a tunnel. */
  private record End(String chassis, String type) implements Comparable<End> {
    @Override
    public int compareTo(End other) {
      int order = chassis.compareTo(other.chassis);
      return order == 0 ? type.compareTo(other.type) : order;
    }
  }

  /**
   * A tunnel that the host may have.
   *
   * @param needed whether it is created if it is missing
   */
  private record Tunnel(
      End end,
      String ip,
      int ofport,
      Map<String, String> options,
      Map<String, String> bfd,
      boolean needed) {
    String mark() {
      return end.chassis + "@" + ip;
    }
  }

  private final HostState host;
  private final Bridge bridge;
  private final Ipsec ipsec;
  private final Map<String, Integer> firstFree = new HashMap<>();
  private final List<HostEdit> edits = new ArrayList<>();
  private final List<String> unsettled = new ArrayList<>();
  private int working;

  /** Whether the tunnels that OVN created keep their OpenFlow numbers. */
  private final boolean keepsNumbers;

  /** Whether they stay as they are. After any change, ovn-controller would create them anew. */
  private final boolean mayReturn;

  private TunnelMesh(Row chassis, HostState host, Bridge bridge, Snapshot snapshot) {
    this.keepsNumbers = KeptRows.exist(chassis, snapshot);
    this.mayReturn = Migrations.of(snapshot).isPresent();
    this.ipsec = Ipsec.of(snapshot);
    this.bridge = bridge;
    this.host = host;
  }

  static TunnelMesh of(
      Row chassis, JoinRequest request, HostState host, Bridge bridge, Snapshot snapshot) {
    var mesh = new TunnelMesh(chassis, host, bridge, snapshot);
    var plan = TunnelPlan.of(snapshot);
    // With shared tunnels, a host usually has none of these and needs none.
    if (plan.mayNeedSeparate(chassis.uuid()) || !mesh.candidates(Map.of()).isEmpty()) {
      mesh.compare(wanted(chassis, request, plan, snapshot));
    }
    return mesh;
  }

  List<HostEdit> edits() {
    return edits;
  }

  List<String> unsettled() {
    return unsettled;
  }

  int working() {
    return working;
  }

  /** Whether the host has all tunnels that it needs. */
  boolean isComplete() {
    return edits.isEmpty() && unsettled.isEmpty();
  }

  private static Map<End, Tunnel> wanted(
      Row chassis, JoinRequest request, TunnelPlan plan, Snapshot snapshot) {
    var wanted = new TreeMap<End, Tunnel>();
    var own = new HashMap<String, Encap>();
    encaps(snapshot, chassis.uuid())
        .filter(encap -> TunnelType.SEPARATE.contains(TunnelType.required(encap.getType())))
        .forEach(encap -> own.put(encap.getType(), encap));
    for (var row : snapshot.rows(Encap.class).values()) {
      var encap = row.as(Encap.class);
      var remote = UUID.fromString(encap.getChassis());
      if (!own.containsKey(encap.getType())
          || remote.equals(chassis.uuid())
          || !TransportZones.connect(chassis.uuid(), remote, snapshot)
          || !RemoteChassis.allows(encap, snapshot)) {
        continue;
      }
      var separate = plan.separate(chassis.uuid(), remote);
      if (separate != Separate.REPLACED) {
        var csum = encap.getOptionsOrDefault(JoinRequest.CSUM, "true");
        var options =
            TunnelOptions.of(
                chassis.as(Chassis.class), request, own.get(encap.getType()), encap.getIp(), csum);
        snapshot
            .get(Chassis.class, remote)
            .map(
                to ->
                    tunnel(
                        to,
                        encap,
                        options,
                        bfd(chassis, to, encap, snapshot),
                        separate == Separate.NEEDED))
            .ifPresent(tunnel -> wanted.put(tunnel.end(), tunnel));
      }
    }
    return wanted;
  }

  /** The tunnel endpoints of a chassis. */
  static Stream<Encap> encaps(Snapshot snapshot, UUID chassis) {
    return snapshot.values(Encap.class, "chassis", chassis.toString());
  }

  private static Map<String, String> bfd(Row chassis, Chassis to, Encap encap, Snapshot snapshot) {
    return TunnelType.required(encap.getType()) == TunnelType.GENEVE
        ? TunnelSessions.between(chassis.as(Chassis.class), to, snapshot)
        : Map.of();
  }

  private static Tunnel tunnel(
      Chassis remote,
      Encap encap,
      Map<String, String> options,
      Map<String, String> bfd,
      boolean needed) {
    return new Tunnel(
        new End(remote.getName(), encap.getType()),
        encap.getIp(),
        TunnelPort.ofport(remote.getChassisKey(), TunnelType.required(encap.getType())),
        options,
        bfd,
        needed);
  }

  private void compare(Map<End, Tunnel> wanted) {
    var missing = new TreeMap<>(wanted);
    for (var port : candidates(wanted)) {
      var tunnel = end(host, port).map(missing::remove);
      if (tunnel.isPresent()) {
        keep(tunnel.get(), port, host.interfacesOf(port).get(0));
      } else {
        edits.add(new HostEdit.RemovePort(bridge.uuid(), port.uuid()));
      }
    }
    missing.values().stream().filter(Tunnel::needed).forEach(this::add);
  }

  /** The name of the chassis that a tunnel port leads to. */
  static Optional<String> remote(HostState host, Port port) {
    return end(host, port).map(End::chassis);
  }

  /**
   * Marked ports. If several match the same tunnel, an encrypted port comes first, and then one
   * with the right addresses: on a host with several addresses, OVN creates one port for each.
   */
  private List<Port> candidates(Map<End, Tunnel> wanted) {
    return host.infrastructureOf(bridge).stream()
        .filter(port -> port.externalIds().containsKey(CHASSIS_MARK))
        .filter(port -> !OvnHost.GUARD.equals(port.externalIds().get(HostConfiguration.MARK)))
        .sorted(
            Comparator.<Port, Boolean>comparing(port -> !Ipsec.encrypts(port, host))
                .thenComparing(port -> !has(TunnelOptions.REMOTE_IP, host, port, wanted))
                .thenComparing(port -> !has(TunnelOptions.LOCAL_IP, host, port, wanted))
                .thenComparing(Port::name))
        .toList();
  }

  /** Whether the port's option has the value that the matching tunnel needs. */
  private static boolean has(String option, HostState host, Port port, Map<End, Tunnel> wanted) {
    return end(host, port)
        .map(wanted::get)
        .map(tunnel -> Optional.ofNullable(tunnel.options().get(option)))
        .filter(value -> value.equals(option(option, host, port)))
        .isPresent();
  }

  private static Optional<String> option(String option, HostState host, Port port) {
    return host.interfacesOf(port).stream().findFirst().map(i -> i.options().get(option));
  }

  private static Optional<End> end(HostState host, Port port) {
    var mark = port.externalIds().getOrDefault(CHASSIS_MARK, "");
    var interfaces = host.interfacesOf(port);
    int at = mark.lastIndexOf('@');
    return at < 0 || interfaces.size() != 1
        ? Optional.empty()
        : Optional.of(new End(mark.substring(0, at), interfaces.get(0).type()));
  }

  private void keep(Tunnel tunnel, Port port, Interface row) {
    var marks = marks(port.externalIds(), tunnel);
    boolean kept = keepsNumbers && KeptRows.isOfOvn(row);
    boolean unchanged =
        kept && mayReturn && tunnel.ip().equals(row.options().get(TunnelOptions.REMOTE_IP));
    if (!unchanged && !marks.equals(port.externalIds())) {
      edits.add(new HostEdit.MarkPort(port.uuid(), marks));
    }
    var columns = RowValues.of();
    var options = ipsec.options(tunnel.options(), tunnel.end().chassis(), port, row);
    if (!unchanged && !row.options().equals(options)) {
      columns = columns.with("options", options);
    }
    if (!row.bfd().equals(tunnel.bfd())) {
      columns = columns.with("bfd", tunnel.bfd());
    }
    if (!kept && !row.ofportRequest().equals(OptionalInt.of(tunnel.ofport()))) {
      columns = columns.with("ofport_request", (long) tunnel.ofport());
    }
    if (!columns.columns().isEmpty()) {
      edits.add(new HostEdit.SetInterface(row.uuid(), columns));
    }
    if (kept ? row.ofport().isPresent() : row.ofport().equals(OptionalInt.of(tunnel.ofport()))) {
      working++;
    } else {
      unsettled.add(unsettled(tunnel, row));
    }
  }

  private Map<String, String> marks(Map<String, String> present, Tunnel tunnel) {
    var marks = new HashMap<>(present);
    marks.put(CHASSIS_MARK, tunnel.mark());
    marks.put(HostConfiguration.MARK, "tunnel");
    ipsec.mark(marks);
    return marks;
  }

  private static String unsettled(Tunnel tunnel, Interface row) {
    var to = "its " + tunnel.end().type() + " tunnel to " + HostText.quote(tunnel.end().chassis());
    if (row.ofport().isPresent()) {
      return to
          + " has OpenFlow port "
          + row.ofport().getAsInt()
          + " instead of "
          + tunnel.ofport()
          + "; another port seems to use that number: give that one another";
    }
    return to
        + " does not come up"
        + (row.error().isEmpty() ? "" : ": Open vSwitch reports " + HostText.quote(row.error()))
        + "; see the log of ovs-vswitchd";
  }

  private void add(Tunnel tunnel) {
    var columns =
        RowValues.of()
            .with("type", tunnel.end().type())
            .with("options", ipsec.options(tunnel.options(), tunnel.end().chassis()))
            .with("ofport_request", (long) tunnel.ofport());
    if (!tunnel.bfd().isEmpty()) {
      columns = columns.with("bfd", tunnel.bfd());
    }
    edits.add(
        new HostEdit.AddPort(
            bridge.uuid(),
            freeName(tunnel.end().chassis()),
            RowValues.of().with("external_ids", marks(Map.of(), tunnel)),
            columns));
  }

  private String freeName(String chassis) {
    var part = chassis.codePoints().limit(NAME_PART).mapToObj(TunnelMesh::plain).toList();
    var start = "ovn-" + String.join("", part) + "-";
    int n = firstFree.getOrDefault(start, 0);
    while (host.isTaken(start + Integer.toHexString(n))) {
      n++;
    }
    firstFree.put(start, n + 1);
    return start + Integer.toHexString(n);
  }

  private static String plain(int c) {
    boolean fits =
        (c >= 'a' && c <= 'z')
            || (c >= 'A' && c <= 'Z')
            || (c >= '0' && c <= '9')
            || c == '.'
            || c == '_';
    return fits || c == '-' ? Character.toString(c) : "_";
  }
}
