package io.heddle.northbound.bgp;

import io.heddle.model.bgp.Destination;
import io.heddle.northbound.bgp.ReceivedRoutes.Received;
import io.heddle.northbound.bgp.message.PeerSession;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;

/** The routes and sessions of one member, as far as this member knows them. */
final class MemberRoutes {
  private final String member;
  private final Map<Destination, List<Received>> routes = new HashMap<>();
  private final Set<UUID> superseded = new HashSet<>();
  private List<PeerSession> sessions = List.of();

  /** The sessions that were looked up since they last changed. */
  private final Map<UUID, PeerSession> byPeer = new HashMap<>();

  MemberRoutes(String member) {
    this.member = member;
  }

  String member() {
    return member;
  }

  Set<Destination> destinations() {
    return routes.keySet();
  }

  List<Received> of(Destination destination) {
    return routes.getOrDefault(destination, List.of());
  }

  /** Returns whether the routes differ from the earlier ones. */
  boolean put(Destination destination, List<Received> now) {
    return now.isEmpty()
        ? routes.remove(destination) != null
        : !now.equals(routes.put(destination, now));
  }

  /** Empty while the member is silent, or while its routes have not all arrived. */
  List<PeerSession> sessions() {
    return sessions;
  }

  void report(List<PeerSession> now) {
    if (!now.equals(sessions)) {
      sessions = now;
      byPeer.clear();
    }
  }

  PeerSession session(UUID peer) {
    return byPeer.computeIfAbsent(peer, uuid -> find(uuid.toString()));
  }

  private PeerSession find(String uuid) {
    return sessions.stream()
        .filter(session -> session.getPeer().equals(uuid))
        .findFirst()
        .orElse(PeerSession.getDefaultInstance());
  }

  /** Whether another member has had newer routes of the peer. */
  boolean isSuperseded(UUID peer) {
    return superseded.contains(peer);
  }

  /**
   * Decides whether this member's routes of a peer count. Superseded routes stay so until the
   * member has a session again: otherwise withdrawn routes would return when the peer fails.
   *
   * @param covered whether any member has the peer's current routes
   * @return whether the decision has changed
   */
  boolean judge(UUID peer, boolean covered) {
    var phase = session(peer).getPhase();
    if (covered && phase != PeerSession.Phase.CURRENT) {
      return superseded.add(peer);
    }
    return phase != PeerSession.Phase.DOWN && superseded.remove(peer);
  }
}
