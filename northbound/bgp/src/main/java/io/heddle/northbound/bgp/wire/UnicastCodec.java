package io.heddle.northbound.bgp.wire;

import io.heddle.model.bgp.Nlri;
import io.heddle.model.net.Address;
import io.heddle.model.net.Prefix;
import java.nio.ByteBuffer;
import java.util.Optional;

/** IP networks: the prefix length, and the bytes that it covers (RFC 4271 section 4.3). */
record UnicastCodec(int addressBytes) implements NlriCodec {
  static final UnicastCodec IPV4 = new UnicastCodec(4);
  static final UnicastCodec IPV6 = new UnicastCodec(16);

  @Override
  public Optional<Nlri> read(ByteBuffer in) throws MalformedException {
    int length = Bytes.u8(in);
    if (length > 8 * addressBytes) {
      throw MalformedException.ofNlri("a prefix has the length " + length);
    }
    var address = new byte[addressBytes];
    in.get(address, 0, (length + 7) / 8);
    return Optional.of(new Nlri.Unicast(Prefix.containing(Address.ip(address), length)));
  }

  @Override
  public void write(Nlri nlri, ByteBuffer out) {
    var subnet = ((Nlri.Unicast) nlri).network();
    out.put((byte) subnet.length()).put(subnet.network().bytes(), 0, (subnet.length() + 7) / 8);
  }
}
