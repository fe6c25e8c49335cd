package io.heddle.packets;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.model.MemoryStore;
import io.heddle.packets.Script.Entry;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.TestFactory;

/**
 * Runs all data files on the tracer. {@code -Dpackets.rewrite=true} replaces the expected output in
 * the files with the current output; read the difference before you keep it. {@code
 * -Dpackets.files=acl,qos} runs only the files whose names start like that.
 */
@Order(1)
class PacketsTest {
  private static final boolean REWRITE = Boolean.getBoolean("packets.rewrite");

  private static final String FILES = System.getProperty("packets.files", "");

  /**
   * Dynamic tests run one by one, and no other class takes as long. Other modules wait for this
   * one, so it takes a larger share of the processors.
   */
  private static final int WORKERS = 4;

  private final Liveness liveness = new Liveness();
  private final TableWriters writers = new TableWriters();

  @TestFactory
  Stream<DynamicTest> files() throws IOException {
    var workers = Executors.newFixedThreadPool(WORKERS);
    var tests = new ArrayList<DynamicTest>();
    for (var file : Script.all(Script.FOLDER)) {
      if (Stream.of(FILES.split(",", -1)).anyMatch(name(file)::startsWith)) {
        var played = workers.submit(() -> play(file));
        tests.add(DynamicTest.dynamicTest(name(file), () -> await(played)));
      }
    }
    workers.shutdown();
    tests.add(DynamicTest.dynamicTest("bands", this::sharedTablesHaveBands));
    if (FILES.isEmpty()) {
      tests.add(DynamicTest.dynamicTest("registers", this::noRegisterIsInVain));
    }
    return tests.stream();
  }

  private static void await(Future<?> played) throws Throwable {
    try {
      played.get();
    } catch (ExecutionException e) {
      throw e.getCause();
    }
  }

  private static String name(Path file) {
    return file.getFileName().toString();
  }

  /**
   * In all files together, every register that is written is also read, and the other way round.
   */
  private void noRegisterIsInVain() {
    // Flows then clear the upper half of this register, which the check takes for a new value.
    var half = "nobody reads what is written to CHASSIS in LIVE_GATEWAY";
    assertEquals(
        List.of(), liveness.faults().stream().filter(fault -> !fault.equals(half)).toList());
  }

  private void sharedTablesHaveBands() {
    assertEquals(List.of(), writers.sharedWithoutBands(), "declare bands beside these tables");
  }

  private Void play(Path file) throws IOException {
    var script = Script.read(file);
    var scene = new TestScene(new MemoryStore(), new Checks(liveness));
    var answered = new ArrayList<Entry>();
    boolean changed = false;
    for (var entry : script.entries()) {
      if (changed && entry.asks()) {
        writers.add(scene.network());
      }
      changed = entry.command().isEmpty() ? changed : !entry.asks();
      answered.add(script.play(entry, scene));
    }
    var actual = script.with(answered);
    if (REWRITE) {
      actual.write();
    } else {
      assertEquals(script.text(), actual.text(), file + ": -Dpackets.rewrite=true shows all");
    }
    return null;
  }
}
