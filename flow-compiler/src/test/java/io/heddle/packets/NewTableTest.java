package io.heddle.packets;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.LookupTables;
import io.heddle.framework.flow.Table;
import io.heddle.model.MemoryStore;
import io.heddle.model.Thorough;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A new table changes no flow of other tables, so an upgrade does not replace them. */
class NewTableTest {
  private static final String PLACE = "permits Table {";
  private static final String ADDED = "Table ADDED = Table.at(Stage.LOOKUP, 7).matching(DATAPATH);";

  /** The cookies of all flows of a network with routers. */
  public static final class Cookies implements Supplier<Set<Long>> {
    @Override
    public Set<Long> get() {
      var scene = new TestScene(new MemoryStore(), TestScene.Witness.NOBODY);
      try {
        var script = Script.read(Script.FOLDER.resolve("router.packets"));
        script.entries().forEach(entry -> script.play(entry, scene));
      } catch (IOException e) {
        throw new IllegalStateException(e);
      }
      return scene.network().chassis().stream()
          .flatMap(chassis -> scene.network().plan(chassis))
          .flatMap(unit -> unit.flows().stream())
          .map(Flow::cookie)
          .collect(Collectors.toSet());
    }
  }

  @Test
  @Thorough
  void aNewTableChangesNoOtherFlow(@TempDir Path folder) throws Exception {
    try (var changed = new ChangedSource(LookupTables.class, PLACE, ADDED, folder)) {
      var tables = (List<?>) changed.load(Table.class).getMethod("all").invoke(null);
      assertEquals(Table.all().size() + 1, tables.size());
      var without = new Cookies().get();
      assertFalse(without.isEmpty(), "the network has no flows");
      assertEquals(without, changed.result(Cookies.class));
    }
  }
}
