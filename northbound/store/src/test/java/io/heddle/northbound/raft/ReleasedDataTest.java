package io.heddle.northbound.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;

import com.google.protobuf.TextFormat;
import io.heddle.model.SourceTree;
import io.heddle.model.Thorough;
import io.heddle.model.schema.Schema;
import io.heddle.model.state.Snapshot;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.stream.Collectors;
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
  @ValueSource(ints = {5, 6, 7, 8, 9, 10})
  void storeOfAReleaseOpensCompletely(int version) throws Exception {
    ReleasedStore.unpack(resource(version + ".zip"), data);
    try (var store = RaftStore.open(PatientSettings.alone(data))) {
      assertEquals(Files.readString(resource(version + ".txt")), listing(store.snapshot()));
    }
  }

  /** The logs are from {@link ReleasedStore}. Their releases have refused most of the commits. */
  @ParameterizedTest
  @ValueSource(strings = {"0.3.0-odd", "0.4.0-odd", "0.4.0-odd-format-8", "0.5.0-odd"})
  @Thorough
  void eachCommitKeepsTheOutcomeThatItsReleaseGaveIt(String name) throws Exception {
    ReleasedStore.unpack(resource(name + ".zip"), data);
    var expected = Files.readAllLines(resource(name + ".txt"));
    var checkpoint = data.resolve("raft/checkpoint");
    var early = Files.readAllBytes(checkpoint);
    try (var store = RaftStore.open(PatientSettings.alone(data))) {
      assertIterableEquals(expected, ReleasedStore.outcomes(store.snapshot()).lines().toList());
    }
    // As after a crash of this release, which has changed the folder.
    Files.write(checkpoint, early);
    assertIterableEquals(
        expected, ReleasedStore.outcomes(StoppedStore.read(data)).lines().toList());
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

  private static Path resource(String name) {
    return SourceTree.path("northbound/store/src/test/resources/released/" + name);
  }
}
