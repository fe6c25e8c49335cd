package io.heddle.feature.neighbour;

import io.heddle.engine.Domain;
import io.heddle.engine.LiveQuery;
import io.heddle.feature.neighbour.NeighbourMacs.Neighbour;
import io.heddle.model.net.PortAddresses;
import io.heddle.model.schema.AllRows;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.MacBinding;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;

/**
 * What other rows mean for a {@link MacBinding} row.
 *
 * @param valid false if the row must go: the router's port is gone, or a router has got the address
 *     after a machine claimed it
 */
record StoredBinding(Neighbour neighbour, long mac, boolean valid, Optional<Duration> age) {
  static LiveQuery<UUID, StoredBinding> query() {
    return new LiveQuery<>(
        "MAC bindings",
        Domain.rows(MacBinding.class),
        (uuid, rows) -> rows.get(MacBinding.class, uuid).map(row -> of(row, rows)));
  }

  private static StoredBinding of(MacBinding row, AllRows rows) {
    var neighbour = Neighbour.of(row.getLogicalPort(), row.getIp());
    long mac = PortAddresses.macBits(row.getMac());
    boolean valid =
        Links.router(rows, neighbour).isPresent() && !RouterMacs.contradict(neighbour, mac, rows);
    return new StoredBinding(neighbour, mac, valid, maximumAge(neighbour, rows));
  }

  static Optional<Duration> maximumAge(Neighbour neighbour, AllRows rows) {
    return Links.router(rows, neighbour)
        .flatMap(router -> rows.get(LogicalRouter.class, router))
        .flatMap(router -> MaximumAges.of(router, neighbour.ip()));
  }
}
