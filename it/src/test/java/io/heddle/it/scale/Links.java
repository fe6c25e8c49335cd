package io.heddle.it.scale;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.timeout.ReadTimeoutHandler;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * The connections of a {@link StandIn} to its managers or to its controllers. Like Open vSwitch
 * with Heddle's settings, it connects again one second after a connection has ended. Runs on the
 * stand-in's thread.
 */
final class Links {
  /**
   * Ends connections that the controller has never accepted. Open vSwitch finds them by its probes.
   */
  private static final int SILENCE_SECONDS = 60;

  private final Bootstrap bootstrap;
  private final EventLoop thread;
  private final Map<String, Channel> channels = new HashMap<>();

  /**
   * @param address the stand-in's own address
   * @param handlers creates the handlers of a new connection
   */
  Links(EventLoop thread, String address, Supplier<List<ChannelHandler>> handlers) {
    this.thread = thread;
    this.bootstrap =
        new Bootstrap()
            .group(thread)
            .channel(NioSocketChannel.class)
            .localAddress(address, 0)
            .handler(
                new ChannelInitializer<>() {
                  @Override
                  protected void initChannel(Channel channel) {
                    channel.pipeline().addLast(new ReadTimeoutHandler(SILENCE_SECONDS));
                    handlers.get().forEach(channel.pipeline()::addLast);
                  }
                });
  }

  /** Keeps connections to exactly these targets, each "tcp:ADDRESS:PORT". */
  void keep(Set<String> targets) {
    for (var target : List.copyOf(channels.keySet())) {
      if (!targets.contains(target)) {
        var unused = channels.remove(target).close();
      }
    }
    targets.stream().filter(target -> !channels.containsKey(target)).forEach(this::connect);
  }

  /** Closes all connections, which come back after the pause. */
  @SuppressWarnings("FutureReturnValueIgnored") // Closing cannot fail in a way that matters.
  void interrupt() {
    List.copyOf(channels.values()).forEach(Channel::close);
  }

  @SuppressWarnings("FutureReturnValueIgnored") // A failed connection is closed, and tried again.
  private void connect(String target) {
    var parts = target.split(":", -1);
    var channel = bootstrap.connect(parts[1], Integer.parseInt(parts[2])).channel();
    channels.put(target, channel);
    Runnable again =
        () -> {
          if (channel.equals(channels.get(target))) {
            connect(target);
          }
        };
    channel.closeFuture().addListener(closed -> thread.schedule(again, 1, TimeUnit.SECONDS));
  }
}
