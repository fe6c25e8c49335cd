package io.heddle.packets;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.MemoryStore;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Hosts of OVN get only tunnel headers that they can read. */
class TunnelMarksTest {

  /** Such a host could not confirm the segment, and would take its marks for a multicast group. */
  @Test
  void aHostOfOvnGetsNoSegmentThatNeedsAWitness() throws IOException {
    var scene = new TestScene(new MemoryStore(), TestScene.Witness.NOBODY);
    Script.read(Script.FOLDER.resolveSibling("remote").resolve("marks.packets")).play(scene);
    scene.perform("move a to hv2");
    var send = "send a eth 0a:0a > 0a:0b ip 10.0.1.10 > 10.0.1.11 tcp %s flags 0x10";
    assertEquals(
        List.of("dropped at hv2 REMOTE_MARKS by RemoteTunnels"),
        scene.perform(send.formatted("22 > 4000")));
    var accepted = scene.perform(send.formatted("4001 > 80")).get(0);
    assertTrue(accepted.startsWith("hv2 to remote ovn, VNI 1, port 1 to 2:"), accepted);
  }
}
