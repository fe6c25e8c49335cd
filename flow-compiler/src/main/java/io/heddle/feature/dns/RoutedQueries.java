package io.heddle.feature.dns;

import static io.heddle.framework.flow.Action.load;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Match;
import io.heddle.framework.pipeline.PortShare;
import io.heddle.framework.plan.Coverage;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature;
import io.heddle.framework.topology.Addressing;
import io.heddle.framework.topology.Nodes;
import io.heddle.framework.topology.Presence;
import io.heddle.framework.topology.Segments;
import io.heddle.framework.topology.Segments.PeerOf;
import io.heddle.framework.topology.Topology.Port;
import io.heddle.framework.topology.Topology.PortOf;
import java.util.List;
import java.util.UUID;

/**
 * Answers DNS queries that a router or a linked switch sends into a switch with names. So VMs of
 * other networks get answers for the names of the network where their name server is.
 */
public final class RoutedQueries implements Feature {
  @Override
  public Coverage coverage() {
    return Coverage.MODELLED;
  }

  @Override
  public List<Rule<?>> rules() {
    return List.of(
        Rule.forEach(
            Domain.under(HasNames.SWITCHES, Nodes.ROUTER_PORTS_OF), RoutedQueries::emitRouter),
        Rule.forEach(Domain.keys(Segments.ENDS), RoutedQueries::emitLink));
  }

  private static void emitRouter(UUID uuid, Reads network, Emission.Sink out) {
    var port = network.ask(new PortOf(uuid)).orElseThrow();
    emit(port, network, out);
    // VXLAN does not carry the port that a packet came in by.
    var unknown = Match.of(Field.DATAPATH, port.datapath()).and(Field.INPORT, 0);
    var known = List.of(load(Field.INPORT, port.key()));
    for (var layer : Presence.ofFrames(port, network)) {
      Addressing.macs(port, network)
          .forEach(
              mac -> DnsQueries.emitQueries(unknown.and(Field.ETH_SRC, mac), known, layer, out));
    }
  }

  private static void emitLink(UUID uuid, Reads network, Emission.Sink out) {
    if (network.ask(new PeerOf(uuid)).isPresent()) {
      emit(network.ask(new PortOf(uuid)).orElseThrow(), network, out);
    }
  }

  private static void emit(Port port, Reads network, Emission.Sink out) {
    var from = Match.of(Field.DATAPATH, port.datapath()).and(Field.INPORT, port.key());
    for (var layer : Presence.ofFrames(port, network)) {
      DnsQueries.emitClient(port, PortShare.withoutZone(port), from, layer, network, out);
    }
  }
}
