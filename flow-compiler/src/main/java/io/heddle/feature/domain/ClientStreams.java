package io.heddle.feature.domain;

import io.heddle.framework.packet.HeaderOffsets;
import io.heddle.framework.packet.Packet;
import io.heddle.framework.packet.ReceivedPacket;
import io.heddle.model.net.Address;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The TCP connections of one port with its DNS servers. Not safe for threads. */
final class ClientStreams {
  private static final int SYN = 2;

  private record Ends(Address server, Address client, int clientPort) {}

  /** The one that has been silent for longest is first. */
  private final Map<Ends, AnswerStream> streams = new LinkedHashMap<>(4, 0.75f, true);

  private long used;

  /** Reads a segment of a server, as {@link AnswerStream#add} does. */
  List<Resolution> add(Packet segment, long now) {
    used = now;
    var headers = segment.headers();
    var frame = segment.bytes();
    int tcp = headers.l4();
    if (headers.fragment() != 0 || tcp + HeaderOffsets.TCP_HEADER > headers.length()) {
      return List.of();
    }
    var addresses = new ReceivedPacket(segment);
    var ends =
        new Ends(
            Address.ip(addresses.source()),
            Address.ip(addresses.destination()),
            HeaderOffsets.word(frame, tcp + 2));
    boolean opens = (frame[tcp + 13] & SYN) != 0;
    int sequence = ByteBuffer.wrap(frame).getInt(tcp + 4) + (opens ? 1 : 0);
    if (opens) {
      streams.merge(
          ends, new AnswerStream(sequence), (old, next) -> old.beginsAt(sequence) ? old : next);
      if (streams.size() > DomainLimits.STREAMS) {
        streams.remove(streams.keySet().iterator().next());
      }
    }
    int data = tcp + ((frame[tcp + 12] & 0xf0) >> 2);
    var stream = streams.get(ends);
    return stream == null || data > headers.length()
        ? List.of()
        : stream.add(sequence, Arrays.copyOfRange(frame, data, headers.length()));
  }

  boolean isIdle(long now) {
    return now - used > DomainLimits.IDLE.toNanos();
  }
}
