package io.heddle.analysis.trace;

import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import io.heddle.framework.packet.Packet;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/**
 * A packet with its registers and other metadata while it passes through one host's tables.
 * Mutable.
 */
final class PacketState {
  private static final Bits REGISTER_PORTS = Bits.ones(16);
  private static final Set<Field> ORIGINAL = EnumSet.range(Field.CT_PROTO, Field.CT_PORT_DST);

  private Packet packet;
  private final EnumMap<Field, Bits> values;
  private Optional<TrackingResult> tracking = Optional.empty();

  /** The hash that the datapath has computed of the packet, which all later groups use. */
  private OptionalInt hash = OptionalInt.empty();

  private io.vavr.collection.List<Bits> stack = io.vavr.collection.List.empty();

  PacketState(Packet packet, int inPort) {
    this.packet = packet;
    this.values = new EnumMap<>(Field.class);
    set(Field.IN_PORT, Bits.of(Integer.toUnsignedLong(inPort)));
  }

  private PacketState(PacketState other) {
    this.packet = other.packet;
    this.values = new EnumMap<>(other.values);
    this.tracking = other.tracking;
    this.hash = other.hash;
    this.stack = other.stack;
  }

  PacketState copy() {
    return new PacketState(this);
  }

  /** Returns a copy with the same registers and another packet, which was not tracked. */
  PacketState carrying(Packet other) {
    var copy = copy();
    copy.packet = other;
    copy.untracked();
    return copy;
  }

  void become(PacketState other) {
    packet = other.packet;
    tracking = other.tracking;
    hash = other.hash;
    stack = other.stack;
    values.clear();
    values.putAll(other.values);
  }

  Packet packet() {
    return packet;
  }

  int inPort() {
    return (int) value(Field.IN_PORT).low();
  }

  /** All registers and metadata fields that are not 0. */
  Map<Field, Bits> registers() {
    return Map.copyOf(values);
  }

  /** Value of a field; empty if the packet has no such header. */
  Optional<Bits> get(Field field) {
    if (field == Field.IN_PORT_REGISTER) {
      return Optional.of(value(Field.IN_PORT).and(REGISTER_PORTS));
    }
    return header(field) ? packet.get(field) : Optional.of(value(field));
  }

  void set(Field field, Bits value) {
    if (field == Field.IN_PORT_REGISTER) {
      set(Field.IN_PORT, value);
    } else if (header(field)) {
      packet = packet.with(field, value);
    } else if (value.isZero()) {
      values.remove(field.storage());
    } else {
      values.put(field.storage(), value);
    }
  }

  void set(Field field, int offset, int width, Bits value) {
    var old = get(field);
    if (old.isPresent()) {
      var mask = Bits.ones(width).shiftLeft(offset);
      set(field, old.get().and(mask.not()).or(value.shiftLeft(offset).and(mask)));
    }
  }

  void change(Action.Vlan vlan) {
    packet = vlan == Action.Vlan.PUSH ? packet.withOuterTag() : packet.withoutOuterTag();
  }

  void change(Action.Stacked stacked) {
    if (stacked.push()) {
      stack = stack.push(get(stacked.header()).orElseThrow());
    } else {
      set(stacked.header(), stack.peek());
      stack = stack.pop();
    }
  }

  void move(Action.Move move) {
    get(move.from())
        .map(v -> v.shiftRight(move.fromOffset()).and(Bits.ones(move.width())))
        .ifPresent(v -> set(move.to(), move.toOffset(), move.width(), v));
  }

  /** Last result of connection tracking; empty if the packet is untracked. */
  Optional<TrackingResult> tracking() {
    return tracking;
  }

  /** Applies the result of connection tracking. */
  void tracked(TrackingResult by) {
    tracking = Optional.of(by);
    packet = by.packet();
    set(Field.CT_STATE, by.bits());
    set(Field.CT_ZONE, Bits.of(by.zone()));
    set(Field.CT_MARK, by.mark());
    set(Field.CT_LABEL, by.label());
    ORIGINAL.forEach(values::remove);
    by.original().ifPresent(ends -> ends.original().forEach(this::set));
  }

  void untracked() {
    tracking = Optional.empty();
    List.of(Field.CT_STATE, Field.CT_ZONE, Field.CT_MARK, Field.CT_LABEL).forEach(values::remove);
    ORIGINAL.forEach(values::remove);
  }

  boolean hashed() {
    return hash.isPresent();
  }

  /** Returns the datapath's hash, which is computed only once. */
  int hash(Hashes hashes) {
    if (hash.isEmpty()) {
      hash = OptionalInt.of(hashes.ofDatapath(packet));
    }
    return hash.getAsInt();
  }

  private Bits value(Field field) {
    return values.getOrDefault(field.storage(), Bits.ZERO);
  }

  private static boolean header(Field field) {
    return field.compareTo(Field.ETH_DST) >= 0;
  }
}
