package io.heddle.openflow.update;

import com.google.common.collect.Sets;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.StatefulActions.BackendUse;
import io.heddle.framework.flow.StatefulActions.NatRule;
import io.heddle.framework.pipeline.BackendZones;
import io.heddle.framework.pipeline.MovingConnections;
import io.heddle.framework.pipeline.NatAddresses;
import io.heddle.framework.pipeline.NatChanges;
import io.heddle.framework.pipeline.NatRules;
import io.heddle.model.net.Address;
import io.heddle.openflow.message.MessageBuffer;
import io.heddle.openflow.message.Protocol;
import io.heddle.openflow.message.SwitchError;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Connections with back ends that load balancers do not use any more, those that began before their
 * service, and those with the result of a former NAT rule. The switch deletes them after it has the
 * flows without these back ends; otherwise the next packet of a client would begin such a
 * connection again. For each request Open vSwitch goes through all connections of the host, so a
 * barrier follows every few requests.
 */
public final class EndedConnections {
  public static final EndedConnections NONE = new EndedConnections(Set.of(), List.of());

  private static final int TCP = 6;

  /** TCP, UDP, GRE, ESP and SCTP. */
  private static final List<Integer> USUAL_PROTOCOLS = List.of(TCP, 17, 47, 50, 132);

  private static final int REQUESTS_AT_ONCE = 16;

  /** Beyond these, each new service takes one request for all zones, so that updates go on. */
  private static final int REQUESTS_BY_ZONE = 2_000;

  /**
   * Connections to delete.
   *
   * @param zone empty for all zones
   */
  private record Ended(BackendUse with, OptionalInt zone, int protocol) {
    Ended(BackendUse with, OptionalInt zone) {
      this(with, zone, with.protocol());
    }

    /**
     * Before Open vSwitch 3.1.5, 3.2.3 and 3.3.1, the userspace datapath aborts if it deletes an
     * ICMPv6 connection.
     */
    Stream<Ended> withoutIcmpv6() {
      var address = with.rule().map(NatRule::network).orElseGet(with::service);
      return protocol == 0 && address.isIpv6()
          ? USUAL_PROTOCOLS.stream().map(one -> new Ended(with, zone, one))
          : Stream.of(this);
    }

    boolean hitsValid(BackendUses used) {
      return with.rule()
          .map(rule -> NatChanges.hitsValid(rule, used.rulesIn(rule.zone())))
          .orElseGet(() -> used.contains(with));
    }
  }

  private final Set<BackendUse> uses;
  private final List<Ended> all;
  private int requested;
  private int xid;

  private EndedConnections(Set<BackendUse> uses, List<Ended> all) {
    this.uses = Set.copyOf(uses);
    this.all = all;
  }

  /**
   * @param bundle changes after which the switch has no flow with certain back ends
   * @param zoned the flows of the plan that show the conntrack zones of ports and routers
   * @param used the back ends and NAT rules after the bundle
   * @param kernel whether the switch is known to have the kernel datapath
   */
  public static EndedConnections of(
      Bundle bundle,
      Iterable<Flow> zoned,
      BackendUses used,
      NatAddresses addresses,
      boolean kernel) {
    var uses = bundle.ended();
    if (uses.isEmpty()) {
      return NONE;
    }
    var zones = new BackendZones();
    if (uses.stream().anyMatch(use -> use.rule().isEmpty())) {
      zoned.forEach(zones::add);
    }
    // A switch may have lost its load balancers together with these back ends.
    bundle.before().forEach(unit -> unit.flows().forEach(zones::add));
    var all = new ArrayList<Ended>();
    var filters = new HashSet<NatChanges.Filter>();
    for (var use : uses) {
      if (use.rule().isPresent()) {
        var rules = used.rulesIn(use.rule().get().zone());
        NatChanges.narrowed(use.rule().get(), rules, addresses::sources).stream()
            .filter(part -> filters.add(NatChanges.filter(part)))
            .forEach(part -> end(part, rules, addresses, all));
        continue;
      }
      // A zone with a new owner is empty already.
      var in = zones.of(use).map(some -> Sets.difference(some, bundle.zones()));
      boolean many = all.size() >= REQUESTS_BY_ZONE && use.equals(use.untranslated());
      if (in.isEmpty() || (many && in.get().size() > 1)) {
        all.add(new Ended(use, OptionalInt.empty()));
      } else {
        in.get().forEach(zone -> all.add(new Ended(use, OptionalInt.of(zone))));
      }
    }
    return new EndedConnections(
        uses, kernel ? all : all.stream().flatMap(Ended::withoutIcmpv6).distinct().toList());
  }

  /**
   * Open vSwitch finds pings only among all protocols, and then stops at one that it cannot delete.
   * So that request comes last.
   */
  private static void end(
      NatRule connections, NatRules rules, NatAddresses addresses, List<Ended> all) {
    var use = BackendUse.ofRule(connections);
    var zone = OptionalInt.of(connections.zone());
    MovingConnections.PROTOCOLS.forEach(protocol -> all.add(new Ended(use, zone, protocol)));
    if (NatChanges.released(connections, rules)
        .filter(ip -> !addresses.isOfRouter(ip))
        .isPresent()) {
      all.add(new Ended(use, zone, TCP));
      all.add(new Ended(use, zone, 0));
    }
  }

  /** The back ends that have gone, for the next connection if this one ends too early. */
  public ZoneUses interrupted() {
    var remaining = new ZoneUses();
    uses.forEach(use -> remaining.add(use, 1));
    return remaining;
  }

  /** Returns the same connections to delete once more, unless valid ones would end with them. */
  static EndedConnections again(List<EndedConnections> earlier, BackendUses used) {
    var unused =
        earlier.stream()
            .flatMap(some -> some.all.stream())
            .filter(ended -> !ended.hitsValid(used))
            .distinct()
            .toList();
    return new EndedConnections(Set.copyOf(unused.stream().map(Ended::with).toList()), unused);
  }

  public boolean isOver() {
    return requested == all.size();
  }

  /** Returns the next requests, all with the given transaction ID. */
  public byte[] next(int id) {
    xid = id;
    int first = requested;
    requested = Math.min(all.size(), first + REQUESTS_AT_ONCE);
    var out = new MessageBuffer(128);
    all.subList(first, requested).forEach(ended -> write(ended, out));
    return out.toArray();
  }

  /**
   * Handles the error if it concerns these requests, and skips the remaining ones. Returns whether
   * it does.
   */
  public boolean handles(SwitchError error) {
    if (error.xid() != xid) {
      return false;
    }
    requested = all.size();
    return true;
  }

  /** Writes Open vSwitch's request to delete connections (NXT_CT_FLUSH, since 3.1). */
  private void write(Ended ended, MessageBuffer out) {
    int start = out.size();
    out.u8(Protocol.VERSION).u8(Protocol.EXPERIMENTER).u16(0).u32(xid);
    out.u32(Protocol.NICIRA).u32(Protocol.NX_CT_FLUSH).u8(ended.protocol()).zeros(7);
    ended
        .with()
        .rule()
        .map(NatChanges::filter)
        .ifPresentOrElse(filter -> ofRule(filter, out), () -> ofBackend(ended.with(), out));
    ended.zone().ifPresent(zone -> number(Protocol.NX_CT_ZONE, zone, out));
    out.setU16(start + 2, out.size() - start);
  }

  private static void ofRule(NatChanges.Filter filter, MessageBuffer out) {
    addresses(Protocol.NX_CT_ORIGINAL, filter.source(), filter.destination(), out);
    addresses(Protocol.NX_CT_REPLY, filter.replySource(), filter.replyDestination(), out);
  }

  private static void addresses(
      int direction, Optional<Address> source, Optional<Address> destination, MessageBuffer out) {
    int start = begin(direction, out);
    source.ifPresent(ip -> address(Protocol.NX_CT_TUPLE_SRC, ip, out));
    destination.ifPresent(ip -> address(Protocol.NX_CT_TUPLE_DST, ip, out));
    out.setU16(start + 2, out.size() - start);
  }

  private static void ofBackend(BackendUse with, MessageBuffer out) {
    int original = begin(Protocol.NX_CT_ORIGINAL, out);
    if (!with.service().isZero()) {
      address(Protocol.NX_CT_TUPLE_DST, with.service(), out);
    }
    port(Protocol.NX_CT_TUPLE_DST_PORT, with.servicePort(), out);
    out.setU16(original + 2, out.size() - original);
    int reply = begin(Protocol.NX_CT_REPLY, out);
    address(Protocol.NX_CT_TUPLE_SRC, with.backend(), out);
    port(Protocol.NX_CT_TUPLE_SRC_PORT, with.port(), out);
    out.setU16(reply + 2, out.size() - reply);
  }

  /** Begins a property that contains others, and returns its offset. */
  private static int begin(int property, MessageBuffer out) {
    int start = out.size();
    out.u16(property).u16(0).zeros(4);
    return start;
  }

  /** Writes an IPv4 address as an IPv6 address (RFC 4291 section 2.5.5.2). */
  private static void address(int property, Address ip, MessageBuffer out) {
    out.u16(property).u16(20);
    if (ip.isIpv4()) {
      out.zeros(10).u16(0xffff).raw(Bits.of(ip).bytes(4));
    } else {
      out.raw(Bits.of(ip).bytes(16));
    }
    out.zeros(4);
  }

  /** Writes a port; 0 stands for all. */
  private static void port(int property, int value, MessageBuffer out) {
    if (value != 0) {
      number(property, value, out);
    }
  }

  private static void number(int property, int value, MessageBuffer out) {
    out.u16(property).u16(6).u16(value).zeros(2);
  }
}
