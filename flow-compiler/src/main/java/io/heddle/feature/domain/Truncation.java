package io.heddle.feature.domain;

import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import io.heddle.framework.packet.Datagram;
import io.heddle.framework.packet.HeaderOffsets;
import io.heddle.framework.packet.Packet;
import io.heddle.framework.packet.ReceivedPacket;
import java.io.IOException;
import java.util.Arrays;
import java.util.Optional;
import java.util.stream.IntStream;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Header;
import org.xbill.DNS.Message;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;

/**
 * Makes a client repeat its query by TCP (RFC 2181 section 9). Of a fragmented answer, the
 * userspace datapath sends the controller only the beginning.
 */
final class Truncation {
  private Truncation() {}

  /** Reduces an answer by UDP, or its first fragment, to the question; empty if it has none. */
  static Optional<Packet> of(Packet answer) {
    var frame = answer.bytes();
    int udp = answer.headers().l4();
    int dns = udp + HeaderOffsets.UDP_HEADER;
    if (!answer.headers().l3Whole() || dns + Header.LENGTH > frame.length) {
      return Optional.empty();
    }
    var message = new Message(HeaderOffsets.word(frame, dns));
    try {
      var records = Arrays.copyOfRange(frame, dns + Header.LENGTH, frame.length);
      message.addRecord(Record.fromWire(records, Section.QUESTION), Section.QUESTION);
    } catch (IOException | IllegalArgumentException malformed) {
      return Optional.empty();
    }
    IntStream.of(Flags.QR, Flags.TC, Flags.RD, Flags.RA).forEach(message.getHeader()::setFlag);
    var ends = new ReceivedPacket(answer);
    var datagram =
        new Datagram(
            Arrays.copyOfRange(frame, 6, 12),
            Arrays.copyOf(frame, 6),
            ends.source(),
            ends.destination(),
            HeaderOffsets.word(frame, udp),
            HeaderOffsets.word(frame, udp + 2),
            message.toWire());
    return Optional.of(
        datagram.packet().with(Field.VLAN_TCI, answer.get(Field.VLAN_TCI).orElse(Bits.ZERO)));
  }
}
