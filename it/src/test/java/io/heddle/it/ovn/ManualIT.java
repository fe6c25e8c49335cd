package io.heddle.it.ovn;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.model.ManualPages;
import io.heddle.packets.Script;
import io.heddle.packets.Script.Entry;
import io.heddle.packets.TestScene;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/**
 * The commands that the manual shows for Heddle do what it says. Each data file has the name of a
 * page. It creates the network that the page presupposes, runs all of the page's commands as they
 * are printed there, and sends packets. Besides those of {@link TestScene}, a file has these
 * commands:
 *
 * <pre>
 * run BEGINNING     the page's command of ovn-nbctl that begins like that
 * newer BEGINNING   the same, but ovn-nbctl of OVN 23.03 does not know it
 * </pre>
 *
 * {@code -Dpackets.rewrite=true} writes the results.
 */
class ManualIT {
  private static final Path FOLDER = Path.of("src/test/resources/manual");
  private static final boolean REWRITE = Boolean.getBoolean("packets.rewrite");

  @TestFactory
  Stream<DynamicTest> pages() throws IOException {
    return Script.all(FOLDER).stream()
        .map(file -> DynamicTest.dynamicTest(file.getFileName().toString(), () -> play(file)));
  }

  private static void play(Path file) throws Exception {
    var script = Script.read(file);
    var name = file.getFileName().toString().replace(".packets", ".md");
    var manual = new Manual(ManualPages.named(name));
    var answered = new ArrayList<Entry>();
    try (var store = new NbctlStore()) {
      var scene = new TestScene(store.valid(), TestScene.Witness.NOBODY);
      for (var entry : script.entries()) {
        var words = entry.command().split(" ", 2);
        switch (words[0]) {
          case "run" -> {
            manual.printed(store.shell(manual.take(words[1])));
            answered.add(entry);
          }
          case "newer" -> {
            manual.take(words[1]);
            answered.add(entry);
          }
          default -> answered.add(script.play(entry, scene));
        }
      }
    }
    var actual = script.with(answered);
    if (REWRITE) {
      actual.write();
    } else {
      assertEquals(script.text(), actual.text(), file.toString());
    }
    assertEquals(List.of(), manual.untried(), "commands of " + name + " that no test runs");
  }
}
