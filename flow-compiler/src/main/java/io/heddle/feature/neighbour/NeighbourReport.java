package io.heddle.feature.neighbour;

import io.heddle.feature.neighbour.NeighbourMacs.Neighbour;
import io.heddle.model.net.Address;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * A neighbour's announcement of its MAC address, as members send it to each other: 8 bytes for the
 * MAC address, 1 byte for the length of the IP address, the IP address, and the name of the router
 * port.
 */
record NeighbourReport(Neighbour neighbour, long mac) {
  private static final int FIXED = Long.BYTES + 1;

  byte[] bytes() {
    var ip = neighbour.ip().bytes();
    var name = neighbour.routerPort().getBytes(StandardCharsets.UTF_8);
    return ByteBuffer.allocate(FIXED + ip.length + name.length)
        .putLong(mac)
        .put((byte) ip.length)
        .put(ip)
        .put(name)
        .array();
  }

  /** Reads a message of another member; empty if it is malformed. */
  static Optional<NeighbourReport> read(byte[] message) {
    if (message.length < FIXED || (message[Long.BYTES] != 4 && message[Long.BYTES] != 16)) {
      return Optional.empty();
    }
    var buffer = ByteBuffer.wrap(message);
    long mac = buffer.getLong();
    var ip = new byte[buffer.get()];
    if (buffer.remaining() < ip.length) {
      return Optional.empty();
    }
    buffer.get(ip);
    var name = new String(message, buffer.position(), buffer.remaining(), StandardCharsets.UTF_8);
    return Optional.of(new NeighbourReport(new Neighbour(name, Address.ip(ip)), mac));
  }
}
