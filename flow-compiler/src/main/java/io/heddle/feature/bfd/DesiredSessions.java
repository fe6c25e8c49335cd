package io.heddle.feature.bfd;

import io.heddle.engine.Domain;
import io.heddle.engine.LiveQuery;
import io.heddle.engine.Reads;
import io.heddle.feature.neighbour.Links;
import io.heddle.feature.neighbour.NeighbourMacs.Neighbour;
import io.heddle.model.gateway.WatchedExits;
import io.heddle.model.migration.Migrations;
import io.heddle.model.schema.Row;
import io.heddle.v1.Bfd;
import io.heddle.v1.Chassis;
import java.util.Optional;
import java.util.UUID;

/** The sessions that rows ask for. */
final class DesiredSessions {
  /**
   * @param status that of the row
   * @param host the name of the session's chassis, unless OVN serves it
   */
  record Desired(DesiredSession session, String status, Optional<String> host) {}

  private DesiredSessions() {}

  static LiveQuery<UUID, Desired> query() {
    return new LiveQuery<>(
        "BFD sessions", Domain.rows(Bfd.class), DesiredSessions::of, PeerChassis.RELATION);
  }

  private static Optional<Desired> of(UUID uuid, Reads rows) {
    var row = rows.get(Bfd.class, uuid).orElseThrow();
    var session = session(uuid, row, rows);
    var host =
        session instanceof DesiredSession.Watch watch
            ? rows.row(Chassis.class, watch.chassis())
            : Optional.<Row>empty();
    return Optional.of(
        new Desired(
            session,
            row.getStatus(),
            host.map(Row::name).filter(name -> !Migrations.isOfOvn(rows, name))));
  }

  private static DesiredSession session(UUID uuid, Bfd row, Reads rows) {
    if (!WatchedExits.includes(row, rows) && !Monitoring.used(rows, uuid, row)) {
      return new DesiredSession.Unused();
    }
    var peer = Neighbour.of(row.getLogicalPort(), row.getDstIp()).ip();
    var link = Links.named(rows, row.getLogicalPort());
    var source = link.flatMap(l -> l.source(peer));
    var timing = BfdTiming.of(row, (field, why) -> {});
    return source
        .flatMap(any -> PeerChassis.of(link.get(), peer, rows))
        .<DesiredSession>map(
            chassis -> new DesiredSession.Watch(link.get(), source.get(), peer, chassis, timing))
        .orElseGet(DesiredSession.Impossible::new);
  }
}
