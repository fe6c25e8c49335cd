package io.heddle.framework.flow;

import io.heddle.model.net.Address;
import java.util.List;
import java.util.Optional;

/**
 * The actions that keep state in the switch: learned flows and tracked connections. {@link Action}
 * inherits their names.
 */
public interface StatefulActions {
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
   * @param service the unspecified address for all addresses
   * @param servicePort the port that clients connect to; 0 for all ports
   * @param port the port of the back end; 0 for all ports
   * @param rule present if it declares a NAT rule instead
   */
  record BackendUse(
      int datapath,
      int protocol,
      Address service,
      int servicePort,
      Address backend,
      int port,
      Optional<NatRule> rule)
      implements Action {
    public BackendUse(
        int datapath, int protocol, Address service, int servicePort, Address backend, int port) {
      this(datapath, protocol, service, servicePort, backend, port, Optional.empty());
    }

    /**
     * Declares a NAT rule. When it comes or goes, connections with an outdated result are deleted.
     */
    public static BackendUse ofRule(NatRule rule) {
      return new BackendUse(0, 0, rule.network(), 0, rule.network(), 0, Optional.of(rule));
    }

    /**
     * Declares the service itself. When the switch gets its first flow with this declaration, the
     * connections that began without the service are deleted. The broadcast address, which no back
     * end can have, marks it.
     */
    public static BackendUse ofService(int datapath, int protocol, Address service, int port) {
      var none = Family.of(service).address(Bits.ones(service.bits()));
      return new BackendUse(datapath, protocol, service, port, none, 0);
    }

    public boolean declaresService() {
      return rule.isEmpty() && equals(ofService(datapath, protocol, service, servicePort));
    }

    /** The connections to the service that have kept their destination. */
    public BackendUse untranslated() {
      return new BackendUse(datapath, protocol, service, servicePort, service, servicePort);
    }

    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.backendUse(this);
    }

    @Override
    public String toString() {
      if (rule.isPresent()) {
        return rule.get().toString();
      }
      return "back_end(datapath=%d,protocol=%d,%s %d,%s %d)"
          .formatted(datapath, protocol, service.toString(), servicePort, backend.toString(), port);
    }
  }

  /**
   * The result that a router gives some new connections.
   *
   * @param owned whether the zone has a {@link ZoneOwner}
   * @param leaving whether {@code network} contains their source; otherwise their destination
   * @param remote the address of their other end, if the rule selects a single one
   * @param rank of several rules, the one with the highest rank applies
   * @param condition a hash of further conditions; 0 if there are none
   * @param result the translated address; empty if it stays
   * @param ports the range of translated ports, 16 bits for each end; 0 for any
   */
  record NatRule(
      int zone,
      boolean owned,
      boolean leaving,
      Address network,
      int length,
      Optional<Address> remote,
      int rank,
      int condition,
      Optional<Address> result,
      int ports) {
    @Override
    public String toString() {
      return "nat_rule(zone=%d%s,%s=%s/%d,remote=%s,rank=%d,condition=%x,result=%s,ports=%x)"
          .formatted(
              zone,
              owned ? "" : ",kept",
              leaving ? "src" : "dst",
              network.toString(),
              length,
              remote.map(Address::toString).orElse("any"),
              rank,
              condition,
              result.map(Address::toString).orElse("same"),
              ports);
    }
  }
}
