package io.heddle.northbound.bgp;

import io.heddle.runtime.BackgroundTasks;
import io.heddle.runtime.ExecutorLoop;
import io.heddle.runtime.Loop;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.SocketProtocolFamily;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.channel.unix.IntegerUnixChannelOption;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * The machine's sockets. Java cannot sign segments, so this uses Netty's native transport where
 * that can be loaded.
 */
final class Connector implements PeerSockets {
  private static final int CONNECT_MILLIS = 10_000;

  /** Class selector 6, as for all routing protocols (RFC 4594). */
  private static final int NETWORK_CONTROL = 0xc0;

  private static final int LONGEST_KEY = 80;

  /** The most TCP keepalive probes that Linux sends before it ends a connection. */
  private static final int PROBES = 127;

  /** Peers with TTL security accept only this one, and others do not mind (RFC 5082). */
  private static final int TTL = 255;

  // Linux's socket options for the TTL of sent segments, and for the least one of received
  // segments.
  private static final ChannelOption<Integer> IP_TTL = new IntegerUnixChannelOption("IP_TTL", 0, 2);
  private static final ChannelOption<Integer> IP_MINTTL =
      new IntegerUnixChannelOption("IP_MINTTL", 0, 21);
  private static final ChannelOption<Integer> IPV6_HOPS =
      new IntegerUnixChannelOption("IPV6_UNICAST_HOPS", 41, 16);
  private static final ChannelOption<Integer> IPV6_MINHOPS =
      new IntegerUnixChannelOption("IPV6_MINHOPCOUNT", 41, 73);

  private final boolean nativeSockets = Epoll.isAvailable();
  private final EventLoopGroup group =
      new MultiThreadIoEventLoopGroup(
          1,
          BackgroundTasks.daemon("heddle-bgp"),
          nativeSockets ? EpollIoHandler.newFactory() : NioIoHandler.newFactory());

  private final Loop thread =
      new ExecutorLoop(
          group.next(),
          () -> {
            var unused = group.shutdownGracefully(0, 1, TimeUnit.SECONDS);
          });

  @Override
  public Loop thread() {
    return thread;
  }

  @Override
  public Socket connect(PeerProfile.Transport to, Receiver receiver) throws IOException {
    var socket = new NettySocket(receiver);
    var remote = InetAddress.getByAddress(to.address().bytes());
    // The key must be set for the address family of the socket.
    var family = to.address().isIpv4() ? SocketProtocolFamily.INET : SocketProtocolFamily.INET6;
    ChannelFactory<Channel> sockets =
        () -> nativeSockets ? new EpollSocketChannel(family) : new NioSocketChannel();
    var bootstrap =
        new Bootstrap()
            .group(group)
            .channelFactory(sockets)
            .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS)
            .option(ChannelOption.TCP_NODELAY, true)
            .option(ChannelOption.AUTO_CLOSE, false)
            .option(ChannelOption.IP_TOS, NETWORK_CONTROL)
            .handler(socket);
    if (nativeSockets) {
      // The probes only serve isSilent, so they must outlast the hold time.
      int pause = to.holdTime() / PROBES + 1;
      bootstrap
          .option(ChannelOption.SO_KEEPALIVE, true)
          .option(EpollChannelOption.TCP_KEEPIDLE, 1)
          .option(EpollChannelOption.TCP_KEEPINTVL, pause)
          .option(EpollChannelOption.TCP_KEEPCNT, PROBES)
          .option(to.address().isIpv4() ? IP_TTL : IPV6_HOPS, TTL);
    }
    if (to.ttlSecurityHops() > 0) {
      requireNativeSockets("ttl_security_hops");
      bootstrap.option(
          to.address().isIpv4() ? IP_MINTTL : IPV6_MINHOPS, TTL + 1 - to.ttlSecurityHops());
    }
    if (!to.password().isEmpty()) {
      bootstrap.option(EpollChannelOption.TCP_MD5SIG, Map.of(remote, key(to.password())));
    }
    if (!to.localAddresses().isEmpty()) {
      bootstrap.localAddress(local(to), 0);
    }
    var unused =
        bootstrap
            .connect(remote, to.port())
            .addListener(
                attempt -> {
                  if (!attempt.isSuccess()) {
                    receiver.close(NettySocket.reason(attempt.cause()));
                  }
                });
    return socket;
  }

  @Override
  public void close() {
    thread.finish();
    group.terminationFuture().awaitUninterruptibly(2, TimeUnit.SECONDS);
  }

  private void requireNativeSockets(String field) throws IOException {
    if (!nativeSockets) {
      throw new IOException(
          field
              + " needs a native library, which cannot be loaded: "
              + Epoll.unavailabilityCause());
    }
  }

  private byte[] key(String password) throws IOException {
    requireNativeSockets("password");
    var key = password.getBytes(StandardCharsets.UTF_8);
    if (key.length > LONGEST_KEY) {
      throw new IOException("the password has more than " + LONGEST_KEY + " bytes");
    }
    return key;
  }

  private static InetAddress local(PeerProfile.Transport to) throws IOException {
    for (var address : to.localAddresses()) {
      var candidate = InetAddress.getByAddress(address.bytes());
      if (address.bits() == to.address().bits()
          && (candidate.isLoopbackAddress()
              || NetworkInterface.getByInetAddress(candidate) != null)) {
        return candidate;
      }
    }
    throw new IOException("its machine has none of the local_addresses");
  }
}
