package io.heddle.northbound.resource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import com.google.protobuf.MapEntry;
import com.google.protobuf.Message;
import io.heddle.model.FirstRows;
import io.heddle.model.apply.StateMachine;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.Schema;
import io.heddle.model.state.Outcome;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Edit;
import io.heddle.northbound.failure.CommandFailure;
import io.heddle.northbound.rowfile.ResourceFile;
import io.heddle.northbound.rowfile.RowFile;
import io.heddle.northbound.view.RowJson;
import io.heddle.v1.Chassis;
import io.heddle.v1.DhcpOptions;
import io.heddle.v1.Dns;
import io.heddle.v1.Resource;
import io.heddle.v1.ResourceChange;
import io.heddle.v1.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/** The real state machine with one host, and short ways to declare files and to edit rows. */
final class TestCluster {
  private final List<Transaction> log = new ArrayList<>();
  private Snapshot rows = FirstRows.NEW_STORE;
  private boolean force;

  TestCluster() {
    var host =
        Chassis.newBuilder().setName("hv1").putOtherConfig("ovn-bridge-mappings", "public:br-ex");
    commit(Edit.observation(Edit.put(host.build())));
    log.clear();
  }

  /** The commits after the cluster's setup. */
  List<Transaction> log() {
    return log;
  }

  Snapshot rows() {
    return rows;
  }

  /** Does not check guards. */
  void commit(Transaction transaction) {
    var result = StateMachine.preview(rows, transaction);
    assertInstanceOf(Outcome.Committed.class, result.outcome(), () -> result.outcome().toString());
    rows = result.snapshot();
    log.add(transaction);
  }

  /** Gives all later changes --force. */
  TestCluster forcing() {
    force = true;
    return this;
  }

  ResourceCommit plan(String file) {
    return ResourceCommit.of(change(file), rows, UUID::randomUUID);
  }

  ResourceChange change(String file) {
    try {
      return ResourceFile.parse("f.yaml", file, ResourceFile.Options.NONE).toBuilder()
          .setForce(force)
          .build();
    } catch (RowFile.MalformedException e) {
      throw CommandFailure.invalid(e.getMessage());
    }
  }

  /** Returns the notes. */
  String declare(String file) {
    var commit = plan(file);
    commit(commit.transaction());
    assertUnchanged(file);
    return String.join("\n", commit.result().getNotesList());
  }

  /** Commits resources as a single command does, whatever their owner. */
  void byHand(String file) {
    var change = change(file).toBuilder().setTakeOver(true).build();
    commit(ResourceCommit.of(change, rows, UUID::randomUUID).transaction());
  }

  void assertUnchanged(String file) {
    assertEquals(List.of(), plan(file).transaction().getOperationsList(), file);
  }

  List<Resource> export() {
    return Resources.list(Resource.getDefaultInstance(), rows);
  }

  String exportedFile() {
    return export().stream().map(one -> RowJson.of(one) + "\n").collect(Collectors.joining());
  }

  <T extends Message> T named(Class<T> type, String name) {
    return rows.byName(type, name).orElseThrow();
  }

  <T extends Message> List<T> all(Class<T> type) {
    return rows.values(type).toList();
  }

  /** Changes a row as another client would. */
  <T extends Message> void edit(Class<T> type, Row row, UnaryOperator<T> change) {
    commit(Edit.transaction(Edit.put(row.uuid(), change.apply(row.as(type)))));
  }

  /** The rows as texts without UUIDs, keys, released addresses and the MAC addresses of routers. */
  List<String> portable(Predicate<Row> selected) {
    return rows.allRows().values().stream()
        .flatMap(ofKind -> ofKind.values().stream())
        .filter(row -> !row.kind().observed() && selected.test(row))
        .map(this::portable)
        .sorted()
        .toList();
  }

  String portable(Row row) {
    var fields = new TreeMap<String, Object>();
    for (var column : row.kind().columns()) {
      if (column.isDefault(row.value())
          || Edits.isDerived(row.kind(), column)
          || column.name().equals("mac")) {
        continue;
      }
      var values = new TreeSet<String>();
      for (var element :
          column.field().isRepeated()
              ? column.elements(row.value())
              : List.of(column.value(row.value()))) {
        values.add(
            column
                .references()
                .map(kind -> name(kind, element.toString()))
                .orElseGet(
                    () ->
                        element instanceof MapEntry<?, ?> entry
                            ? entry.getKey() + "=" + entry.getValue()
                            : element.toString()));
      }
      values.removeIf(value -> value.matches("server_(id|mac)=..:.*|heddle-released-.*"));
      fields.put(column.name(), values);
    }
    return row.kind() + " " + fields;
  }

  private String name(String kind, String uuid) {
    var row = rows.row(Schema.rows().kind(kind).orElseThrow(), UUID.fromString(uuid)).orElseThrow();
    return row.value() instanceof DhcpOptions options
        ? options.getCidr()
        : row.value() instanceof Dns names
            ? new TreeMap<>(names.getExternalIdsMap()).toString()
            : row.name();
  }
}
