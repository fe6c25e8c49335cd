package io.heddle.it.oracle;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.it.packets.PacketFiles;
import io.heddle.it.packets.SwitchPool;
import io.heddle.packets.Script;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/**
 * Plays the packet files under OVN, which must deliver the same packets unless a comment or a
 * {@link GeneralRule} gives a reason. A deliberate difference must have its {@link
 * RecordedResults}.
 */
@Tag("random")
class OraclePacketsIT {
  /**
   * One of so many unchanged files is played. What OVN does with a file does not depend on Heddle's
   * flows, but the test itself may have changed.
   */
  private static final int SAMPLE = 50;

  private static SwitchPool pool;

  @BeforeAll
  static void start() throws IOException {
    pool = Oracle.switches();
  }

  @AfterAll
  static void stop() throws IOException {
    pool.close();
  }

  @TestFactory
  Stream<DynamicTest> files() throws IOException {
    var files = PacketFiles.named("");
    return PacketFiles.tests(
        PacketFiles.areChosen() ? files : PlayedFiles.ON_OVN.due("OraclePacketsIT", files, SAMPLE),
        OraclePacketsIT::play);
  }

  private static void play(Script script) throws Exception {
    assertEquals("", String.join("\n", faults(script)));
  }

  private static List<String> faults(Script script) throws Exception {
    var reasons = new Reasons(script.path().getFileName().toString());
    int lastSend =
        script.entries().stream()
            .filter(Script.Entry::sends)
            .mapToInt(Script.Entry::number)
            .max()
            .orElse(0);
    if (lastSend == 0) {
      script.entries().forEach(reasons::read);
      return reasons.finish();
    }
    try (var oracle = new Oracle(pool)) {
      var replay = new Replay(oracle);
      boolean playing = true;
      for (var entry : script.entries()) {
        reasons.read(entry);
        if (playing && !reasons.isExcused() && entry.number() <= lastSend) {
          try {
            playing = play(script, entry, oracle, replay, reasons);
          } catch (AssertionError e) {
            if (!(e.getCause() instanceof Rpc.RefusedException
                || e.getCause() instanceof OracleCentral.CrashedException)) {
              throw e;
            }
            reasons.stops(entry, e.getCause().getMessage());
            playing = false;
          }
        }
      }
    }
    return withResults(script.path().getFileName().toString(), reasons);
  }

  private static synchronized List<String> withResults(String file, Reasons reasons)
      throws IOException {
    var faults = new ArrayList<>(reasons.finish());
    var recorded = new RecordedResults(RecordedResults.FILE);
    if (Boolean.getBoolean("oracle.record")) {
      recorded.replace(file, reasons.excused());
    }
    recorded.fault(file, reasons.excused()).ifPresent(faults::add);
    return faults;
  }

  /** Returns whether the next line can be played too. */
  private static boolean play(
      Script script, Script.Entry entry, Oracle oracle, Replay replay, Reasons reasons) {
    if (entry.command().startsWith("fail ")) {
      reasons.stops(entry, "OVN's hosts cannot be made to fail");
      return false;
    }
    if (entry.sends()) {
      var exchange = replay.repeat(script.play(entry, oracle.scene()).expected());
      var lacking = oracle.newer().isEmpty() ? "" : "\n  OVN lacks " + oracle.newer();
      exchange.difference().ifPresent(difference -> reasons.differs(entry, difference + lacking));
    } else if (!entry.asks()) {
      script.play(entry, oracle.scene());
    }
    return true;
  }
}
