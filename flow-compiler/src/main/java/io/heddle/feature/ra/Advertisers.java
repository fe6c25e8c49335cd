package io.heddle.feature.ra;

import io.heddle.model.gateway.PhysicalNetworks;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Change;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Store;
import io.heddle.v1.Chassis;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * The router ports that advertise themselves, by switch. Commits keep this index up to date, so
 * that answers to packets need no search. A commit only costs time for changes around router ports.
 */
public final class Advertisers implements AutoCloseable {
  /**
   * A router port that advertises itself.
   *
   * @param name the name of the router port
   * @param datapath the key of the switch
   */
  public record Advertiser(
      String name, UUID logicalSwitch, int datapath, RouterAdvertisement advertisement) {
    /** Whether both are the same router to hosts, whatever else they advertise. */
    boolean sameRouter(Advertiser other) {
      return logicalSwitch.equals(other.logicalSwitch)
          && advertisement.mac() == other.advertisement.mac();
    }
  }

  private static final Comparator<Row> FIRST =
      Comparator.comparingLong(Row::created).thenComparing(Row::uuid);

  private final Store.Subscription subscription;

  private final Map<String, Advertiser> byName = new LinkedHashMap<>();
  private final Map<Integer, Map<String, Advertiser>> byDatapath = new HashMap<>();
  private Snapshot snapshot;

  /** The names since the last {@link #takeChanges}; empty before the first call. */
  private Optional<Set<String>> changed = Optional.empty();

  public Advertisers(Store store) {
    synchronized (this) {
      this.subscription = store.valid().subscribe(this::committed);
      begin(subscription.from());
    }
  }

  /** The router ports that advertise themselves in the switch with this key. */
  public synchronized List<Advertiser> in(int datapath) {
    return List.copyOf(byDatapath.getOrDefault(datapath, Map.of()).values());
  }

  /** Those of them that a chassis speaks for in the physical network of the switch. */
  synchronized List<Advertiser> in(int datapath, int chassisKey) {
    return in(datapath).stream().filter(one -> isAt(chassisKey, one)).toList();
  }

  private boolean isAt(int chassisKey, Advertiser advertiser) {
    var logicalSwitch = advertiser.logicalSwitch().toString();
    return PhysicalNetworks.gateways(advertiser.name(), logicalSwitch, snapshot).stream()
        .flatMap(chassis -> snapshot.get(Chassis.class, chassis).stream())
        .anyMatch(chassis -> chassis.getChassisKey() == chassisKey);
  }

  public synchronized Collection<Advertiser> all() {
    return List.copyOf(byName.values());
  }

  /** The ports that may have changed since the last call, or all at first; for one caller. */
  synchronized Map<String, Optional<Advertiser>> takeChanges() {
    var changes = new LinkedHashMap<String, Optional<Advertiser>>();
    changed
        .orElse(byName.keySet())
        .forEach(name -> changes.put(name, Optional.ofNullable(byName.get(name))));
    changed = Optional.of(new HashSet<>());
    return changes;
  }

  /** Whether there are no advertisers, and no changes to take. */
  synchronized boolean areIdle() {
    return byName.isEmpty() && changed.stream().allMatch(Set::isEmpty);
  }

  private void begin(Snapshot from) {
    snapshot = from;
    from.rows(LogicalRouterPort.class).values().forEach(row -> update(from, name(row)));
  }

  private synchronized void committed(Snapshot after, List<Change> changes) {
    snapshot = after;
    var names = new HashSet<String>();
    for (var change : changes) {
      var type = change.kind().type();
      if (type == LogicalSwitchPort.class) {
        change.before().flatMap(Advertisers::routerPort).ifPresent(names::add);
        change.after().flatMap(Advertisers::routerPort).ifPresent(names::add);
      } else if (type == LogicalRouterPort.class) {
        change.sides().map(Advertisers::name).forEach(names::add);
      } else if (type == LogicalRouter.class) {
        after
            .index(LogicalRouterPort.class, "logical_router", change.uuid().toString())
            .forEach(
                uuid ->
                    after
                        .row(LogicalRouterPort.class, uuid)
                        .map(Advertisers::name)
                        .ifPresent(names::add));
      }
    }
    names.forEach(name -> update(after, name));
    changed.ifPresent(all -> all.addAll(names));
  }

  private static String name(Row routerPort) {
    return routerPort.as(LogicalRouterPort.class).getName();
  }

  private static Optional<String> routerPort(Row switchPort) {
    var port = switchPort.as(LogicalSwitchPort.class);
    if (!port.getType().equals("router") || (port.hasEnabled() && !port.getEnabled())) {
      return Optional.empty();
    }
    return Optional.of(port.getOptionsOrDefault("router-port", "")).filter(n -> !n.isEmpty());
  }

  private void update(Snapshot snapshot, String name) {
    var before = Optional.ofNullable(byName.remove(name));
    before.ifPresent(
        old ->
            byDatapath.computeIfPresent(
                old.datapath(),
                (key, ports) -> {
                  ports.remove(name);
                  return ports.isEmpty() ? null : ports;
                }));
    advertiser(snapshot, name)
        .ifPresent(
            now -> {
              byName.put(name, now);
              byDatapath.computeIfAbsent(now.datapath(), k -> new LinkedHashMap<>()).put(name, now);
            });
  }

  private Optional<Advertiser> advertiser(Snapshot snapshot, String name) {
    return snapshot
        .byName(LogicalRouterPort.class, name)
        .filter(port -> !port.hasEnabled() || port.getEnabled())
        .filter(port -> port.getPeer().isEmpty() && enabled(snapshot, port.getLogicalRouter()))
        .flatMap(port -> RouterAdvertisement.of(port, (field, why) -> {}))
        .flatMap(
            advertisement ->
                switchOf(snapshot, name).map(to -> advertiser(snapshot, name, to, advertisement)));
  }

  private static boolean enabled(Snapshot snapshot, String router) {
    return snapshot
        .get(LogicalRouter.class, UUID.fromString(router))
        .filter(row -> !row.hasEnabled() || row.getEnabled())
        .isPresent();
  }

  private static Advertiser advertiser(
      Snapshot snapshot, String name, UUID to, RouterAdvertisement advertisement) {
    var row = snapshot.get(LogicalSwitch.class, to).orElseThrow();
    return new Advertiser(name, to, row.getTunnelKey(), advertisement);
  }

  /** The switch of the oldest port that leads to the router port. */
  private Optional<UUID> switchOf(Snapshot snapshot, String name) {
    return snapshot.addresses.switchPorts(name).stream()
        .flatMap(uuid -> snapshot.row(LogicalSwitchPort.class, uuid).stream())
        .filter(row -> routerPort(row).isPresent())
        .min(FIRST)
        .map(row -> UUID.fromString(row.as(LogicalSwitchPort.class).getLogicalSwitch()));
  }

  @Override
  public void close() {
    subscription.close();
  }
}
