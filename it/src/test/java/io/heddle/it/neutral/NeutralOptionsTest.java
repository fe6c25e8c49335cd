package io.heddle.it.neutral;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.common.collect.Sets;
import io.heddle.it.compare.OpenConnections.Shape;
import io.heddle.model.Seeds;
import io.heddle.model.SourceTree;
import io.heddle.model.Thorough;
import io.heddle.model.schema.Schema;
import io.heddle.packets.Script;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Neutral options change no packet's fate in the tracer, even under open connections. */
class NeutralOptionsTest {
  private static final Set<NeutralOption> ALL = EnumSet.allOf(NeutralOption.class);
  private static final String OTHERS = "it/src/test/resources/neutral/other-options.txt";

  private static final int CONVERSATIONS = 8;
  private static final int CHANGES = 6;
  private static final int SWITCHES = 8;

  /**
   * The kept seeds have a service before a choice of next hops, next hops with different gateways,
   * entries of connections that have missed segments, and a withdrawn back end.
   */
  @ParameterizedTest
  @Seeds(
      value = 4,
      kept = {2, 3, 15, 26})
  @Thorough
  void randomNetworks(long seed) throws IOException {
    playNetwork(seed);
  }

  @ParameterizedTest
  @Seeds(10)
  void packetFiles(long seed) throws IOException {
    var files = Script.all(Script.FOLDER);
    var file = files.get(Math.floorMod(seed, files.size()));
    NeutralPlay.of(Baseline.ofFile(file), seed, SWITCHES, ALL);
  }

  @ParameterizedTest
  @Thorough
  @ValueSource(
      strings = {
        "moved-connections",
        "moved-connections-safety",
        "recovery-floating",
        "recovery-gateways",
        "recovery-ports",
        "recovery-searches"
      })
  void survivingConnections(String name) throws IOException {
    var baseline = Baseline.ofFile(Script.FOLDER.resolve(name + ".packets"));
    for (long seed = 0; seed < 2; seed++) {
      NeutralPlay.of(baseline, seed, SWITCHES, ALL);
    }
  }

  @Test
  @Thorough
  void aFewSeedsCoverEachPair() throws IOException {
    var missing = new HashSet<>(Sets.combinations(ALL, 2));
    for (long seed = 0; seed < 5 && !missing.isEmpty(); seed++) {
      missing.removeAll(playNetwork(seed).pairs());
    }
    assertEquals(Set.of(), missing);
  }

  @Test
  void eachOptionIsDeclaredNeutralOrNot() throws IOException {
    var declared = new ArrayList<String>();
    ALL.forEach(option -> declared.addAll(option.keys()));
    for (var line : Files.readAllLines(SourceTree.path(OTHERS))) {
      var words = List.of(line.split(" ", -1));
      if (!line.startsWith("#")) {
        words.stream().skip(1).forEach(key -> declared.add(words.get(0) + " " + key));
      }
    }
    var undeclared = new ArrayList<>(keysOfSchema().toList());
    declared.removeIf(undeclared::remove);
    assertEquals(List.of(), undeclared, "add these options to NeutralOption or to " + OTHERS);
    assertEquals(List.of(), declared, "these options are declared twice, or do not exist");
  }

  private static Stream<String> keysOfSchema() {
    return Schema.rows().kinds().stream()
        .flatMap(
            kind ->
                kind.columns().stream()
                    .flatMap(column -> column.options().getKeysList().stream())
                    .map(key -> kind.name() + " " + key));
  }

  private static NeutralPlay playNetwork(long seed) throws IOException {
    var shape = new Shape(CONVERSATIONS, CHANGES, /* choices= */ true, seed % 4 != 0);
    return NeutralPlay.of(Baseline.ofNetwork(seed, shape), seed, SWITCHES, ALL);
  }
}
