package io.heddle.flow;

import com.google.common.base.Joiner;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** An action of a flow. Actions are applied to the packet in order. */
public sealed interface Action {
  <R> R accept(Visitor<R> visitor);

  /** One method per type of action. */
  interface Visitor<R> {
    R load(Load load);

    R move(Move move);

    R output(Output output);

    R resubmit(Resubmit resubmit);

    R multipath(Multipath multipath);

    R select(Select select);

    R recirculate(Recirculate recirculate);

    R apart(Apart apart);

    R firstLive(FirstLive first);

    R clone(Clone clone);

    R learn(Learn learn);

    R decTtl(DecTtl decTtl);

    R vlan(Vlan vlan);

    R checkLarger(CheckLarger check);

    R punt(Punt punt);

    R ct(Ct ct);

    R ctClear(CtClear clear);

    R conjunction(Conjunction conjunction);

    R zoneOwner(ZoneOwner owner);

    R backendUse(BackendUse use);

    R sample(Sample sample);

    R police(Police police);

    R isolate(Isolate isolate);

    R queue(Queue queue);
  }

  /** Sets {@code width} bits of a field, starting at an offset. */
  record Load(Field field, int offset, int width, Bits value) implements Action {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.load(this);
    }

    @Override
    public String toString() {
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

  /**
   * Sends the packet in its current state to an OpenFlow port. Does nothing if the packet arrived
   * through this port.
   */
  record Output(int port) implements Action {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.output(this);
    }

    @Override
    public String toString() {
      return "output:" + port;
    }
  }

  /**
   * Looks the packet up in a table, then continues with the next action. Changes made by that
   * table's flows remain.
   */
  record Resubmit(Table table) implements Action {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.resubmit(this);
    }

    @Override
    public String toString() {
      return "resubmit(," + table + ")";
    }
  }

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
   * Passes the packet through the datapath, so that the {@link Bounds} start again for the rest of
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
      return List.of(resubmit(next));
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
   * Sets the lowest {@value #WIDTH} bits of {@link Field#SERVICE} to the number of one of several
   * members, from 0, and looks the packet up in a table. The rest of the flow sees no change. The
   * choice depends on a hash of the packet's addresses and ports. Unlike {@link Multipath}, the
   * Linux kernel computes it, so connections share the flows that it caches.
   *
   * <p>This is a group of type "select" with one bucket for each member. Services with equally many
   * back ends share it.
   */
  record Select(int members, Table next) implements Group {
    public static final int WIDTH = 12;

    @Override
    public int group() {
      return next.number() << WIDTH | members;
    }

    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.select(this);
    }

    @Override
    public List<Action> chosen(int member) {
      return List.of(Action.load(Field.SERVICE, 0, WIDTH, member), resubmit(next));
    }

    @Override
    public String toString() {
      return "select(" + members + "," + next + ")";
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

  /** Applies the actions to a copy of the packet and its registers. */
  record Clone(List<Action> actions) implements Action {
    public Clone {
      actions = List.copyOf(actions);
    }

    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.clone(this);
    }

    @Override
    public String toString() {
      return "clone(" + String.join(",", actions.stream().map(Object::toString).toList()) + ")";
    }
  }

  /**
   * Adds a flow to a learned table. The flow has this flow's cookie, so that it is deleted together
   * with this flow (NX_LEARN_F_DELETE_LEARNED).
   *
   * @param ageSeconds time after which a learned flow expires unless it is learned again; matching
   *     packets do not prolong it. 0 for no limit
   * @param idleSeconds time after which a learned flow expires if no packet matches it; 0 for no
   *     limit
   * @param limit maximum number of flows that one flow can learn
   * @param owner 48 bits that identify the port or switch that it learns for; 0 for none. If the
   *     key of a deleted port or switch is used again, only the owner differs between the flows,
   *     and the flows learned by the old one are deleted
   */
  record Learn(
      Table table,
      int priority,
      int ageSeconds,
      int idleSeconds,
      int limit,
      List<Spec> specs,
      long owner)
      implements Action {
    public Learn {
      specs = List.copyOf(specs);
    }

    /** Learns flows that expire at a certain age. */
    public Learn(
        Table table, int priority, int ageSeconds, int limit, List<Spec> specs, long owner) {
      this(table, priority, ageSeconds, 0, limit, specs, owner);
    }

    public Learn(Table table, int priority, int ageSeconds, int limit, List<Spec> specs) {
      this(table, priority, ageSeconds, limit, specs, 0);
    }

    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.learn(this);
    }

    @Override
    public String toString() {
      return "learn("
          + table
          + (",priority=" + priority)
          + (ageSeconds == 0 ? "" : ",age=" + ageSeconds)
          + (idleSeconds == 0 ? "" : ",idle=" + idleSeconds)
          + (",limit=" + limit + ",")
          + String.join(",", specs.stream().map(Object::toString).toList())
          + (owner == 0 ? ")" : ",owner=" + Long.toHexString(owner) + ")");
    }
  }

  /** One field of a learned flow. */
  sealed interface Spec {
    /**
     * The learned flow matches in field to the value that this packet has in field from.
     *
     * @param width how many bits it compares, beginning with the lowest
     */
    record MatchField(Field from, Field to, int width) implements Spec {
      /** Compares the whole fields, which have equal width. */
      public MatchField(Field from, Field to) {
        this(from, to, from.width());
      }

      /** Leaves out the width of whole fields, because cookies depend on this text. */
      @Override
      public String toString() {
        var bits = width == from.width() ? "" : ", width=" + width;
        return "MatchField[from=" + from + ", to=" + to + bits + "]";
      }
    }

    /**
     * The learned flow matches a constant. The fields that others require, such as the protocol of
     * ports, come first.
     *
     * @param width how many bits it compares, beginning with the lowest
     */
    record MatchValue(Bits value, Field to, int width) implements Spec {
      /** Compares the whole field. */
      public MatchValue(Bits value, Field to) {
        this(value, to, to.width());
      }

      /** Leaves out the width of whole fields, because cookies depend on this text. */
      @Override
      public String toString() {
        var bits = width == to.width() ? "" : ", width=" + width;
        return "MatchValue[value=" + value + ", to=" + to + bits + "]";
      }
    }

    /**
     * The learned flow loads into field to the value that this packet has in field from. Both have
     * equal width.
     */
    record LoadField(Field from, Field to) implements Spec {}

    /** The learned flow loads a constant. */
    record LoadValue(Bits value, Field to) implements Spec {}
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
   * Sends the packet in its current state and its registers to the controller, unless the meter's
   * limit is exceeded. The other actions are not affected.
   *
   * @param subject a number that the controller gets back with the packet; 0 for none
   */
  record Punt(io.heddle.flow.Punt reason, Limit limit, int subject) implements Action {
    /**
     * @param share number of the meter within the reason's meters, less than {@link Meter#SHARES}
     */
    public Punt(io.heddle.flow.Punt reason, int share) {
      this(reason, reason.meter().limit(share), 0);
    }

    public Punt(io.heddle.flow.Punt reason) {
      this(reason, Meter.SHARED);
    }

    /** ID of the meter on the switch. */
    public int meterId() {
      return limit.id();
    }

    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.punt(this);
    }

    /**
     * Text that identifies the reason and the subject in the packet-in; {@link #read} parses it.
     * With a subject or the meter of a row it contains the limit, so that the flow changes when the
     * limit does.
     */
    public String note() {
      boolean builtIn = limit.id() != 0 && !Meter.defined(limit.id());
      return subject == 0 && builtIn
          ? reason.name()
          : reason.name() + " " + subject + " " + limit.text();
    }

    /** Parses a note, which does not contain the meter's ID; empty if it is not one of ours. */
    public static Optional<Punt> read(String note) {
      var parts = note.split(" ", -1);
      var reason = io.heddle.flow.Punt.named(parts[0]);
      if (parts.length == 1) {
        return reason.map(Punt::new);
      }
      return reason
          .filter(r -> parts.length == 3 && parts[1].matches("0|[1-9]\\d{0,8}"))
          .flatMap(r -> Limit.read(parts[2]).map(l -> new Punt(r, l, Integer.parseInt(parts[1]))));
    }

    @Override
    public String toString() {
      return "punt(" + note() + ",meter=" + meterId() + ")";
    }
  }

  /**
   * Sends the packet through connection tracking. If {@code next} is present, a copy of the packet
   * continues there, with {@link Field#CT_STATE} and the other connection fields; the packet itself
   * does not get these fields in the rest of the flow. The match must require IPv4 or IPv6.
   *
   * @param commit whether a new connection is stored
   * @param writes loads and moves into fields that are {@link Field#kept}
   */
  record Ct(
      Zone zone,
      boolean commit,
      Optional<Table> next,
      Optional<Translation> translation,
      List<Action> writes)
      implements Action {
    public Ct {
      writes = List.copyOf(writes);
    }

    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.ct(this);
    }

    @Override
    public String toString() {
      var writing = String.join(",", writes.stream().map(Object::toString).toList());
      return (commit ? "ct(commit,zone=" : "ct(zone=")
          + zone
          + next.map(t -> ",table=" + t).orElse("")
          + translation.map(t -> "," + t).orElse("")
          + (writes.isEmpty() ? ")" : ",exec(" + writing + "))");
    }
  }

  /** A conntrack zone. Connections of different zones are independent. */
  sealed interface Zone {
    /**
     * A fixed zone.
     *
     * @param number from 0, the zone that the host itself uses
     */
    @SuppressWarnings("JavaLangClash") // Written Zone.Number elsewhere.
    record Number(int number) implements Zone {
      @Override
      public String toString() {
        return Integer.toString(number);
      }
    }

    /** The zone in 16 bits of a field, starting at an offset. */
    record In(Field field, int offset) implements Zone {
      /** The zone that {@link Register#ZONE} holds. */
      public static final In REGISTER = new In(Field.FLAGS, 16);

      @Override
      public String toString() {
        return field + "[" + offset + ".." + (offset + 15) + "]";
      }
    }
  }

  /** Clears the results of {@link Ct}, so that later flows see an untracked packet. */
  record CtClear() implements Action {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.ctClear(this);
    }

    @Override
    public String toString() {
      return "ct_clear";
    }
  }

  /**
   * Makes the flow a clause of a conjunction. If the packet matches a flow of each clause, the flow
   * that matches {@link Field#CONJUNCTION} with this ID applies, at the clauses' priority. A flow
   * with this action can have no other type of action.
   *
   * @param clause number of the clause, from 0
   * @param clauses number of clauses, 2 to 64
   */
  record Conjunction(int id, int clause, int clauses) implements Action {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.conjunction(this);
    }

    @Override
    public String toString() {
      return "conjunction(" + id + "," + (clause + 1) + "/" + clauses + ")";
    }
  }

  /**
   * Declares the owner of a conntrack zone that the flow uses, directly or by writing it to a
   * register. It does not affect packets. When a zone gets a new owner, its connections are deleted
   * before the switch gets the first flow with that owner, so each flow that names a zone needs
   * this action.
   *
   * @param zone from 1 to 65535
   * @param owner a hash that is constant for an owner, also across versions of Heddle
   */
  record ZoneOwner(int zone, long owner) implements Action {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.zoneOwner(this);
    }

    @Override
    public String toString() {
      return "zone(" + zone + ",owner=" + Long.toHexString(owner) + ")";
    }
  }

  /**
   * Declares a back end to which a load balancer sends connections. It does not affect packets.
   * When the switch has no more flow with this declaration, the connections with the back end are
   * deleted, so that the next packet of a client begins a new one.
   *
   * @param datapath tunnel_key of the switch or router that has the connections; for all with a
   *     load balancer group, the negative key of the group
   * @param protocol 0 for all protocols
   * @param servicePort the port that clients connect to; 0 for all ports
   * @param port the port of the back end; 0 for all ports
   */
  record BackendUse(
      int datapath, int protocol, IpAddress service, int servicePort, IpAddress backend, int port)
      implements Action {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.backendUse(this);
    }

    @Override
    public String toString() {
      return "back_end(datapath=%d,protocol=%d,%s %d,%s %d)"
          .formatted(datapath, protocol, service.text(), servicePort, backend.text(), port);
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
   * Keeps a limit on the surrounding copy from affecting later ones. Open vSwitch up to 3.7
   * performs all copies of a packet in one list of actions, and {@link Police} ends this list. An
   * action that it cannot undo makes it separate the copy, so this is one that does nothing. It
   * changes the ingress port, so it must be the last action of the copy.
   */
  record Isolate() implements Action {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.isolate(this);
    }

    @Override
    public String toString() {
      return "isolate";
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

  static Action ctClear() {
    return new CtClear();
  }

  static Action load(Field field, long value) {
    return load(field, Bits.of(value));
  }

  static Action load(Field field, Bits value) {
    return SharedActions.shared(new Load(field, 0, field.width(), value));
  }

  static Action load(Field field, int offset, int width, long value) {
    return SharedActions.shared(new Load(field, offset, width, Bits.of(value)));
  }

  /** Sets a register that is only a part of its field. */
  static Action load(Register register, long value) {
    return load(register.field(), register.offset(), register.width(), value);
  }

  static Action set(Flag flag) {
    return SharedActions.shared(new Load(flag.field(), flag.number(), 1, Bits.of(1)));
  }

  /** Copies a whole field to another of equal width. */
  static Action move(Field from, Field to) {
    return SharedActions.shared(new Move(from, 0, to, 0, from.width()));
  }

  /** Sets a field of up to 128 bits. */
  static List<Action> loadWide(Field field, Bits value) {
    return field.width() <= Long.SIZE
        ? List.of(load(field, value))
        : List.of(
            new Load(field, 0, Long.SIZE, Bits.of(value.low())),
            new Load(field, Long.SIZE, field.width() - Long.SIZE, Bits.of(value.high())));
  }

  /**
   * Lets a packet leave by the port that it came by. The ingress port becomes OFPP_NONE. With any
   * other value Open vSwitch would lose packets of the controller at the next connection tracking,
   * because it looks for the port that they came by.
   */
  static Action mayReturn() {
    return load(Field.IN_PORT_REGISTER, Field.IN_PORT_REGISTER.all());
  }

  /** Clears a flag. */
  static Action clear(Flag flag) {
    return SharedActions.shared(new Load(flag.field(), flag.number(), 1, Bits.ZERO));
  }

  static Action output(int port) {
    return new Output(port);
  }

  static Action resubmit(Table table) {
    return SharedActions.shared(new Resubmit(table));
  }

  static Action resubmit(Stage stage) {
    return resubmit(Table.first(stage));
  }

  static Action decTtl() {
    return new DecTtl();
  }

  static Action punt(io.heddle.flow.Punt reason) {
    return new Punt(reason);
  }

  static Action punt(io.heddle.flow.Punt reason, int share) {
    return new Punt(reason, share);
  }

  static Action clone(Action... actions) {
    return SharedActions.shared(new Clone(List.of(actions)));
  }
}
