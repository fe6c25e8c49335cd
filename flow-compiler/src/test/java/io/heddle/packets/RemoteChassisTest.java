package io.heddle.packets;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.model.Depth;
import io.heddle.model.MemoryStore;
import io.heddle.model.SourceTree;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/**
 * Packets to and from chassis that speak OVN's dialect. What real hosts of OVN do with them is in
 * RemoteChassisIT.
 */
class RemoteChassisTest {
  /** Packet files with such chassis are apart, because the tests on real switches have none. */
  private static final Path FOLDER = SourceTree.path("flow-compiler/src/test/resources/remote");

  @TestFactory
  Stream<DynamicTest> packetsLeaveAsOvnExpects() throws IOException {
    return DynamicTest.stream(Script.all(FOLDER).stream(), Script::name, RemoteChassisTest::play);
  }

  private static void play(Path file) throws IOException {
    var script = Script.read(file);
    var actual = script.play(new TestScene(new MemoryStore(), checks()));
    if (Boolean.getBoolean("packets.rewrite")) {
      actual.write();
      return;
    }
    assertEquals(script.text(), actual.text());
    assertEquals(List.of(), new Replay(script, Installation.PER_HOST_PORTS, checks()).play());
  }

  private static TestScene.Witness checks() {
    return Depth.isQuick() ? TestScene.Witness.NOBODY : new Checks(new Liveness());
  }
}
