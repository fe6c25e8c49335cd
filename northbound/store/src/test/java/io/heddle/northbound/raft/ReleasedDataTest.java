package io.heddle.northbound.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.TextFormat;
import io.heddle.model.schema.Schema;
import io.heddle.model.state.Snapshot;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Opens data folders written by released versions. For each format version there is {@code
 * released/N.zip}, a store with rows of all kinds that was killed, and {@code released/N.txt}, its
 * rows as that version listed them.
 */
class ReleasedDataTest {
  /** Rows that describe the running cluster, not the network. */
  private static final Set<String> OF_THE_CLUSTER =
      Set.of("ClusterVersion", "Division", "Member", "Chassis");

  @TempDir Path data;

  @ParameterizedTest
  @ValueSource(ints = {5, 6, 7, 8, 9})
  void storeOfAReleaseOpensCompletely(int version) throws Exception {
    unpack(resource(version + ".zip"));
    try (var store = RaftStore.open(PatientSettings.alone(data));
        var expected = resource(version + ".txt")) {
      assertEquals(
          new String(expected.readAllBytes(), StandardCharsets.UTF_8), listing(store.snapshot()));
    }
  }

  /** One line for each row. */
  private static String listing(Snapshot snapshot) {
    return Schema.rows().kinds().stream()
        .filter(kind -> !OF_THE_CLUSTER.contains(kind.name()))
        .flatMap(kind -> snapshot.rows(kind).values().stream())
        .map(
            row ->
                "%s %s %s%n"
                    .formatted(
                        row.kind().name(),
                        row.uuid(),
                        TextFormat.printer().emittingSingleLine(true).printToString(row.value())))
        .sorted()
        .collect(Collectors.joining());
  }

  private static InputStream resource(String name) {
    return ReleasedDataTest.class.getResourceAsStream("/released/" + name);
  }

  private void unpack(InputStream archive) throws IOException {
    try (var files = new ZipInputStream(archive)) {
      for (var entry = files.getNextEntry(); entry != null; entry = files.getNextEntry()) {
        var target = data.resolve(entry.getName());
        Files.createDirectories(target.getParent());
        Files.copy(files, target);
      }
    }
  }
}
