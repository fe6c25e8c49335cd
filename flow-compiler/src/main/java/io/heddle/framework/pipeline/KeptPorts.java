package io.heddle.framework.pipeline;

import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.framework.topology.Topology.ChassisName;
import io.heddle.v1.KeptNumbers;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * The hosts whose Geneve tunnel to a chassis has the OpenFlow number that OVN gave it, with that
 * number. A flow that names the usual number needs a copy for each of them.
 */
public record KeptPorts(UUID to) implements Query<Map<UUID, Integer>> {
  @Override
  public Map<UUID, Integer> answer(Reads network) {
    var ports = new HashMap<UUID, Integer>();
    for (var uuid : network.all(KeptNumbers.class)) {
      var row = network.get(KeptNumbers.class, uuid).orElseThrow();
      Optional.ofNullable(row.getTunnelPortsMap().get(network.ask(new ChassisName(to))))
          .ifPresent(port -> ports.put(UUID.fromString(row.getChassis()), port));
    }
    return Map.copyOf(ports);
  }
}
