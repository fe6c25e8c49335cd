package io.heddle.northbound.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;

import com.google.protobuf.TextFormat;
import io.heddle.model.SourceTree;
import io.heddle.model.Thorough;
import io.heddle.model.cluster.FormatRaise;
import io.heddle.model.problem.LenientRows;
import io.heddle.model.schema.FormatVersion;
import io.heddle.model.schema.Schema;
import io.heddle.model.state.Difference;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.ClusterVersion;
import io.heddle.v1.LogicalSwitchPort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Opens data folders written by released versions. For each format version there is {@code
 * released/N.zip}, a store with rows of all kinds that was killed, and {@code released/N.txt}, its
 * rows as that version listed them. The replay must yield exactly these, and the raise to the
 * newest format must keep them.
 */
class ReleasedDataTest {
  /** Rows that describe the running cluster, not the network. */
  private static final Set<String> OF_THE_CLUSTER =
      Set.of("ClusterVersion", "Division", "Member", "Chassis");

  @TempDir Path data;

  @ParameterizedTest
  @ValueSource(ints = {5, 6, 7, 8, 9, 10, 11})
  void storeOfAReleaseOpensCompletely(int version) throws Exception {
    ReleasedStore.unpack(resource(version + ".zip"), data);
    var replayed = StoppedStore.read(data);
    assertEquals(version, FormatVersion.of(replayed));
    assertEquals(Files.readString(resource(version + ".txt")), listing(replayed));
    assertOpensRaised(replayed);
  }

  /** The logs are from {@link ReleasedStore}. Their releases have refused most of the commits. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "0.1.0-odd",
        "0.2.0-odd",
        "0.3.0-odd",
        "0.4.0-odd",
        "0.4.0-odd-format-8",
        "0.5.0-odd",
        "0.6.0-odd"
      })
  @Thorough
  void eachCommitKeepsTheOutcomeThatItsReleaseGaveIt(String name) throws Exception {
    ReleasedStore.unpack(resource(name + ".zip"), data);
    assertOpensRaised(replayedAsListed(data, name));
  }

  /** The folders are from {@link ReleasedCluster}. The member that missed commits starts last. */
  @ParameterizedTest
  @ValueSource(ints = {5, 6, 9, 10, 11})
  @Thorough
  void aStoppedClusterOpensWithAMajority(int version) throws Exception {
    ReleasedStore.unpack(resource(version + "-cluster.zip"), data);
    var replayed = replayedAsListed(data.resolve("m1"), version + "-cluster");
    try (var members = new TestCluster(data)) {
      members.open("m1", "m2");
      var raised = members.store("m1").fresh().join();
      assertEquals(
          Math.max(version, FormatVersion.OLDEST),
          FormatVersion.of(raised),
          "m3 may return with the last release");
      assertKept(replayed, raised);
      assertEquals(version < 8, LenientRows.in(raised));

      members.open("m3");
      assertEquals(
          raised.rows(LogicalSwitchPort.class),
          members.store("m3").snapshot().rows(LogicalSwitchPort.class));
      var newest = FormatRaise.to(FormatVersion.VERSION, raised);
      members.store("m3").commit(newest).join();
      var rows = members.store("m3").fresh().join();
      assertEquals(FormatVersion.VERSION, FormatVersion.of(rows));
      assertKept(replayed, rows);
      for (var store : members.stores.values()) {
        assertEquals(List.of(), Difference.between(rows, store.fresh().join()));
        assertEquals(Optional.empty(), store.fault());
      }
    }
  }

  private static Snapshot replayedAsListed(Path folder, String name) throws IOException {
    var replayed = StoppedStore.read(folder);
    assertIterableEquals(
        Files.readAllLines(resource(name + ".txt")),
        ReleasedStore.outcomes(replayed).lines().toList());
    return replayed;
  }

  private void assertOpensRaised(Snapshot replayed) throws IOException {
    var checkpoint = data.resolve("raft/checkpoint");
    var early = Files.readAllBytes(checkpoint);
    Snapshot raised;
    try (var store = RaftStore.open(PatientSettings.alone(data))) {
      raised = store.snapshot();
    }
    assertEquals(FormatVersion.VERSION, FormatVersion.of(raised));
    int raises = FormatVersion.of(replayed) < FormatVersion.VERSION ? 1 : 0;
    assertEquals(replayed.revision() + raises, raised.revision());
    assertKept(replayed, raised);
    // As after a kill of this release, which has changed the folder.
    Files.write(checkpoint, early);
    try (var store = RaftStore.open(PatientSettings.alone(data))) {
      assertEquals(raised.allRows(), store.snapshot().allRows());
    }
  }

  /** A raise may only fill empty fields, such as the numbers that the old format lacks. */
  private static void assertKept(Snapshot old, Snapshot raised) {
    for (var kind : Schema.rows().kinds()) {
      assertEquals(old.rows(kind).keySet(), raised.rows(kind).keySet());
      if (kind.type() == ClusterVersion.class) {
        continue;
      }
      for (var row : old.rows(kind).values()) {
        var now = raised.rows(kind).get(row.uuid()).value();
        row.value()
            .getAllFields()
            .forEach(
                (field, value) -> assertEquals(value, now.getField(field), field::getFullName));
      }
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

  private static Path resource(String name) {
    return SourceTree.path("northbound/store/src/test/resources/released/" + name);
  }
}
