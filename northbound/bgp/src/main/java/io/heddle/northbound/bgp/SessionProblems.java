package io.heddle.northbound.bgp;

import io.heddle.model.problem.Impact;
import io.heddle.model.problem.Problem;
import io.heddle.northbound.bgp.message.PeerSession;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * Makes one problem for each peer with which members have no session. All members word it alike, so
 * lists have it once.
 *
 * @param peers the enabled peers
 */
record SessionProblems(Map<UUID, PeerProfile> peers, List<MemberRoutes> members) {
  List<Problem> list() {
    var all = new ArrayList<Problem>();
    for (var peer : peers.keySet()) {
      of(peer).ifPresent(all::add);
    }
    return all;
  }

  private Optional<Problem> of(UUID peer) {
    var down = new TreeMap<String, PeerSession>();
    for (var one : members) {
      var session = one.session(peer);
      if (!session.getFault().isEmpty()) {
        down.put(one.member(), session);
      }
    }
    if (down.isEmpty()) {
      return Optional.empty();
    }
    var subject = down.size() == 1 ? "member %s has" : "members %s have";
    var message =
        "%s no session: %s; %s"
            .formatted(
                subject.formatted(String.join(", ", down.keySet())),
                causes(down),
                advice(peer, down.values()));
    return Optional.of(
        new Problem("BgpPeer", peers.get(peer).name(), message, impact(peer), Optional.of(peer)));
  }

  /** Names the members only if their causes differ. */
  private static String causes(Map<String, PeerSession> down) {
    var byCause = new LinkedHashMap<String, List<String>>();
    down.forEach(
        (member, session) ->
            byCause.computeIfAbsent(session.getFault(), same -> new ArrayList<>()).add(member));
    return byCause.entrySet().stream()
        .map(cause -> cause.getKey() + (byCause.size() == 1 ? "" : " " + cause.getValue()))
        .collect(Collectors.joining(", "));
  }

  private String advice(UUID peer, Collection<PeerSession> down) {
    var known =
        down.stream()
            .map(PeerSession::getAdvice)
            .filter(text -> !text.isEmpty())
            .distinct()
            .collect(Collectors.joining("; "));
    if (isReached(peer)) {
      return "other members still have one; "
          + (known.isEmpty()
              ? "check the network between member and peer, and that the peer accepts the member's address"
              : known);
    }
    return known.isEmpty()
        ? "check the address, AS numbers and password here and at the peer"
        : known;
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
    return members.stream().anyMatch(one -> one.session(peer).getPhase() != PeerSession.Phase.DOWN);
  }
}
