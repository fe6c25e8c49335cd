package io.heddle.northbound.resource;

import com.google.protobuf.Message;
import io.heddle.model.net.Address;
import io.heddle.model.net.SimilarNames;
import io.heddle.model.schema.DerivedIndexes;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.Schema;
import io.heddle.model.schema.SelectedRows;
import io.heddle.model.state.Snapshot;
import io.heddle.northbound.command.CommandFailure;
import io.heddle.v1.LoadBalancer;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Nat;
import io.heddle.v1.UnchangedRows;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Reads rows by their classes, and records what a change depends on. */
record Rows(Snapshot snapshot, Set<UnchangedRows> read) {
  private static final Comparator<Row> BY_NAME =
      Comparator.comparing(Row::name).thenComparing(Row::uuid);

  Rows(Snapshot snapshot) {
    this(snapshot, new LinkedHashSet<>());
  }

  /** The same rows, for reads that other clients may change meanwhile. */
  Rows unrecorded() {
    return new Rows(snapshot);
  }

  /** Not recorded. */
  <T extends Message> List<Stored<T>> all(Class<T> type) {
    return sorted(type, snapshot.rows(type).values());
  }

  /** Returns the rows with this value. The field is written as for {@link UnchangedRows}. */
  <T extends Message> List<Stored<T>> where(Class<T> type, String field, String value) {
    var selection = selection(type, field, value).build();
    read.add(selection);
    return sorted(type, SelectedRows.of(selection, snapshot).orElseThrow());
  }

  /** Records that no other port of a switch may get an address meanwhile. */
  void reserve(String logicalSwitch, Address address) {
    read.add(
        selection(LogicalSwitchPort.class, "logical_switch", logicalSwitch)
            .setAddress(address.toString())
            .build());
  }

  /** The same for the addresses of routers and services. */
  void reserve(Address address) {
    Stream.of(LogicalRouterPort.class, Nat.class, LoadBalancer.class)
        .forEach(type -> where(type, DerivedIndexes.ADDRESS, address.toString()));
  }

  <T extends Message> List<Stored<T>> marked(Class<T> type, Mark mark, String name) {
    return where(type, "external_ids:" + mark.key(), name);
  }

  /** Returns the main row of a thing that the user names, or refuses the name. */
  <T extends Message> Stored<T> named(Class<T> type, Mark mark, String name) {
    var found = marked(type, mark, name);
    if (found.size() > 1) {
      throw CommandFailure.refused(
          "%d rows of kind %s have external_ids:%s=%s; remove that key from the copies"
              .formatted(found.size(), type.getSimpleName(), mark.key(), name));
    }
    return found.stream().findFirst().orElseThrow(() -> absent(type, mark, name));
  }

  /**
   * Returns a row that was created together with a thing, and that another client may have deleted.
   */
  <T extends Message> Stored<T> part(Class<T> type, Mark mark, String name) {
    return marked(type, mark, name).stream()
        .findFirst()
        .orElseThrow(
            () ->
                CommandFailure.refused(
                    "%s %s has lost its %s; heddlectl history shows the commit to roll back"
                        .formatted(mark, name, type.getSimpleName())));
  }

  CommandFailure absent(Class<? extends Message> type, Mark mark, String name) {
    var column = Schema.rows().kind(type).column("name");
    var names = all(type).stream().map(one -> column.text(one.row())).distinct().toList();
    return CommandFailure.refused(
        "there is no "
            + mark
            + " "
            + name
            + (names.contains(name)
                ? ": the "
                    + type.getSimpleName()
                    + " of that name was created in another way, so use heddlectl apply or delete"
                : SimilarNames.hint(name, names)));
  }

  /** Refuses a name that a row of this kind has. */
  void checkUnused(Class<? extends Message> type, String name) {
    if (!where(type, "name", name).isEmpty()) {
      throw CommandFailure.refused(
          "the " + type.getSimpleName() + " " + name + " exists already; choose another name");
    }
  }

  private static UnchangedRows.Builder selection(Class<?> type, String field, String value) {
    return UnchangedRows.newBuilder().setKind(type.getSimpleName()).setField(field).setValue(value);
  }

  private static <T extends Message> List<Stored<T>> sorted(Class<T> type, Collection<Row> rows) {
    return rows.stream()
        .sorted(BY_NAME)
        .map(row -> new Stored<>(row.uuid().toString(), row.as(type)))
        .toList();
  }
}
