package io.heddle.it.scale;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.timeout.ReadTimeoutHandler;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;

/**
 * The connections of a {@link StandIn} to its managers or to its controllers. Like Open vSwitch, it
 * connects again after a pause that doubles from one second up to the row's {@code max_backoff},
 * and abandons a TLS handshake after the same time. Runs on the stand-in's thread.
 */
final class Links {
  /** Open vSwitch's default for {@code max_backoff}. */
  static final long DEFAULT_BACKOFF_MILLIS = 8_000;

  private static final long FIRST_BACKOFF_MILLIS = 1_000;

  /**
   * Ends connections that the controller has never accepted. Open vSwitch finds them by its probes.
   */
  private static final int SILENCE_SECONDS = 60;

  private final Bootstrap bootstrap;
  private final EventLoop thread;
  private final Optional<SSLContext> tls;
  private final Supplier<List<ChannelHandler>> handlers;
  private final Map<String, Channel> channels = new HashMap<>();
  private Map<String, Long> longestPauses = Map.of();

  /**
   * @param address the stand-in's own address
   * @param tls present if the targets need TLS
   * @param handlers creates the handlers of a new connection
   */
  Links(
      EventLoop thread,
      String address,
      Optional<SSLContext> tls,
      Supplier<List<ChannelHandler>> handlers) {
    this.thread = thread;
    this.tls = tls;
    this.handlers = handlers;
    this.bootstrap =
        new Bootstrap().group(thread).channel(NioSocketChannel.class).localAddress(address, 0);
  }

  /**
   * Keeps connections to exactly these targets.
   *
   * @param targets each "tcp:ADDRESS:PORT" or "ssl:ADDRESS:PORT" with its {@code max_backoff}
   */
  void keep(Map<String, Long> targets) {
    longestPauses = targets;
    for (var target : List.copyOf(channels.keySet())) {
      if (!targets.containsKey(target)) {
        var unused = channels.remove(target).close();
      }
    }
    targets.keySet().stream()
        .filter(target -> !channels.containsKey(target))
        .forEach(target -> connect(target, FIRST_BACKOFF_MILLIS));
  }

  /** Closes all connections, which come back after the pause. */
  @SuppressWarnings("FutureReturnValueIgnored") // Closing cannot fail in a way that matters.
  void interrupt() {
    List.copyOf(channels.values()).forEach(Channel::close);
  }

  @SuppressWarnings("FutureReturnValueIgnored") // A failed connection is closed, and tried again.
  private void connect(String target, long backoff) {
    var parts = target.split(":", -1);
    var secured = tls.map(context -> handler(context, backoff));
    var channel =
        bootstrap
            .clone()
            .handler(initializer(secured))
            .connect(parts[1], Integer.parseInt(parts[2]))
            .channel();
    channels.put(target, channel);
    channel
        .closeFuture()
        .addListener(
            closed -> {
              boolean worked = secured.map(s -> s.handshakeFuture().isSuccess()).orElse(true);
              long longest = longestPauses.getOrDefault(target, FIRST_BACKOFF_MILLIS);
              long pause = worked ? FIRST_BACKOFF_MILLIS : Math.min(2 * backoff, longest);
              Runnable again =
                  () -> {
                    if (channel.equals(channels.get(target))) {
                      connect(target, pause);
                    }
                  };
              thread.schedule(again, pause, TimeUnit.MILLISECONDS);
            });
  }

  private static SslHandler handler(SSLContext context, long millis) {
    var engine = context.createSSLEngine();
    engine.setUseClientMode(true);
    var handler = new SslHandler(engine);
    handler.setHandshakeTimeoutMillis(millis);
    return handler;
  }

  private ChannelInitializer<Channel> initializer(Optional<SslHandler> secured) {
    return new ChannelInitializer<>() {
      @Override
      protected void initChannel(Channel channel) {
        secured.ifPresent(channel.pipeline()::addLast);
        channel.pipeline().addLast(new ReadTimeoutHandler(SILENCE_SECONDS));
        handlers.get().forEach(channel.pipeline()::addLast);
      }
    };
  }
}
