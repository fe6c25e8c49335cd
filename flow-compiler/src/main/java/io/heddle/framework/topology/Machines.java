package io.heddle.framework.topology;

import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.framework.topology.Addressing.Claim;
import io.heddle.framework.topology.Addressing.Mac;
import io.heddle.framework.topology.BoundPorts.Site;
import io.heddle.framework.topology.Topology.PortOf;
import io.heddle.framework.topology.Uplinks.Uplink;
import io.heddle.model.gateway.ServedMachines;
import io.heddle.model.net.PortAddresses;
import io.heddle.v1.LogicalSwitchPort;
import java.util.Optional;
import java.util.UUID;

/**
 * Ports of type "external": machines that reach a switch by its physical network, such as VMs with
 * SR-IOV and bare metal. All connected chassis see their frames, but only the active one of the
 * port's group serves them.
 */
public final class Machines {
  private Machines() {}

  /** The ports of machines by MAC address, normally one. */
  public static final Relation<Mac, Claim> MACHINES =
      Relation.inOrder(
          new Relation<Mac, Claim>(
              "MACHINES",
              Topology.MACHINE_ENDS,
              (uuid, network) -> {
                var port = network.ask(new PortOf(uuid)).orElseThrow();
                return PortAddresses.known(network.get(LogicalSwitchPort.class, uuid).orElseThrow())
                    .map(known -> known.mac())
                    .distinct()
                    .map(mac -> new Pair<>(new Mac(port.logicalSwitch(), mac), Claim.of(port)))
                    .toList();
              }));

  /** The switches whose machines a chassis serves. */
  public static final Relation<UUID, UUID> SWITCHES_BY_MACHINE =
      new Relation<>(
          "SWITCHES_BY_MACHINE",
          Topology.MACHINE_ENDS,
          (uuid, network) -> {
            var row = network.get(LogicalSwitchPort.class, uuid).orElseThrow();
            return ServedMachines.chassis(row, network).stream()
                .map(chassis -> new Pair<>(chassis, UUID.fromString(row.getLogicalSwitch())))
                .toList();
          });

  /** The interface by which this chassis reaches the machine. */
  public static Optional<Uplink> uplink(LogicalSwitchPort row, UUID chassis, Reads network) {
    return network.first(
        Uplinks.UPLINKS, new Site(UUID.fromString(row.getLogicalSwitch()), chassis));
  }
}
