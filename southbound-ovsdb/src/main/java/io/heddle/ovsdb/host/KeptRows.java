package io.heddle.ovsdb.host;

import com.google.protobuf.Message;
import io.heddle.model.host.Moves;
import io.heddle.model.migration.HostController;
import io.heddle.model.migration.KeptZones;
import io.heddle.model.migration.Migrations;
import io.heddle.model.net.TunnelType;
import io.heddle.model.schema.ModelLimits;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Edit;
import io.heddle.ovsdb.host.HostRows.Bridge;
import io.heddle.ovsdb.host.HostRows.Interface;
import io.heddle.ovsdb.host.HostRows.Port;
import io.heddle.v1.KeptNumbers;
import io.heddle.v1.KeptZone;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Migration;
import io.heddle.v1.Operation;
import io.heddle.v1.PortBinding;
import io.heddle.v1.Transaction;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The rows with the numbers that OVN chose on a host: those of its tunnel ports, and its connection
 * tracking zones. OVN's flows use them until Heddle's replace these, so they must not change.
 */
public final class KeptRows {
  /** Beginning of the keys in which ovn-controller stores its zones, in the bridge's row. */
  static final String ZONE = "ct-zone-";

  /** Routers and containers have higher zones on all hosts. OVN counts from 1. */
  private static final int LAST_ZONE = 24_575;

  private final String chassis;
  private final Bridge bridge;
  private final Snapshot snapshot;
  private final List<Operation> operations = new ArrayList<>();
  private final Set<Integer> taken = new HashSet<>();

  private KeptRows(Row chassis, Bridge bridge, Snapshot snapshot) {
    this.chassis = chassis.uuid().toString();
    this.bridge = bridge;
    this.snapshot = snapshot;
  }

  /** Whether Heddle has taken the chassis over from OVN. */
  public static boolean exist(Row chassis, Snapshot snapshot) {
    return !snapshot.index(KeptNumbers.class, "chassis", chassis.uuid().toString()).isEmpty();
  }

  /**
   * Returns the changes by which Heddle becomes the controller of a host. They are one transaction,
   * so that no port is without a binding or has another zone for a moment.
   */
  static Observation takeOver(Row chassis, HostState host, Bridge bridge, Snapshot snapshot) {
    var rows = new KeptRows(chassis, bridge, snapshot);
    rows.operations.addAll(deletions(chassis, snapshot));
    var numbers = KeptNumbers.newBuilder().setChassis(rows.chassis);
    rows.operations.add(Edit.put(numbers.putAllTunnelPorts(tunnelPorts(host, bridge)).build()));
    var bindings = rows.bind(host);
    rows.keepRouters(Migrations.of(snapshot).orElseThrow());
    bindings.forEach(rows::keepContainers);
    return with(
        Migrations.assign(snapshot, chassis.name(), HostController.HEDDLE), rows.operations);
  }

  /** Returns the changes that give a host to another controller. */
  public static Observation assign(Row chassis, HostController controller, Snapshot snapshot) {
    return with(
        Migrations.assign(snapshot, chassis.name(), controller),
        controller.isHeddle() ? List.of() : deletions(chassis, snapshot));
  }

  /** Follows tunnels that are removed, or that get other numbers when Open vSwitch starts. */
  static List<Operation> updates(Row chassis, HostState host, Bridge bridge, Snapshot snapshot) {
    var operations = new ArrayList<Operation>();
    for (var uuid : snapshot.index(KeptNumbers.class, "chassis", chassis.uuid().toString())) {
      var stored = snapshot.get(KeptNumbers.class, uuid).orElseThrow();
      var observed = stored.toBuilder().clearTunnelPorts();
      observed.putAllTunnelPorts(tunnelPorts(host, bridge));
      if (!observed.build().equals(stored)) {
        operations.add(Edit.put(uuid, observed.build()));
      }
    }
    return operations;
  }

  /** Whether OVN has created the tunnel. Heddle requests the numbers of its own. */
  static boolean isOfOvn(Interface tunnel) {
    return tunnel.type().equals(TunnelType.GENEVE.toString()) && tunnel.ofportRequest().isEmpty();
  }

  /** Returns the containers behind the port of a binding, with their zones on its chassis. */
  static Map<LogicalSwitchPort, Integer> containers(PortBinding binding, Snapshot snapshot) {
    var zones = new HashMap<LogicalSwitchPort, Integer>();
    var chassis = UUID.fromString(binding.getChassis());
    for (var uuid :
        snapshot.index(LogicalSwitchPort.class, "parent_name", binding.getLogicalPort())) {
      var port = snapshot.get(LogicalSwitchPort.class, uuid).orElseThrow();
      zones.put(
          port,
          KeptZones.of(chassis, uuid, KeptZones.CONTAINER, snapshot)
              .orElse(port.getContainerZone()));
    }
    return zones;
  }

  /** Zones that exceed the limit are left out; they come last. */
  private static Observation with(Transaction first, List<Operation> more) {
    return new Observation(
        first.getPreconditionsList(),
        Stream.concat(first.getOperationsList().stream(), more.stream())
            .limit(ModelLimits.OPERATIONS_PER_TRANSACTION)
            .toList(),
        List.of());
  }

  private static List<Operation> deletions(Row chassis, Snapshot snapshot) {
    return Stream.<Class<? extends Message>>of(KeptNumbers.class, KeptZone.class)
        .flatMap(
            type ->
                snapshot.index(type, "chassis", chassis.uuid().toString()).stream()
                    .map(uuid -> Edit.delete(type, uuid)))
        .toList();
  }

  private static Map<String, Integer> tunnelPorts(HostState host, Bridge bridge) {
    var ports = new TreeMap<String, Integer>();
    for (Port port : host.infrastructureOf(bridge)) {
      TunnelMesh.remote(host, port)
          .ifPresent(
              remote -> {
                var row = host.interfacesOf(port).get(0);
                if (isOfOvn(row) && row.ofport().isPresent()) {
                  ports.putIfAbsent(remote, row.ofport().getAsInt());
                }
              });
    }
    return ports;
  }

  /** Takes the zone of a key, unless another key has it. */
  private Optional<Integer> take(String user) {
    return Optional.ofNullable(bridge.externalIds().get(ZONE + user))
        .filter(text -> text.matches("[1-9]\\d{0,4}"))
        .map(Integer::valueOf)
        .filter(zone -> zone <= LAST_ZONE && taken.add(zone));
  }

  /** Replaces the bindings that came from OVN's database. Those with a zone keep their age. */
  private List<PortBinding> bind(HostState host) {
    var former = new ArrayList<>(snapshot.index(PortBinding.class, "chassis", chassis));
    var byPort = new HashMap<String, UUID>();
    former.forEach(uuid -> byPort.put(binding(uuid).getLogicalPort(), uuid));
    var observer = new Bindings(UUID.fromString(chassis), Moves.withoutMemory());
    var bindings = new ArrayList<PortBinding>();
    var puts = new ArrayList<Operation>();
    var kept = new HashSet<UUID>();
    for (var name : new TreeSet<>(host.index().interfaceNames().keySet().toJavaList())) {
      var row = host.interfaceOf(bridge, name);
      var before = row.map(claim -> byPort.get(claim.logicalPort()));
      var known = before.map(this::binding).orElse(PortBinding.getDefaultInstance());
      var wanted = row.flatMap(claim -> observer.wanted(claim, known));
      if (wanted.isPresent() && bindings.size() < Observation.BINDINGS_PER_HOST) {
        var zone = take(wanted.get().getLogicalPort());
        var binding = wanted.get().toBuilder().setCtZone(zone.orElse(0)).build();
        bindings.add(binding);
        boolean stays = zone.isPresent() && before.isPresent() && kept.add(before.get());
        puts.add(stays ? Edit.put(before.get(), binding) : Edit.put(binding));
      }
    }
    former.removeAll(kept);
    former.forEach(uuid -> operations.add(Edit.delete(PortBinding.class, uuid)));
    operations.addAll(puts);
    return bindings;
  }

  private PortBinding binding(UUID uuid) {
    return snapshot.get(PortBinding.class, uuid).orElseThrow();
  }

  private void keepContainers(PortBinding parent) {
    for (var uuid :
        snapshot.index(LogicalSwitchPort.class, "parent_name", parent.getLogicalPort())) {
      var name = snapshot.get(LogicalSwitchPort.class, uuid).orElseThrow().getName();
      take(name).ifPresent(zone -> keep(uuid, KeptZones.CONTAINER, zone));
    }
  }

  /** Newer versions of OVN name zones by the router, older ones by its datapath. */
  private void keepRouters(Migration migration) {
    var datapaths = new HashMap<String, String>();
    migration
        .getRouterDatapathsMap()
        .forEach((datapath, router) -> datapaths.put(router, datapath));
    for (var row : snapshot.rows(LogicalRouter.class).values()) {
      var router = row.as(LogicalRouter.class);
      var datapath = datapaths.getOrDefault(row.uuid().toString(), "");
      var name =
          bridge.externalIds().containsKey(ZONE + datapath + "_dnat") ? datapath : row.name();
      boolean common = migration.getCommonZone() && !router.containsOptions("chassis");
      if (!router.containsOptions("snat-ct-zone")) {
        take(name + (common ? "_dnat" : "_snat"))
            .ifPresent(zone -> keep(row.uuid(), KeptZones.TRANSLATIONS, zone));
      }
      if (!common) {
        take(name + "_dnat").ifPresent(zone -> keep(row.uuid(), KeptZones.DESTINATIONS, zone));
      }
    }
  }

  private void keep(UUID user, String use, int zone) {
    var row = KeptZone.newBuilder().setChassis(chassis).setUser(user.toString());
    operations.add(Edit.put(row.setUse(use).setZone(zone).build()));
  }
}
