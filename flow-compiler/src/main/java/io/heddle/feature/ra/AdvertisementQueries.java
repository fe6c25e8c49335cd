package io.heddle.feature.ra;

import io.heddle.engine.Domain;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.framework.topology.Routing;
import io.heddle.framework.topology.Routing.RouterPortBehind;
import io.heddle.framework.topology.Topology.PortOf;
import io.heddle.v1.LogicalRouterPort;
import java.util.List;
import java.util.UUID;

/** Queries about routers that advertise themselves. */
public final class AdvertisementQueries {
  private AdvertisementQueries() {}

  /** The routers' ports that have settings for advertisements, valid or not. */
  static final Domain<UUID> CONFIGURED =
      Domain.rows(LogicalRouterPort.class, row -> row.getIpv6RaConfigsCount() > 0);

  /**
   * The switches in which routers advertise themselves, with the ports that lead to these routers.
   */
  public static final Relation<UUID, UUID> ADVERTISERS_IN =
      new Relation<>(
          "ADVERTISERS_IN",
          CONFIGURED,
          (uuid, network) ->
              network
                  .get(LogicalRouterPort.class, uuid)
                  .filter(row -> RouterAdvertisement.of(row, (field, why) -> {}).isPresent())
                  .flatMap(row -> network.ask(new Routing.Attachment(row.getName())))
                  .filter(at -> network.ask(new RouterPortBehind(at)).isPresent())
                  .flatMap(at -> network.ask(new PortOf(at)))
                  .map(port -> new Pair<>(port.logicalSwitch(), port.uuid()))
                  .stream()
                  .toList());

  public static final List<Relation<?, ?>> RELATIONS = List.of(ADVERTISERS_IN);
}
