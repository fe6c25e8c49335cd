package io.heddle.analysis.explain;

import io.heddle.analysis.trace.GatewayCopies;
import io.heddle.analysis.trace.LearnedState;
import io.heddle.analysis.trace.Trace;
import io.heddle.analysis.trace.Trace.Delivery;
import io.heddle.analysis.trace.TracedNetwork;
import io.heddle.framework.flow.ReservedPorts;
import io.heddle.framework.packet.Packet;
import io.heddle.model.state.Snapshot;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Predicate;

/** Follows the packets of a connection across hosts, physical networks and network functions. */
final class PacketPath {
  /**
   * Number of physical networks and network functions that a packet passes at most between its
   * ends.
   */
  private static final int CROSSINGS = 8;

  /** The packet has reached a remote chassis or a VTEP. Heddle does not know the flows there. */
  static final class Departure extends Exception {
    Departure(String sentence) {
      super(sentence);
    }
  }

  /** Where a packet begins. */
  record Start(UUID chassis, int ofport, LearnedState learned) {}

  record Arrival(Delivery at, LearnedState learned) {
    /** Whether the sender got a reply already, because a router has the address. */
    boolean answered(PortEnd from) {
      return at.to().logicalPort().equals(from.carrier()) && Probe.isReply(at.packet());
    }
  }

  private final Snapshot snapshot;
  private final TracedNetwork network;
  private final Places places;
  private final Question question;
  private final List<Explanation.Leg> legs;
  private final PhysicalNetwork physical;
  private final FunctionHosts functions;

  /**
   * @param legs receives each part of the way
   */
  PacketPath(
      Snapshot snapshot,
      TracedNetwork network,
      Places places,
      Question question,
      List<Explanation.Leg> legs) {
    this.snapshot = snapshot;
    this.network = network;
    this.places = places;
    this.question = question;
    this.legs = legs;
    this.physical = new PhysicalNetwork(snapshot, network);
    this.functions = new FunctionHosts(snapshot, network);
  }

  /**
   * Follows a packet.
   *
   * @param target the port that must receive it; without one, any may
   * @param receiver the target's host
   */
  Arrival follow(
      boolean reply, Start start, Packet packet, Optional<PortEnd> target, Optional<UUID> receiver)
      throws Obstacle, Departure {
    Predicate<Delivery> expected =
        target
            .map(PortEnd::carrier)
            .<Predicate<Delivery>>map(name -> at -> at.to().logicalPort().equals(name))
            .orElse(at -> physical.of(at).isEmpty() && !functions.got(at) && !at.toVtep());
    var trace = physical.enter(start.chassis(), start.ofport(), start.learned(), packet);
    for (int crossing = 0; ; crossing++) {
      var now = GatewayCopies.removedFrom(trace);
      legs.add(new Explanation.Leg(reply, now));
      var arrived = now.arrivals().stream().filter(expected).findFirst();
      if (arrived.isPresent()) {
        return new Arrival(arrived.get(), now.learned());
      }
      var left = now.arrivals().stream().filter(at -> physical.of(at).isPresent()).findFirst();
      var onward =
          left.flatMap(at -> physical.carry(at, now.learned(), receiver))
              .or(() -> functions.carry(now))
              .or(() -> new RouterSearch(network, physical).carry(now));
      if (onward.isEmpty()) {
        endAtRemote(reply, now, receiver);
        endAtVtep(now, target);
      }
      if (onward.isEmpty() && left.isPresent() && target.isEmpty()) {
        return new Arrival(left.get(), now.learned());
      }
      if (onward.isEmpty() || crossing == CROSSINGS) {
        var request =
            legs.stream().filter(leg -> !leg.reply()).map(Explanation.Leg::trace).toList();
        throw new Loss(snapshot, network, places, physical, question, now, request, reply)
            .obstacle(packet);
      }
      trace = onward.get();
    }
  }

  /** Copies of a flood count only on the host of the receiver. */
  private void endAtRemote(boolean reply, Trace trace, Optional<UUID> receiver) throws Departure {
    for (var sent : trace.departures()) {
      var chassis = sent.tunnel().chassis();
      if (sent.outport() < ReservedPorts.FLOOD || receiver.equals(Optional.of(chassis))) {
        var way = reply ? "%s reaches %s (%s), and replies go to" : "%s sends to %s (%s) by";
        throw new Departure(
            way.formatted(question.from(), question.to(), question.service())
                + " the remote chassis "
                + network.host(chassis).name()
                + ", where the trace ends");
      }
    }
  }

  /** Copies of a flood do not count if a port must receive the packet. */
  private void endAtVtep(Trace trace, Optional<PortEnd> target) throws Departure {
    var sent = trace.arrivals().stream().filter(Delivery::toVtep).toList();
    if (target.isEmpty() && !sent.isEmpty()) {
      var way =
          sent.size() == 1 ? sent.get(0).to().name() : "to all %d VTEPs".formatted(sent.size());
      throw new Departure(
          "%s sends to %s (%s) by EVPN, %s, where the trace ends"
              .formatted(question.from(), question.to(), question.service(), way));
    }
  }
}
