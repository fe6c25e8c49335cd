package io.heddle.northbound.unix;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.net.Inet4Address;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.OptionalInt;
import java.util.Set;

/**
 * Asks Linux for the owner of one TCP socket, by sock_diag(7). That is a lookup in a hash table,
 * whereas /proc/net/tcp lists all sockets of the machine.
 */
final class SocketTable {
  private static final CFunction SOCKET =
      new CFunction("socket", JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT);
  private static final CFunction SEND =
      new CFunction("send", JAVA_LONG, JAVA_INT, ADDRESS, JAVA_LONG, JAVA_INT);
  private static final CFunction RECV =
      new CFunction("recv", JAVA_LONG, JAVA_INT, ADDRESS, JAVA_LONG, JAVA_INT);
  private static final CFunction CLOSE = new CFunction("close", JAVA_INT, JAVA_INT);

  private static final byte AF_INET = 2;
  private static final byte AF_INET6 = 10;
  private static final int AF_NETLINK = 16;
  private static final int SOCK_DGRAM_CLOEXEC = 2 | 0x80000;
  private static final int NETLINK_SOCK_DIAG = 4;
  private static final short SOCK_DIAG_BY_FAMILY = 20;
  private static final short NLM_F_REQUEST = 1;
  private static final byte IPPROTO_TCP = 6;
  private static final int MSG_DONTWAIT = 0x40;

  /** A struct nlmsghdr and a struct inet_diag_req_v2. */
  private static final int REQUEST_BYTES = 72;

  // Offsets in the reply, which is a struct nlmsghdr and a struct inet_diag_msg.
  private static final int TYPE = 4;
  private static final int STATE = 17;
  private static final int UID = 80;
  private static final int INODE = 84;
  private static final int REPLY_BYTES = 88;

  /**
   * ESTABLISHED, FIN_WAIT1, FIN_WAIT2 and CLOSE_WAIT. Without a connection, Linux answers with the
   * socket that listens on the port.
   */
  private static final Set<Integer> CONNECTED = Set.of(1, 4, 5, 8);

  private SocketTable() {}

  /**
   * The UID that has created or accepted the connected socket with these addresses. Empty if no
   * process has it open: Linux reports such sockets without an inode, and some with the UID 0.
   */
  static OptionalInt owner(InetSocketAddress local, InetSocketAddress remote) {
    int netlink = SOCKET.call(AF_NETLINK, SOCK_DGRAM_CLOEXEC, NETLINK_SOCK_DIAG);
    if (netlink < 0) {
      return OptionalInt.empty();
    }
    try (var arena = Arena.ofConfined()) {
      var request = arena.allocate(REQUEST_BYTES);
      var answer = arena.allocate(REPLY_BYTES);
      write(local, remote, request.asByteBuffer().order(ByteOrder.nativeOrder()));
      // Linux queues its answer before send returns.
      boolean answered =
          SEND.call(netlink, request, request.byteSize(), 0) == REQUEST_BYTES
              && RECV.call(netlink, answer, answer.byteSize(), MSG_DONTWAIT) == REPLY_BYTES;
      var reply = answer.asByteBuffer().order(ByteOrder.nativeOrder());
      return answered
              && reply.getShort(TYPE) == SOCK_DIAG_BY_FAMILY
              && CONNECTED.contains((int) reply.get(STATE))
              && reply.getInt(INODE) != 0
          ? OptionalInt.of(reply.getInt(UID))
          : OptionalInt.empty();
    } finally {
      CLOSE.call(netlink);
    }
  }

  private static void write(InetSocketAddress local, InetSocketAddress remote, ByteBuffer to) {
    to.putInt(REQUEST_BYTES).putShort(SOCK_DIAG_BY_FAMILY).putShort(NLM_F_REQUEST).putLong(0);
    to.put(local.getAddress() instanceof Inet4Address ? AF_INET : AF_INET6).put(IPPROTO_TCP);
    // No extensions, and all states.
    to.putShort((short) 0).putInt(-1);
    to.order(ByteOrder.BIG_ENDIAN);
    to.putShort((short) local.getPort()).putShort((short) remote.getPort());
    to.put(Arrays.copyOf(local.getAddress().getAddress(), 16));
    to.put(Arrays.copyOf(remote.getAddress().getAddress(), 16));
    // No interface, and INET_DIAG_NOCOOKIE.
    to.putInt(0).putLong(-1);
  }
}
