package io.heddle.northbound.bgp.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.heddle.model.bgp.AddressFamily;
import io.heddle.model.bgp.Attributes;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Set;

/**
 * Whatever bytes a peer sends, they are messages or end the session with a notification. Routes
 * that were read can be written and read again.
 */
class MessageFuzzTest {
  private static final Set<AddressFamily> ALL = Set.of(AddressFamily.values());

  /** The first byte chooses the encoding, the second is the type, and the rest is the body. */
  @FuzzTest(maxDuration = "60s")
  void message(byte[] bytes) throws MalformedException {
    if (bytes.length < 2 || bytes.length > Messages.LONGEST - Messages.HEADER) {
      return;
    }
    int flags = bytes[0];
    var encoding =
        new Encoding(
            ALL,
            (flags & 1) == 0 ? Set.of() : ALL,
            (flags & 2) != 0,
            (flags & 4) != 0,
            (flags & 8) != 0);
    var frame = Messages.frame(bytes[1], Arrays.copyOfRange(bytes, 2, bytes.length));
    Message message;
    try {
      message = Messages.read(ByteBuffer.wrap(frame), encoding);
    } catch (MalformedException e) {
      assertTrue(Messages.notification(e.notification()).length > Messages.HEADER);
      return;
    }
    if (message instanceof Message.Update update) {
      assertTrue(update.fault().isEmpty() || update.reached().isEmpty());
      for (var reach : update.reached()) {
        assertRepeats(reach, encoding);
      }
    }
  }

  private static void assertRepeats(Message.Reach reach, Encoding encoding)
      throws MalformedException {
    var family = reach.entries().get(0).nlri().family();
    var again = new ArrayList<Message.Entry>();
    var path = Path.internal(Attributes.via(reach.path().attributes().nextHop()), 100);
    for (var message : new UpdateWriter(encoding).announce(family, path, reach.entries())) {
      again.addAll(
          ((Message.Update) Messages.read(ByteBuffer.wrap(message), encoding))
              .reached()
              .get(0)
              .entries());
    }
    assertEquals(reach.entries(), again);
  }
}
