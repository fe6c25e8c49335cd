package io.heddle.analysis.explain;

import io.heddle.analysis.trace.LearnedState;
import io.heddle.analysis.trace.Trace;
import io.heddle.analysis.trace.Trace.Delivery;
import io.heddle.analysis.trace.TracedNetwork;
import io.heddle.analysis.trace.Tracer;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Punt;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.packet.Packet;
import io.heddle.model.net.Address;
import io.heddle.model.net.AddressText;
import io.heddle.model.net.Prefix;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.LogicalSwitchPort;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Sends the ARP request or neighbour solicitation of a VM through the flows, and the answer back.
 * Flows answer for most addresses. Otherwise the VM with the address answers, or a machine without
 * a row is assumed to.
 */
final class NeighbourSearch {
  /** Stands for the MAC address of a machine that Heddle does not know (RFC 7042). */
  static final long UNKNOWN = 0x0000_5e00_5301L;

  /** The interface that asks. */
  record Asker(PortEnd vm, PortEnd.Held source, UUID chassis, int ofport) {}

  /** What became of a request. */
  sealed interface Result {}

  /**
   * @param assumed whether the answer comes from a machine whose address is in no row
   */
  record Found(long mac, boolean assumed) implements Result {}

  /**
   * @param what the lost packet, such as "the ARP reply"
   */
  record Lost(String what, Trace trace) implements Result {}

  private final Snapshot snapshot;
  private final TracedNetwork network;
  private final PhysicalNetwork physical;
  private final Asker asker;
  private final Address target;

  NeighbourSearch(Snapshot snapshot, TracedNetwork network, Asker asker, Address target) {
    this.snapshot = snapshot;
    this.network = network;
    this.physical = new PhysicalNetwork(snapshot, network);
    this.asker = asker;
    this.target = target;
  }

  Result run() {
    var sent = Tracer.trace(network, LearnedState.NOTHING, asker.chassis(), asker.ofport(), ask());
    var traces = new ArrayList<Trace>();
    var lost = Optional.<Result>empty();
    for (var each = spread(sent).iterator(); each.hasNext(); ) {
      var trace = each.next();
      traces.add(trace);
      var result = byFlows(trace).or(() -> byOwner(trace));
      if (result.filter(Found.class::isInstance).isPresent()) {
        return result.get();
      }
      lost = lost.or(() -> result);
    }
    return lost.or(() -> byStranger(sent)).orElseGet(() -> unanswered(traces));
  }

  /** A trace, and those on the hosts that get the packet by a physical network. */
  private Stream<Trace> spread(Trace trace) {
    return Stream.concat(
        Stream.of(trace),
        trace.arrivals().stream()
            .filter(at -> physical.of(at).isPresent())
            .limit(1)
            .flatMap(at -> physical.onAllHosts(at, trace.learned(), first(at))));
  }

  private UUID first(Delivery at) {
    return isAnswer(at.packet())
        ? asker.chassis()
        : physical.holder(target).orElse(asker.chassis());
  }

  /** The MAC address with which flows answer for an address, by themselves or by the controller. */
  static Optional<Long> answeredByFlows(Trace trace, Address target) {
    return Stream.concat(
            trace.arrivals().stream().map(Delivery::packet).filter(one -> isAnswer(one, target)),
            trace.handovers().stream()
                .filter(at -> at.why().reason() == Punt.NEIGHBOUR_ADVERTISEMENT)
                .map(Trace.Handover::packet))
        .map(NeighbourSearch::mac)
        .findFirst();
  }

  private Optional<Result> byFlows(Trace trace) {
    var completed =
        trace.handovers().stream()
            .filter(at -> at.why().reason() == Punt.NEIGHBOUR_ADVERTISEMENT)
            .map(at -> (Result) new Found(mac(at.packet()), false))
            .findFirst();
    return trace.arrivals().stream().anyMatch(at -> isAnswer(at.packet()))
        ? Optional.of(returned(trace, false))
        : completed;
  }

  private Optional<Result> byOwner(Trace trace) {
    for (var at : trace.arrivals()) {
      var mac = ports(at).flatMap(port -> mac(port).stream()).findFirst();
      if (mac.isPresent()) {
        return Optional.of(returned(answer(at, trace, mac.get()), false));
      }
    }
    return Optional.empty();
  }

  private Optional<Result> byStranger(Trace trace) {
    var open = trace.arrivals().stream().filter(at -> ports(at).anyMatch(Segment::leadsToOthers));
    boolean left =
        !trace.departures().isEmpty() || trace.arrivals().stream().anyMatch(Delivery::toVtep);
    var results = open.map(at -> returned(answer(at, trace, UNKNOWN), true)).toList();
    return results.stream()
        .filter(Found.class::isInstance)
        .findFirst()
        .or(() -> Optional.<Result>of(new Found(UNKNOWN, true)).filter(any -> left))
        .or(() -> results.stream().findFirst());
  }

  /** Flows turn a request into its answer, so the table that drops it tells which one is lost. */
  private Result unanswered(List<Trace> traces) {
    boolean answered =
        traces.get(0).hops().stream()
            .flatMap(Trace.Hop::allSteps)
            .anyMatch(
                step ->
                    step instanceof Trace.Looked looked
                        && looked.table().stage() == Stage.EGRESS
                        && ownPort(looked));
    return new Lost(answered ? answerName() : requestName(), traces.get(0));
  }

  private boolean ownPort(Trace.Looked looked) {
    return looked.registers().getOrDefault(Field.OUTPORT, Bits.ZERO).low()
        == asker.vm().port().getTunnelKey();
  }

  private Result returned(Trace answer, boolean assumed) {
    return spread(answer)
        .flatMap(trace -> trace.arrivals().stream())
        .filter(at -> at.host().chassis().equals(asker.chassis()) && at.ofport() == asker.ofport())
        .filter(at -> isAnswer(at.packet()))
        .<Result>map(at -> new Found(mac(at.packet()), assumed))
        .findFirst()
        .orElseGet(() -> new Lost(answerName(), answer));
  }

  private Stream<LogicalSwitchPort> ports(Delivery at) {
    return PortEnd.behind(snapshot, at).map(PortEnd::port);
  }

  /** The MAC address with which a port has the target, in its addresses or its port security. */
  private Optional<Long> mac(LogicalSwitchPort port) {
    var listed =
        PortEnd.of(snapshot, port).held().stream()
            .filter(held -> held.ip().equals(target))
            .map(PortEnd.Held::mac);
    var permitted =
        port.getPortSecurityList().stream()
            .map(entry -> List.of(entry.strip().split("[ ,]+", -1)))
            .filter(
                words ->
                    words.stream()
                        .flatMap(word -> Prefix.parse(word).stream())
                        .anyMatch(prefix -> prefix.address().equals(target)))
            .flatMap(words -> AddressText.mac(words.get(0)).stream())
            .map(Address::low);
    return Stream.concat(listed, permitted).findFirst();
  }

  private boolean isAnswer(Packet packet) {
    return isAnswer(packet, target);
  }

  private static boolean isAnswer(Packet packet, Address target) {
    var sender = target.isIpv4() ? Field.ARP_SPA : Field.IPV6_SRC;
    return packet.get(sender).equals(Optional.of(Bits.of(target)));
  }

  private static long mac(Packet packet) {
    return packet.get(Field.ARP_SHA).or(() -> packet.get(Field.ETH_SRC)).orElseThrow().low();
  }

  private static int tag(Packet packet) {
    return (int) packet.get(Field.VLAN_TCI).orElse(Bits.ZERO).low() & 0xfff;
  }

  private String requestName() {
    return target.isIpv4() ? "the ARP request" : "the neighbour solicitation";
  }

  private String answerName() {
    return target.isIpv4() ? "the ARP reply" : "the neighbour advertisement";
  }

  private Packet ask() {
    return question(asker.source().mac(), asker.vm().tag(), asker.source().ip(), target);
  }

  static Packet question(long mac, int tag, Address source, Address target) {
    if (target.isIpv4()) {
      return Packet.parse(
          Probe.ethernet(mac, "broadcast", tag)
              + "arp request who-has %s tell %s".formatted(target.toString(), source.toString()));
    }
    // The group of all nodes with these last 24 bits (RFC 4291 section 2.7.1).
    long last = target.low() & 0xff_ffff;
    var group = Address.mac(0x3333_ff00_0000L | last).toString();
    return Packet.parse(
        Probe.ethernet(mac, group, tag)
            + "ip6 %s > ff02::1:ff%02x:%04x icmp solicit %s"
                .formatted(source.toString(), last >> 16, last & 0xffff, target.toString()));
  }

  private Trace answer(Delivery at, Trace question, long mac) {
    var to = asker.source().ip().toString();
    var text =
        Probe.ethernet(mac, Address.mac(asker.source().mac()).toString(), tag(at.packet()))
            + (target.isIpv4()
                ? "arp reply %s is-at %s to %s".formatted(target.toString(), Address.mac(mac), to)
                : "ip6 %1$s > %2$s icmp advertise %1$s".formatted(target.toString(), to));
    return Tracer.trace(
        network, question.learned(), at.host().chassis(), at.ofport(), Packet.parse(text));
  }
}
