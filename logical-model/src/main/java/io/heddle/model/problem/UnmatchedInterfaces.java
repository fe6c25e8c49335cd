package io.heddle.model.problem;

import io.heddle.model.net.Quoted;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Change;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.Chassis;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.PortBinding;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Reports interfaces whose {@code external_ids:iface-id} is not the name of a logical switch port,
 * and which therefore have no network. The class follows the commits and checks only changed rows.
 * Not thread-safe.
 */
public final class UnmatchedInterfaces {
  /**
   * Maximum number of interfaces reported one by one for each chassis; a last problem contains the
   * number of others.
   */
  static final int REPORTED_PER_CHASSIS = 10;

  private static final String DIFFERENCE =
      " differs from it only in letter case or surrounding white space";

  private final Map<UUID, PortBinding> unmatched = new HashMap<>();

  /** Unmatched bindings by chassis and interface. */
  private final Map<UUID, SortedMap<String, UUID>> byChassis = new HashMap<>();

  private final Map<UUID, List<Problem>> problems = new HashMap<>();

  /**
   * Names of all ports by their normalised spelling; filled when the first interface is unmatched.
   */
  private final Map<String, SortedSet<String>> ports = new HashMap<>();

  private boolean spelled;

  /**
   * Processes the changes up to a snapshot.
   *
   * @param changes all differences between the previous snapshot and this one, over any number of
   *     commits
   * @return the current problems; empty if they have not changed
   */
  public Optional<List<Problem>> follow(Snapshot after, Collection<Change> changes) {
    var chassis = new HashSet<UUID>();
    var renamed = new HashSet<String>();
    for (var change : changes) {
      var type = change.kind().type();
      if (type == PortBinding.class) {
        check(after, change.uuid(), chassis);
      } else if (type == LogicalSwitchPort.class && change.changesName()) {
        names(change).forEach(renamed::add);
      } else if (type == Chassis.class && change.changesName()) {
        chassis.add(change.uuid());
      }
    }
    for (var name : renamed) {
      after
          .index(PortBinding.class, "logical_port", name)
          .forEach(binding -> check(after, binding, chassis));
    }
    spell(after, renamed, chassis);
    boolean changed = false;
    for (var one : chassis) {
      changed |= report(after, one);
    }
    return changed
        ? Optional.of(problems.values().stream().flatMap(List::stream).toList())
        : Optional.empty();
  }

  private static Stream<String> names(Change change) {
    return change.sides().map(Row::name);
  }

  private static boolean exists(Snapshot snapshot, String port) {
    return !snapshot.index(LogicalSwitchPort.class, "name", port).isEmpty();
  }

  /** Checks one binding, and adds its chassis to the set if the result changed. */
  private void check(Snapshot snapshot, UUID uuid, Set<UUID> chassis) {
    var now =
        snapshot
            .get(PortBinding.class, uuid)
            .filter(binding -> !exists(snapshot, binding.getLogicalPort()));
    var before =
        Optional.ofNullable(
            now.isPresent() ? unmatched.put(uuid, now.get()) : unmatched.remove(uuid));
    if (before.equals(now)) {
      return;
    }
    before.ifPresent(
        binding -> {
          var holder = UUID.fromString(binding.getChassis());
          byChassis.get(holder).remove(binding.getInterface(), uuid);
          chassis.add(holder);
        });
    now.ifPresent(
        binding -> {
          var holder = UUID.fromString(binding.getChassis());
          byChassis.computeIfAbsent(holder, c -> new TreeMap<>()).put(binding.getInterface(), uuid);
          chassis.add(holder);
        });
  }

  /**
   * Updates the spellings, and adds each chassis with a reported name that is similar to an added
   * or removed port.
   */
  private void spell(Snapshot snapshot, Set<String> renamed, Set<UUID> chassis) {
    if (!spelled) {
      spelled = !unmatched.isEmpty();
      if (spelled) {
        snapshot.rows(LogicalSwitchPort.class).values().forEach(port -> add(port.name()));
      }
      return;
    }
    var spellings = new HashSet<String>();
    for (var name : renamed) {
      spellings.add(spelling(name));
      if (exists(snapshot, name)) {
        add(name);
      } else {
        ports.computeIfPresent(
            spelling(name), (s, names) -> names.remove(name) && names.isEmpty() ? null : names);
      }
    }
    if (!spellings.isEmpty()) {
      byChassis.forEach(
          (one, interfaces) -> {
            if (interfaces.values().stream()
                .limit(REPORTED_PER_CHASSIS)
                .map(binding -> unmatched.get(binding).getLogicalPort())
                .anyMatch(port -> spellings.contains(spelling(port)))) {
              chassis.add(one);
            }
          });
    }
  }

  private void add(String port) {
    ports.computeIfAbsent(spelling(port), s -> new TreeSet<>()).add(port);
  }

  private static String spelling(String name) {
    return name.strip().toLowerCase(Locale.ROOT);
  }

  /** Updates the problems of a chassis, and returns whether they changed. */
  private boolean report(Snapshot snapshot, UUID chassis) {
    var interfaces = byChassis.getOrDefault(chassis, new TreeMap<>());
    if (interfaces.isEmpty()) {
      byChassis.remove(chassis);
      return problems.remove(chassis) != null;
    }
    var name = snapshot.get(Chassis.class, chassis).map(Chassis::getName).orElse("");
    var found = new ArrayList<Problem>();
    interfaces.values().stream()
        .limit(REPORTED_PER_CHASSIS)
        .map(binding -> new Problem("Chassis", name, message(unmatched.get(binding))))
        .forEach(found::add);
    int more = interfaces.size() - REPORTED_PER_CHASSIS;
    if (more > 0) {
      found.add(
          new Problem(
              "Chassis",
              name,
              more
                  + " more interfaces have an iface-id that matches no logical port; correct them,"
                  + " too"));
    }
    return !found.equals(problems.put(chassis, found));
  }

  private String message(PortBinding binding) {
    var similar = ports.get(spelling(binding.getLogicalPort()));
    return "interface "
        + Quoted.of(binding.getInterface())
        + " has external_ids:iface-id "
        + Quoted.of(binding.getLogicalPort())
        + ", but there is no logical port of that name"
        + (similar == null ? "" : "; port " + Quoted.of(similar.first()) + DIFFERENCE)
        + "; create the port or correct the iface-id";
  }
}
