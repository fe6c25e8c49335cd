package io.heddle.framework.flow;

import java.util.Optional;

/** The actions that change, measure or limit a packet. {@link Action} inherits their names. */
public interface PacketActions {
  /**
   * Sets {@code width} bits of a field, starting at an offset.
   *
   * @param flag the flag that it is meant for, if that shares its bit
   */
  record Load(Field field, int offset, int width, Bits value, Optional<Flag> flag)
      implements Action {
    public Load(Field field, int offset, int width, Bits value) {
      this(field, offset, width, value, Optional.empty());
    }

    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.load(this);
    }

    /**
     * Whether it must be encoded as a set-field action. For OpenFlow 1.5, ovs-ofctl prints a load
     * of less than whole bytes with a mask, but cannot read it if the field takes none.
     */
    public boolean setsField() {
      return !field.maskable() && width == field.width() && width % Byte.SIZE != 0;
    }

    /** The encoding is part of the text, because the text decides the flow's cookie. */
    @Override
    public String toString() {
      if (setsField()) {
        return "set_field:" + value + "->" + field;
      }
      return "load:" + value + "->" + field + "[" + offset + ".." + (offset + width - 1) + "]";
    }
  }

  /** Copies {@code width} bits from one field to another. */
  record Move(Field from, int fromOffset, Field to, int toOffset, int width) implements Action {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.move(this);
    }

    @Override
    public String toString() {
      return "move:"
          + from
          + ("[" + fromOffset + ".." + (fromOffset + width - 1) + "]->")
          + to
          + ("[" + toOffset + ".." + (toOffset + width - 1) + "]");
    }
  }

  /** Copies a header to the top of the packet's stack, or takes it from there. */
  record Stacked(boolean push, Field header) implements Action {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.stacked(this);
    }

    @Override
    public String toString() {
      return (push ? "push:" : "pop:") + header;
    }
  }

  /**
   * Decrements the TTL or hop limit. If it would reach 0, the flow ends and Open vSwitch drops the
   * packet without a packet-in, so such packets must be matched earlier.
   */
  record DecTtl() implements Action {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.decTtl(this);
    }

    @Override
    public String toString() {
      return "dec_ttl";
    }
  }

  /** Changes the number of VLAN tags. Writing {@link Field#VLAN_TCI} replaces or removes them. */
  enum Vlan implements Action {
    /**
     * Adds an outer tag, which a write to {@link Field#VLAN_TCI} must fill. Open vSwitch knows of
     * two tags at most, so a frame that has two loses the inner one.
     */
    PUSH,
    /** Removes only the outer tag. The flow must match frames that have one. */
    POP;

    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.vlan(this);
    }

    @Override
    public String toString() {
      return this == PUSH ? "push_vlan" : "pop_vlan";
    }
  }

  /**
   * Sets a flag if the frame is longer than the given length, and clears it otherwise.
   *
   * @param bytes length of the whole frame without its checksum
   */
  record CheckLarger(int bytes, Flag to) implements Action {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.checkLarger(this);
    }

    @Override
    public String toString() {
      return "check_pkt_larger(" + bytes + ")->" + to;
    }
  }

  /**
   * Exports some of the packets by IPFIX (RFC 7011). Does nothing if the host has no such set of
   * collectors.
   *
   * @param probability 65535 for all packets, less for fewer; from 1
   * @param collectors ID of the Flow_Sample_Collector_Set in the host's Open_vSwitch database
   * @param domain observation domain ID, 32 bits
   * @param point observation point ID, 32 bits
   */
  record Sample(int probability, long collectors, long domain, long point) implements Action {
    public static final int ALL_PACKETS = 0xffff;

    /** Whether it takes only some packets, which makes it a nested action in the datapath. */
    public boolean isRandom() {
      return probability < ALL_PACKETS;
    }

    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.sample(this);
    }

    @Override
    public String toString() {
      return "sample(probability=%d,collector_set_id=%d,obs_domain_id=%d,obs_point_id=%d)"
          .formatted(probability, collectors, domain, point);
    }
  }

  /**
   * Drops the packet and ends the flow if the limit is exceeded. It must be the first action of a
   * flow, because OpenFlow 1.3 has it as an instruction. Switches without meters leave it out.
   * {@link Action#afterMeter} must follow it.
   */
  record Police(Limit limit) implements Action {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.police(this);
    }

    /** Contains the limit, so that the flow changes when the limit does. */
    @Override
    public String toString() {
      return "police(" + limit.text() + ",meter=" + limit.id() + ")";
    }
  }

  /**
   * Makes ovs-vswitchd hand the preceding meter to the datapath, if it executes the packet's
   * actions. Only an action that needs the datapath does that, and an output is the only such
   * action that suits all frames and keeps their state. So this one sends the Ethernet header alone
   * to the bridge's own interface, which discards it.
   */
  record FlushMeter() implements Action {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.flushMeter(this);
    }

    @Override
    public String toString() {
      return "flush_meter";
    }
  }

  /**
   * Sends the packet by this queue of each port that it leaves by, on this host and not by a
   * tunnel. Ports without such a queue send it as usual.
   *
   * @param id ID of the queue in the QoS row of the port; from 1
   */
  record Queue(int id) implements Action {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.queue(this);
    }

    @Override
    public String toString() {
      return "set_queue:" + id;
    }
  }
}
