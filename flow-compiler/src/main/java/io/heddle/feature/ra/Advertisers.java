package io.heddle.feature.ra;

import io.heddle.engine.LiveQuery;
import io.heddle.model.gateway.PhysicalNetworks;
import io.heddle.model.schema.AllRows;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.RowSource;
import io.heddle.model.schema.SwitchPorts;
import io.heddle.v1.Chassis;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import java.util.Optional;
import java.util.UUID;

/** The router ports that advertise themselves. */
public final class Advertisers {
  /**
   * A router port that advertises itself.
   *
   * @param name the name of the router port
   * @param datapath the key of the switch
   */
  public record Advertiser(
      String name, UUID logicalSwitch, int datapath, RouterAdvertisement advertisement) {
    /** Whether both are the same router to hosts, whatever else they advertise. */
    boolean sameRouter(Advertiser other) {
      return logicalSwitch.equals(other.logicalSwitch)
          && advertisement.mac() == other.advertisement.mac();
    }
  }

  private Advertisers() {}

  static LiveQuery<UUID, Advertiser> query() {
    return new LiveQuery<>(
        "router advertisements",
        AdvertisementQueries.CONFIGURED,
        (uuid, rows) -> of(rows.get(LogicalRouterPort.class, uuid).orElseThrow(), rows));
  }

  /** Whether a chassis speaks for the port in the physical network of its switch. */
  static boolean isAt(int chassisKey, Advertiser advertiser, AllRows rows) {
    return PhysicalNetworks.gateways(advertiser.name(), advertiser.logicalSwitch().toString(), rows)
        .stream()
        .flatMap(chassis -> rows.get(Chassis.class, chassis).stream())
        .anyMatch(chassis -> chassis.getChassisKey() == chassisKey);
  }

  private static Optional<Advertiser> of(LogicalRouterPort port, RowSource rows) {
    var advertisement = RouterAdvertisement.of(port, (field, why) -> {});
    if (advertisement.isEmpty()
        || !port.getPeer().isEmpty()
        || (port.hasEnabled() && !port.getEnabled())) {
      return Optional.empty();
    }
    return rows.get(LogicalRouter.class, UUID.fromString(port.getLogicalRouter()))
        .filter(router -> !router.hasEnabled() || router.getEnabled())
        .flatMap(router -> switchOf(port.getName(), rows))
        .map(
            in ->
                new Advertiser(
                    port.getName(),
                    in.uuid(),
                    in.as(LogicalSwitch.class).getTunnelKey(),
                    advertisement.get()));
  }

  /** The switch of the oldest enabled port that leads to the router port. */
  private static Optional<Row> switchOf(String routerPort, RowSource rows) {
    return SwitchPorts.leadingTo(routerPort, rows)
        .map(row -> row.as(LogicalSwitchPort.class))
        .filter(port -> !port.hasEnabled() || port.getEnabled())
        .findFirst()
        .flatMap(port -> rows.row(LogicalSwitch.class, UUID.fromString(port.getLogicalSwitch())));
  }
}
