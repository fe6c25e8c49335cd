package io.heddle.ovsdb.host;

import com.google.common.collect.Sets;
import io.heddle.model.host.Admission;
import io.heddle.model.host.ProviderPort;
import io.heddle.model.migration.Migrations;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Snapshot;
import io.heddle.ovsdb.host.HostRows.Bridge;
import io.heddle.ovsdb.host.HostRows.OpenVSwitch;
import io.heddle.ovsdb.host.HostRows.Port;
import io.heddle.ovsdb.wire.RowValues;
import io.heddle.v1.PortBinding;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.UUID;

/**
 * The rows by which a host passes between ovn-controller and Heddle.
 *
 * <p>ovn-controller does nothing without {@code external_ids:ovn-remote}, even after a restart of
 * the host. Heddle renames this key before it changes flows. Once the key is back, Heddle adds no
 * controller to the bridge.
 *
 * <p>Incus reads that key too. On request Heddle leaves it, and hides it behind an empty {@code
 * ovn-remote-CHASSIS}, which ovn-controller prefers since OVN 23.03.
 *
 * <p>The guard is a pair of patch ports that are marked like tunnels to an unknown chassis. A
 * working ovn-controller deletes them at once, which shows that it runs.
 */
public record OvnHost(HostState host, OpenVSwitch root, Bridge bridge) {
  /**
   * How long ovn-controller leaves Heddle's flows alone when it starts. Otherwise it replaces them
   * before it has all rows.
   */
  private static final Duration STARTING = Duration.ofSeconds(3);

  static final String GUARD = "guard";
  private static final List<String> GUARD_PORTS = List.of("heddle-guard", "heddle-guard-p");
  private static final String REMOTE = "ovn-remote";
  private static final String SAVED_REMOTE = "heddle-ovn-remote";
  private static final String KEEP_REMOTE = "heddle-keep-ovn-remote";
  private static final String WAIT = "ovn-ofctrl-wait-before-clear";

  /** Names a key that Heddle has added, and removes on the way back. */
  private static final String ADDED = "heddle-added";

  /** A key of the bridge that ovn-controller writes when the switch has its flows. */
  private static final String INSTALLED = "ovn-nb-cfg";

  /** Empty if the host has no integration bridge. */
  public static Optional<OvnHost> of(JoinRequest request, HostState host) {
    return request
        .bridge()
        .flatMap(host::bridge)
        .map(bridge -> new OvnHost(host, host.root().orElseThrow(), bridge));
  }

  /** Returns the edits of a host that Heddle serves. */
  static List<HostEdit> edits(Row chassis, HostState host, Bridge bridge, Snapshot snapshot) {
    return Migrations.of(snapshot).isPresent()
        ? List.of()
        : removals(host.marked(bridge, GUARD), bridge);
  }

  /** Whether ovn-controller can work there. */
  public boolean hasRemote() {
    return remote().isPresent();
  }

  /** The address that ovn-controller uses. */
  private Optional<String> remote() {
    var ids = root.externalIds();
    return ids.containsKey(chassisRemote())
        ? Optional.of(ids.get(chassisRemote())).filter(address -> !address.isEmpty())
        : Optional.ofNullable(ids.get(REMOTE));
  }

  private String chassisRemote() {
    return REMOTE + "-" + root.externalIds().getOrDefault("system-id", "");
  }

  /** Whether Heddle has begun to take the host over, and has not cleaned up since. */
  public boolean isMarked() {
    return root.externalIds().containsKey(SAVED_REMOTE);
  }

  /** The row of the guard's first port, if both exist. */
  public Optional<UUID> guard() {
    var ports = host.marked(bridge, GUARD);
    return ports.stream().findFirst().filter(port -> ports.size() == 2).map(Port::uuid);
  }

  /** How long ovn-controller waits there before it replaces flows. */
  public Duration starting() {
    return Optional.ofNullable(root.externalIds().get(WAIT))
        .filter(text -> text.matches("\\d{1,9}"))
        .map(Long::valueOf)
        .map(Duration::ofMillis)
        .orElse(STARTING);
  }

  /** Whether ovn-controller has reported that its flows are installed. It does if nb_cfg is set. */
  public boolean hasFlowsOfOvn() {
    return bridge.externalIds().containsKey(INSTALLED);
  }

  /** Returns the edits that remove Heddle's controllers; none if the bridge has none. */
  public List<HostEdit> disconnect() {
    return host.controllersOf(bridge).stream()
        .filter(row -> row.externalIds().containsKey(HostConfiguration.MARK))
        .<HostEdit>map(row -> new HostEdit.RemoveController(bridge.uuid(), row.uuid()))
        .toList();
  }

  public List<HostEdit> addGuard() {
    var edits = new ArrayList<>(removals(host.marked(bridge, GUARD), bridge));
    for (int i = 0; i < GUARD_PORTS.size(); i++) {
      var name = GUARD_PORTS.get(i);
      var marks = Map.of(HostConfiguration.MARK, GUARD, TunnelMesh.CHASSIS_MARK, name);
      var peer = Map.of("peer", GUARD_PORTS.get(1 - i));
      edits.add(
          new HostEdit.AddPort(
              bridge.uuid(),
              name,
              RowValues.of().with("external_ids", marks),
              RowValues.of().with("type", "patch").with("options", peer)));
    }
    if (!isMarked()) {
      var remote = remote().orElse("");
      edits.add(setKeys(Set.of(SAVED_REMOTE), Map.of(SAVED_REMOTE, remote)));
    }
    return edits;
  }

  /** Returns the edits after which ovn-controller cannot work there. */
  public List<HostEdit> removeRemote() {
    var values = new HashMap<>(Map.of(SAVED_REMOTE, remote().orElseThrow()));
    boolean keep = Boolean.parseBoolean(root.externalIds().get(KEEP_REMOTE));
    if (keep || root.externalIds().containsKey(chassisRemote())) {
      values.put(chassisRemote(), "");
    }
    if (!root.externalIds().containsKey(WAIT)) {
      values.putAll(Map.of(WAIT, String.valueOf(STARTING.toMillis()), ADDED, WAIT));
    }
    return List.of(
        setKeys(
            Sets.union(values.keySet(), keep ? Set.of() : Set.of(REMOTE)).immutableCopy(), values),
        new HostEdit.SetKeys("Bridge", bridge.uuid(), Set.of(INSTALLED), Map.of()));
  }

  /** See {@link KeptRows#takeOver}. */
  public Observation takeOver(Row chassis, Snapshot snapshot) {
    return KeptRows.takeOver(chassis, host, bridge, snapshot);
  }

  /** Returns the edits that give ovn-controller the zones of ports that are new to it. */
  public List<HostEdit> shareZones(Row chassis, Snapshot snapshot) {
    var wanted = new HashMap<String, String>();
    for (var binding :
        snapshot.values(PortBinding.class, "chassis", chassis.uuid().toString()).toList()) {
      wanted.put(KeptRows.ZONE + binding.getLogicalPort(), String.valueOf(binding.getCtZone()));
      KeptRows.containers(binding, snapshot)
          .forEach((port, zone) -> wanted.put(KeptRows.ZONE + port.getName(), zone.toString()));
    }
    wanted.values().removeIf("0"::equals);
    var used = Set.copyOf(wanted.values());
    var keys = new HashSet<>(wanted.keySet());
    bridge
        .externalIds()
        .forEach(
            (key, zone) -> {
              if (zone.equals(wanted.get(key))) {
                keys.remove(key);
              } else if (key.startsWith(KeptRows.ZONE) && used.contains(zone)) {
                keys.add(key);
              }
            });
    wanted.keySet().retainAll(keys);
    return keys.isEmpty()
        ? List.of()
        : List.of(new HostEdit.SetKeys("Bridge", bridge.uuid(), keys, wanted));
  }

  /** Whether Heddle has left rows there, besides managers. */
  public boolean hasTraces() {
    return isMarked() || !disconnect().isEmpty();
  }

  /**
   * Returns the edits that remove Heddle from the host. The last ones end its connections.
   *
   * @param managers the targets that lead to Heddle
   */
  public List<HostEdit> cleanUp(Collection<String> managers) {
    var edits = new ArrayList<>(disconnect());
    for (var one : host.bridges().values()) {
      host.infrastructureOf(one).forEach(port -> cleanUp(one, port, edits));
    }
    var keys = new HashSet<>(Set.of(SAVED_REMOTE, ADDED, Admission.STORE));
    if (WAIT.equals(root.externalIds().get(ADDED))) {
      keys.add(WAIT);
    }
    var saved = root.externalIds().getOrDefault(SAVED_REMOTE, "");
    boolean restore = !saved.isEmpty() && !hasRemote();
    if (restore) {
      keys.addAll(List.of(REMOTE, chassisRemote()));
    }
    edits.add(setKeys(keys, restore ? Map.of(REMOTE, saved) : Map.of()));
    host.managersOf(root).stream()
        .filter(
            row ->
                managers.contains(row.target())
                    || row.externalIds().containsKey(HostConfiguration.MARK))
        .forEach(row -> edits.add(new HostEdit.RemoveManagerRow(root.uuid(), row.uuid())));
    return edits;
  }

  /** Tunnels and the patches to physical networks stay, because ovn-controller uses them. */
  private void cleanUp(Bridge in, Port port, List<HostEdit> edits) {
    var marks = new HashMap<>(port.externalIds());
    if (marks.remove(HostConfiguration.MARK) != null) {
      edits.add(
          TunnelMesh.remote(host, port).isPresent()
              ? new HostEdit.MarkPort(port.uuid(), marks)
              : new HostEdit.RemovePort(in.uuid(), port.uuid()));
    } else if (ProviderPort.MARKS.stream().anyMatch(marks::containsKey)) {
      if (port.tag().isPresent()) {
        edits.add(new HostEdit.TagPort(port.uuid(), OptionalInt.empty(), Optional.empty()));
      }
      host.interfacesOf(port).stream()
          .filter(row -> !row.logicalPort().isEmpty())
          .forEach(
              row ->
                  edits.add(
                      new HostEdit.MarkInterface(row.uuid(), Set.of("iface-id"), Map.of(), 0)));
    }
  }

  private HostEdit setKeys(Set<String> keys, Map<String, String> values) {
    return new HostEdit.SetKeys("Open_vSwitch", root.uuid(), keys, values);
  }

  private static List<HostEdit> removals(List<Port> ports, Bridge bridge) {
    return ports.stream()
        .<HostEdit>map(port -> new HostEdit.RemovePort(bridge.uuid(), port.uuid()))
        .toList();
  }
}
