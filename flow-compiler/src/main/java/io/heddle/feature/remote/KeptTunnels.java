package io.heddle.feature.remote;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.feature.fabric.Tunnels;
import io.heddle.feature.gateway.TunnelSessions;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.plan.Coverage;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature;
import io.heddle.framework.plan.Feature.Rule;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.topology.Remotes;
import io.heddle.framework.topology.Topology.ChassisKey;
import io.heddle.framework.topology.Underlay;
import io.heddle.v1.Chassis;
import io.heddle.v1.KeptNumbers;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.UUID;

/**
 * Uses the tunnels that OVN created on a host with their OpenFlow numbers. Open vSwitch creates a
 * port anew when it gets another number, which would lose packets and its BFD session. These flows
 * stand above those that all hosts share.
 */
public final class KeptTunnels implements Feature {
  @Override
  public Coverage coverage() {
    return Coverage.NO_WAY;
  }

  @Override
  public List<Rule<?>> rules() {
    return List.of(Rule.forEach(Domain.rows(KeptNumbers.class), KeptTunnels::emit));
  }

  private static void emit(UUID uuid, Reads network, Emission.Sink out) {
    var row = network.get(KeptNumbers.class, uuid).orElseThrow();
    var chassis = UUID.fromString(row.getChassis());
    if (!mayUseTunnels(chassis, network)) {
      return;
    }
    var layer = new Layer.Host(chassis);
    new TreeMap<>(row.getTunnelPortsMap())
        .forEach(
            (name, port) ->
                network.index(Chassis.class, "name", name).stream()
                    .filter(other -> mayUseTunnels(other, network))
                    .flatMap(other -> flows(other, port, network).stream())
                    .forEach(flow -> out.flow(layer, flow)));
  }

  /** With IPsec, a host that cannot encrypt exchanges no packets with others. */
  private static boolean mayUseTunnels(UUID chassis, Reads network) {
    return network.ask(new Underlay.ClearText(chassis)).isEmpty();
  }

  private static List<Flow> flows(UUID other, int port, Reads network) {
    int key = network.ask(new ChassisKey(other));
    var flows = new ArrayList<>(Tunnels.kept(key, port));
    if (network.ask(new Remotes.SpeaksOvn(other))) {
      flows.add(RemoteTunnels.sent(key, port, RemoteTunnels.SHARED + 1));
      flows.add(TunnelSessions.watching(key, port, TunnelSessions.SHARED + 1));
    }
    return flows;
  }
}
