package io.heddle.northbound.ovsdb;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.heddle.model.MemoryStore;
import io.heddle.model.SettableMembership;
import io.heddle.model.cluster.Membership.View;
import io.heddle.model.ovn.OvnDatabase;
import io.heddle.northbound.ovsdb.database.Databases;
import io.heddle.northbound.ovsdb.database.ServerDatabase;
import io.heddle.northbound.ovsdb.database.StoreDatabase;
import io.heddle.northbound.ovsdb.json.Json;
import io.heddle.northbound.ovsdb.json.JsonRpcMessage;
import io.heddle.northbound.ovsdb.monitor.SharedContents;
import io.heddle.northbound.ovsdb.monitor.SharedUpdates;
import io.heddle.northbound.ovsdb.settings.OvsdbLimits;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.DecoderException;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/**
 * Whatever bytes a client of the northbound database sends, the server answers or closes the
 * connection.
 */
class SessionFuzzTest {
  private static final OvsdbLimits LIMITS = OvsdbLimits.DEFAULT;

  @FuzzTest(maxDuration = "60s")
  void bytes(byte[] bytes) {
    var membership = new SettableMembership(View.alone("heddle", 1));
    var database = new StoreDatabase(OvnDatabase.NORTHBOUND, new MemoryStore(), membership, LIMITS);
    var self = new ServerDatabase(List.of(database), membership, LIMITS);
    try {
      var databases = new Databases(UUID.randomUUID(), List.of(database, self));
      var client = new FastReader();
      var session =
          new ClientSession(
              client,
              new ClientSession.Server(
                  databases,
                  new Locks<>(),
                  new SharedUpdates(LIMITS),
                  new SharedContents(LIMITS),
                  new QueryExecutor(Runnable::run, LIMITS),
                  LIMITS));
      for (var request : requests(bytes)) {
        if (client.isReady()) {
          take(session, client, request);
        }
        client.runAll();
      }
      session.closed();
    } finally {
      self.close();
      database.close();
    }
  }

  private static void take(ClientSession session, FastReader client, String request) {
    try {
      session.take(JsonRpcMessage.of(Json.read(new StringReader(request), LIMITS)));
    } catch (IOException | JsonRpcMessage.MalformedException refused) {
      client.close(refused.getMessage());
    }
  }

  /** Decodes the bytes into requests. They arrive in two parts, as a network may split them. */
  private static List<String> requests(byte[] bytes) {
    var channel = new EmbeddedChannel(new RequestDecoder(LIMITS, new IncomingBytes(LIMITS)));
    int half = bytes.length / 2;
    try {
      channel.writeInbound(Unpooled.copiedBuffer(bytes, 0, half));
      channel.writeInbound(Unpooled.copiedBuffer(bytes, half, bytes.length - half));
    } catch (DecoderException malformed) {
      // Requests before the malformed one still count.
    }
    var requests = new ArrayList<String>();
    for (ByteBuf in = channel.readInbound(); in != null; in = channel.readInbound()) {
      requests.add(in.toString(StandardCharsets.UTF_8));
      in.release();
    }
    try {
      channel.finishAndReleaseAll();
    } catch (DecoderException malformed) {
      // The decoder reports the malformed request again at the end.
    }
    return requests;
  }
}
