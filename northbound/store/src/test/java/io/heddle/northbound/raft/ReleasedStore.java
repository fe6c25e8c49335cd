package io.heddle.northbound.raft;

import com.google.protobuf.TextFormat;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.Schema;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Edit;
import io.heddle.northbound.raft.settings.StoreSettings;
import io.heddle.v1.Transaction;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;

/**
 * Writes a store for {@link ReleasedDataTest} whose log has thousands of {@link OddCommits}, and
 * the rows that they have left. Run it with the classes of the release. Arguments: the archive of a
 * store with rows of all kinds, an empty directory, the output without its ending, and optionally
 * the number of texts.
 */
public final class ReleasedStore {
  private static final String CHECKPOINT = "raft/checkpoint";

  private ReleasedStore() {}

  public static void main(String[] arguments) throws IOException {
    var data = Path.of(arguments[1]);
    var texts =
        arguments.length > 3
            ? OddCommits.TEXTS.subList(0, Integer.parseInt(arguments[3]))
            : OddCommits.TEXTS;
    unpack(Path.of(arguments[0]), data);
    RaftStore.open(StoreSettings.alone(data)).close();
    var checkpoint = Files.readAllBytes(data.resolve(CHECKPOINT));
    try (var store = RaftStore.open(StoreSettings.alone(data))) {
      commit(store, texts);
      Files.writeString(Path.of(arguments[2] + ".txt"), outcomes(store.snapshot()));
    }
    // As after a kill, so that a start executes all these commits.
    Files.write(data.resolve(CHECKPOINT), checkpoint);
    pack(data, Path.of(arguments[2] + ".zip"));
  }

  /** Deletes the rows that would refuse the commits of clients. */
  static void admitClients(RaftStore store) {
    for (var name : List.of("Migration", "Guard")) {
      for (var kind : Schema.rows().kind(name).stream().toList()) {
        for (var uuid : store.snapshot().rows(kind).keySet()) {
          store.commit(Edit.observation(Edit.delete(kind.type(), uuid))).join();
        }
      }
    }
  }

  private static void commit(RaftStore store, List<String> texts) {
    admitClients(store);
    var rows = samples(store.snapshot());
    for (var row : rows) {
      for (var transaction : OddCommits.of(row, texts)) {
        if (changes(store, transaction)) {
          store.commit(Edit.observation(Edit.put(row.uuid(), row.value()))).join();
        }
      }
    }
    for (var row : rows) {
      if (changes(store, Edit.transaction(Edit.delete(row.kind().type(), row.uuid())))) {
        var rollback = Transaction.newBuilder().setRollback(store.snapshot().revision());
        store.commit(rollback.build()).join();
      }
    }
  }

  private static boolean changes(RaftStore store, Transaction transaction) {
    long before = store.snapshot().revision();
    store.commit(transaction).join();
    return store.snapshot().revision() > before;
  }

  /** One row of each kind. */
  private static List<Row> samples(Snapshot rows) {
    return Schema.rows().kinds().stream()
        .filter(kind -> !kind.name().equals("ClusterVersion"))
        .flatMap(
            kind -> rows.rows(kind).values().stream().max(Comparator.comparing(Row::uuid)).stream())
        .toList();
  }

  /** The revision and the rows. Another outcome of a commit shifts all later versions. */
  static String outcomes(Snapshot rows) {
    return Schema.rows().kinds().stream()
        .flatMap(kind -> rows.rows(kind).values().stream())
        .map(
            row ->
                "%06d %s %s %s\n"
                    .formatted(
                        row.version(),
                        row.kind().name(),
                        row.uuid(),
                        TextFormat.printer()
                            .emittingSingleLine(true)
                            .printToString(row.value())
                            .strip()))
        .sorted()
        .collect(Collectors.joining("", "", "revision " + rows.revision() + "\n"));
  }

  static void unpack(Path archive, Path data) throws IOException {
    try (var files = new ZipInputStream(Files.newInputStream(archive))) {
      for (var entry = files.getNextEntry(); entry != null; entry = files.getNextEntry()) {
        var target = data.resolve(entry.getName());
        Files.createDirectories(target.getParent());
        Files.copy(files, target);
      }
    }
  }

  static void pack(Path data, Path archive) throws IOException {
    try (var out = new ZipOutputStream(Files.newOutputStream(archive));
        var files = Files.walk(data)) {
      for (var file : files.filter(Files::isRegularFile).sorted().toList()) {
        out.putNextEntry(new ZipEntry(data.relativize(file).toString()));
        Files.copy(file, out);
      }
    }
  }
}
