package io.heddle.feature.multicast;

import io.heddle.model.host.ProviderPort;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Change;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.BiConsumer;

/**
 * The switches that snoop and their VMs' ports, by the keys that packets carry. Commits keep this
 * index up to date, and cost nothing for other switches. For one thread at a time.
 */
final class SnoopedSwitches {
  /**
   * A switch that snoops.
   *
   * @param datapath its key
   * @param ports the ports of VMs, hosts, links and physical networks by their keys
   * @param local the keys of those that each host has for itself
   * @param links the keys of those that lead to other switches
   */
  record Snooped(
      UUID uuid,
      String name,
      int datapath,
      Snooping settings,
      Map<Integer, UUID> ports,
      Set<Integer> local,
      Set<Integer> links) {}

  private final Map<UUID, Snooped> switches = new HashMap<>();
  private final Map<Integer, UUID> byKey = new HashMap<>();

  void begin(Snapshot snapshot) {
    snapshot.rows(LogicalSwitch.class).keySet().forEach(uuid -> update(uuid, snapshot));
  }

  void follow(Snapshot after, List<Change> changes) {
    for (var change : changes) {
      if (change.kind().type() == LogicalSwitch.class) {
        update(change.uuid(), after);
      } else if (change.kind().type() == LogicalSwitchPort.class) {
        change.before().ifPresent(row -> inSwitch(row, (in, key) -> remove(in, key, row.uuid())));
      }
    }
    for (var change : changes) {
      if (change.kind().type() == LogicalSwitchPort.class) {
        change.after().ifPresent(this::add);
      }
    }
  }

  private void update(UUID uuid, Snapshot snapshot) {
    var before = Optional.ofNullable(switches.remove(uuid));
    before.ifPresent(old -> byKey.remove(old.datapath(), uuid));
    var now = snapshot.get(LogicalSwitch.class, uuid).filter(Snooping::snoops);
    now.ifPresent(
        row -> {
          var settings = Snooping.of(row, fault -> {});
          var ports = before.map(Snooped::ports).orElseGet(HashMap::new);
          var local = before.map(Snooped::local).orElseGet(HashSet::new);
          var links = before.map(Snooped::links).orElseGet(HashSet::new);
          var snooped =
              new Snooped(uuid, row.getName(), row.getTunnelKey(), settings, ports, local, links);
          switches.put(uuid, snooped);
          byKey.put(row.getTunnelKey(), uuid);
        });
    if (before.isEmpty() && now.isPresent()) {
      snapshot
          .streamRows(LogicalSwitchPort.class, "logical_switch", uuid.toString())
          .forEach(this::add);
    }
  }

  private void add(Row row) {
    var type = row.as(LogicalSwitchPort.class).getType();
    boolean local = type.equals("localport");
    boolean link = type.equals("switch");
    if (type.isEmpty()
        || type.equals("virtual")
        || type.equals(ProviderPort.LOCALNET)
        || local
        || link) {
      inSwitch(
          row,
          (in, key) -> {
            in.ports().put(key, row.uuid());
            if (local) {
              in.local().add(key);
            } else if (link) {
              in.links().add(key);
            }
          });
    }
  }

  private static void remove(Snooped in, int key, UUID port) {
    if (in.ports().remove(key, port)) {
      in.local().remove(key);
      in.links().remove(key);
    }
  }

  private void inSwitch(Row row, BiConsumer<Snooped, Integer> edit) {
    var port = row.as(LogicalSwitchPort.class);
    if (!switches.isEmpty()) {
      Optional.ofNullable(switches.get(UUID.fromString(port.getLogicalSwitch())))
          .ifPresent(snooped -> edit.accept(snooped, port.getTunnelKey()));
    }
  }

  Collection<Snooped> all() {
    return switches.values();
  }

  Optional<Snooped> get(UUID logicalSwitch) {
    return Optional.ofNullable(switches.get(logicalSwitch));
  }

  /** The switch with this key, if it snoops. */
  Optional<Snooped> withKey(long datapath) {
    return Optional.ofNullable(byKey.get((int) datapath)).flatMap(this::get);
  }
}
