package io.heddle.openflow.wire;

import io.heddle.runtime.BackgroundTasks;
import io.heddle.tls.Handshakes;
import io.heddle.tls.TlsPeer;
import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import java.net.InetSocketAddress;
import java.nio.BufferUnderflowException;
import java.nio.channels.ClosedChannelException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Predicate;
import org.opendaylight.openflowjava.protocol.impl.core.connection.ConnectionAdapterImpl;
import org.opendaylight.yang.gen.v1.urn.opendaylight.openflow.system.rev130927.DisconnectEvent;
import org.opendaylight.yang.gen.v1.urn.opendaylight.openflow.system.rev130927.SslConnectionError;
import org.opendaylight.yangtools.binding.DataObject;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A connection with a switch, on a socket. */
final class NettyChannel extends ConnectionAdapterImpl implements OpenflowChannel {
  private static final Logger LOG = LoggerFactory.getLogger(OpenflowChannel.class);

  /** Size required by the library, whose queue is not used. */
  private static final int OUTBOUND_QUEUE = 1;

  /**
   * Limit on buffers that the kernel has not taken. Ends the connection of a switch that sends
   * requests but never reads.
   */
  private static final int MOST_UNWRITTEN = 1_024;

  /** Number of unhandled messages at which reading from the switch pauses. */
  private static final int PAUSE_READING = 64;

  private static final int RESUME_READING = 16;

  private static final String CLOSED = "the switch closed it";

  private final InetSocketAddress remote;
  private final long opened = System.nanoTime();
  private final Executor executor;
  private final AtomicBoolean closing = new AtomicBoolean();
  private final AtomicInteger unread = new AtomicInteger();
  private final AtomicInteger unwritten = new AtomicInteger();
  private final Function<OpenflowChannel, ChannelReceiver> receiverFactory;
  private volatile ChannelEnd ending = new ChannelEnd(CLOSED, false);
  private volatile Predicate<OpenflowMessage> diverted = message -> false;
  private volatile Optional<SslHandler> secured = Optional.empty();
  private volatile Optional<Handshakes.Handshake> handshake = Optional.empty();
  private ChannelReceiver receiver;

  NettyChannel(
      Channel channel,
      Executor executor,
      Function<OpenflowChannel, ChannelReceiver> receiverFactory) {
    super(channel, null, true, OUTBOUND_QUEUE);
    this.remote =
        channel.remoteAddress() instanceof InetSocketAddress address
            ? address
            : InetSocketAddress.createUnresolved("gone", 0);
    this.executor = executor;
    this.receiverFactory = receiverFactory;
  }

  @Override
  public InetSocketAddress remote() {
    return remote;
  }

  /** Called when the TLS handshake begins. */
  void secured(SslHandler handler, Handshakes.Handshake begun) {
    secured = Optional.of(handler);
    handshake = Optional.of(begun);
  }

  @Override
  public long greetedAt() {
    return handshake.map(Handshakes.Handshake::askedAt).orElse(opened);
  }

  /** Creates the receiver. Runs on the network thread, so that bulk work cannot delay the hello. */
  void begin() {
    guarded(() -> receiver = receiverFactory.apply(this)).run();
  }

  @Override
  public Optional<TlsPeer> peer() {
    return secured.map(s -> TlsPeer.of(s.engine().getSession()).orElse(TlsPeer.ANONYMOUS));
  }

  @Override
  public Executor executor() {
    return executor;
  }

  @Override
  public void send(List<ByteSlice> messages, Runnable written) {
    write(messages, () -> executor.execute(guarded(written)));
  }

  @Override
  public void sendNow(byte[] message, Runnable written) {
    write(List.of(ByteSlice.of(message)), written);
  }

  @Override
  public void later(Duration delay, Runnable task) {
    try {
      BackgroundTasks.schedule(
          channel.eventLoop(),
          () -> executor.execute(guarded(task)),
          delay.toNanos(),
          TimeUnit.NANOSECONDS);
    } catch (RejectedExecutionException closed) {
      LOG.debug("{}: no task during the shutdown", remote);
    }
  }

  /**
   * Bypasses the library's queue, which can get stuck: if encoding the first message takes longer
   * than the library's time limit, it does not flush what it wrote. That alone can make the channel
   * unwritable, and then nothing is sent again.
   */
  private void write(List<ByteSlice> messages, Runnable written) {
    if (unwritten.incrementAndGet() > MOST_UNWRITTEN) {
      fail("it does not read its messages");
      return;
    }
    int length = 0;
    for (var message : messages) {
      length += message.length();
    }
    var buffer = channel.alloc().buffer(length);
    for (var message : messages) {
      buffer.writeBytes(message.bytes(), message.from(), message.length());
    }
    channel
        .writeAndFlush(buffer)
        .addListener(
            result -> {
              unwritten.decrementAndGet();
              if (result.isSuccess()) {
                written.run();
              } else {
                close(words(result.cause()));
              }
            });
  }

  @Override
  public void divert(Predicate<OpenflowMessage> taken) {
    diverted = taken;
  }

  @Override
  public boolean hasUnread() {
    return unread.get() > 0;
  }

  @Override
  public void close(ChannelEnd how) {
    if (closing.compareAndSet(false, true)) {
      ending = how;
      var unused = channel.close();
    }
  }

  /** Explains a broken connection. A switch resets one that it closes with unread requests. */
  static String words(Throwable cause) {
    var message = String.valueOf(cause.getMessage());
    return cause instanceof ClosedChannelException
            || message.contains("Connection reset")
            || message.contains("Broken pipe")
        ? CLOSED
        : message;
  }

  private void receive(OpenflowMessage message) {
    parse(() -> receiver.received(message));
  }

  private void parse(Runnable reading) {
    try {
      reading.run();
    } catch (BufferUnderflowException | IllegalArgumentException fault) {
      LOG.debug("{} sent a malformed message", remote, fault);
      fail("it sent a malformed message: " + fault);
    }
  }

  @Override
  public void consumeDeviceMessage(DataObject event) {
    if (event instanceof RawMessages envelope) {
      guarded(() -> parse(() -> dispatch(envelope.message()))).run();
    } else if (event instanceof DisconnectEvent) {
      executor.execute(guarded(() -> receiver.closed(ending)));
    } else if (event instanceof SslConnectionError error) {
      fail(error.getInfo());
    }
  }

  private void dispatch(OpenflowMessage message) {
    if (!diverted.test(message)) {
      arrived(message);
    }
  }

  private void arrived(OpenflowMessage message) {
    if (unread.incrementAndGet() >= PAUSE_READING) {
      setAutoRead(false);
      // The executor may have handled all messages before reading was paused; then nothing else
      // would resume it.
      resume();
    }
    executor.execute(
        () -> {
          if (!closing.get()) {
            guarded(() -> receive(message)).run();
          }
          unread.decrementAndGet();
          resume();
        });
  }

  private void resume() {
    if (unread.get() < RESUME_READING && !isAutoRead()) {
      setAutoRead(true);
    }
  }

  /** Does nothing, because the pipeline is not complete yet; see {@link #begin}. */
  @Override
  public void fireConnectionReadyNotification() {}

  /** Does nothing, because the library's listeners are not used. */
  @Override
  public void checkListeners() {}
}
