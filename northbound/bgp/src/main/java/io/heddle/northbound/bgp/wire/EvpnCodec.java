package io.heddle.northbound.bgp.wire;

import io.heddle.model.bgp.EvpnNlri;
import io.heddle.model.bgp.Nlri;
import io.heddle.model.net.Address;
import io.heddle.model.net.Prefix;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * The routes of types 2, 3 (RFC 7432 section 7) and 5 (RFC 9136 section 3.1). Each route has its
 * length, so one of another type or with invalid fields is skipped (RFC 7606 section 5.4).
 */
final class EvpnCodec implements NlriCodec {
  static final EvpnCodec INSTANCE = new EvpnCodec();

  private static final int MACHINE = 2;
  private static final int FLOODS = 3;
  private static final int NETWORK = 5;

  /** Bytes of an Ethernet segment identifier, which is 0 for a machine at one VTEP. */
  private static final int SEGMENT = 10;

  private static final int MAC_BITS = 48;
  private static final int LABEL = 3;

  private EvpnCodec() {}

  @Override
  public Optional<Nlri> read(ByteBuffer in) {
    int type = Bytes.u8(in);
    var route = Bytes.take(in, Bytes.u8(in));
    try {
      Optional<Nlri> read =
          switch (type) {
            case MACHINE -> machine(route);
            case FLOODS -> floods(route);
            case NETWORK -> network(route);
            default -> Optional.empty();
          };
      return read.filter(nlri -> !route.hasRemaining());
    } catch (BufferUnderflowException tooShort) {
      return Optional.empty();
    }
  }

  private static Optional<Nlri> machine(ByteBuffer in) {
    long distinguisher = in.getLong();
    var unusedSegment = Bytes.take(in, SEGMENT);
    long tag = Bytes.u32(in);
    int macBits = Bytes.u8(in);
    var mac = Address.mac((long) Bytes.u16(in) << 32 | Bytes.u32(in));
    int ipBits = Bytes.u8(in);
    var ip = ip(in, ipBits);
    if (macBits != MAC_BITS || (ipBits != 0 && ip.isEmpty())) {
      return Optional.empty();
    }
    int vni = Bytes.u24(in);
    var routed = in.hasRemaining() ? OptionalInt.of(Bytes.u24(in)) : OptionalInt.empty();
    return Optional.of(new EvpnNlri.Machine(distinguisher, tag, mac, ip, vni, routed));
  }

  private static Optional<Nlri> floods(ByteBuffer in) {
    long distinguisher = in.getLong();
    long tag = Bytes.u32(in);
    return ip(in, Bytes.u8(in)).map(origin -> new EvpnNlri.Floods(distinguisher, tag, origin));
  }

  private static Optional<Nlri> network(ByteBuffer in) {
    long distinguisher = in.getLong();
    boolean segment = !Bytes.take(in, SEGMENT).equals(ByteBuffer.allocate(SEGMENT));
    long tag = Bytes.u32(in);
    int length = Bytes.u8(in);
    // Only the length of the route tells the IP version of its two addresses.
    int bits = (in.remaining() - LABEL) / 2 * Byte.SIZE;
    var prefix = ip(in, bits);
    if (prefix.isEmpty() || length > bits) {
      return Optional.empty();
    }
    boolean gateway = !ip(in, bits).orElseThrow().equals(new Address(bits, 0, 0));
    var network = Prefix.containing(prefix.get(), length);
    return Optional.of(
        new EvpnNlri.Network(distinguisher, tag, network, Bytes.u24(in), segment || gateway));
  }

  private static Optional<Address> ip(ByteBuffer in, int bits) {
    return bits == 32 || bits == 128
        ? Optional.of(Bytes.ip(in, bits / Byte.SIZE))
        : Optional.empty();
  }

  @Override
  public void write(Nlri nlri, ByteBuffer out) {
    var route = (EvpnNlri) nlri;
    var body = ByteBuffer.allocate(LONGEST).putLong(route.distinguisher());
    int type;
    if (route instanceof EvpnNlri.Machine machine) {
      type = MACHINE;
      put(Optional.of(machine.mac()), body.put(new byte[SEGMENT]).putInt((int) route.tag()));
      Bytes.put24(put(machine.ip(), body), machine.vni());
      machine.routedVni().ifPresent(vni -> Bytes.put24(body, vni));
    } else if (route instanceof EvpnNlri.Network network) {
      type = NETWORK;
      var address = network.prefix().network().bytes();
      // Own routes are never indirect, so the identifier only has to differ from 0.
      body.put(new byte[SEGMENT - 1]).put((byte) (network.indirect() ? 1 : 0));
      body.putInt((int) route.tag()).put((byte) network.prefix().length());
      Bytes.put24(body.put(address).put(new byte[address.length]), network.vni());
    } else {
      type = FLOODS;
      put(Optional.of(((EvpnNlri.Floods) route).origin()), body.putInt((int) route.tag()));
    }
    out.put((byte) type).put((byte) body.position()).put(body.flip());
  }

  /** Writes an address after its length in bits. */
  private static ByteBuffer put(Optional<Address> address, ByteBuffer out) {
    var bytes = address.map(Address::bytes).orElse(new byte[0]);
    return out.put((byte) (bytes.length * Byte.SIZE)).put(bytes);
  }
}
