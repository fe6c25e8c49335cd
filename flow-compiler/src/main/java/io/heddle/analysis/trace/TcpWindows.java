package io.heddle.analysis.trace;

import io.heddle.framework.packet.HeaderOffsets;
import io.heddle.framework.packet.Packet;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * The sequence numbers up to which the ends of a connection may send. The userspace datapath calls
 * data beyond them invalid (tcp_conn_update in lib/conntrack-tcp.c), so an entry that has missed
 * segments refuses the later ones. Linux's datapath accepts them.
 *
 * <p>The tracer checks only connections that begin with a SYN without options, so that windows are
 * not scaled. It finds no segment invalid that Open vSwitch accepts.
 *
 * @param offered the window of that SYN; empty if the connection is not checked
 * @param limits empty before the first reply
 */
public record TcpWindows(Optional<Integer> offered, Optional<Limits> limits) {
  static final TcpWindows UNCHECKED = new TcpWindows(Optional.empty(), Optional.empty());

  private static final int FIN = 1;
  private static final int SYN = 2;
  private static final int RST = 4;

  /** The first sequence number beyond the window, for each direction. */
  public record Limits(int requests, int replies) {}

  private record Segment(int end, int length, int acknowledged, int window, int flags) {
    static Optional<Segment> of(Packet packet) {
      var headers = packet.headers();
      int at = headers.l4();
      if (headers.ipProto() != HeaderOffsets.TCP
          || at + HeaderOffsets.TCP_HEADER > headers.length()) {
        return Optional.empty();
      }
      var bytes = ByteBuffer.wrap(packet.bytes());
      int flags = bytes.get(at + 13);
      int length = headers.length() - at - ((bytes.get(at + 12) >> 4) & 0xf) * Integer.BYTES;
      int end = bytes.getInt(at + 4) + length + ((flags & SYN) == 0 ? 0 : 1);
      return Optional.of(
          new Segment(end, length, bytes.getInt(at + 8), bytes.getChar(at + 14), flags));
    }
  }

  /** Returns the windows of a connection that begins with this packet. */
  static TcpWindows of(Packet first) {
    boolean bare = first.headers().length() - first.headers().l4() == HeaderOffsets.TCP_HEADER;
    var offered = Segment.of(first).filter(syn -> bare && syn.flags() == SYN).map(Segment::window);
    return new TcpWindows(offered, Optional.empty());
  }

  boolean refuse(Packet packet, boolean isReply) {
    return limits
        .map(both -> isReply ? both.replies() : both.requests())
        .flatMap(limit -> Segment.of(packet).filter(s -> s.length() > 0 && s.end() - limit > 0))
        .isPresent();
  }

  /** Returns the windows after a valid packet. */
  TcpWindows after(Packet packet, boolean isReply) {
    var segment = offered.flatMap(any -> Segment.of(packet));
    if (segment.isEmpty() || (segment.get().flags() & (FIN | RST)) != 0) {
      return UNCHECKED;
    }
    int limit = segment.get().acknowledged() + Math.max(1, segment.get().window());
    if (limits.isEmpty()) {
      var first = new Limits(limit, segment.get().end() + Math.max(1, offered.orElseThrow()));
      return isReply ? new TcpWindows(offered, Optional.of(first)) : this;
    }
    var before = limits.get();
    var now =
        isReply
            ? new Limits(later(before.requests(), limit), before.replies())
            : new Limits(before.requests(), later(before.replies(), limit));
    return new TcpWindows(offered, Optional.of(now));
  }

  /** Sequence numbers wrap around. */
  private static int later(int one, int other) {
    return one - other > 0 ? one : other;
  }
}
