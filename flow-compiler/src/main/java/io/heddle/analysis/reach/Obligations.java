package io.heddle.analysis.reach;

import com.google.common.collect.HashMultiset;
import io.heddle.analysis.reach.network.NatRewrites;
import io.heddle.analysis.reach.network.Packets;
import io.heddle.analysis.reach.network.Part;
import io.heddle.analysis.reach.network.Party;
import io.heddle.analysis.reach.network.PhysicalSegment.KnownOutside;
import io.heddle.analysis.reach.network.SwitchModel;
import io.heddle.analysis.reach.network.Walk;
import io.heddle.analysis.reach.sets.HeaderField;
import io.heddle.analysis.reach.sets.PacketSet;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.model.net.Address;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalSwitch;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Divides a claim that all packets arrive, so that addresses can stand for ports in each part. A
 * packet must arrive at the port that it is meant for, not at another one of the same end.
 */
record Obligations(Claim claim) implements Query<List<Claim>> {
  @Override
  public List<Claim> answer(Reads network) {
    var claims = new ArrayList<Claim>();
    if (claim.via().isEmpty()) {
      targets(network).forEach(to -> claims.add(claim.between(claim.from(), to, List.of())));
    } else if (outside(claim.from(), network).size() > 1) {
      claim.via().forEach(ip -> claims.add(claim.between(claim.from(), claim.to(), List.of(ip))));
    } else {
      claims.add(claim);
    }
    return claims.stream().map(one -> fromNearest(one, network)).toList();
  }

  private List<Party> targets(Reads network) {
    var to = claim.to();
    var outside = outside(to, network);
    var vms =
        to.parts(network).stream()
            .filter(part -> !outside.contains(part))
            .flatMap(part -> part.ports(network).stream())
            .toList();
    var targets = new ArrayList<Party>();
    if (outside.isEmpty() || vms.isEmpty()) {
      targets.add(to);
    } else {
      targets.add(new Party.Without(to, ports(outside, network)));
      targets.add(new Party.Listed(ports(outside, network)));
    }
    if (vms.size() > 1) {
      var addresses = HashMultiset.<Address>create();
      vms.forEach(port -> addresses.addAll(port.ips()));
      var translated = network.ask(new Translated());
      vms.stream()
          .filter(
              port ->
                  port.ips().stream()
                      .anyMatch(
                          ip ->
                              addresses.count(ip) > 1
                                  || translated.has(HeaderField.DESTINATION, ip)))
          .forEach(port -> targets.add(new Party.Listed(Set.of(port.uuid()))));
    }
    return targets;
  }

  /** The packets for which any switch or router may change the destination. */
  record Translated() implements Query<PacketSet> {
    @Override
    public PacketSet answer(Reads network) {
      var sets = new LinkedHashSet<PacketSet>();
      for (var in : network.all(LogicalSwitch.class)) {
        sets.add(network.ask(network.ask(new SwitchModel.Of(in)).services()).selected());
      }
      for (var router : network.all(LogicalRouter.class)) {
        sets.add(network.ask(new NatRewrites.Destinations(router, Optional.empty())).selected());
      }
      return Packets.space(network).union(List.copyOf(sets));
    }
  }

  /**
   * Machines outside send packets into the switch that has their destination. Other physical
   * networks need not lead there.
   */
  private static Claim fromNearest(Claim claim, Reads network) {
    var outside = outside(claim.from(), network);
    if (outside.size() < 2) {
      return claim;
    }
    var destinations =
        network.ask(new Claim.Wanted(claim)).possible().only(HeaderField.DESTINATION);
    List<Predicate<UUID>> tests =
        List.of(
            in -> KnownOutside.leadsInto(in, destinations, network),
            in -> Walk.isLinked(claim.to(), in, network));
    for (var near : tests) {
      var far = outside.stream().filter(part -> !near.test(part.of().logicalSwitch())).toList();
      if (far.size() < outside.size()) {
        return claim.between(
            new Party.Without(claim.from(), ports(far, network)), claim.to(), claim.via());
      }
    }
    return claim;
  }

  static List<Part> outside(Party party, Reads network) {
    return new Party.Outside()
        .switches(network).stream()
            .flatMap(in -> party.parts(in, network).stream())
            .filter(part -> part.of().type().isOutside())
            .toList();
  }

  private static Set<UUID> ports(List<Part> outside, Reads network) {
    return outside.stream()
        .map(part -> part.of().port(network))
        .collect(Collectors.toUnmodifiableSet());
  }
}
