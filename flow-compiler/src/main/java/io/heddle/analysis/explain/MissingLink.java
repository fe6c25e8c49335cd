package io.heddle.analysis.explain;

import io.heddle.analysis.trace.Trace;
import io.heddle.framework.flow.Family;
import io.heddle.model.analysis.Reachability.StepKind;
import io.heddle.model.host.ProviderPort;
import io.heddle.model.net.Address;
import io.heddle.model.net.AddressText;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Nat;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Recognises a packet for a VM behind another router that a route sends to a machine outside,
 * because nothing links the two routers.
 */
record MissingLink(Snapshot snapshot, Places places) {

  /** Returns the cause as a sentence; empty if the packet took another way. */
  Optional<String> to(PortEnd target, Address destination, List<Explanation.Leg> legs) {
    var passed =
        legs.stream()
            .filter(leg -> !leg.reply())
            .flatMap(leg -> leg.trace().lookups())
            .map(Trace.Looked::registers)
            .toList();
    var way =
        passed.stream()
            .flatMap(registers -> places.datapath(registers).stream())
            .distinct()
            .toList();
    var routers = way.stream().filter(place -> place.kind() == StepKind.ROUTER).toList();
    if (routers.isEmpty() || way.indexOf(routers.getLast()) == way.size() - 1) {
      return Optional.empty();
    }
    var exit = way.get(way.indexOf(routers.getLast()) + 1);
    var home = new Segment(snapshot, target.logicalSwitch());
    var theirs = routers(home).toList();
    var outside = new Segment(snapshot, exit.uuid());
    var family = Family.of(destination);
    var nextHop =
        passed.stream()
            .filter(registers -> places.datapath(registers).equals(Optional.of(routers.getLast())))
            .flatMap(registers -> Stream.ofNullable(registers.get(family.nexthop())))
            .map(family::address)
            .reduce((_, later) -> later)
            .filter(ip -> !ip.isZero() && !ip.isAllOnes() && outside.mac(ip).isEmpty());
    if (theirs.isEmpty()
        || nextHop.isEmpty()
        || home.leadsToOthers()
        || routers.stream().anyMatch(router -> theirs.contains(router.uuid()))) {
      return Optional.empty();
    }
    var remedy =
        floatingIps(snapshot, target)
            .filter(ip -> Family.of(ip) == family)
            .findFirst()
            .map(ip -> "use its floating IP " + ip + ", or ")
            .orElse("");
    return snapshot
        .values(LogicalSwitchPort.class, "logical_switch", exit.uuid().toString())
        .filter(ProviderPort::is)
        .findFirst()
        .map(
            link ->
                "%s is behind router %s, which is not linked with %s, so the packet is routed to %s in the physical network %s; %smake the networks peers"
                    .formatted(
                        target.name(),
                        snapshot
                            .get(LogicalRouter.class, theirs.getFirst())
                            .orElseThrow()
                            .getName(),
                        routers.getLast(),
                        nextHop.get().toString(),
                        link.getOptionsOrDefault("network_name", ""),
                        remedy));
  }

  private static Stream<UUID> routers(Segment segment) {
    return segment.routers().stream().map(one -> UUID.fromString(one.port().getLogicalRouter()));
  }

  /** The addresses that the routers of a port's switch translate to its own. */
  static Stream<Address> floatingIps(Snapshot snapshot, PortEnd port) {
    return routers(new Segment(snapshot, port.logicalSwitch()))
        .flatMap(router -> snapshot.values(Nat.class, "routers", router.toString()))
        .filter(nat -> nat.getType().equals("dnat_and_snat"))
        .filter(nat -> AddressText.address(nat.getLogicalIp()).filter(port::has).isPresent())
        .map(Nat::getExternalIp)
        .sorted()
        .flatMap(text -> AddressText.address(text).stream());
  }
}
