package io.heddle.analysis.reach;

import io.heddle.analysis.reach.network.MatchSets;
import io.heddle.analysis.reach.network.Packets;
import io.heddle.analysis.reach.network.Part;
import io.heddle.analysis.reach.network.PartAddresses;
import io.heddle.analysis.reach.network.Party;
import io.heddle.analysis.reach.network.Passage;
import io.heddle.analysis.reach.network.PortClass;
import io.heddle.analysis.reach.network.PortEnd;
import io.heddle.analysis.reach.network.SenderWalk;
import io.heddle.analysis.reach.network.SenderWalk.Departures;
import io.heddle.analysis.reach.network.Walk;
import io.heddle.analysis.reach.network.Walk.Mode;
import io.heddle.analysis.reach.sets.Estimate;
import io.heddle.analysis.reach.sets.Header;
import io.heddle.analysis.reach.sets.HeaderField;
import io.heddle.analysis.reach.sets.PacketSet;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.framework.rule.WrittenMatch;
import io.heddle.model.net.Address;
import io.heddle.v1.LogicalSwitchPort;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * A statement about all packets from one party to another: none arrives, or all do and are
 * answered.
 *
 * @param forges whether senders use any source address that port security permits
 * @param match the packets, in OVN's language; valid
 * @param via their destinations, if they are restricted
 */
record Claim(
    Party from,
    Party to,
    boolean always,
    boolean forges,
    String match,
    List<Address> via,
    Relay relay) {
  /** The end that stands for the outside, because it forwards the packets of addresses there. */
  enum Relay {
    NONE,
    SENDER,
    RECEIVER
  }

  /**
   * A packet that contradicts a claim.
   *
   * @param certain whether it does so for sure
   */
  record Finding(Claim claim, boolean certain, UUID sender, Header packet) {
    /** What happens to the packet, if its sender exists. */
    Optional<Passage> explain(Reads network) {
      var walk = Walk.ofOne(claim.to(), claim.mode(), network);
      return network
          .row(LogicalSwitchPort.class, sender)
          .filter(any -> PortClass.of(sender, network).type().isEnd())
          .map(any -> SenderWalk.of(sender, claim.forges(), walk.space.of(packet), walk));
    }
  }

  Mode mode() {
    return always ? Mode.CONVERSATION : Mode.ANY_WAY;
  }

  /** A packet that certainly contradicts the claim or, if there is none, one that may. */
  Optional<Finding> find(Reads network) {
    var best = Optional.<Finding>empty();
    for (var part : always ? network.ask(new Obligations(this)) : List.of(this)) {
      var found = part.findWhole(network);
      if (found.filter(Finding::certain).isPresent()) {
        return found;
      }
      best = best.isPresent() ? best : found;
    }
    return best;
  }

  Claim between(Party senders, Party receivers, List<Address> destinations) {
    return new Claim(senders, receivers, always, forges, match, destinations, relay);
  }

  private Optional<Finding> findWhole(Reads network) {
    // The engine keeps only what is read, and the check after a refusal needs all switches again.
    from.switches(network).forEach(in -> network.ask(new Suspects(this, in)));
    var found = search(network);
    return forges && found.filter(Finding::certain).isPresent()
        ? new Claim(from, to, always, false, match, via, relay)
            .search(network)
            .filter(Finding::certain)
            .or(() -> found)
        : found;
  }

  private Optional<Finding> search(Reads network) {
    var best = Optional.<Finding>empty();
    for (var in : from.switches(network)) {
      if (network.ask(new Suspects(this, in)).possible().isEmpty()) {
        continue;
      }
      var found = network.ask(new InSwitch(this, in));
      if (found.filter(Finding::certain).isPresent()) {
        return found;
      }
      best = best.isPresent() ? best : found;
    }
    return best;
  }

  /** The packets that the claim is about, whatever their source. */
  record Wanted(Claim claim) implements Query<Estimate> {
    @Override
    public Estimate answer(Reads network) {
      var packets = Packets.of(network);
      var expression =
          WrittenMatch.of(claim.match(), Optional.empty(), network).expression().orElseThrow();
      var wanted =
          MatchSets.anywhere(network)
              .of(expression)
              .and(claim.always() ? packets.conversations : packets.covered);
      if (claim.relay() != Relay.NONE) {
        var field = claim.relay() == Relay.SENDER ? HeaderField.SOURCE : HeaderField.DESTINATION;
        wanted = wanted.and(network.ask(new PartAddresses.Outside(field)));
      }
      if (!claim.via().isEmpty()) {
        return wanted.and(packets.space.addresses(HeaderField.DESTINATION, claim.via()));
      }
      return claim.always() ? wanted.and(destinations(network)) : wanted;
    }

    private PacketSet destinations(Reads network) {
      return Packets.space(network)
          .union(
              claim.to().parts(network).stream()
                  .map(
                      part ->
                          part.of().type().isOutside() || claim.relay() == Relay.RECEIVER
                              ? network
                                  .ask(new PartAddresses.Outside(HeaderField.DESTINATION))
                                  .minus(
                                      network
                                          .ask(new Obligations.Translated())
                                          .only(HeaderField.DESTINATION))
                              : network
                                  .ask(new PartAddresses.Received(part, Mode.CONVERSATION, true))
                                  .own())
                  .toList());
    }
  }

  /** The packets of all senders in a switch that contradict a claim. */
  private record Suspects(Claim claim, UUID logicalSwitch) implements Query<Estimate> {
    @Override
    public Estimate answer(Reads network) {
      var walk = Walk.ofAll(claim.to(), claim.mode(), network);
      var all = new ArrayList<Estimate>();
      for (var departure :
          network.ask(new Departures(claim.from(), logicalSwitch, claim.mode(), claim.forges()))) {
        all.add(
            claim.contradicting(
                departure.packets().own(), SenderWalk.of(departure, walk), network));
      }
      return Estimate.union(all, walk.space);
    }
  }

  /** Looks for the sender of such a packet, port by port. */
  private record InSwitch(Claim claim, UUID logicalSwitch) implements Query<Optional<Finding>> {
    @Override
    public Optional<Finding> answer(Reads network) {
      var walk = Walk.ofAll(claim.to(), claim.mode(), network);
      var suspects = network.ask(new Suspects(claim, logicalSwitch));
      var best = Optional.<Finding>empty();
      for (var part : claim.from().parts(logicalSwitch, network)) {
        for (var port : part.ports(network)) {
          var found = claim.find(part.one(port.uuid()), port, walk);
          if (found.filter(one -> one.certain() || suspects.sure().isEmpty()).isPresent()) {
            return found;
          }
          best = best.isPresent() ? best : found;
        }
      }
      return best;
    }
  }

  private Optional<Finding> find(Part part, PortEnd port, Walk walk) {
    var network = walk.network;
    // Another port with the sender's address is out of its reach.
    boolean twins = !to.has(port.uuid(), network);
    var itself = walk.space.addresses(HeaderField.DESTINATION, twins ? List.of() : port.ips());
    var own = network.ask(new PartAddresses.Sent(part, mode(), forges)).own().minus(itself);
    var found =
        contradicting(own, SenderWalk.of(port.uuid(), forges, walk.space.all(), walk), network);
    boolean certain = !found.sure().isEmpty();
    return Optional.of(certain ? found.sure() : found.possible())
        .filter(packets -> !packets.isEmpty())
        .map(packets -> always ? packets : packets.preferring(neighbours(part, network)))
        .map(packets -> new Finding(this, certain, port.uuid(), Examples.choose(packets, network)));
  }

  /** The packets for the addresses of the receivers in a sender's switch. */
  private PacketSet neighbours(Part sender, Reads network) {
    return Packets.space(network)
        .union(
            to.parts(sender.of().logicalSwitch(), network).stream()
                .filter(part -> !part.of().type().isOutside())
                .map(part -> network.ask(new PartAddresses.Received(part, mode(), false)).own())
                .toList());
  }

  /**
   * @param own the packets from the senders' own addresses
   */
  private Estimate contradicting(PacketSet own, Passage passage, Reads network) {
    var wanted = network.ask(new Wanted(this));
    if (always) {
      return wanted.and(own).minus(passage.estimate());
    }
    var arriving = wanted.and(passage.estimate());
    return new Estimate(arriving.sure().and(Packets.of(network).ordinary), arriving.possible());
  }
}
