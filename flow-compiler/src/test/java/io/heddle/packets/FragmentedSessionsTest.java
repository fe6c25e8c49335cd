package io.heddle.packets;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.MemoryStore;
import io.heddle.packets.TestScene.Witness;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Connections whose datagrams all have fragments. Only their first fragments are sent, because the
 * tracer does not assemble datagrams.
 */
class FragmentedSessionsTest {
  private static final String REQUEST =
      "send a eth 0a:0a > 0a:0b ip 10.0.0.10 > 10.0.0.11 frag 0x2000 udp 4000 > %d";
  private static final String REPLY =
      "send b eth 0a:0b > 0a:0a ip 10.0.0.11 > 10.0.0.10 udp %d > 4000";

  private final TestScene scene = new TestScene(new MemoryStore(), Witness.NOBODY);

  private boolean arrives(String packet, int port) {
    return scene.perform(packet.formatted(port)).get(0).startsWith("hv1 ");
  }

  @BeforeEach
  void begin() {
    List.of(
            "host hv1 geneve 192.0.2.1",
            "switch s",
            "port a on s at hv1 addresses \"0a:0a 10.0.0.10\"",
            "port b on s at hv1 addresses \"0a:0b 10.0.0.11\"",
            "row Acl name=all switches=s direction=to-lport priority=1 action=drop match=ip",
            "row Acl name=x switches=s direction=to-lport priority=2 action=allow-related"
                + " match=udp.dst==1",
            "row Acl name=y switches=s direction=to-lport priority=2 action=allow-related"
                + " match=udp.dst==2")
        .forEach(scene::perform);
    for (int port : List.of(1, 2)) {
      assertTrue(arrives(REQUEST, port));
      assertTrue(arrives(REPLY, port));
    }
    assertFalse(arrives(REQUEST, 3));
  }

  @Test
  void endWithTheirRule() {
    scene.perform("delete Acl name=x");
    assertFalse(arrives(REPLY, 1));
    assertTrue(arrives(REPLY, 2));
  }

  @Test
  void endWithARefusedDatagram() {
    scene.perform(
        "row Acl name=z switches=s direction=to-lport priority=3 action=drop match=udp.dst==1");
    assertTrue(arrives(REPLY, 1));
    assertFalse(arrives(REQUEST, 1));
    assertFalse(arrives(REPLY, 1));
    assertTrue(arrives(REPLY, 2));
    scene.perform("delete Acl name=z");
    assertTrue(arrives(REQUEST, 1));
    assertTrue(arrives(REPLY, 1));
  }
}
