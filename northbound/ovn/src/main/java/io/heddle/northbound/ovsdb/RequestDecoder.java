package io.heddle.northbound.ovsdb;

import io.heddle.northbound.ovsdb.settings.OvsdbLimits;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.CorruptedFrameException;
import io.netty.handler.codec.TooLongFrameException;
import java.util.List;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Splits the byte stream into JSON objects and arrays. Limits the size and the age of an incomplete
 * value, and the bytes that all connections hold.
 */
final class RequestDecoder extends ByteToMessageDecoder {
  private final OvsdbLimits limits;
  private final IncomingBytes incoming;

  /** The next bytes to scan. Reading single bytes from the buffer takes several times as long. */
  private final byte[] window = new byte[512];

  private ChannelHandlerContext context;
  private int held;
  private long begun;
  private ScheduledFuture<?> deadline;

  /**
   * Bytes of the incomplete value that are scanned already. The next fields hold the scanner's
   * state.
   */
  private int seen;

  private int depth;
  private boolean inText;
  private boolean escaped;

  /**
   * @param incoming counts the bytes that all decoders hold
   */
  RequestDecoder(OvsdbLimits limits, IncomingBytes incoming) {
    this.limits = limits;
    this.incoming = incoming;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    this.context = context;
    long period = limits.requestTime().toMillis() / 4 + 1;
    deadline =
        context
            .executor()
            .scheduleWithFixedDelay(() -> check(context), period, period, TimeUnit.MILLISECONDS);
  }

  private void check(ChannelHandlerContext context) {
    if (held > 0 && System.nanoTime() - begun > limits.requestTime().toNanos()) {
      context.fireExceptionCaught(
          new TimeoutException(
              "a request exceeds the limit requestTime of " + limits.requestTime()));
    }
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) throws Exception {
    int before = held;
    super.channelRead(context, message);
    int after = actualReadableBytes();
    if (after < before || before == 0) {
      begun = System.nanoTime();
    }
    hold(after);
  }

  private void hold(int bytes) {
    if (bytes != held) {
      held = bytes;
      incoming.hold(this, bytes).ifPresent(RequestDecoder::giveUp);
    }
  }

  /** Any thread may call this method. */
  private void giveUp() {
    var why =
        new TooLongFrameException(
            "incomplete requests exceed the limit incomingBytes of " + limits.incomingBytes());
    context.executor().execute(() -> context.fireExceptionCaught(why));
  }

  @Override
  protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
    if (seen == 0) {
      skipSpace(in);
    }
    while (seen < in.readableBytes()) {
      int length = Math.min(window.length, in.readableBytes() - seen);
      in.getBytes(in.readerIndex() + seen, window, 0, length);
      for (int i = 0; i < length; i++) {
        take(window[i]);
        if (seen >= limits.requestBytes()) {
          throw new TooLongFrameException(
              "a request exceeds the limit requestBytes of " + limits.requestBytes());
        }
        seen++;
        if (depth == 0) {
          out.add(in.readRetainedSlice(seen));
          seen = 0;
          return;
        }
      }
    }
  }

  private static void skipSpace(ByteBuf in) {
    while (in.isReadable() && " \t\r\n".indexOf(in.getByte(in.readerIndex())) >= 0) {
      in.skipBytes(1);
    }
  }

  private void take(byte next) {
    if (inText) {
      inText = escaped || next != '"';
      escaped = !escaped && next == '\\';
    } else if (next == '{' || next == '[') {
      depth++;
    } else if (depth == 0) {
      throw new CorruptedFrameException("a request is neither an object nor an array");
    } else if (next == '}' || next == ']') {
      depth--;
    } else {
      inText = next == '"';
    }
  }

  @Override
  protected void handlerRemoved0(ChannelHandlerContext context) {
    hold(0);
    deadline.cancel(false);
  }
}
