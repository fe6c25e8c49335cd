package io.heddle.northbound.bgp;

import io.heddle.model.problem.Impact;
import io.heddle.model.problem.Problem;
import io.heddle.northbound.bgp.message.PeerSession;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;

/**
 * Makes one problem for each peer with which members have no session. All members word it alike, so
 * lists have it once.
 *
 * @param peers the enabled peers
 */
record SessionProblems(
    Map<UUID, PeerProfile> peers, List<MemberRoutes> members, UnsharedSessions unshared) {
  List<Problem> list() {
    return peers.keySet().stream().flatMap(peer -> of(peer).stream()).toList();
  }

  private Optional<Problem> of(UUID peer) {
    var faults = new TreeMap<String, String>();
    members.stream()
        .filter(one -> !one.session(peer).getFault().isEmpty())
        .forEach(one -> faults.put(one.member(), one.session(peer).getFault()));
    if (faults.isEmpty()) {
      return Optional.empty();
    }
    var subject = faults.size() == 1 ? "member %s has" : "members %s have";
    var advice =
        isReached(peer)
            ? "other members still have one; check the network between member and peer, and that the peer accepts the member's address"
            : "check the address, AS numbers and password here and at the peer";
    var message =
        "%s no session: %s; %s"
            .formatted(
                subject.formatted(String.join(", ", faults.keySet())),
                faults.firstEntry().getValue(),
                advice);
    return Optional.of(
        new Problem("BgpPeer", peers.get(peer).name(), message, impact(peer), Optional.of(peer)));
  }

  private Impact impact(UUID peer) {
    if (isReached(peer)) {
      return Impact.DEGRADED;
    }
    var vrf = peers.get(peer).transport().vrf();
    boolean another =
        peers.keySet().stream()
            .anyMatch(other -> peers.get(other).transport().vrf().equals(vrf) && isReached(other));
    return another ? Impact.FAILURE : Impact.OUTAGE;
  }

  private boolean isReached(UUID peer) {
    return unshared.mayReach(peers.get(peer).name())
        || members.stream().anyMatch(one -> one.session(peer).getPhase() != PeerSession.Phase.DOWN);
  }
}
