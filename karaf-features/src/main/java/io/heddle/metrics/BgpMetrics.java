package io.heddle.metrics;

import io.heddle.v1.BgpSession;
import io.heddle.v1.LearnedRoute;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;

/** This member's sessions with BGP peers, and the routes that routers have learned. */
final class BgpMetrics implements Topic {
  private final Sources sources;
  private final Map<Series, ToDoubleFunction<BgpSession>> ofSessions = new LinkedHashMap<>();
  private final MeterRegistry registry;
  private final Series learned;

  BgpMetrics(Sources sources, MeterRegistry registry) {
    this.sources = sources;
    this.registry = registry;
    gauge(
        "session.up",
        "Whether the session with the peer is established",
        session -> session.getState().equals("Established") ? 1 : 0);
    gauge(
        "announced.routes", "Routes that the peer has from this member", BgpSession::getAnnounced);
    gauge("received.routes", "Routes that this member has from the peer", BgpSession::getReceived);
    counter(
        "sessions", "Sessions that were established with the peer", BgpSession::getEstablishments);
    counter("updates.sent", "Updates that were sent to the peer", BgpSession::getUpdatesSent);
    counter("updates.received", "Updates that the peer has sent", BgpSession::getUpdatesReceived);
    counter(
        "updates.malformed",
        "Updates whose routes were ignored because of a fault",
        BgpSession::getUpdatesMalformed);
    this.learned =
        new Series(
            registry,
            Series.Type.GAUGE,
            "heddle.bgp.learned.routes",
            "Routes that all routers have learned");
  }

  @Override
  public void refresh() {
    var sessions = sources.bgp().sessions();
    ofSessions.forEach(
        (series, value) ->
            series.replace(
                sessions.stream()
                    .collect(
                        Collectors.toMap(
                            session -> Tags.of("peer", session.getPeer()), value::applyAsDouble))));
    learned.replace(
        Map.of(Tags.empty(), (double) sources.store().snapshot().rows(LearnedRoute.class).size()));
  }

  private void gauge(String name, String description, ToDoubleFunction<BgpSession> value) {
    ofSessions.put(
        new Series(registry, Series.Type.GAUGE, "heddle.bgp." + name, description), value);
  }

  private void counter(String name, String description, ToDoubleFunction<BgpSession> value) {
    ofSessions.put(
        new Series(registry, Series.Type.COUNTER, "heddle.bgp." + name, description), value);
  }
}
