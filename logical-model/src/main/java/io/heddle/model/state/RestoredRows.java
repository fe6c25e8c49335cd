package io.heddle.model.state;

import com.google.protobuf.Message;
import io.heddle.model.allocation.NumberAllocation;
import io.heddle.model.schema.Column;
import io.heddle.model.schema.DerivedIndexes;
import io.heddle.model.schema.IndexKey;
import io.heddle.model.schema.Kind;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.RowIdentity;
import io.heddle.model.schema.Schema;
import io.heddle.v1.Chassis;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.SbConnection;
import io.heddle.v1.SbGlobal;
import io.heddle.v1.SbSsl;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The rows after a restore: the {@link Configuration} of the backup, with the facts of the running
 * cluster. Old facts would send packets to former hosts and MAC addresses. Only a new cluster takes
 * them, because its hosts still have the flows that follow from them.
 */
final class RestoredRows {
  /** Observed kinds that clients of the southbound database write. No host reports them again. */
  private static final Set<Class<?>> OF_CLIENTS =
      Set.of(SbGlobal.class, SbConnection.class, SbSsl.class);

  private static final Kind CHASSIS = Schema.rows().kind(Chassis.class);

  private final Snapshot saved;
  private final Snapshot running;
  private final long revision;
  private final boolean newCluster;
  private final Map<RowIdentity, Row> rows = new LinkedHashMap<>();

  /** The unique keys and the allocated numbers of these rows. */
  private final Set<Object> taken = new HashSet<>();

  /** The rows to which present facts may refer. Two clusters may give a UUID to different rows. */
  private final Set<RowIdentity> staying = new HashSet<>();

  /** The rows to which facts of the backup may refer. */
  private final Set<RowIdentity> returning = new HashSet<>();

  private RestoredRows(Snapshot saved, Snapshot running, long revision) {
    this.saved = saved;
    this.running = running;
    this.revision = revision;
    this.newCluster =
        running.rows(CHASSIS).isEmpty()
            || (running.rows(LogicalSwitch.class).isEmpty()
                && running.history.newest() == running.history.completeAfter());
  }

  /** Returns the snapshot. A row whose number another one has taken has none in it. */
  static Snapshot of(Snapshot saved, Snapshot running, long revision) {
    return new RestoredRows(saved, running, revision).merge();
  }

  private Snapshot merge() {
    var facts = new ArrayList<Kind>();
    for (var kind : Schema.rows().kinds()) {
      if (kind.options().getOfTheCluster()) {
        sorted(running, kind).forEach(row -> add(with(row, row.value())));
      } else if (kind.equals(CHASSIS)) {
        addHosts();
      } else if (kind.observed() && !OF_CLIENTS.contains(kind.type())) {
        facts.add(kind);
      } else {
        sorted(saved, kind).forEach(this::addConfiguration);
      }
    }
    facts.sort(Comparator.comparing(RestoredRows::refersToFacts));
    for (var kind : facts) {
      addFacts(running, kind, staying);
      if (newCluster || !kind.references().isEmpty()) {
        addFacts(saved, kind, returning);
      }
    }
    return SnapshotFile.assemble(revision, rows.values(), cursors(), running.receipts);
  }

  private void addConfiguration(Row old) {
    var present =
        running
            .row(old.kind(), old.uuid())
            .filter(row -> !newCluster || row.name().equals(old.name()));
    present.ifPresent(row -> staying.add(place(row)));
    if (newCluster || old.kind().observed()) {
      returning.add(place(old));
      // A capture has ended with the cluster that ran it.
      add(
          old.value() instanceof LogicalSwitchPort port && port.hasCapture()
              ? with(old, port.toBuilder().clearCapture().build())
              : old);
    } else {
      var value =
          present.map(row -> FactFields.kept(old, row)).orElseGet(() -> FactFields.cleared(old));
      // A row that stays as it is keeps its version, so clients see no change.
      add(
          present
              .filter(row -> row.created() == old.created() && row.value().equals(value))
              .orElseGet(() -> with(old, value)));
    }
  }

  /** Hosts are matched by name, and keep their UUIDs and keys, which all their flows depend on. */
  private void addHosts() {
    for (var host : sorted(running, CHASSIS)) {
      var value = host.as(Chassis.class).toBuilder();
      for (var uuid : saved.named(CHASSIS, host.name())) {
        var old = saved.get(Chassis.class, uuid).orElseThrow();
        value
            .setTarget(old.getTarget())
            .clearExternalIds()
            .putAllExternalIds(old.getExternalIdsMap());
      }
      add(value.build().equals(host.value()) ? host : with(host, value.build()));
      staying.add(place(host));
    }
    sorted(saved, CHASSIS).stream()
        .filter(old -> running.named(CHASSIS, old.name()).isEmpty())
        .forEach(this::addAbsentHost);
  }

  /** Clients add remote chassis and those with a target. Other hosts join by themselves. */
  private void addAbsentHost(Row old) {
    var chassis = old.as(Chassis.class);
    boolean withFacts =
        newCluster
            || Boolean.parseBoolean(chassis.getOtherConfigOrDefault(DerivedIndexes.REMOTE, ""));
    if (!withFacts && chassis.getTarget().isEmpty()) {
      return;
    }
    var row = withFacts ? old : with(old, FactFields.cleared(old));
    if (rows.containsKey(place(old))) {
      var name = "restored " + revision + "/" + old.uuid();
      add(
          new Row(
              UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8)),
              row.value(),
              revision,
              revision));
    } else {
      add(row);
      if (withFacts) {
        returning.add(place(old));
      }
    }
  }

  /** Adds the facts that refer only to the known rows, and conflict with no earlier fact. */
  private void addFacts(Snapshot from, Kind kind, Set<RowIdentity> known) {
    for (var row : sorted(from, kind)) {
      if (references(row).allMatch(known::contains)
          && !rows.containsKey(place(row))
          && keys(row).noneMatch(taken::contains)) {
        keys(row).forEach(taken::add);
        known.add(place(row));
        add(row);
      }
    }
  }

  private void add(Row row) {
    var added = row;
    for (var column : row.kind().allocated()) {
      var pool = NumberAllocation.pool(row.kind(), column.allocated().orElseThrow(), row.value());
      if (!column.isDefault(row.value()) && !taken.add(List.of(pool, column.value(row.value())))) {
        added = with(row, added.value().toBuilder().clearField(column.field()).build());
      }
    }
    rows.put(place(row), added);
  }

  /** The present cursors continue, so that the numbers of deleted rows are not reused at once. */
  private Map<String, Integer> cursors() {
    var cursors = new TreeMap<String, Integer>();
    for (var from : newCluster ? List.of(running, saved) : List.of(saved, running)) {
      from.pools.forEach((name, pool) -> cursors.put(name, pool.last()));
    }
    var scopes =
        rows.keySet().stream().map(place -> place.uuid().toString()).collect(Collectors.toSet());
    cursors
        .keySet()
        .removeIf(
            name -> name.contains("/") && !scopes.contains(name.substring(name.indexOf('/') + 1)));
    return cursors;
  }

  private Row with(Row row, Message value) {
    return new Row(row.uuid(), value, row.created(), revision);
  }

  private static Stream<IndexKey> keys(Row row) {
    return row.kind().uniqueIndexes().stream().flatMap(index -> index.keys(row.value()).stream());
  }

  private static Stream<RowIdentity> references(Row row) {
    return row.kind().references().stream()
        .flatMap(
            column ->
                column.texts(row.value()).stream()
                    .map(uuid -> new RowIdentity(target(column), UUID.fromString(uuid))));
  }

  private static boolean refersToFacts(Kind kind) {
    return kind.references().stream().anyMatch(column -> target(column).observed());
  }

  private static Kind target(Column reference) {
    return Schema.rows().kind(reference.references().orElseThrow()).orElseThrow();
  }

  /** All members must resolve conflicts in the same order. */
  private static List<Row> sorted(Snapshot from, Kind kind) {
    return from.rows(kind).values().stream().sorted(Comparator.comparing(Row::uuid)).toList();
  }

  private static RowIdentity place(Row row) {
    return new RowIdentity(row.kind(), row.uuid());
  }
}
