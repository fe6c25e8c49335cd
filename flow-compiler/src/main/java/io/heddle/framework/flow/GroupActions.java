package io.heddle.framework.flow;

import com.google.common.base.Joiner;
import java.util.List;
import java.util.Locale;

/**
 * The actions that choose one of several ways, or go on in an OpenFlow group. {@link Action}
 * inherits their names.
 */
public interface GroupActions {
  /**
   * Sets a field to the number of one of several members, from 0. The choice depends on a hash of
   * some headers. The algorithm is highest random weight (hrw in ovs-actions(7)), so that the
   * fewest connections move when a member is added or removed.
   */
  record Multipath(Hash hash, int members, Field to) implements Action {
    /** The headers that a choice depends on, in the order of their numbers in Open vSwitch. */
    public enum Hash {
      ETH_SRC,
      /** MAC addresses, VLAN, addresses and the ports of TCP and SCTP. */
      SYMMETRIC_L4,
      /** Addresses and the ports of TCP and SCTP. */
      SYMMETRIC_L3L4,
      /** Addresses and ports, with the same result for both directions of a connection. */
      SYMMETRIC_L3L4_UDP,
      /** The source address, also of IPv6. */
      NW_SRC,
      /** The destination address, also of IPv6. */
      NW_DST
    }

    /** Chooses by addresses and ports. */
    public Multipath(int members, Field to) {
      this(Hash.SYMMETRIC_L3L4_UDP, members, to);
    }

    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.multipath(this);
    }

    @Override
    public String toString() {
      var by = hash == Hash.SYMMETRIC_L3L4_UDP ? "" : hash.name().toLowerCase(Locale.ROOT) + ",";
      return "multipath(" + by + members + "->" + to + ")";
    }
  }

  /** An action that is a group on the switch. Its number determines its buckets. */
  sealed interface Group extends Action {
    /** Number of the group on the switch. */
    int group();

    int members();

    /** What happens to a packet for which a member was chosen. */
    List<Action> chosen(int member);
  }

  /**
   * Passes the packet through the datapath, so that the {@code Bounds} start again for the rest of
   * its actions. Unlike {@link Ct} it works for all frames: it is a group with one empty bucket,
   * for which the datapath has to compute a hash. It does nothing after a {@link Select} on the
   * same host, because the packet has its hash then.
   */
  record Recirculate() implements Group {
    /** No {@link Select} has a single member. */
    public static final int GROUP = 1;

    @Override
    public int group() {
      return GROUP;
    }

    @Override
    public int members() {
      return 1;
    }

    @Override
    public List<Action> chosen(int member) {
      return List.of();
    }

    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.recirculate(this);
    }

    @Override
    public String toString() {
      return "recirculate";
    }
  }

  /**
   * Looks a copy up in a table with flows that {@link Recirculate}, and continues with the next
   * action. This is a group of type "indirect", because after a {@link Clone} that recirculates
   * Open vSwitch performs no further action.
   */
  record Apart(Table next) implements Group {
    @Override
    public int group() {
      return next.number() << Select.WIDTH | 1;
    }

    @Override
    public int members() {
      return 1;
    }

    @Override
    public List<Action> chosen(int member) {
      return List.of(Action.resubmit(next));
    }

    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.apart(this);
    }

    @Override
    public String toString() {
      return "apart(" + next + ")";
    }
  }

  /**
   * Sets the lowest {@value #WIDTH} bits of {@link Field#SERVICE}, or for routers {@link
   * Field#ECMP_MEMBER}, to the number of one of several members, from 0, and looks the packet up in
   * a table. The rest of the flow sees no change. The choice depends on a hash of the packet's
   * addresses and ports. Unlike {@link Multipath}, the Linux kernel computes it, so connections
   * share the flows that it caches.
   *
   * <p>This is a group of type "select" with one bucket for each member. Services with equally many
   * back ends share it.
   *
   * @param rotation the member of the first bucket
   */
  record Select(int members, Table next, int rotation) implements Group {
    public static final int WIDTH = 12;

    public Select(int members, Table next) {
      this(members, next, 0);
    }

    @Override
    public int group() {
      return (rotation << Byte.SIZE | next.number()) << WIDTH | members;
    }

    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.select(this);
    }

    @Override
    public List<Action> chosen(int member) {
      return forMember((member + rotation) % members);
    }

    /** The actions for a member, whichever bucket has it. */
    public List<Action> forMember(int member) {
      var choice =
          next.matches().contains(Field.ECMP_MEMBER)
              ? Action.load(Field.ECMP_MEMBER, member)
              : Action.load(Field.SERVICE, 0, WIDTH, member);
      return List.of(choice, Action.resubmit(next));
    }

    @Override
    public String toString() {
      return "select(" + members + "," + next + (rotation == 0 ? ")" : ",from " + rotation + ")");
    }
  }

  /**
   * Sets the lower 16 bits of a field to the number of the first of several OpenFlow ports that is
   * up, or to 0xffff. A port is down if its BFD session is.
   */
  record FirstLive(List<Integer> ports, Field to) implements Action {
    public static final int WIDTH = 16;

    private static final int NONE = 0xffff;

    /** Matches packets for which no port was up. */
    public static Match none(Field to) {
      return found(to, NONE);
    }

    /** Matches packets for which this port was the first one. */
    public static Match found(Field to, int port) {
      return Match.ALL.and(to, Bits.of(port), Bits.ones(WIDTH));
    }

    public FirstLive {
      ports = List.copyOf(ports);
    }

    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.firstLive(this);
    }

    @Override
    public String toString() {
      return "first_live(" + Joiner.on(",").join(ports) + ")->" + to;
    }
  }
}
