package io.heddle.northbound.bgp.wire;

import io.heddle.model.bgp.AddressFamily;
import io.heddle.model.bgp.Nlri;
import java.nio.ByteBuffer;
import java.util.Optional;

/** Encodes a single route outside an update: its AFI, its SAFI, and the route itself. */
public final class NlriBytes {
  private NlriBytes() {}

  public static byte[] write(Nlri nlri) {
    var family = nlri.family();
    var out = ByteBuffer.allocate(Short.BYTES + Byte.BYTES + NlriCodec.LONGEST);
    NlriCodec.of(family).write(nlri, out.putShort((short) family.afi()).put((byte) family.safi()));
    return Bytes.written(out);
  }

  /** Empty for a family or a type of route that this version does not know. */
  public static Optional<Nlri> read(ByteBuffer in) throws MalformedException {
    var family = AddressFamily.of(Bytes.u16(in), Bytes.u8(in));
    return family.isEmpty() ? Optional.empty() : NlriCodec.of(family.get()).read(in);
  }
}
