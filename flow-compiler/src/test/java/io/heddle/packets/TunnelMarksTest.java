package io.heddle.packets;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.analysis.trace.Trace;
import io.heddle.analysis.trace.TracedNetwork;
import io.heddle.framework.packet.Packet;
import io.heddle.model.MemoryStore;
import io.heddle.model.Thorough;
import io.heddle.model.schema.FormatVersion;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Hosts of release 0.4.0 and of OVN get only tunnel headers that they can read. */
class TunnelMarksTest {
  /** The highest group that release 0.4.0 knows as an egress port. It drops frames for others. */
  private static final int LAST_RELEASED_GROUP = 0x8004;

  @ParameterizedTest
  @Thorough
  @ValueSource(strings = {"moved-connections", "recovery-searches"})
  void newEgressPortsWaitForTheFormatVersion(String name) throws IOException {
    var script = Script.read(Script.FOLDER.resolve(name + ".packets"));
    var old = Installation.ofFormat(FormatVersion.TUNNEL_MARKS - 1);
    assertEquals(Set.of(), newEgressPorts(script, old));
    assertFalse(newEgressPorts(script, Installation.NEW).isEmpty());
  }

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

  private static Set<Integer> newEgressPorts(Script script, Installation installation) {
    var ports = new TreeSet<Integer>();
    var witness =
        new TestScene.Witness() {
          @Override
          public void sent(
              TestScene scene, TracedNetwork.Host host, int ofport, Packet packet, Trace trace) {
            trace.hops().stream()
                .flatMap(hop -> hop.tunnel().stream())
                .forEach(sent -> ports.add(sent.outport()));
          }
        };
    var scene = new TestScene(new MemoryStore(), witness, installation);
    script.entries().forEach(entry -> script.play(entry, scene));
    return ports.tailSet(LAST_RELEASED_GROUP + 1);
  }
}
