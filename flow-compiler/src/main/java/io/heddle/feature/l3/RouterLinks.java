package io.heddle.feature.l3;

import io.heddle.engine.Reads;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.topology.Routing;
import io.heddle.framework.topology.Routing.Attachment;
import io.heddle.framework.topology.Routing.Link;
import io.heddle.framework.topology.Routing.LinkOf;
import io.heddle.framework.topology.Routing.PeerOf;
import io.heddle.framework.topology.Routing.RouterPort;
import io.heddle.framework.topology.Routing.RouterPortNamed;
import io.heddle.framework.topology.Routing.RouterPortOf;
import io.heddle.framework.topology.Topology.PortOf;
import io.heddle.v1.LogicalRouterPort;
import java.util.Optional;
import java.util.UUID;

/** Reports links between switches and routers, or between two routers, that lead nowhere. */
final class RouterLinks {
  private RouterLinks() {}

  static void reportSwitchPort(UUID switchPort, Reads network, Emission.Sink out) {
    fault(switchPort, network.ask(new LinkOf(switchPort)), network)
        .ifPresent(
            why -> {
              var name = network.ask(new PortOf(switchPort)).orElseThrow().name();
              out.problem("LogicalSwitchPort", name, why);
            });
  }

  private static Optional<String> fault(UUID switchPort, Link link, Reads network) {
    if (link instanceof Link.Misplaced) {
      return Optional.of(
          "has the addresses \"router\", but is not of type router; set type to router");
    }
    if (link instanceof Link.To to) {
      return to.end().isEmpty()
          ? Optional.of("options:router-port is missing; set it to the name of the router's port")
          : fault(switchPort, to.routerPort(), network);
    }
    return Optional.empty();
  }

  private static Optional<String> fault(UUID switchPort, String routerPort, Reads network) {
    var other = network.ask(new RouterPortNamed(routerPort));
    if (other.isEmpty()) {
      return Optional.of(
          "there is no router port "
              + routerPort
              + "; create it or set options:router-port to another");
    }
    var first = network.ask(new Attachment(routerPort)).orElseThrow();
    if (!first.equals(switchPort)) {
      var name = network.ask(new PortOf(first)).orElseThrow().name();
      return Optional.of(
          "router port "
              + routerPort
              + " already belongs to port "
              + name
              + "; set options:router-port to another");
    }
    return network.ask(new RouterPortOf(other.get())).isEmpty()
        ? Optional.of("router port " + routerPort + " or its router is disabled; enable both")
        : Optional.empty();
  }

  static void reportRouterPort(RouterPort port, Reads network, Emission.Sink out) {
    if (port.peer().isEmpty()) {
      return;
    }
    if (network.ask(new PeerOf(port.uuid())).isEmpty()) {
      out.problem("LogicalRouterPort", port.name(), peerFault(port, network));
    }
    for (var switchPort : network.related(Routing.LEADING_TO, port.name())) {
      var name = network.ask(new PortOf(switchPort)).orElseThrow().name();
      var fault =
          "has peer "
              + port.peer()
              + ", so port "
              + name
              + " is not connected; remove the peer or the port";
      out.problem("LogicalRouterPort", port.name(), fault);
    }
  }

  private static String peerFault(RouterPort port, Reads network) {
    var peer = port.peer();
    if (peer.equals(port.name())) {
      return "is its own peer; set the port of another router";
    }
    return network
        .ask(new RouterPortNamed(peer))
        .flatMap(uuid -> network.get(LogicalRouterPort.class, uuid))
        .map(
            row ->
                row.getPeer().equals(port.name())
                    ? "its peer " + peer + " or the peer's router is disabled; enable both"
                    : "its peer " + peer + " does not name it as peer; set peer there, too")
        .orElse("its peer " + peer + " does not exist; create it or set peer to another");
  }
}
