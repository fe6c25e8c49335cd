package io.heddle.ovsdb.wire;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * Handler between the decoder and the library's endpoint. Answers echo requests, passes on only
 * messages that the endpoint can handle and records when the host was last heard. Stops reading
 * while too many messages wait or the host does not read.
 */
final class LinkHandler extends ChannelInboundHandlerAdapter {
  /** Limit on messages of one host that wait to be handled. */
  static final int MAX_WAITING = 64;

  /** Errors are cut to this many characters. */
  static final int ERROR_LENGTH = 200;

  /** The ID of Heddle's echo requests. They bypass the library, which keeps a timer for each. */
  private static final String PROBE = "probe";

  private static final byte[] ECHO =
      ("{\"method\":\"echo\",\"params\":[],\"id\":\"" + PROBE + "\"}")
          .getBytes(StandardCharsets.UTF_8);

  private final Channel channel;
  private final Consumer<ConnectionEnd> closed;
  private final AtomicInteger waiting = new AtomicInteger();
  private volatile long heardNanos = System.nanoTime();
  private volatile String lastError = "";

  LinkHandler(Channel channel, Consumer<ConnectionEnd> closed) {
    this.channel = channel;
    this.closed = closed;
  }

  /** Records each arriving byte, because a large message may take long to arrive completely. */
  ChannelInboundHandlerAdapter activityHandler() {
    return new ChannelInboundHandlerAdapter() {
      @Override
      public void channelRead(ChannelHandlerContext context, Object bytes) {
        if (bytes instanceof ByteBuf) {
          heardNanos = System.nanoTime();
        }
        context.fireChannelRead(bytes);
      }
    };
  }

  /** Closes the connection on any exception of the earlier handlers. */
  ChannelInboundHandlerAdapter errorHandler() {
    return new ChannelInboundHandlerAdapter() {
      @Override
      public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        fail(cause);
      }
    };
  }

  /**
   * When the host was last heard; the current time while Heddle is behind, because then it does not
   * read.
   */
  long heardNanos() {
    return waiting.get() < MAX_WAITING ? heardNanos : System.nanoTime();
  }

  /** Last error reply of the host, as JSON; empty before the first. */
  String lastError() {
    return lastError;
  }

  /** Sends an echo request. */
  void probe() {
    var unused = channel.writeAndFlush(Unpooled.wrappedBuffer(ECHO));
  }

  /** Counts a message that waits to be handled. */
  void taken() {
    waiting.incrementAndGet();
    updateAutoRead();
  }

  /** Counts a waiting message as handled. */
  void worked() {
    waiting.decrementAndGet();
    updateAutoRead();
  }

  private void updateAutoRead() {
    channel.config().setAutoRead(waiting.get() < MAX_WAITING && channel.isWritable());
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    var json = (JsonNode) message;
    var method = json.path("method").asText();
    if (json.path("method").isTextual()) {
      if (method.equals("echo")) {
        answerEcho(json);
      } else if (method.equals("update")) {
        context.fireChannelRead(json);
      }
    } else if (json.has("id") && (json.has("result") || json.hasNonNull("error"))) {
      if (!json.get("id").asText().equals(PROBE)) {
        context.fireChannelRead(reply((ObjectNode) json));
      }
    } else {
      fail(new MalformedMessageException("a message is neither request nor reply"));
    }
  }

  private void answerEcho(JsonNode request) {
    var reply = JsonNodeFactory.instance.objectNode();
    reply.set("result", request.path("params"));
    reply.putNull("error");
    reply.set("id", request.path("id"));
    var unused = channel.writeAndFlush(reply.toString());
  }

  /**
   * Adds the result that the endpoint requires, because an error reply may lack it. Shortens the
   * error: the endpoint logs it completely and does not pass it on.
   */
  private ObjectNode reply(ObjectNode reply) {
    if (reply.hasNonNull("error")) {
      var error = reply.get("error").toString();
      lastError = error.substring(0, Math.min(error.length(), ERROR_LENGTH));
      reply.put("error", lastError);
      reply.putNull("result");
    }
    return reply;
  }

  /** The library's handler would flush, which runs TLS although each write has been flushed. */
  @Override
  public void channelReadComplete(ChannelHandlerContext context) {}

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext context) {
    updateAutoRead();
    context.fireChannelWritabilityChanged();
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    closed.accept(ConnectionEnd.of("the host closed it"));
    context.fireChannelInactive();
  }

  /**
   * Closes the connection. Malformed messages are the host's fault; input/output errors are not.
   */
  private void fail(Throwable cause) {
    Throwable root = cause;
    while (!(root instanceof MalformedMessageException) && root.getCause() != null) {
      root = root.getCause();
    }
    var why = root.getMessage() == null ? root.getClass().getSimpleName() : root.getMessage();
    why = why.substring(0, Math.min(why.length(), ERROR_LENGTH));
    closed.accept(root instanceof IOException ? ConnectionEnd.of(why) : ConnectionEnd.fault(why));
    var unused = channel.close();
  }
}
