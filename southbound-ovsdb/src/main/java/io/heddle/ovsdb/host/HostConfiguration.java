package io.heddle.ovsdb.host;

import io.heddle.model.schema.Row;
import io.heddle.model.state.Snapshot;
import io.heddle.ovsdb.host.HostRows.Bridge;
import io.heddle.ovsdb.host.HostRows.Controller;
import io.heddle.ovsdb.host.HostRows.OpenVSwitch;
import io.heddle.ovsdb.wire.Reconnection;
import io.heddle.ovsdb.wire.RowValues;
import io.heddle.ovsdb.wire.SocketAddresses;
import io.heddle.runtime.Sha256;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Computes the edits that a host's configuration needs, as a pure function of the host's state and
 * the store. Once they are applied, no edits remain.
 *
 * <p>Heddle manages the integration bridge's fail_mode, datapath_type (if the host requests one),
 * OpenFlow13 among its protocols, other_config:disable-in-band and datapath-id; controllers that
 * have Heddle's mark or use a member's OpenFlow port; ports marked with
 * external_ids:ovn-chassis-id, as OVN marks its tunnels, and those with Heddle's mark on former
 * integration bridges; interfaces of the host in logical switches; ports that OVN marks as
 * connections to physical networks, also in the bridges of these networks; patch ports by which it
 * watches other hosts; ports for mirrors and EVPN; other_config:vlan-limit; queues that OVN marks
 * with external_ids:ovn_port, and their QoS rows; external_ids:ovn-installed of interfaces; limits
 * of connection tracking zones. It adds a missing row of table Datapath for the bridge's datapath
 * type. On a host that comes from OVN it also writes what {@link OvnHost} describes. Apart from the
 * rows of {@link SampleExport} and {@link PrefixTables}, it changes nothing else.
 *
 * @param edits changes, in this order
 * @param unsettled settings that Open vSwitch has not applied; a problem only if that lasts
 * @param outages those among them that affect the whole host
 * @param faults problems of the host, worded for operators
 * @param tunnels number of working tunnels
 * @param unused whether the host has a new tunnel port that the other hosts do not send to yet
 */
public record HostConfiguration(
    List<HostEdit> edits,
    List<String> unsettled,
    Set<String> outages,
    List<String> faults,
    int tunnels,
    boolean unused) {
  /** Key in external_ids that marks Heddle's own rows. */
  static final String MARK = "heddle";

  /**
   * Limit on packet-ins per second for the whole host. Above it, Open vSwitch queues packets per
   * port, serves the ports in turns and drops packets of the longest queues.
   */
  static final int PACKETS_PER_SECOND = 2_000;

  static final int PACKETS_AT_ONCE = 1_000;

  /** Packet-ins that may wait for a connection. The default of 100 overflows in one TCP burst. */
  static final int PACKETS_WAITING = 512;

  /**
   * Protocols of a bridge that Heddle creates: 1.3 for Heddle, 1.0 and 1.5 for command-line tools.
   */
  static final Set<String> PROTOCOLS = Set.of("OpenFlow10", "OpenFlow13", "OpenFlow15");

  static final String REQUIRED_PROTOCOL = "OpenFlow13";

  private static final String SERVICE = "service";

  /** The number of VLAN tags that Open vSwitch looks behind; by default one, 0 for no limit. */
  private static final String VLAN_LIMIT = "vlan-limit";

  private static final Set<String> ALL_TAGS = Set.of("0", "2");

  /**
   * Address of a controller for a host's bridge.
   *
   * @param address IP address without brackets
   */
  public record ControllerAddress(boolean tls, String address, int port) {
    /** Target as OVSDB writes it: "tcp:192.0.2.1:6653", "ssl:[2001:db8::1]:6653". */
    public String target() {
      return (tls ? "ssl:" : "tcp:") + SocketAddresses.inBrackets(address) + ":" + port;
    }
  }

  /**
   * Compares the host with what the store requires of its chassis.
   *
   * @param targets controller targets of all members, at least one
   */
  static HostConfiguration of(
      Row chassis,
      JoinRequest request,
      HostState host,
      Snapshot snapshot,
      Collection<String> targets) {
    return new HostComparison(host).configure(chassis, request, snapshot, targets);
  }

  /** The same without what depends on VMs, which {@link PortSettings} computes. */
  static HostConfiguration ofInfrastructure(
      Row chassis,
      JoinRequest request,
      HostState host,
      Snapshot snapshot,
      Collection<String> targets) {
    var root = host.root();
    if (root.isEmpty() || request.bridge().isEmpty()) {
      return new HostConfiguration(List.of(), List.of(), Set.of(), List.of(), 0, false);
    }
    var name = request.bridge().get();
    var bridge = host.bridge(name);
    if (bridge.isEmpty()) {
      return new HostConfiguration(
          List.of(create(root.get(), name, chassis, request)),
          List.of(),
          Set.of(),
          List.of(),
          0,
          false);
    }
    var edits = new ArrayList<HostEdit>();
    var unsettled = new ArrayList<String>();
    var faults = new ArrayList<String>();
    bridge(bridge.get(), request).ifPresent(edits::add);
    DatapathCapabilities.edit(root.get(), bridge.get()).ifPresent(edits::add);
    if (!ALL_TAGS.contains(root.get().otherConfig().getOrDefault(VLAN_LIMIT, ""))) {
      edits.add(new HostEdit.SetSetting(root.get().uuid(), VLAN_LIMIT, "0"));
    }
    edits.addAll(PrefixTables.edits(host, root.get(), bridge.get()));
    controllers(bridge.get(), host, targets, edits, faults);
    edits.addAll(OvnHost.edits(chassis, host, bridge.get(), snapshot));
    formerBridges(bridge.get(), host, edits);
    if (bridge.get().datapathId().isEmpty()) {
      unsettled.add(
          "Open vSwitch does not run bridge "
              + HostText.quote(name)
              + "; see its log, and whether it has the datapath type "
              + HostText.quote(bridge.get().datapathType()));
    }
    var mesh = TunnelMesh.of(chassis, request, host, bridge.get(), snapshot);
    edits.addAll(mesh.edits());
    var shared = SharedPorts.compare(chassis, request, host, bridge.get(), snapshot);
    edits.addAll(shared.edits());
    var patches = ProviderPatches.of(chassis, request, host, bridge.get(), snapshot);
    edits.addAll(patches.edits());
    faults.addAll(patches.faults());
    edits.addAll(GatewayWatch.edits(chassis, host, bridge.get(), snapshot));
    unsettled.addAll(mesh.unsettled());
    unsettled.addAll(shared.unsettled());
    var outages = Set.copyOf(unsettled);
    edits.addAll(VtepPort.edits(chassis, host, bridge.get(), snapshot, unsettled));
    return new HostConfiguration(
        List.copyOf(edits),
        List.copyOf(unsettled),
        outages,
        List.copyOf(faults),
        mesh.working() + shared.working(),
        shared.unused());
  }

  /** Returns this configuration with further edits and problems, none of the whole host. */
  HostConfiguration and(
      List<HostEdit> moreEdits, Collection<String> moreUnsettled, Collection<String> moreFaults) {
    return new HostConfiguration(
        joined(edits, moreEdits),
        joined(unsettled, moreUnsettled),
        outages,
        joined(faults, moreFaults),
        tunnels,
        unused);
  }

  private static <T> List<T> joined(List<T> first, Collection<T> second) {
    return second.isEmpty() ? first : Stream.concat(first.stream(), second.stream()).toList();
  }

  /** Whether nothing is left to do that packets depend on. */
  public boolean isComplete() {
    return !unused && edits.stream().noneMatch(HostEdit::affectsSwitch);
  }

  private static HostEdit create(OpenVSwitch root, String name, Row chassis, JoinRequest request) {
    var columns =
        RowValues.of()
            .with("fail_mode", "secure")
            .with("protocols", PROTOCOLS)
            .with("datapath_type", request.datapathType().orElse(""))
            .with(
                "other_config",
                Map.of("disable-in-band", "true", "datapath-id", datapathId(chassis, name)));
    return new HostEdit.CreateBridge(root.uuid(), name, columns);
  }

  /**
   * Datapath ID derived from the chassis, so that it stays the same if the bridge is created again.
   * Open vSwitch's own choice changes with the bridge's ports, and each change closes the OpenFlow
   * connection.
   */
  private static String datapathId(Row chassis, String bridge) {
    var hash =
        Sha256.create().digest((chassis.name() + "\n" + bridge).getBytes(StandardCharsets.UTF_8));
    return String.format("%016x", ByteBuffer.wrap(hash).getLong() | 1);
  }

  private static Optional<HostEdit> bridge(Bridge bridge, JoinRequest request) {
    var columns = RowValues.of();
    if (!bridge.failMode().equals("secure")) {
      columns = columns.with("fail_mode", "secure");
    }
    // An empty column allows all protocols.
    if (!bridge.protocols().isEmpty() && !bridge.protocols().contains(REQUIRED_PROTOCOL)) {
      var protocols = new HashSet<>(bridge.protocols());
      protocols.add(REQUIRED_PROTOCOL);
      columns = columns.with("protocols", protocols);
    }
    if (request.datapathType().filter(type -> !type.equals(bridge.datapathType())).isPresent()) {
      columns = columns.with("datapath_type", request.datapathType().get());
    }
    var config = new HashMap<>(bridge.otherConfig());
    config.put("disable-in-band", "true");
    bridge.datapathId().ifPresent(id -> config.putIfAbsent("datapath-id", id));
    if (!config.equals(bridge.otherConfig())) {
      columns = columns.with("other_config", config);
    }
    return columns.columns().isEmpty()
        ? Optional.empty()
        : Optional.of(new HostEdit.SetBridge(bridge.uuid(), columns));
  }

  /**
   * Controllers have the type service. Open vSwitch deletes all flows when a bridge gets its first
   * controller of the other type, as at the end of a reload, or loses its last one. An existing
   * controller changes its type at the next start of ovs-vswitchd.
   */
  private static void controllers(
      Bridge bridge,
      HostState host,
      Collection<String> targets,
      List<HostEdit> edits,
      List<String> faults) {
    var all = host.controllersOf(bridge);
    var own = all.stream().filter(c -> isOwn(c, targets)).toList();
    var left = new ArrayList<>(own);
    var missing = new ArrayList<String>();
    for (var target : new TreeSet<>(targets)) {
      var there = left.stream().filter(c -> c.target().equals(target)).findFirst();
      there.ifPresentOrElse(left::remove, () -> missing.add(target));
      there.flatMap(c -> repaired(c, target)).ifPresent(edits::add);
    }
    for (var target : missing) {
      if (left.isEmpty()) {
        var columns = controller(target, Map.of(MARK, "controller"));
        edits.add(new HostEdit.AddController(bridge.uuid(), columns));
      } else {
        repaired(left.remove(0), target).ifPresent(edits::add);
      }
    }
    left.stream()
        .map(c -> new HostEdit.RemoveController(bridge.uuid(), c.uuid()))
        .forEach(edits::add);
    all.stream()
        .filter(c -> !own.contains(c) && drives(c.target()))
        .map(
            c ->
                "bridge "
                    + HostText.quote(bridge.name())
                    + " has another controller too, "
                    + HostText.quote(c.target())
                    + "; remove it unless it leaves Heddle's flows alone")
        .forEach(faults::add);
  }

  private static boolean isOwn(Controller controller, Collection<String> targets) {
    return controller.externalIds().containsKey(MARK)
        || (drives(controller.target())
            && targets.stream().anyMatch(t -> port(t).equals(port(controller.target()))));
  }

  private static String port(String target) {
    return target.substring(target.lastIndexOf(':') + 1);
  }

  /** Whether the target is a remote controller. Tools on the host use passive and local targets. */
  private static boolean drives(String target) {
    return target.startsWith("tcp:") || target.startsWith("ssl:");
  }

  private static RowValues controller(String target, Map<String, String> marks) {
    return Reconnection.columns(target)
        .with("controller_rate_limit", (long) PACKETS_PER_SECOND)
        .with("controller_burst_limit", (long) PACKETS_AT_ONCE)
        .with("controller_queue_size", (long) PACKETS_WAITING)
        .with("external_ids", marks)
        .with("type", SERVICE);
  }

  private static Optional<HostEdit> repaired(Controller controller, String target) {
    var marks = new HashMap<>(controller.externalIds());
    marks.put(MARK, "controller");
    boolean right =
        controller.target().equals(target)
            && controller.type().equals(SERVICE)
            && controller.externalIds().equals(marks)
            && Reconnection.of(target).isIn(controller.maxBackoff(), controller.inactivityProbe())
            && controller.rateLimit().equals(OptionalInt.of(PACKETS_PER_SECOND))
            && controller.burstLimit().equals(OptionalInt.of(PACKETS_AT_ONCE))
            && controller.queueSize().equals(OptionalInt.of(PACKETS_WAITING));
    return right
        ? Optional.empty()
        : Optional.of(new HostEdit.SetController(controller.uuid(), controller(target, marks)));
  }

  /** Removes Heddle's rows from former integration bridges. */
  private static void formerBridges(Bridge current, HostState host, List<HostEdit> edits) {
    for (var bridge : host.bridges().values()) {
      if (!bridge.uuid().equals(current.uuid())) {
        host.infrastructureOf(bridge).stream()
            .filter(port -> port.externalIds().containsKey(MARK))
            .map(port -> new HostEdit.RemovePort(bridge.uuid(), port.uuid()))
            .forEach(edits::add);
        host.controllersOf(bridge).stream()
            .filter(controller -> controller.externalIds().containsKey(MARK))
            .map(controller -> new HostEdit.RemoveController(bridge.uuid(), controller.uuid()))
            .forEach(edits::add);
      }
    }
  }
}
