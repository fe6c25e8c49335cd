package io.heddle.ovsdb.host;

import io.heddle.model.gateway.GatewayChoice;
import io.heddle.model.migration.KeptZones;
import io.heddle.model.schema.DerivedIndexes;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.SwitchPorts;
import io.heddle.model.state.Change;
import io.heddle.model.state.Snapshot;
import io.heddle.ovsdb.host.HostRows.Bridge;
import io.heddle.ovsdb.host.HostRows.Datapath;
import io.heddle.ovsdb.wire.RowValues;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.PortBinding;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Limits on the connections in a host's connection tracking zones, from {@code ct-zone-limit} of
 * ports, switches and routers (ovn-nb(5)). They are rows of the host's table CT_Zone. Heddle marks
 * the rows whose limit it has set, and changes no other column.
 */
final class ZoneLimits {
  private static final String OPTION = "ct-zone-limit";
  private static final long HIGHEST = 0xffff_ffffL;

  private final Snapshot snapshot;

  /** By zone; 0 stands for no limit, whatever the datapath's default is. */
  private final Map<Long, Long> limits = new TreeMap<>();

  private final List<HostEdit> edits = new ArrayList<>();
  private final Set<String> faults = new TreeSet<>();

  private ZoneLimits(Snapshot snapshot) {
    this.snapshot = snapshot;
  }

  /**
   * The limits that some rows require.
   *
   * @param limits by zone
   * @param faults invalid options, worded for operators
   */
  record Wanted(Map<Long, Long> limits, Set<String> faults) {
    static final Wanted NONE = new Wanted(Map.of(), Set.of());
  }

  /** Returns the limits of the port of a binding, and of the containers behind it. */
  static Wanted wanted(PortBinding binding, Snapshot snapshot) {
    var found = new ZoneLimits(snapshot);
    found
        .ports("name", binding.getLogicalPort())
        .forEach(port -> found.add(port, binding.getCtZone()));
    KeptRows.containers(binding, snapshot).forEach(found::add);
    return new Wanted(found.limits, found.faults);
  }

  /** Compares the host's zones with the limits of its ports and with those of routers. */
  static ZoneLimits of(
      List<Wanted> ofPorts, Row chassis, HostState host, Bridge bridge, Snapshot snapshot) {
    var all = new ZoneLimits(snapshot);
    for (var wanted : ofPorts) {
      all.limits.putAll(wanted.limits());
      all.faults.addAll(wanted.faults());
    }
    all.ports(DerivedIndexes.ROUTER_ZONES, "").forEach(port -> all.add(port, port.getRouterZone()));
    all.addRouters(chassis);
    host.datapath(DatapathCapabilities.type(bridge)).ifPresent(row -> all.compare(row, host));
    return all;
  }

  /** Whether a change affects the limits of routers or their ports, which any host may have. */
  static boolean concernsAllHosts(Change change, Snapshot after) {
    if (change.kind().type() == LogicalSwitch.class) {
      return changesSwitch(change)
          && SwitchPorts.ofType(change.uuid().toString(), "router", after).stream()
              .anyMatch(
                  after.index(LogicalSwitchPort.class, DerivedIndexes.ROUTER_ZONES, "")::contains);
    }
    return changesInputs(change);
  }

  /** Whether a change affects the limits of all ports of a switch. */
  static boolean changesSwitch(Change change) {
    return change.kind().type() == LogicalSwitch.class && changesInputs(change);
  }

  private static boolean changesInputs(Change change) {
    return !change
        .before()
        .map(ZoneLimits::inputs)
        .orElse(List.of())
        .equals(change.after().map(ZoneLimits::inputs).orElse(List.of()));
  }

  private static List<Object> inputs(Row row) {
    if (row.value() instanceof LogicalSwitch one && one.containsOtherConfig(OPTION)) {
      return List.of(one.getOtherConfigOrThrow(OPTION), one.getName());
    } else if (row.value() instanceof LogicalRouter one && one.containsOptions(OPTION)) {
      return List.of(one.getOptionsMap(), zones(one), one.getName());
    }
    return row.value() instanceof LogicalSwitchPort one && one.getRouterZone() != 0
        ? List.of(one.getOptionsMap(), one.getRouterZone(), one.getLogicalSwitch(), one.getName())
        : List.of();
  }

  List<HostEdit> edits() {
    return edits;
  }

  /** Worded for operators. */
  Set<String> faults() {
    return faults;
  }

  private Stream<LogicalSwitchPort> ports(String index, String value) {
    return snapshot.values(LogicalSwitchPort.class, index, value);
  }

  private void add(LogicalSwitchPort port, long zone) {
    if (zone != 0) {
      limit(port.getOptionsMap(), "port", port.getName())
          .or(
              () ->
                  snapshot
                      .get(LogicalSwitch.class, UUID.fromString(port.getLogicalSwitch()))
                      .flatMap(in -> limit(in.getOtherConfigMap(), "switch", in.getName())))
          .ifPresent(limit -> limits.put(zone, limit));
    }
  }

  /** Distributed routers may track connections on any host. */
  private void addRouters(Row chassis) {
    for (var uuid : snapshot.index(LogicalRouter.class, DerivedIndexes.ZONE_LIMITS, "")) {
      var router = snapshot.get(LogicalRouter.class, uuid).orElseThrow();
      if (GatewayChoice.ofRouter(uuid, snapshot).stream().allMatch(chassis.name()::equals)) {
        limit(router.getOptionsMap(), "router", router.getName())
            .ifPresent(
                limit ->
                    Stream.concat(zones(router).stream(), kept(chassis, uuid))
                        .forEach(zone -> limits.merge(zone, limit, Math::min)));
      }
    }
  }

  private Stream<Long> kept(Row chassis, UUID router) {
    return Stream.of(KeptZones.TRANSLATIONS, KeptZones.DESTINATIONS)
        .flatMap(use -> KeptZones.of(chassis.uuid(), router, use, snapshot).stream())
        .map(Long::valueOf);
  }

  private static List<Long> zones(LogicalRouter router) {
    var own = Stream.of(router.getNatZone(), router.getReplyZone()).filter(zone -> zone != 0);
    var requested =
        Stream.of(router.getOptionsOrDefault("snat-ct-zone", "").strip())
            .filter(text -> text.matches("\\d{1,5}"))
            .map(Integer::valueOf)
            .filter(zone -> zone <= 0xffff);
    return Stream.concat(own, requested).map(Long::valueOf).toList();
  }

  private Optional<Long> limit(Map<String, String> options, String kind, String name) {
    var text = Optional.ofNullable(options.get(OPTION)).map(String::strip);
    var limit =
        text.filter(t -> t.matches("\\d{1,10}")).map(Long::valueOf).filter(n -> n <= HIGHEST);
    if (text.isPresent() && limit.isEmpty()) {
      faults.add(
          "%s of %s %s is no number from 0 to %d, so it has no effect; set one"
              .formatted(OPTION, kind, HostText.quote(name), HIGHEST));
    }
    return limit;
  }

  private void compare(Datapath datapath, HostState host) {
    if (!datapath.limitsZones()) {
      if (limits.values().stream().anyMatch(limit -> limit != 0)) {
        faults.add(OPTION + " has no effect here; update Open vSwitch to 3.3 or later");
      }
      return;
    }
    var missing = new TreeMap<>(limits);
    new TreeMap<>(datapath.zones())
        .forEach(
            (zone, uuid) -> {
              var limit = Optional.ofNullable(missing.remove(Long.valueOf(zone)));
              host.zones()
                  .get(UUID.fromString(uuid))
                  .forEach(row -> compare(datapath, Long.parseLong(zone), row, limit));
            });
    missing.forEach(
        (zone, limit) ->
            edits.add(new HostEdit.AddZone(datapath.uuid(), zone, columns(limit, Map.of()))));
  }

  private void compare(Datapath datapath, long zone, HostRows.Zone row, Optional<Long> limit) {
    var others = new HashMap<>(row.externalIds());
    boolean marked = others.remove(HostConfiguration.MARK) != null;
    if (limit.isPresent()) {
      if (!marked || !row.limit().equals(OptionalLong.of(limit.get()))) {
        edits.add(new HostEdit.SetZone(row.uuid(), columns(limit.get(), others)));
      }
    } else if (marked && others.isEmpty() && !row.hasTimeouts()) {
      edits.add(new HostEdit.RemoveZone(datapath.uuid(), zone));
    } else if (marked) {
      var without = RowValues.of().with("limit", Set.of()).with("external_ids", others);
      edits.add(new HostEdit.SetZone(row.uuid(), without));
    }
  }

  private static RowValues columns(long limit, Map<String, String> others) {
    var marks = new HashMap<>(others);
    marks.put(HostConfiguration.MARK, "limit");
    return RowValues.of().with("limit", limit).with("external_ids", marks);
  }
}
