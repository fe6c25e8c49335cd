package io.heddle.northbound.unix;

import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalInt;

/**
 * A listening socket that finds the Unix user of each client on the loopback. The remote address of
 * such a connection is a {@link LocalClient}.
 */
public class UserServerChannel extends NioServerSocketChannel {
  private static final boolean LINUX = System.getProperty("os.name").equals("Linux");
  private static final int DEFAULT_OVERFLOW_UID = 65534;

  private final OptionalInt unmapped = unmapped();

  @Override
  protected int doReadMessages(List<Object> accepted) throws Exception {
    var socket = javaChannel().accept();
    if (socket == null) {
      return 0;
    }
    try {
      var client =
          identify(
              (InetSocketAddress) socket.getRemoteAddress(),
              (InetSocketAddress) socket.getLocalAddress());
      accepted.add(
          new NioSocketChannel(this, socket) {
            @Override
            protected SocketAddress remoteAddress0() {
              return client;
            }
          });
      return 1;
    } catch (IOException | RuntimeException e) {
      socket.close();
      throw e;
    }
  }

  /**
   * A client can send a request and reset its connection, and root's next connection can get the
   * same port. So the server's end is looked up last, and before the next accept: the end of a
   * newer connection has no owner until then.
   */
  private InetSocketAddress identify(InetSocketAddress client, InetSocketAddress server) {
    if (!LINUX || !client.getAddress().isLoopbackAddress()) {
      return client;
    }
    var user = SocketTable.owner(client, server);
    var own = SocketTable.owner(server, client);
    return user.isEmpty() || own.isEmpty() || user.equals(unmapped)
        ? client
        : new LocalClient(client, user.getAsInt(), user.equals(own));
  }

  /**
   * The one UID that Linux reports for all users outside this process' user namespace; empty if the
   * namespace has all users. See user_namespaces(7).
   */
  private static OptionalInt unmapped() {
    try {
      var ranges = Files.readAllLines(Path.of("/proc/self/uid_map"));
      if (ranges.stream().anyMatch(range -> range.endsWith(" 4294967295"))) {
        return OptionalInt.empty();
      }
      var overflow = Files.readAllLines(Path.of("/proc/sys/kernel/overflowuid"));
      return OptionalInt.of(Integer.parseInt(overflow.getFirst()));
    } catch (IOException e) {
      return OptionalInt.of(DEFAULT_OVERFLOW_UID);
    }
  }
}
