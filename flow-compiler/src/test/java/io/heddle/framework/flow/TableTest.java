package io.heddle.framework.flow;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.Thorough;
import java.io.File;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The declarations of the tables, and the room that they leave. */
class TableTest {
  /** Open vSwitch keeps table 254 for itself. */
  private static final int NUMBERS = 254;

  /** The tables that the pipeline had when the stages got their numbers. */
  private static final int NUMBERED = 127;

  @Test
  void stagesShareAllTablesOfOpenVswitch() {
    assertEquals(NUMBERS, Arrays.stream(Stage.values()).mapToInt(Stage::size).sum());
    assertTrue(NUMBERS >= 2 * NUMBERED);
    var stages = Table.all().stream().map(Table::stage).toList();
    assertEquals(stages.stream().sorted().toList(), stages);
    assertEquals(List.of(Stage.values()), stages.stream().distinct().toList());
  }

  /** New tables use the room up. Until they do, it is spread over all stages. */
  @Test
  void everyStageHasRoomForTwiceItsTables() {
    long beyond = 0;
    for (var stage : Stage.values()) {
      long tables = Table.all().stream().filter(table -> table.stage() == stage).count();
      beyond += Math.max(0, 2 * tables - stage.size());
    }
    assertTrue(beyond <= 2L * (Table.all().size() - NUMBERED), beyond + " numbers are missing");
  }

  @Test
  void aTableStaysWithinItsStage() {
    assertEquals(Stage.LOOKUP.start() + 1, Table.at(Stage.LOOKUP, 1).number());
    assertThrows(IllegalArgumentException.class, () -> Table.at(Stage.LOOKUP, Stage.LOOKUP.size()));
    assertThrows(IllegalArgumentException.class, () -> Table.at(Stage.LOOKUP, -1));
  }

  @Test
  void aDropNeedsACauseFromItsTableOrItself() {
    var silent = Flow.of(Table.at(Stage.LOOKUP, 7), 1, Match.ALL);
    assertThrows(IllegalArgumentException.class, silent::checkShared);
    var declared = silent.because(DropCause.POLICY);
    declared.checkShared();
    assertEquals(silent.cookie(), declared.cookie());
    assertEquals(declared.cause(), declared.with(Match.ALL, List.of()).cause());
    assertEquals(DropCause.VLAN, Flow.of(Table.VLAN_IN, 1, Match.ALL).cause().orElseThrow());
    Table.all()
        .forEach(table -> assertTrue(table.learned() || table.drops().isPresent(), "" + table));
  }

  /** A cycle would leave constants null, depending on the class that a program uses first. */
  @Test
  @Thorough
  void anyClassCanBeInitialisedFirst() throws Exception {
    var urls = new ArrayList<URL>();
    for (var entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
      urls.add(Path.of(entry).toUri().toURL());
    }
    var types = new ArrayList<>(List.of(Table.class.getInterfaces()));
    types.addAll(
        List.of(Table.class, Table.Index.class, Stage.class, Field.class, FieldSets.class));
    types.addAll(List.of(Flag.class, Register.class, Punt.class));
    for (var first : types) {
      try (var loader =
          new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
        Class.forName(first.getName(), true, loader);
        for (var all : List.of(Table.class, Register.class)) {
          var found = loader.loadClass(all.getName()).getMethod("all").invoke(null);
          assertEquals("" + all.getMethod("all").invoke(null), "" + found, first.getName());
        }
      }
    }
  }
}
