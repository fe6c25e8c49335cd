package io.heddle.feature.neighbour;

import io.heddle.feature.neighbour.NeighbourMacs.Neighbour;
import io.heddle.model.net.PortAddresses;
import io.heddle.model.schema.DerivedIndexes;
import io.heddle.model.state.Snapshot;
import io.heddle.topology.Presence;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.Nat;
import java.util.HashSet;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The MAC addresses by which the routers of a switch answer for their addresses. Beyond {@link
 * Presence#KNOWN_ROUTERS}, hosts have no fixed flows for these and ask, so a forged reply would
 * divert the packets between two tenants.
 */
final class RouterMacs {
  private RouterMacs() {}

  /** Whether another router in such a switch has the address, and not at this MAC address. */
  static boolean contradict(Neighbour neighbour, long mac, Links links, Snapshot snapshot) {
    return links
        .named(snapshot, neighbour.routerPort())
        .filter(
            link -> links.inSwitch(snapshot, link.switchDatapath()).size() > Presence.KNOWN_ROUTERS)
        .map(link -> of(neighbour, link.logicalSwitch(), links, snapshot))
        .filter(macs -> !macs.isEmpty() && !macs.contains(mac))
        .isPresent();
  }

  private static Set<Long> of(
      Neighbour neighbour, UUID logicalSwitch, Links links, Snapshot snapshot) {
    var address = Links.address(neighbour.ip()).toCanonicalString();
    var macs = new HashSet<Long>();
    var owners = snapshot.index(LogicalRouterPort.class, DerivedIndexes.ADDRESS, address);
    macs.addAll(inSwitch(owners.stream(), logicalSwitch, links, snapshot));
    for (var uuid : snapshot.index(Nat.class, DerivedIndexes.ADDRESS, address)) {
      var nat = snapshot.get(Nat.class, uuid).orElseThrow();
      var ports =
          nat.getRoutersList().stream()
              .flatMap(
                  router ->
                      snapshot.index(LogicalRouterPort.class, "logical_router", router).stream());
      var ofRouter = inSwitch(ports, logicalSwitch, links, snapshot);
      macs.addAll(ofRouter);
      if (!ofRouter.isEmpty() && !nat.getExternalMac().isEmpty()) {
        macs.add(PortAddresses.macBits(nat.getExternalMac()));
      }
    }
    return macs;
  }

  /** The MAC addresses of those router ports that lead into the switch. */
  private static Set<Long> inSwitch(
      Stream<UUID> routerPorts, UUID logicalSwitch, Links links, Snapshot snapshot) {
    return routerPorts
        .flatMap(uuid -> snapshot.row(LogicalRouterPort.class, uuid).stream())
        .flatMap(row -> links.named(snapshot, row.name()).stream())
        .filter(link -> link.logicalSwitch().equals(logicalSwitch))
        .map(Links.Link::mac)
        .collect(Collectors.toSet());
  }
}
