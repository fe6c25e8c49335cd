package io.heddle.northbound.suggestion;

import io.heddle.model.observation.Cause;
import io.heddle.model.observation.Conversations;
import io.heddle.model.observation.Target;
import io.heddle.v1.ObservedConnection;
import io.heddle.v1.PortResource;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Connections that must stay possible.
 *
 * @param target a port of the network, or the network
 * @param peer a port, a network or an address
 * @param port 0 if the protocol has none
 * @param count how often it was observed
 */
record Permit(boolean outgoing, String target, String peer, String protocol, int port, long count) {
  private static final int DNS = 53;
  private static final int DHCP = 67;

  /** The refusals that rules have decided, in contrast to those of a VM that was off. */
  private static final Set<String> BY_RULES =
      Stream.of(
              Cause.DROPPED_FROM_PORT,
              Cause.DROPPED_TO_PORT,
              Cause.REJECTED_FROM_PORT,
              Cause.REJECTED_TO_PORT,
              Cause.POLICY)
          .map(Cause::text)
          .collect(Collectors.toUnmodifiableSet());

  /** Returns what a line needs at the network's ports, with the addresses that rules see there. */
  static List<Permit> of(ObservedConnection line, Conversations traffic, Neighbourhood around) {
    var permits = new ArrayList<Permit>();
    var source = around.peer(line.getSource().getAddress());
    var protocol = line.getProtocol();
    var sender = around.target(line.getSource());
    var backends = around.backends(Target.of(line));
    if (!backends.isEmpty()) {
      // The next connection may go to a back end that has had none yet.
      if (traffic.backs(line).stream().anyMatch(back -> passed(back, traffic))) {
        for (var to : backends) {
          sender.ifPresent(
              own -> permits.add(new Permit(true, own, to.port(), protocol, to.number(), 0)));
          if (around.isOwn(to.port())) {
            permits.add(new Permit(false, to.port(), source, protocol, to.number(), 0));
          }
        }
      }
    } else if (passed(line, traffic) && !isDhcp(line)) {
      var to = around.peer(line.getDestination().getAddress());
      sender.ifPresent(
          own ->
              permits.add(new Permit(true, own, to, protocol, line.getPort(), line.getPackets())));
      // Without a sample at the receiver, that of a drop there may be missing too.
      around
          .target(line.getDestination())
          .filter(own -> line.getCause().equals(Cause.ALLOWED_TO_PORT.text()))
          .ifPresent(
              own ->
                  permits.add(
                      new Permit(false, own, source, protocol, line.getPort(), line.getPackets())));
    }
    return permits;
  }

  private static boolean passed(ObservedConnection line, Conversations traffic) {
    return traffic.refusals(line).noneMatch(refusal -> BY_RULES.contains(refusal.getCause()));
  }

  /** Each network has an ACL for it. */
  private static boolean isDhcp(ObservedConnection line) {
    return line.getProtocol().equals("udp")
        && line.getPort() == DHCP
        && line.getDestination().getRow().getKind().equals("LogicalRouterPort");
  }

  /** The queries to the name servers that DHCP announces. Caches can hide them for hours. */
  static List<Permit> ofNameServers(Neighbourhood around) {
    var permits = new ArrayList<Permit>();
    for (var network : around.networks) {
      for (var address : network.getDnsList().stream().filter(around::speaks).toList()) {
        for (var protocol : List.of("udp", "tcp")) {
          var backends = around.backends(new Target(address, protocol, DNS));
          var direct = List.of(new Neighbourhood.Backend(around.peer(address), DNS));
          for (var server : backends.isEmpty() ? direct : backends) {
            var name = network.getName();
            if (network.equals(around.network)) {
              permits.add(new Permit(true, name, server.port(), protocol, server.number(), 0));
            }
            if (around.isOwn(server.port())) {
              permits.add(new Permit(false, server.port(), name, protocol, server.number(), 0));
            }
          }
        }
      }
    }
    return permits;
  }

  /**
   * Whether a rule can allow just this. For another IP protocol it would have to allow all
   * protocols, and for port 0 all ports.
   */
  boolean fitsRule() {
    return port != 0 || protocol.equals("icmp");
  }

  /** Such as "IP protocol 47 from web1 to 192.0.2.1", if it fits no rule. */
  String unfit() {
    return "%s from %s to %s"
        .formatted(
            Character.isDigit(protocol.charAt(0)) ? "IP protocol " + protocol : protocol + "/0",
            outgoing ? target : peer,
            outgoing ? peer : target);
  }

  /** The same for the whole network of each port that opens the connections. */
  Permit forNetwork(Neighbourhood around) {
    var client = outgoing ? target : peer;
    var network = around.port(client).map(PortResource::getNetwork).orElse(client);
    return new Permit(
        outgoing, outgoing ? network : target, outgoing ? peer : network, protocol, port, 0);
  }
}
