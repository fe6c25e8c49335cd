package io.heddle.it.ovn;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.common.base.Splitter;
import io.heddle.analysis.reach.OrdinaryGuards;
import io.heddle.compiler.Network;
import io.heddle.model.problem.DifferentMacs;
import io.heddle.model.problem.RowProblems;
import io.heddle.model.problem.UnmatchedInterfaces;
import io.heddle.model.state.Snapshot;
import io.heddle.packets.Script;
import io.heddle.packets.Script.Entry;
import io.heddle.packets.TestScene;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/**
 * Healthy networks of OVN's clients have no problems. Each data file has the rows that one client
 * writes according to its source code. Besides the commands of {@link TestScene}, a line that
 * begins with {@code ovn-nbctl} runs in a shell, and {@code healthy} fails if there is a problem.
 * {@code decided END… ADDRESS=END…} fails if too many {@link OrdinaryGuards} are not decided.
 * {@code -Dpackets.rewrite=true} writes the results of packets.
 */
class ClientRowsIT {
  private static final Path FOLDER = Path.of("src/test/resources/clients");

  @TestFactory
  Stream<DynamicTest> clients() throws IOException {
    return Script.all(FOLDER).stream()
        .map(file -> DynamicTest.dynamicTest(file.getFileName().toString(), () -> play(file)));
  }

  private static void play(Path file) throws Exception {
    var script = Script.read(file);
    var answered = new ArrayList<Entry>();
    try (var store = new NbctlStore()) {
      var scene = new TestScene(store.valid(), TestScene.Witness.NOBODY);
      for (var entry : script.entries()) {
        if (entry.command().startsWith("ovn-nbctl ")) {
          store.shell(entry.command());
          answered.add(entry);
        } else if (entry.command().startsWith("decided ")) {
          decided(entry.command(), store.snapshot());
          answered.add(entry);
        } else if (entry.command().equals("healthy")) {
          var found = new ArrayList<>(scene.perform("problems"));
          found.addAll(ofRows(store.snapshot()));
          assertEquals("", String.join("\n", found), file + ":" + entry.number());
          answered.add(entry);
        } else {
          answered.add(script.play(entry, scene));
        }
      }
    }
    var actual = script.with(answered);
    if (Boolean.getBoolean("packets.rewrite")) {
      actual.write();
    } else {
      assertEquals(script.text(), actual.text(), file.toString());
    }
  }

  private static void decided(String command, Snapshot snapshot) {
    var ends = new ArrayList<String>();
    var published = new TreeMap<String, String>();
    for (var word : Splitter.on(' ').split(command.substring(command.indexOf(' ') + 1))) {
      var parts = word.split("=", 2);
      if (parts.length == 1) {
        ends.add(word);
      } else {
        published.put(parts[0], parts[1]);
      }
    }
    OrdinaryGuards.assertDecided(snapshot, ends, published);
  }

  /** Returns the problems that the controller finds without compiling. */
  private static List<String> ofRows(Snapshot snapshot) {
    var valid = snapshot.valid();
    return Stream.of(
            new RowProblems().follow(snapshot, Network.all(snapshot)),
            new DifferentMacs().follow(valid, Network.all(valid)),
            new UnmatchedInterfaces().follow(valid, Network.all(valid)))
        .flatMap(Optional::stream)
        .flatMap(List::stream)
        .map(problem -> problem.kind() + " " + problem.name() + ": " + problem.message())
        .toList();
  }
}
