package io.heddle.packets;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.heddle.model.Depth;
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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/**
 * Plays the packet files on the tracer, in each {@link Variant}. {@code -Dpackets.files=acl,qos}
 * plays the files whose names start like that, in all variants. {@code -Dpackets.rewrite=true}
 * replaces the expected output in the files with the current output; read the difference before you
 * keep it.
 */
@Order(1)
@Tag("random")
class PacketsTest {
  private static final boolean REWRITE = Boolean.getBoolean("packets.rewrite");

  /**
   * Dynamic tests run one by one, and no other class takes as long. Other modules wait for this
   * one, so it takes a larger share of the CPUs.
   */
  private static final int WORKERS = 4;

  private final Liveness liveness = new Liveness();
  private final TableWriters writers = new TableWriters();

  @TestFactory
  Stream<DynamicTest> files() throws IOException {
    var all = FileChoice.selected();
    var withChecks = FileChoice.forSlowChecks("PacketsTest", all);
    var workers = Executors.newFixedThreadPool(WORKERS);
    var tests = new ArrayList<DynamicTest>();
    for (var variant : Variant.values()) {
      for (var file : files(variant, all)) {
        boolean checks = withChecks.contains(file);
        var played = workers.submit(() -> play(variant, Script.read(file), checks));
        tests.add(dynamicTest(Script.name(file) + ", " + variant, () -> await(played)));
      }
    }
    workers.shutdown();
    tests.add(dynamicTest("bands", this::sharedTablesHaveBands));
    if (!FileChoice.isExplicit() && !Depth.isQuick() && Variant.NEW.isSelected()) {
      tests.add(dynamicTest("registers", this::eachRegisterIsWrittenAndRead));
    }
    return tests.stream();
  }

  private List<Path> files(Variant variant, List<Path> all) {
    if (!variant.isSelected() || (REWRITE && variant != Variant.NEW)) {
      return List.of();
    }
    var fitting = all.stream().filter(variant::fits).toList();
    return REWRITE || FileChoice.isExplicit() ? fitting : variant.sample(fitting);
  }

  private static void await(Future<List<String>> faults) throws Throwable {
    try {
      assertEquals("", String.join("\n", faults.get()));
    } catch (ExecutionException e) {
      throw e.getCause();
    }
  }

  /** Needs the {@link Checks} of all files. */
  private void eachRegisterIsWrittenAndRead() {
    var explained =
        List.of(
            // Flows then clear its upper half, which the check takes for a new value.
            "nobody reads what is written to CHASSIS in LIVE_GATEWAY",
            // The controller writes the first into its question about a migrating VM, and that flow
            // the second. The check follows only packets from ports.
            "nobody writes what is read from PUNT in PHYSICAL_IN",
            "nobody writes what is read from OUTPORT in WAITING_IN");
    assertEquals(
        List.of(), liveness.faults().stream().filter(fault -> !explained.contains(fault)).toList());
  }

  private void sharedTablesHaveBands() {
    assertEquals(List.of(), writers.sharedWithoutBands(), "declare bands beside these tables");
  }

  /** Returns the faults of a file. Only the variant with exact results has {@link Checks}. */
  private List<String> play(Variant variant, Script script, boolean checks) throws IOException {
    return switch (variant) {
      case NEW -> playNew(script, checks);
      case PER_HOST_PORTS -> new Replay(script, Installation.PER_HOST_PORTS).play();
      case MIXED_PORTS -> new Replay(script, new Installation(host -> host.endsWith("1"))).play();
      case LOWERED_THRESHOLDS -> LoweredThresholdsReplay.faults(script);
      case OBSERVED -> new ObservedReplay(script).play();
      case OVN_DIALECT -> new OvnDialectReplay(script).play();
      case KEPT_NUMBERS -> new KeptNumbersReplay(script).play();
    };
  }

  private List<String> playNew(Script script, boolean checks) throws IOException {
    var actual = script.with(answers(script, checks));
    if (REWRITE) {
      actual.write();
    } else {
      assertEquals(
          script.text(), actual.text(), script.path() + ": -Dpackets.rewrite=true shows all");
    }
    return List.of();
  }

  private List<Entry> answers(Script script, boolean checks) {
    var witness = checks ? new Checks(liveness) : TestScene.Witness.NOBODY;
    var scene = new TestScene(new MemoryStore(), witness);
    var answered = new ArrayList<Entry>();
    boolean changed = false;
    for (var entry : script.entries()) {
      if (checks && changed && entry.asks()) {
        writers.add(scene.network());
      }
      changed = entry.command().isEmpty() ? changed : !entry.asks();
      answered.add(script.play(entry, scene));
    }
    return answered;
  }
}
