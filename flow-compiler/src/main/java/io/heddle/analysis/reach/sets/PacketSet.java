package io.heddle.analysis.reach.sets;

import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Family;
import io.heddle.model.net.Address;
import java.util.BitSet;

/**
 * A set of frames, as a BDD over their {@link HeaderField}s. Immutable. Equal sets of one space are
 * the same object.
 */
public final class PacketSet {
  static final int NONE = 0;
  static final int ALL = 1;

  private final PacketSpace space;
  final int node;

  PacketSet(PacketSpace space, int node) {
    this.space = space;
    this.node = node;
  }

  public PacketSpace space() {
    return space;
  }

  public boolean isEmpty() {
    return node == NONE;
  }

  public PacketSet and(PacketSet other) {
    return space.set(space.nodes.and(node, other.node));
  }

  public PacketSet or(PacketSet other) {
    return space.set(space.nodes.or(node, other.node));
  }

  public PacketSet not() {
    return space.set(space.nodes.not(node));
  }

  public PacketSet minus(PacketSet other) {
    return space.set(space.nodes.ite(other.node, NONE, node));
  }

  /** The frames that are in exactly one of both sets. */
  public PacketSet xor(PacketSet other) {
    return space.set(space.nodes.xor(node, other.node));
  }

  /** Creates no nodes, so it is faster than the intersection. */
  public boolean overlaps(PacketSet other) {
    return space.nodes.overlap(node, other.node);
  }

  public boolean within(PacketSet other) {
    return minus(other).isEmpty();
  }

  /** The frames that are in this set with some value of the field. */
  public PacketSet withSome(HeaderField field) {
    return space.set(space.nodes.exists(node, space.variables(field).node));
  }

  /** The frames that are in this set with each value of the field. */
  public PacketSet withEach(HeaderField field) {
    return not().withSome(field).not();
  }

  /**
   * The frames that are in this set after the field is overwritten.
   *
   * @param value all frames with the new value
   */
  public PacketSet after(HeaderField field, PacketSet value) {
    return and(value).withSome(field);
  }

  /** All frames with a value of the field that a frame of this set has, in its IP version. */
  public PacketSet only(HeaderField field) {
    return space.set(space.nodes.exists(node, space.otherVariables(field).node));
  }

  /** The frames that are in this set with some addresses, of either IP version. */
  public PacketSet withoutAddresses() {
    return space.set(space.nodes.exists(node, space.addressVariables.node));
  }

  /**
   * Whether the set has a frame with this address. It creates no nodes, so it is fast. For sources,
   * ask the result of {@link #only}.
   */
  public boolean has(HeaderField field, Address ip) {
    return has(node, field, ip);
  }

  private boolean has(int from, HeaderField field, Address ip) {
    var nodes = space.nodes;
    int at = from;
    int end = field.first + ip.bits();
    while (at > ALL && nodes.getVar(at) < end) {
      int variable = nodes.getVar(at);
      boolean high;
      if (variable >= field.first) {
        high = PacketSpace.bit(Bits.of(ip), end - 1 - variable);
      } else if (variable <= HeaderField.SIX) {
        high = variable == HeaderField.IP || ip.isIpv6();
      } else if (has(nodes.getLow(at), field, ip)) {
        return true;
      } else {
        high = true;
      }
      at = high ? nodes.getHigh(at) : nodes.getLow(at);
    }
    return at != NONE;
  }

  /** The part of this set that is also in the other one or, if there is none, all of it. */
  public PacketSet preferring(PacketSet other) {
    var both = and(other);
    return both.isEmpty() ? this : both;
  }

  /** The lowest packet, in the order of the fields. The set must have one. */
  public Header first() {
    var values = new BitSet();
    var nodes = space.nodes;
    for (int at = node; at != ALL; ) {
      boolean high = nodes.getLow(at) == NONE;
      values.set(nodes.getVar(at), high);
      at = high ? nodes.getHigh(at) : nodes.getLow(at);
    }
    var family = values.get(HeaderField.SIX) ? Family.IPV6 : Family.IPV4;
    return new Header(
        family.address(read(values, HeaderField.SOURCE, family.width())),
        family.address(read(values, HeaderField.DESTINATION, family.width())),
        number(values, HeaderField.PROTOCOL),
        number(values, HeaderField.SOURCE_PORT),
        number(values, HeaderField.DESTINATION_PORT));
  }

  private static int number(BitSet values, HeaderField field) {
    return (int) read(values, field, field.width).low();
  }

  private static Bits read(BitSet values, HeaderField field, int width) {
    var bits = Bits.ZERO;
    for (int i = 0; i < width; i++) {
      bits = bits.shiftLeft(1).or(Bits.of(values.get(field.first + i) ? 1 : 0));
    }
    return bits;
  }
}
