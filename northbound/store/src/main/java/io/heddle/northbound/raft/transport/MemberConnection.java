package io.heddle.northbound.raft.transport;

import io.atomix.cluster.messaging.MessagingException;
import io.atomix.utils.net.Address;
import io.heddle.runtime.BackgroundTasks;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import io.netty.handler.codec.LengthFieldPrepender;
import java.nio.channels.ClosedChannelException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One connection between members. The end that opened it sends the requests, the other end replies.
 * A frame is its length (4 bytes), its kind (1 byte), the request's number (8 bytes) and a body.
 * The body of a request is the sender's host, its port (4 bytes), the message type and the payload;
 * strings are UTF-8 after their length (2 bytes).
 */
final class MemberConnection extends SimpleChannelInboundHandler<ByteBuf> {
  private static final Logger LOG = LoggerFactory.getLogger(MemberConnection.class);

  /** Maximum frame size, far above the log's largest entry and the pieces of a snapshot. */
  static final int FRAME_BYTES = 64 << 20;

  private static final int LENGTH = 4;
  private static final byte QUESTION = 1;
  private static final byte ANSWER = 2;
  private static final byte NO_HANDLER = 3;
  private static final byte FAILED = 4;

  /** Interval of the timeout checks, and so the delay until a timeout is noticed. */
  private static final int LOOK_MILLIS = 50;

  /**
   * @param deadline as {@link System#nanoTime}
   */
  private record Asked(CompletableFuture<byte[]> answer, String type, long deadline) {}

  private final MemberTransport transport;
  private final long silence;
  private final AtomicLong numbers = new AtomicLong();
  private final Map<Long, Asked> pending = new ConcurrentHashMap<>();
  private volatile Channel channel;
  private volatile boolean admitted;

  /** The next timeout check, while requests are pending. Used only by the channel's thread. */
  private Optional<Future<?>> check = Optional.empty();

  /**
   * Since when requests have had no reply, as {@link System#nanoTime}. Used only by the channel's
   * thread.
   */
  private OptionalLong silentSince = OptionalLong.empty();

  /**
   * @param silence time without any reply after which the connection is closed. The longer a
   *     network outage lasts, the less often TCP retransmits, so the connection would stay silent
   *     for about as long again after the outage. A new connection works at once.
   */
  MemberConnection(MemberTransport transport, Duration silence) {
    this.transport = transport;
    this.silence = silence.toNanos();
  }

  void addTo(ChannelPipeline pipeline) {
    channel = pipeline.channel();
    pipeline.addLast(
        new LengthFieldBasedFrameDecoder(FRAME_BYTES, 0, LENGTH, 0, LENGTH),
        new LengthFieldPrepender(LENGTH),
        this);
  }

  /** Accepts frames from now on, because the other end is a member. */
  void admit() {
    admitted = true;
  }

  CompletableFuture<byte[]> call(Address from, String type, byte[] payload, Duration patience) {
    long number = numbers.incrementAndGet();
    var answer = new CompletableFuture<byte[]>();
    pending.put(number, new Asked(answer, type, System.nanoTime() + patience.toNanos()));
    var host = from.host().getBytes(StandardCharsets.UTF_8);
    var name = type.getBytes(StandardCharsets.UTF_8);
    var frame = frame(QUESTION, number, 8 + host.length + name.length + payload.length);
    frame.writeShort(host.length).writeBytes(host).writeInt(from.port());
    frame.writeShort(name.length).writeBytes(name).writeBytes(payload);
    channel
        .writeAndFlush(frame)
        .addListener(
            sent -> {
              if (sent.isSuccess()) {
                checkSoon();
              } else {
                fail(number, sent.cause());
              }
            });
    return answer;
  }

  /** Schedules the next timeout check. Used only by the channel's thread. */
  private void checkSoon() {
    if (check.isEmpty() && !channel.eventLoop().isShuttingDown()) {
      check =
          Optional.of(
              channel
                  .eventLoop()
                  .schedule(this::checkDeadlines, LOOK_MILLIS, TimeUnit.MILLISECONDS));
    }
  }

  /**
   * Fails the requests that are too late, and closes the connection if nothing was received for
   * {@link #silence}. A timer for each request would cost more than the request.
   */
  private void checkDeadlines() {
    check = Optional.empty();
    long now = System.nanoTime();
    if (silentSince.isEmpty() && !pending.isEmpty()) {
      silentSince = OptionalLong.of(now);
    }
    boolean late = false;
    for (var request : pending.entrySet()) {
      if (now - request.getValue().deadline >= 0) {
        var why = new TimeoutException("no answer to " + request.getValue().type);
        fail(request.getKey(), why);
        late = true;
      }
    }
    if (late && now - silentSince.getAsLong() >= silence) {
      LOG.debug("Closing the connection with {}, which does not answer", channel.remoteAddress());
      var unused = channel.close();
    } else if (!pending.isEmpty()) {
      checkSoon();
    }
  }

  private void fail(long number, Throwable why) {
    var request = pending.remove(number);
    if (request != null) {
      request.answer.completeExceptionally(why);
    }
  }

  private ByteBuf frame(byte kind, long number, int body) {
    return channel.alloc().buffer(9 + body).writeByte(kind).writeLong(number);
  }

  @Override
  protected void channelRead0(ChannelHandlerContext context, ByteBuf frame) {
    if (!admitted) {
      var unused = context.close();
      return;
    }
    silentSince = OptionalLong.empty();
    byte kind = frame.readByte();
    long number = frame.readLong();
    if (kind == QUESTION) {
      handle(number, frame);
      return;
    }
    switch (kind) {
      case ANSWER -> answered(number, rest(frame));
      case NO_HANDLER -> fail(number, new MessagingException.NoRemoteHandler());
      default -> fail(number, new MessagingException.RemoteHandlerFailure());
    }
  }

  private void answered(long number, byte[] answer) {
    var request = pending.remove(number);
    if (request != null) {
      request.answer.complete(answer);
    }
    if (pending.isEmpty()) {
      // Between quiet members, each heartbeat would wake the thread once more.
      check.ifPresent(timer -> timer.cancel(false));
      check = Optional.empty();
    }
  }

  private void handle(long number, ByteBuf frame) {
    var from = Address.from(text(frame), frame.readInt());
    var type = text(frame);
    transport
        .answer(from, type, rest(frame))
        .ifPresentOrElse(
            answer ->
                BackgroundTasks.whenComplete(
                    answer,
                    (bytes, failure) -> {
                      if (failure == null) {
                        reply(ANSWER, number, bytes == null ? new byte[0] : bytes);
                      } else {
                        LOG.debug("Handling {} failed", type, failure);
                        reply(FAILED, number, new byte[0]);
                      }
                    }),
            () -> reply(NO_HANDLER, number, new byte[0]));
  }

  private void reply(byte kind, long number, byte[] payload) {
    var unused = channel.writeAndFlush(frame(kind, number, payload.length).writeBytes(payload));
  }

  private static String text(ByteBuf frame) {
    return frame.readCharSequence(frame.readUnsignedShort(), StandardCharsets.UTF_8).toString();
  }

  private static byte[] rest(ByteBuf frame) {
    var bytes = new byte[frame.readableBytes()];
    frame.readBytes(bytes);
    return bytes;
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    pending.keySet().forEach(number -> fail(number, new ClosedChannelException()));
  }

  /** Handshake failures are reported elsewhere, so this only logs at debug level. */
  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    LOG.debug("The connection with {} failed", channel.remoteAddress(), cause);
    var unused = context.close();
  }
}
