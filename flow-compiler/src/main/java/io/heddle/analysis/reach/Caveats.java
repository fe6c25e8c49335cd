package io.heddle.analysis.reach;

import io.heddle.analysis.reach.network.Cause;
import io.heddle.analysis.reach.network.Cause.Role;
import io.heddle.analysis.reach.network.Packets;
import io.heddle.analysis.reach.network.Party;
import io.heddle.analysis.reach.network.PortClass;
import io.heddle.analysis.reach.network.PortEnd;
import io.heddle.analysis.reach.network.SwitchModel;
import io.heddle.analysis.reach.network.SwitchRules;
import io.heddle.analysis.reach.network.Walk;
import io.heddle.analysis.reach.sets.HeaderField;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.feature.Features;
import io.heddle.framework.flow.Family;
import io.heddle.framework.plan.Coverage;
import io.heddle.framework.topology.Nodes;
import io.heddle.model.host.RemoteChassis;
import io.heddle.model.host.VirtualPort;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/** The ends of a claim that the analysis does not cover, so that it cannot hold. */
record Caveats(Claim claim) implements Query<Optional<Cause>> {
  @Override
  public Optional<Cause> answer(Reads network) {
    return indirect(network)
        .or(() -> remote(network))
        .or(() -> claim.always() ? unaddressed(network) : bypassed(network));
  }

  private static boolean hasOutside(Party party) {
    return party.equals(new Party.Outside())
        || (party instanceof Party.Others others && !hasOutside(others.excluded()));
  }

  private static Optional<Cause> doubt(Stream<UUID> ports, String verb, Reads network) {
    return ports
        .sorted()
        .findFirst()
        .map(
            port -> Cause.of(Role.DOUBTS, Cause.row(LogicalSwitchPort.class, port), verb, network));
  }

  private Optional<Cause> indirect(Reads network) {
    return doubt(
        network.related(PortClass.OF_TYPE, PortClass.Type.INDIRECT).stream()
            .filter(
                port ->
                    isMissed(port, claim.from(), network) || isMissed(port, claim.to(), network))
            .map(port -> port.port(network)),
        "is of type virtual or external, so its packets pass other ports",
        network);
  }

  /**
   * Whether a virtual or external port is in a party, and the party's other ports do not account
   * for its packets.
   */
  private boolean isMissed(PortClass port, Party party, Reads network) {
    var row = network.get(LogicalSwitchPort.class, port.port(network)).orElseThrow();
    if (!VirtualPort.is(row)) {
      // An external port is a machine behind the localnet port of its switch.
      return includes(party, port, network)
          && party.parts(port.logicalSwitch(), network).stream()
              .noneMatch(part -> part.of().type() == PortClass.Type.UPLINK);
    }
    // The parents may send and receive with the virtual address, but never do so for certain.
    var parents = VirtualPort.parents(row);
    return (party instanceof Party.Group || party instanceof Party.Listed)
        && includes(party, port, network)
        && (claim.always()
            || parents.isEmpty()
            || parents.stream()
                .flatMap(name -> VirtualPort.parent(row, name, network).stream())
                .anyMatch(parent -> !party.has(parent.uuid(), network)));
  }

  private static boolean includes(Party party, PortClass port, Reads network) {
    if (party instanceof Party.WithoutLocal some) {
      return includes(some.party(), port, network);
    } else if (party instanceof Party.Others others) {
      return !includes(others.excluded(), port, network);
    } else if (party instanceof Party.InSwitch || party instanceof Party.BehindRouter) {
      return party.switches(network).contains(port.logicalSwitch());
    }
    return !(party instanceof Party.Outside)
        && party.findParts(port.logicalSwitch(), network).anyMatch(part -> part.of().equals(port));
  }

  /** The controller of a remote port need not have the same rows as this one. */
  private Optional<Cause> remote(Reads network) {
    return doubt(
        network.index(LogicalSwitchPort.class, "type", RemoteChassis.PORT_TYPE).stream()
            .filter(port -> claim.from().has(port, network) || claim.to().has(port, network))
            .filter(port -> isFiltered(port, network)),
        "is on a remote chassis, so another controller applies its ACLs, services and port security",
        network);
  }

  private static boolean isFiltered(UUID port, Reads network) {
    var of = PortClass.of(port, network);
    return network.get(LogicalSwitchPort.class, port).orElseThrow().getPortSecurityCount() > 0
        || SwitchModel.of(of, network).balances()
        || network.ask(new SwitchRules.Of(of.logicalSwitch())).any();
  }

  /** The first row of a feature that lets packets pass the model. */
  private Optional<Cause> bypassed(Reads network) {
    return network.ask(new Declared()).stream()
        .filter(doubt -> concerns(doubt, network))
        .min(Comparator.comparing(Coverage.Doubt::row))
        .map(
            doubt -> {
              var row =
                  switch (doubt.bypass()) {
                    case SENDER, RECEIVER -> Cause.row(LogicalSwitchPort.class, doubt.row());
                    case EXIT -> Cause.row(LogicalSwitch.class, doubt.row());
                    case ROUTER_EXIT -> Cause.row(LogicalRouter.class, doubt.row());
                  };
              return Cause.of(Role.DOUBTS, row, doubt.verb(), network);
            });
  }

  private boolean concerns(Coverage.Doubt doubt, Reads network) {
    return switch (doubt.bypass()) {
      case SENDER -> claim.from().has(doubt.row(), network);
      case RECEIVER -> claim.to().has(doubt.row(), network);
      case EXIT -> leadsOutside(new Nodes.SwitchNode(doubt.row()), network);
      case ROUTER_EXIT -> leadsOutside(new Nodes.RouterNode(doubt.row()), network);
    };
  }

  private boolean leadsOutside(Query<Nodes.Node> exit, Reads network) {
    return (hasOutside(claim.from()) && Walk.isConnected(claim.to(), exit, network))
        || (hasOutside(claim.to()) && Walk.isConnected(claim.from(), exit, network));
  }

  private record Declared() implements Query<List<Coverage.Doubt>> {
    @Override
    public List<Coverage.Doubt> answer(Reads network) {
      var all = new ArrayList<Coverage.Doubt>();
      for (var feature : Features.ALL) {
        if (feature.coverage() instanceof Coverage.Doubted doubted) {
          all.addAll(network.ask(doubted.rows()));
        }
      }
      return all;
    }
  }

  /** A claim about all packets says nothing about a port that has none. */
  private Optional<Cause> unaddressed(Reads network) {
    var space = Packets.space(network);
    var wanted = network.ask(new Claim.Wanted(claim)).possible();
    var sources = wanted.only(HeaderField.SOURCE);
    var destinations = wanted.only(HeaderField.DESTINATION);
    var senders = vms(claim.from(), network).toList();
    var families =
        space.union(
            Stream.of(Family.values())
                .filter(
                    family ->
                        senders.isEmpty()
                            || senders.stream()
                                .anyMatch(
                                    port ->
                                        port.ips().stream()
                                            .anyMatch(ip -> Family.of(ip) == family)))
                .map(space::of)
                .toList());
    var reached = destinations.and(families);
    var silent =
        senders.stream()
            .filter(
                port -> port.ips().stream().noneMatch(ip -> sources.has(HeaderField.SOURCE, ip)));
    var deaf =
        vms(claim.to(), network)
            .filter(
                port ->
                    claim.via().isEmpty()
                        && claim.relay() == Claim.Relay.NONE
                        && port.ips().stream()
                            .noneMatch(ip -> reached.has(HeaderField.DESTINATION, ip)));
    return doubt(
        Stream.concat(silent, deaf).map(PortEnd::uuid),
        "has no IP address for such connections",
        network);
  }

  private static Stream<PortEnd> vms(Party party, Reads network) {
    return party.parts(network).stream()
        .filter(part -> part.of().type() == PortClass.Type.VM)
        .flatMap(part -> part.ports(network).stream());
  }
}
