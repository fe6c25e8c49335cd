package io.heddle.packets;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;

import io.heddle.model.MemoryStore;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The tracer drops the packets that Linux cannot track. KernelPacketsIT compares the two. */
class ClashTest {
  private static final String DROPPED =
      "dropped at hv1 .*a translated connection has the same addresses and ports.*";

  @Test
  void linuxDropsAPacketWhoseRepliesWouldBelongToAnotherConnection() throws IOException {
    var scene = new TestScene(new MemoryStore(), TestScene.Witness.NOBODY);
    int clashes = 0;
    var previous = "";
    for (var entry : Script.read(Script.FOLDER.resolve("nat-clashes.packets")).entries()) {
      var command = entry.command();
      if (previous.equals("# clash")) {
        assertLinesMatch(List.of(DROPPED), scene.perform(command), command);
        assertLinesMatch(List.of(DROPPED), scene.perform(command), "again: " + command);
        clashes++;
      } else if (entry.sends()) {
        assertEquals(entry.expected(), scene.perform(command), command);
      } else if (!command.isEmpty()) {
        scene.perform(command.startsWith("host ") ? command + " without nd_ext" : command);
      }
      previous = entry.line();
    }
    assertEquals(3, clashes);
  }
}
