package io.heddle.northbound.bgp.wire;

import io.heddle.model.bgp.AddressFamily;
import io.heddle.model.bgp.Nlri;
import java.nio.ByteBuffer;
import java.util.Optional;

/** Reads and writes the routes of one address family, without path identifiers. */
interface NlriCodec {
  /** No route has more bytes. */
  int LONGEST = 257;

  static NlriCodec of(AddressFamily family) {
    return switch (family) {
      case IPV4 -> UnicastCodec.IPV4;
      case IPV6 -> UnicastCodec.IPV6;
      case EVPN -> EvpnCodec.INSTANCE;
    };
  }

  /**
   * Reads one route, and at least one byte. A {@link BufferUnderflowException} counts as malformed.
   *
   * @return empty for a route that is skipped, such as one of an unknown type
   */
  Optional<Nlri> read(ByteBuffer in) throws MalformedException;

  void write(Nlri nlri, ByteBuffer out);
}
