package io.heddle.ovsdb.host;

import io.heddle.model.gateway.GatewayChoice;
import io.heddle.model.host.HostSoftware;
import io.heddle.model.migration.KeptZones;
import io.heddle.model.schema.DerivedIndexes;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.SwitchPorts;
import io.heddle.model.state.Change;
import io.heddle.model.state.Snapshot;
import io.heddle.ovsdb.host.HostRows.Bridge;
import io.heddle.ovsdb.host.HostRows.Datapath;
import io.heddle.ovsdb.wire.RowValues;
import io.heddle.v1.KeptZone;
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
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Limits on the connections in a host's connection tracking zones, from {@code ct-zone-limit} of
 * ports, switches and routers (ovn-nb(5)). They are rows of the host's table CT_Zone. Heddle marks
 * the rows whose limit it has set, and changes no other column. Before Open vSwitch 3.3 that table
 * has no limits, and heddle-join takes them from a key of the datapath instead.
 *
 * <p>A VM's port without the option gets a share of the host's table. The datapath's own default is
 * of no use for that: it would also limit routers, and before 3.5 all zones of the userspace
 * datapath share it.
 */
final class ZoneLimits {
  private static final String OPTION = "ct-zone-limit";
  private static final long HIGHEST = 0xffff_ffffL;

  /** The key with ranges of zones and their limits, as in "1-31=65536,40=9". */
  private static final String KEY = "heddle-zone-limits";

  /** A port may have one of so many parts of the table. A connection has up to three entries. */
  private static final int SHARES = 4;

  /** The sizes of tables by default: of Linux with more than 4 GiB, and of lib/conntrack.c. */
  private static final long KERNEL_TABLE = 262_144;

  private static final long USERSPACE_TABLE = 3_000_000;

  private static final Set<String> GATEWAYS = Set.of("localnet", "l2gateway");

  private final Snapshot snapshot;

  /** By zone; 0 stands for no limit, whatever the datapath's default is. */
  private final Map<Long, Long> limits = new TreeMap<>();

  /** The zones of containers, and those of ports that stand for many machines. */
  private final Set<Long> containers = new TreeSet<>();

  private final Set<Long> gateways = new TreeSet<>();

  private final List<HostEdit> edits = new ArrayList<>();
  private final Set<String> faults = new TreeSet<>();

  private ZoneLimits(Snapshot snapshot) {
    this.snapshot = snapshot;
  }

  /**
   * The limits that some rows require.
   *
   * @param limits by zone
   * @param containers further zones that get the default
   * @param gateways zones that do not get it
   * @param faults invalid options, worded for operators
   */
  record Wanted(
      Map<Long, Long> limits, Set<Long> containers, Set<Long> gateways, Set<String> faults) {
    static final Wanted NONE = new Wanted(Map.of(), Set.of(), Set.of(), Set.of());
  }

  /** Returns the limits of the port of a binding, and of the containers behind it. */
  static Wanted wanted(PortBinding binding, Snapshot snapshot) {
    var found = new ZoneLimits(snapshot);
    found
        .ports("name", binding.getLogicalPort())
        .forEach(port -> found.add(port, binding.getCtZone()));
    KeptRows.containers(binding, snapshot).forEach(found::add);
    return new Wanted(found.limits, found.containers, found.gateways, found.faults);
  }

  /**
   * Compares the host's zones with the limits of its ports and with those of routers.
   *
   * @param zones those that get the default, unless they belong to gateways
   */
  static ZoneLimits of(
      List<Wanted> ofPorts,
      LongStream zones,
      Row chassis,
      HostState host,
      Bridge bridge,
      Snapshot snapshot) {
    var all = new ZoneLimits(snapshot);
    for (var wanted : ofPorts) {
      all.limits.putAll(wanted.limits());
      all.containers.addAll(wanted.containers());
      all.gateways.addAll(wanted.gateways());
      all.faults.addAll(wanted.faults());
    }
    all.ports(DerivedIndexes.ROUTER_ZONES, "").forEach(port -> all.add(port, port.getRouterZone()));
    all.addRouters(chassis);
    var type = DatapathCapabilities.type(bridge);
    boolean kernel = type.equals(DatapathCapabilities.KERNEL);
    boolean requested = all.limits.values().stream().anyMatch(limit -> limit != 0);
    var settings = host.root().orElseThrow().externalIds();
    host.datapath(type)
        .ifPresent(
            datapath -> {
              if (!datapath.hasDefaultLimit()) {
                all.addDefaults(zones, chassis, all.tableSize(settings, kernel));
              }
              if (!kernel) {
                // The userspace datapath would take 0 literally.
                all.limits.replaceAll((zone, limit) -> limit == 0 ? HIGHEST : limit);
              }
              if (datapath.limitsZones()) {
                all.compare(datapath, host);
              }
              all.compareKey(datapath, settings, requested);
            });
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
      if (!port.getParentName().isEmpty()) {
        containers.add(zone);
      } else if (GATEWAYS.contains(port.getType())) {
        gateways.add(zone);
      }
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

  private long tableSize(Map<String, String> settings, boolean kernel) {
    var text = settings.getOrDefault(HostSoftware.CONNTRACK_SIZE, "");
    if (text.matches("\\d{1,10}") && Long.parseLong(text) <= HIGHEST) {
      return Long.parseLong(text);
    } else if (!text.isEmpty()) {
      faults.add(
          "external_ids:%s is no number from 0 to %d, so it has no effect; set one"
              .formatted(HostSoftware.CONNTRACK_SIZE, HIGHEST));
    }
    return kernel ? KERNEL_TABLE : USERSPACE_TABLE;
  }

  /** Routers of a host that comes from OVN have their zones among those of ports. */
  private void addDefaults(LongStream zones, Row chassis, long tableSize) {
    snapshot
        .values(KeptZone.class, "chassis", chassis.uuid().toString())
        .filter(kept -> !kept.getUse().equals(KeptZones.CONTAINER))
        .forEach(kept -> gateways.add((long) kept.getZone()));
    if (tableSize >= SHARES) {
      Stream.concat(zones.boxed(), containers.stream())
          .filter(zone -> !gateways.contains(zone))
          .forEach(zone -> limits.putIfAbsent(zone, tableSize / SHARES));
    }
  }

  private void compareKey(Datapath datapath, Map<String, String> settings, boolean requested) {
    boolean read =
        !datapath.limitsZones()
            && settings.containsKey(HostSoftware.KEPT_FLOWS)
            && settings.containsKey(HostSoftware.CONNTRACK_SIZE);
    var text = read ? ranges() : "";
    if (!text.equals(datapath.externalIds().getOrDefault(KEY, ""))) {
      var values = text.isEmpty() ? Map.<String, String>of() : Map.of(KEY, text);
      edits.add(new HostEdit.SetKeys("Datapath", datapath.uuid(), Set.of(KEY), values));
    }
    if (!read && !datapath.limitsZones() && requested) {
      faults.add(
          OPTION
              + " has no effect here; update Open vSwitch to 3.3 or later, or run the current"
              + " heddle-flows.service");
    }
  }

  private String ranges() {
    var ranges = new ArrayList<String>();
    limits.forEach(
        (first, limit) -> {
          if (!limit.equals(limits.get(first - 1))) {
            long last = first;
            while (limit.equals(limits.get(last + 1))) {
              last++;
            }
            ranges.add(first + (last == first ? "" : "-" + last) + "=" + limit);
          }
        });
    return String.join(",", ranges);
  }

  private void compare(Datapath datapath, HostState host) {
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
