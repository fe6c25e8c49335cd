package io.heddle.northbound.ovsdb;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.ovn.northbound.OvnSchema;
import io.heddle.northbound.access.CannotListenException;
import io.heddle.northbound.ovsdb.database.MemoryDatabase;
import io.heddle.northbound.ovsdb.settings.OvsdbLimits;
import io.heddle.northbound.ovsdb.settings.OvsdbServerSettings;
import io.heddle.northbound.unix.LocalClient;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Probes of idle clients, on connections whose time the test moves. */
class ClientProbesTest {
  private static final OvsdbLimits LIMITS =
      new OvsdbServerSettings("127.0.0.1", 0).withProbe(1).limits();
  private static final String PROBE = "\"method\":\"echo\"";

  private final Queue<Runnable> commits = new ArrayDeque<>();
  private final OvsdbServer server;

  ClientProbesTest() throws CannotListenException {
    server =
        TestOvsdbServers.open(
            0, LIMITS, new MemoryDatabase(OvnSchema.database(), LIMITS.commits(), commits::add));
  }

  @AfterEach
  void close() {
    server.close();
  }

  @Test
  void clientThatAnswersProbesStaysConnected() {
    var quiet = new Client();
    for (int i = 0; i < 5; i++) {
      quiet.idle();
      quiet.expect(PROBE);
      quiet.send("{'id':'echo','result':[],'error':null}");
    }
    quiet.send("{'id':1,'method':'list_dbs','params':[]}");
    quiet.expect("OVN_Northbound");
  }

  @Test
  void lostClientReleasesItsLocks() {
    var gone = new Client();
    var next = new Client();
    var lock = "{'id':1,'method':'lock','params':['l']}";
    gone.send(lock);
    gone.expect("{\"locked\":true}");
    next.send(lock);
    next.expect("{\"locked\":false}");
    gone.idle();
    gone.expect(PROBE);
    assertTrue(gone.isOpen());
    gone.idle();
    assertFalse(gone.isOpen());
    next.expect("\"method\":\"locked\"");
  }

  @Test
  void clientThatIgnoresProbesGetsTheReplyToALongTransaction() {
    var client = new Client();
    // The reply to the transaction waits for the update of this monitor.
    client.send("{'id':0,'method':'monitor','params':['OVN_Northbound',1,{'Logical_Switch':{}}]}");
    client.expect("result");
    client.send(
        "{'id':1,'method':'transact','params':['OVN_Northbound',{'op':'insert','table':'Logical_Switch','row':{}}]}");
    for (int i = 0; i < 5; i++) {
      client.idle();
    }
    assertEquals("", client.received());
    commits.remove().run();
    client.expect("\"uuid\"");
  }

  private final class Client extends EmbeddedChannel {
    Client() {
      freezeTime();
      server.accept(this);
      pipeline().fireChannelActive();
    }

    @Override
    protected SocketAddress remoteAddress0() {
      return new LocalClient(new InetSocketAddress(InetAddress.getLoopbackAddress(), 1), 0, true);
    }

    void send(String json) {
      writeInbound(Unpooled.copiedBuffer(json.replace('\'', '"'), UTF_8));
      settle();
    }

    void idle() {
      advanceTimeBy(1, TimeUnit.SECONDS);
      settle();
    }

    private void settle() {
      do {
        runPendingTasks();
      } while (hasPendingTasks());
    }

    String received() {
      settle();
      var text = new StringBuilder();
      for (ByteBuf bytes = readOutbound(); bytes != null; bytes = readOutbound()) {
        text.append(bytes.toString(UTF_8));
        bytes.release();
      }
      return text.toString();
    }

    void expect(String part) {
      var text = received();
      assertTrue(text.contains(part), text);
    }
  }
}
