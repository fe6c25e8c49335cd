package io.heddle.it.neutral;

import com.google.protobuf.MapEntry;
import com.google.protobuf.Message;
import io.heddle.model.schema.Schema;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.NbGlobal;
import io.heddle.v1.Qos;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Collects the commands of a packet file that give the rows of a snapshot an option. */
final class RowEdits {
  /** Marks the rows without a name that options have created. */
  static final String MARK = "neutral";

  /** Values that some rows get while an option is on. */
  record Addition(Class<? extends Message> type, List<String> uuids, String values) {
    /** Returns the command for those of the rows that exist; empty if none does. */
    Optional<String> command(String verb, Snapshot rows) {
      var left = uuids.stream().filter(uuid -> rows.row(type, UUID.fromString(uuid)).isPresent());
      return left.reduce((one, other) -> one + "," + other)
          .map(names -> String.join(" ", verb, type.getSimpleName(), names, values));
    }
  }

  private final Snapshot snapshot;
  private final Set<String> refusing;
  private final List<String> creations = new ArrayList<>();
  private final List<Addition> additions = new ArrayList<>();

  /**
   * @param refusing the names of the ports whose ACLs may refuse a reply
   */
  RowEdits(Snapshot snapshot, Set<String> refusing) {
    this.snapshot = snapshot;
    this.refusing = refusing;
  }

  /** Commands for rows that have no effect alone, and stay when the option is off. */
  List<String> creations() {
    return creations;
  }

  List<Addition> additions() {
    return additions;
  }

  boolean acceptsReplies(LogicalSwitchPort port) {
    return !refusing.contains(port.getName());
  }

  /** Returns some rows by their UUID. */
  <T extends Message> Map<String, T> all(Class<T> type, Predicate<T> which) {
    var rows = new TreeMap<String, T>();
    snapshot.rows(type).forEach((uuid, row) -> rows.put(uuid.toString(), row.as(type)));
    rows.values().removeIf(which.negate());
    return rows;
  }

  void create(String row) {
    creations.add("row " + row);
  }

  /** Returns the UUID of a row, or else creates the row. */
  <T extends Message> Optional<String> one(Class<T> type, Predicate<T> which, String values) {
    var found = all(type, which).keySet().stream().findFirst();
    if (found.isEmpty()) {
      create(type.getSimpleName() + " " + values);
    }
    return found;
  }

  <T extends Message> void each(Class<T> type, Predicate<T> which, String values) {
    var uuids = List.copyOf(all(type, which).keySet());
    if (!uuids.isEmpty()) {
      additions.add(new Addition(type, uuids, values));
    }
  }

  /** Adds entries, each as KEY=VALUE, to a map of all rows that have none of these keys. */
  <T extends Message> void entries(Class<T> type, String map, String... entries) {
    entries(type, any -> true, map, entries);
  }

  private <T extends Message> void entries(
      Class<T> type, Predicate<T> which, String map, String... entries) {
    var column = Schema.rows().kind(type).column(map);
    var keys = Stream.of(entries).map(entry -> entry.substring(0, entry.indexOf('='))).toList();
    each(
        type,
        which.and(
            row ->
                column.elements(row).stream()
                    .noneMatch(entry -> keys.contains((String) ((MapEntry<?, ?>) entry).getKey()))),
        Stream.of(entries).map(entry -> map + "." + entry).collect(Collectors.joining(" ")));
  }

  void global(String... options) {
    one(NbGlobal.class, any -> true, "external_ids." + MARK + "=true");
    entries(NbGlobal.class, "options", options);
  }

  /** Adds entries to a rule for all frames of each switch. All other rules take precedence. */
  void qos(String map, String... entries) {
    var own = all(Qos.class, rule -> rule.containsExternalIds(MARK)).values();
    for (var uuid : all(LogicalSwitch.class, any -> true).keySet()) {
      if (own.stream().noneMatch(rule -> rule.getSwitchesList().contains(uuid))) {
        for (var direction : List.of("from-lport", "to-lport")) {
          create(
              "Qos switches=%s direction=%s priority=0 match=1 external_ids.%s=true"
                  .formatted(uuid, direction, MARK));
        }
      }
    }
    entries(Qos.class, rule -> rule.containsExternalIds(MARK), map, entries);
  }
}
