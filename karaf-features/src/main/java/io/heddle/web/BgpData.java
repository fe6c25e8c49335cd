package io.heddle.web;

import io.heddle.model.activity.ActivityReport;
import io.heddle.model.net.Prefix;
import io.heddle.model.observation.RowNames;
import io.heddle.model.schema.Row;
import io.heddle.northbound.page.Page;
import io.heddle.v1.BgpPaths;
import io.heddle.v1.BgpPeer;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The peers of BGP with the sessions of all members, and the routes of this member. */
final class BgpData {
  private BgpData() {}

  static CompletableFuture<List<Page.Peer>> peers(WebSources sources) {
    return sources
        .activity()
        .read()
        .thenApply(
            report ->
                sources.store().snapshot().rows(BgpPeer.class).values().stream()
                    .sorted(Comparator.comparing(Row::name))
                    .map(row -> peer(row, report))
                    .toList());
  }

  /** Parameters: "received" for other than the announced routes, and an address or "network". */
  static CompletableFuture<BgpPaths> routes(WebSources sources, Request request) {
    var typed = request.text("network").strip();
    var network = Prefix.parseNetwork(typed);
    if (network.isEmpty() && !typed.isEmpty()) {
      throw new IllegalArgumentException("the filter must be an IP address or a network");
    }
    boolean received = !request.text("received").isEmpty();
    return CompletableFuture.completedFuture(
        sources.activity().bgp().paths(received, network, WebLimits.PAGE));
  }

  private static Page.Peer peer(Row row, ActivityReport report) {
    var peer = row.as(BgpPeer.class);
    var sessions =
        report.members().stream()
            .flatMap(
                member ->
                    member.getBgpSessionsList().stream()
                        .filter(session -> session.getPeer().equals(peer.getName()))
                        .map(
                            session ->
                                Page.MemberSession.newBuilder()
                                    .setMember(member.getMember())
                                    .setSession(session)
                                    .build()))
            .toList();
    int as = peer.getPeerAs() == 0 ? peer.getLocalAs() : peer.getPeerAs();
    boolean enabled = !peer.hasEnabled() || peer.getEnabled();
    return Page.Peer.newBuilder()
        .setRow(RowNames.of(row))
        .setAddress(peer.getAddress())
        .setAs(as)
        .setEnabled(enabled)
        .addAllSessions(sessions)
        .build();
  }
}
