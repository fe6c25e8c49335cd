package io.heddle.packets;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.MemoryStore;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Hosts that have moved from OVN. {@link Variant#KEPT_NUMBERS} plays packet files on them. */
class KeptNumbersTest {
  @Test
  void vmsLearnNoSecondMacAddressWhileTheyCanReturnToOvn() throws IOException {
    var script = Script.read(Script.FOLDER.resolve("neighbour-discovery-kernel.packets"));
    var perHost = Installation.PER_HOST_PORTS;
    var scene = new TestScene(new MemoryStore(), TestScene.Witness.NOBODY, perHost);
    scene.perform("row Migration northbound=unix:/nb southbound=unix:/sb state=following");
    var played =
        script.entries().stream().map(entry -> script.play(entry, scene).expected()).toList();
    var second = "eth 0e:80:";
    assertTrue(
        script.entries().stream().anyMatch(entry -> entry.expected().toString().contains(second)));
    assertFalse(played.toString().contains(second), played::toString);
  }
}
