package io.heddle.framework.pipeline;

import com.google.common.hash.Hashing;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.framework.flow.Action;
import io.heddle.framework.topology.BoundPorts.Placed;
import io.heddle.framework.topology.Topology.PortOf;
import io.heddle.model.migration.KeptZones;
import io.heddle.v1.PortBinding;
import java.util.Optional;
import java.util.UUID;

/** Conntrack zones of chassis. */
public final class Zones {
  /**
   * The bit of ct_mark for connections that a switch has translated to a back end, as in OVN. TC
   * can match it, unlike the states snat and dnat.
   */
  public static final int BALANCED_BIT = 1;

  private Zones() {}

  /**
   * Conntrack zone of a port at one of its interfaces, for flows of both directions. Each flow that
   * uses the zone must include the answer as an action. Empty if the port has no zone. It has none
   * if all are taken, which is reported as a problem, or until all cluster members are updated.
   */
  public static Optional<Action.ZoneOwner> at(Placed placed, Reads network) {
    var port = placed.port();
    if (port.tag() != 0 && port.containerZone() == 0) {
      return Optional.empty();
    }
    return Optional.of(
            port.containerZone() == 0
                ? owned(placed.binding().zone(), port.carrier())
                : owned(
                    KeptZones.of(
                            placed.binding().chassis(), port.uuid(), KeptZones.CONTAINER, network)
                        .orElse(port.containerZone()),
                    port.name()))
        .filter(owner -> owner.zone() != 0);
  }

  /** The same for a port that several chassis have, such as that of a physical network. */
  public record SharedZoneOf(UUID port, UUID chassis) implements Query<Optional<Action.ZoneOwner>> {
    @Override
    public Optional<Action.ZoneOwner> answer(Reads network) {
      var name = network.ask(new PortOf(port)).orElseThrow().name();
      return network.rows(PortBinding.class, "logical_port", name).stream()
          .map(claim -> claim.as(PortBinding.class))
          .filter(claim -> claim.getChassis().equals(chassis.toString()))
          .map(PortBinding::getCtZone)
          .filter(zone -> zone != 0)
          .findFirst()
          .map(zone -> owned(zone, name));
    }
  }

  /**
   * The owner is derived from the port's name, as in OVN, so that a port that is deleted and
   * created again in one step keeps its connections.
   */
  public static Action.ZoneOwner owned(int zone, String port) {
    long owner = Hashing.farmHashFingerprint64().hashUnencodedChars("port " + port).asLong();
    return new Action.ZoneOwner(zone, owner);
  }
}
