package io.heddle.framework.packet;

import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.model.net.Address;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;
import java.util.function.Function;

/**
 * One Ethernet frame without its frame check sequence. Immutable. Its fields are those that Open
 * vSwitch reads (ovs-fields(7)).
 */
public final class Packet {
  /** Longest accepted frame, a jumbo frame. */
  public static final int LONGEST = 9_216;

  public static final int SHORTEST = HeaderOffsets.ETHERNET;

  private static final byte[] TAG_TYPE = Bits.of(HeaderOffsets.VLAN).bytes(2);
  private static final FieldOffsets.Place NOWHERE = new FieldOffsets.Place.Constant(0);

  private final byte[] frame;
  private final HeaderOffsets headers;

  private Packet(byte[] frame) {
    this.frame = frame;
    this.headers = HeaderOffsets.of(frame);
  }

  /**
   * @throws IllegalArgumentException if the frame has no whole Ethernet header or is too long
   */
  public static Packet of(byte[] frame) {
    if (frame.length < SHORTEST || frame.length > LONGEST) {
      throw new IllegalArgumentException("a frame cannot have " + frame.length + " bytes");
    }
    return new Packet(frame.clone());
  }

  /**
   * Creates a packet from all bytes of the buffer after updating its checksums.
   *
   * @throws IllegalArgumentException as {@link #of}
   */
  public static Packet corrected(ByteBuffer frame) {
    var bytes = new byte[frame.capacity()];
    frame.clear().get(bytes);
    return corrected(bytes);
  }

  /**
   * Creates a packet from a frame after updating its checksums.
   *
   * @throws IllegalArgumentException as {@link #of}
   */
  public static Packet corrected(byte[] frame) {
    var right = of(frame);
    Checksums.correct(right.frame, right.headers);
    return right;
  }

  /**
   * Parses the notation of {@link PacketText}.
   *
   * @throws IllegalArgumentException if the text is invalid; the message says why
   */
  public static Packet parse(String text) {
    return new PacketParser(text).packet();
  }

  public byte[] bytes() {
    return frame.clone();
  }

  public int length() {
    return frame.length;
  }

  /**
   * Value of a header field; empty if the packet has no such header or the field is not a header
   * field.
   */
  public Optional<Bits> get(Field field) {
    var places = places();
    return places.of(field).map(p -> places.read(p, field.width()));
  }

  /** The address in a field of either IP version, such as {@link Family#source}. */
  public Optional<Address> address(Function<Family, Field> field) {
    var family = get(Field.IPV4_SRC).isPresent() ? Family.IPV4 : Family.IPV6;
    return get(field.apply(family)).map(bits -> family.address(bits));
  }

  /**
   * Returns the packet with a changed header field and updated checksums. If the packet has no such
   * header, it is returned unchanged, as in the switch.
   */
  public Packet with(Field field, Bits value) {
    if (field == Field.VLAN_TCI) {
      return tagged((int) value.low());
    }
    if (field == Field.ND_RESERVED || field == Field.ND_OPTIONS_TYPE) {
      return advertising(field, value);
    }
    if (field == Field.TCP_FLAGS
        || !(places().of(field).orElse(NOWHERE) instanceof FieldOffsets.Place.Bytes at)) {
      return this;
    }
    var changed = written(at, field.width(), value);
    if (field == Field.ICMPV4_TYPE && !changed.equals(this)) {
      Checksums.retype(changed.frame, headers);
      Checksums.correct(changed.frame, headers);
    }
    return changed;
  }

  /** See {@link io.heddle.framework.flow.PacketActions.Vlan#PUSH}. The new tag has VLAN ID 0. */
  public Packet withOuterTag() {
    int tags = HeaderOffsets.ETHERNET - 2;
    var changed = new ByteArrayOutputStream();
    changed.write(frame, 0, tags);
    changed.writeBytes(TAG_TYPE);
    changed.writeBytes(new byte[2]);
    changed.write(frame, tags, places().tagged() ? 4 : 0);
    changed.write(frame, headers.l3() - 2, frame.length - headers.l3() + 2);
    return new Packet(changed.toByteArray());
  }

  /** Returns the packet without its first VLAN tag, if it has one. */
  public Packet withoutOuterTag() {
    int rest = HeaderOffsets.ETHERNET + (places().tagged() ? 2 : -2);
    var changed = new ByteArrayOutputStream();
    changed.write(frame, 0, HeaderOffsets.ETHERNET - 2);
    changed.write(frame, rest, frame.length - rest);
    return new Packet(changed.toByteArray());
  }

  private Packet written(FieldOffsets.Place.Bytes at, int width, Bits value) {
    var changed = places().written(at, width, value);
    if (at.at() >= headers.l3()) {
      Checksums.correct(changed, headers);
    }
    return new Packet(changed);
  }

  /** Open vSwitch writes the flags and the first option's type together, if either one changes. */
  private Packet advertising(Field field, Bits value) {
    var flags = field == Field.ND_RESERVED ? Optional.of(value) : get(Field.ND_RESERVED);
    var type = field == Field.ND_OPTIONS_TYPE ? Optional.of(value) : get(Field.ND_OPTIONS_TYPE);
    if (get(field).isEmpty() || get(field).equals(Optional.of(value))) {
      return this;
    }
    var at = (FieldOffsets.Place.Bytes) places().of(Field.ND_RESERVED).orElseThrow();
    var flagged = written(at, Field.ND_RESERVED.width(), flags.orElseThrow());
    return places()
        .firstOption()
        .map(option -> flagged.written(option, Field.ND_OPTIONS_TYPE.width(), type.orElseThrow()))
        .orElse(flagged);
  }

  /** Returns the packet with this VLAN tag in place of an existing one, or without a tag. */
  private Packet tagged(int tci) {
    int rest = places().tagged() ? HeaderOffsets.ETHERNET + 2 : HeaderOffsets.ETHERNET - 2;
    if ((tci & FieldOffsets.TAGGED) == 0) {
      // Without the outer tag, Open vSwitch drops the inner one too.
      rest = headers.l3() - 2;
    }
    var type = places().tagged() ? slice(HeaderOffsets.ETHERNET - 2, 2) : TAG_TYPE;
    var changed = new ByteArrayOutputStream();
    changed.write(frame, 0, HeaderOffsets.ETHERNET - 2);
    if ((tci & FieldOffsets.TAGGED) != 0) {
      changed.writeBytes(type);
      changed.writeBytes(Bits.of(tci & ~FieldOffsets.TAGGED).bytes(2));
    }
    changed.write(frame, rest, frame.length - rest);
    return new Packet(changed.toByteArray());
  }

  private FieldOffsets places() {
    return new FieldOffsets(frame, headers);
  }

  public HeaderOffsets headers() {
    return headers;
  }

  /** Returns this untagged frame with the VLAN tags of another one, whatever their types are. */
  public Packet withTagsOf(Packet other) {
    int addresses = HeaderOffsets.ETHERNET - Short.BYTES;
    int tags = other.headers().l3() - HeaderOffsets.ETHERNET;
    var own = bytes();
    var tagged = ByteBuffer.allocate(own.length + tags).put(own, 0, addresses);
    tagged.put(other.bytes(), addresses, tags).put(own, addresses, own.length - addresses);
    return corrected(tagged);
  }

  private byte[] slice(int from, int length) {
    return Arrays.copyOfRange(frame, from, from + length);
  }

  public String hex() {
    return HexFormat.of().formatHex(frame);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Packet packet && Arrays.equals(packet.frame, frame);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(frame);
  }

  /** A readable and exact notation: {@link #parse} returns an equal packet. */
  @Override
  public String toString() {
    return PacketText.of(this);
  }
}
