package io.heddle.northbound.ovsdb;

import com.google.gson.JsonArray;
import com.google.gson.JsonPrimitive;
import com.google.gson.stream.MalformedJsonException;
import io.heddle.northbound.access.Credentials;
import io.heddle.northbound.access.Endpoint;
import io.heddle.northbound.access.EndpointClient;
import io.heddle.northbound.ovsdb.json.Json;
import io.heddle.northbound.ovsdb.json.JsonRpcMessage;
import io.heddle.northbound.ovsdb.settings.OvsdbLimits;
import io.heddle.tls.TlsFailure;
import io.heddle.tls.TlsPeer;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufInputStream;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.timeout.IdleStateEvent;
import java.io.CharArrayReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The network side of one client connection. */
final class ClientConnection extends SimpleChannelInboundHandler<ByteBuf> implements OvsdbClient {
  private static final Logger LOG = LoggerFactory.getLogger(ClientConnection.class);

  /** The ID of the server's echo requests, which probe idle connections. */
  private static final JsonPrimitive ECHO = new JsonPrimitive("echo");

  private static final int SMALL_REQUEST_BYTES = 4 << 10;

  private final Channel channel;
  private final Endpoint endpoint;
  private final Set<ClientSession> sessions;
  private final OvsdbLimits limits;
  private final ClientSession session;
  private Optional<EndpointClient> endpointClient = Optional.empty();
  private boolean asked;

  /**
   * @param sessions all open sessions; contains this connection's session while it is open
   */
  ClientConnection(
      Channel channel,
      Endpoint endpoint,
      ClientSession.Server server,
      Set<ClientSession> sessions) {
    this.channel = channel;
    this.endpoint = endpoint;
    this.sessions = sessions;
    this.limits = server.limits();
    this.session = new ClientSession(this, server);
  }

  @Override
  public void channelActive(ChannelHandlerContext context) {
    sessions.add(session);
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    sessions.remove(session);
    session.closed();
  }

  @Override
  protected void channelRead0(ChannelHandlerContext context, ByteBuf request) {
    asked = false;
    if (!channel.isActive()) {
      return;
    }
    try (var text = text(request)) {
      session.take(JsonRpcMessage.of(Json.read(text, limits)));
    } catch (IOException | JsonRpcMessage.MalformedException e) {
      close(
          e instanceof MalformedJsonException ? "invalid JSON: " + e.getMessage() : e.getMessage());
    }
  }

  /** Decodes a small request at once, because the buffer of a stream would be larger than it. */
  private static Reader text(ByteBuf request) throws CharacterCodingException {
    var utf8 =
        StandardCharsets.UTF_8
            .newDecoder()
            .onMalformedInput(CodingErrorAction.REPORT)
            .onUnmappableCharacter(CodingErrorAction.REPORT);
    if (request.readableBytes() > SMALL_REQUEST_BYTES) {
      return new InputStreamReader(new ByteBufInputStream(request), utf8);
    }
    var text = utf8.decode(ByteBuffer.wrap(ByteBufUtil.getBytes(request)));
    return new CharArrayReader(text.array(), 0, text.limit());
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext context) {
    session.advance();
  }

  /**
   * An idle connection gets an echo request. If it stays idle as long again, it is closed. A client
   * is not idle while its transaction runs: ovsdb-client answers no echo request until that ends.
   */
  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event instanceof IdleStateEvent && !session.awaitsServer()) {
      if (asked) {
        close("the client did not answer a probe within the limit probe of " + limits.probe());
      } else {
        asked = true;
        session.send(JsonRpcMessage.request("echo", new JsonArray(), ECHO));
        session.advance();
      }
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    if (cause instanceof RuntimeException && !isExpected(cause)) {
      LOG.error("A request from {} failed", channel.remoteAddress(), cause);
    }
    close(
        cause.getCause() instanceof SSLException failure
            ? TlsFailure.words(failure)
            : String.valueOf(cause.getMessage()));
  }

  /** The decoder throws these exceptions for bytes that are not a valid request. */
  private static boolean isExpected(Throwable cause) {
    return cause instanceof DecoderException;
  }

  /**
   * A client that has sent a request has completed the TLS handshake, so its certificate is known.
   */
  @Override
  public EndpointClient endpointClient() {
    if (endpointClient.isEmpty()) {
      var peer =
          Optional.ofNullable(channel.pipeline().get(SslHandler.class))
              .map(tls -> TlsPeer.of(tls.engine().getSession()).orElse(TlsPeer.ANONYMOUS));
      var shown =
          new Credentials(peer, Optional.empty(), Optional.ofNullable(channel.remoteAddress()));
      endpointClient = Optional.of(endpoint.client(shown));
    }
    return endpointClient.get();
  }

  @Override
  public boolean isReady() {
    return channel.isActive() && channel.isWritable();
  }

  @Override
  public void send(byte[] bytes) {
    var unused = channel.write(Unpooled.wrappedBuffer(bytes), channel.voidPromise());
  }

  @Override
  public void flush() {
    channel.flush();
  }

  @Override
  public void reading(boolean wanted) {
    if (channel.config().isAutoRead() != wanted) {
      channel.config().setAutoRead(wanted);
    }
  }

  @Override
  public void close(String why) {
    if (channel.isOpen()) {
      LOG.warn("Closed the OVSDB connection from {}: {}", channel.remoteAddress(), why);
      var unused = channel.close();
    }
  }

  @Override
  public void execute(Runnable task) {
    channel.eventLoop().execute(task);
  }

  @Override
  public Future<?> runAfter(long milliseconds, Runnable task) {
    return channel.eventLoop().schedule(task, milliseconds, TimeUnit.MILLISECONDS);
  }
}
