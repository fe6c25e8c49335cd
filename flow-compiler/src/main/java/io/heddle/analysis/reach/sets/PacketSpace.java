package io.heddle.analysis.reach.sets;

import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Family;
import io.heddle.model.net.Address;
import io.heddle.model.net.Prefix;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** Creates {@link PacketSet}s. A space and its sets belong to one thread at a time. */
public final class PacketSpace {
  /** The values of a field that have these bits under the mask; both are right-aligned. */
  public record Masked(Bits value, Bits mask) {}

  final NodeTable nodes;
  final PacketSet addressVariables;
  private final Map<HeaderField, PacketSet> variables = new EnumMap<>(HeaderField.class);
  private final Map<HeaderField, PacketSet> otherVariables = new EnumMap<>(HeaderField.class);
  private final PacketSet none;
  private final PacketSet all;
  private final PacketSet ipv4;
  private final PacketSet ipv6;

  /**
   * @param most the number of BDD nodes beyond which operations throw {@link TooComplexException}
   */
  public PacketSpace(int most) {
    this.nodes = new NodeTable(most);
    this.none = set(PacketSet.NONE);
    this.all = set(PacketSet.ALL);
    this.ipv4 = ip().minus(variable(HeaderField.SIX));
    this.ipv6 = ip().and(variable(HeaderField.SIX));
    for (var field : HeaderField.values()) {
      var ones = Bits.ones(field.width);
      variables.put(field, anyOf(field, field.width, List.of(new Masked(ones, ones))));
    }
    for (var field : HeaderField.values()) {
      var others = variable(HeaderField.GROUP);
      for (var other : HeaderField.values()) {
        others = other == field ? others : others.and(variables.get(other));
      }
      otherVariables.put(field, others);
    }
    this.addressVariables =
        ipv6.and(toGroups())
            .and(variables(HeaderField.SOURCE))
            .and(variables(HeaderField.DESTINATION));
  }

  /** From now on, operations throw {@link TooComplexException} after this time. */
  public void allow(Duration time) {
    nodes.endAt(System.nanoTime() + time.toNanos());
  }

  /** The number of operations on sets so far, as a measure of work. */
  public long operations() {
    return nodes.operations();
  }

  public PacketSet none() {
    return none;
  }

  /** All frames, also those that contain no IP packet. */
  public PacketSet all() {
    return all;
  }

  public PacketSet ip() {
    return variable(HeaderField.IP);
  }

  public PacketSet of(Family family) {
    return family == Family.IPV4 ? ipv4 : ipv6;
  }

  /** Frames to a broadcast or multicast MAC address. */
  public PacketSet toGroups() {
    return variable(HeaderField.GROUP);
  }

  /** The unicast frame with this packet. */
  public PacketSet of(Header header) {
    return number(HeaderField.SOURCE_PORT, header.sourcePort())
        .and(number(HeaderField.DESTINATION_PORT, header.destinationPort()))
        .and(number(HeaderField.PROTOCOL, header.protocol()))
        .and(address(HeaderField.SOURCE, header.source()))
        .and(address(HeaderField.DESTINATION, header.destination()))
        .minus(toGroups());
  }

  public PacketSet number(HeaderField field, int value) {
    return anyOf(field, field.width, List.of(new Masked(Bits.of(value), Bits.ones(field.width))));
  }

  /** Both ends are included. */
  public PacketSet range(HeaderField field, int first, int last) {
    var from = atLeast(field, field.width, 0, field.width, Bits.of(first));
    var beyond = atLeast(field, field.width, 0, field.width, Bits.of(last));
    return from.minus(beyond.minus(number(field, last)));
  }

  public PacketSet address(HeaderField field, Address ip) {
    return subnets(field, List.of(Prefix.host(ip)));
  }

  public PacketSet addresses(HeaderField field, Collection<Address> ips) {
    return subnets(field, ips.stream().map(Prefix::host).toList());
  }

  public PacketSet subnets(HeaderField field, Collection<Prefix> subnets) {
    var result = none;
    for (var family : Family.values()) {
      var values = new ArrayList<Masked>();
      for (var subnet : subnets) {
        if (Family.of(subnet.address()) == family) {
          values.add(
              new Masked(
                  Bits.of(subnet.address()), Family.of(subnet.address()).mask(subnet.length())));
        }
      }
      if (!values.isEmpty()) {
        result = result.or(of(family).and(anyOf(field, family.width(), values)));
      }
    }
    return result;
  }

  /**
   * The frames with one of these values, whatever their IP version.
   *
   * @param width the bits that the field has in these frames
   */
  public PacketSet anyOf(HeaderField field, int width, List<Masked> values) {
    var parts = new ArrayList<PacketSet>();
    var prefixes = new ArrayList<Masked>();
    for (var value : values) {
      var free = value.mask().not().and(Bits.ones(width));
      if (free.equals(Bits.ones(Long.bitCount(free.high()) + Long.bitCount(free.low())))) {
        prefixes.add(value);
      } else {
        parts.add(owned(cube(value, field.first + width - 1, width)));
      }
    }
    parts.add(owned(tree(prefixes, field.first + width - 1, width)));
    return union(parts);
  }

  /**
   * Divides prefixes by their bits, so that only the nodes of the result are created.
   *
   * @param last the variable of the lowest bit
   * @param bits the number of lowest bits in which the prefixes may differ
   * @return a node with a reference
   */
  private int tree(List<Masked> prefixes, int last, int bits) {
    if (prefixes.size() <= 1) {
      return prefixes.isEmpty() ? PacketSet.NONE : cube(prefixes.get(0), last, bits);
    }
    var zeros = new ArrayList<Masked>();
    var ones = new ArrayList<Masked>();
    for (var prefix : prefixes) {
      if (bits == 0 || !bit(prefix.mask(), bits - 1)) {
        return PacketSet.ALL;
      }
      (bit(prefix.value(), bits - 1) ? ones : zeros).add(prefix);
    }
    return joined(last - bits + 1, tree(zeros, last, bits - 1), tree(ones, last, bits - 1));
  }

  private int cube(Masked value, int last, int bits) {
    int node = PacketSet.ALL;
    for (int i = 0; i < bits; i++) {
      if (bit(value.mask(), i)) {
        node =
            bit(value.value(), i)
                ? joined(last - i, PacketSet.NONE, node)
                : joined(last - i, node, PacketSet.NONE);
      }
    }
    return node;
  }

  /**
   * The frames in which some bits of a field are at least a number.
   *
   * @param width the bits that the field has in these frames
   * @param low the lowest of the compared bits
   * @param bits their number
   */
  public PacketSet atLeast(HeaderField field, int width, int low, int bits, Bits number) {
    int node = PacketSet.ALL;
    for (int i = 0; i < bits; i++) {
      int variable = field.first + width - 1 - low - i;
      node =
          bit(number, i)
              ? joined(variable, PacketSet.NONE, node)
              : joined(variable, node, PacketSet.ALL);
    }
    return owned(node);
  }

  /** Joins halves, because adding one set after the other creates far more nodes. */
  public PacketSet union(List<PacketSet> sets) {
    int half = sets.size() / 2;
    return switch (sets.size()) {
      case 0 -> none;
      case 1 -> sets.get(0);
      default -> union(sets.subList(0, half)).or(union(sets.subList(half, sets.size())));
    };
  }

  /** Creates a node with a reference, and gives up the references to its children. */
  private int joined(int variable, int low, int high) {
    int node = nodes.ref(nodes.mk(variable, low, high));
    nodes.deref(low);
    nodes.deref(high);
    return node;
  }

  /** Passes the reference to a node on to its set. */
  private PacketSet owned(int node) {
    var set = set(node);
    nodes.deref(node);
    return set;
  }

  private PacketSet variable(int variable) {
    return set(nodes.mk(variable, PacketSet.NONE, PacketSet.ALL));
  }

  PacketSet set(int node) {
    return nodes.set(node, this);
  }

  PacketSet variables(HeaderField field) {
    return variables.get(field);
  }

  PacketSet otherVariables(HeaderField field) {
    return otherVariables.get(field);
  }

  static boolean bit(Bits bits, int number) {
    return ((number < Long.SIZE ? bits.low() >>> number : bits.high() >>> (number - Long.SIZE)) & 1)
        != 0;
  }
}
