package io.heddle.feature.gateway;

import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.feature.gateway.GatewayPeers.Link;
import io.heddle.framework.topology.Topology.ChassisKey;
import io.heddle.model.gateway.GatewayLink;
import io.heddle.model.gateway.GatewayLink.Path;
import io.heddle.model.net.WatchPort;
import io.heddle.v1.Chassis;
import io.heddle.v1.LogicalSwitchPort;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;

/** The sessions over physical networks that gateways have reported ({@link GatewayLink}). */
final class LinkSessions {
  private LinkSessions() {}

  /** The sessions of a gateway. Without any, it has one for each peer in their first network. */
  record Reported(UUID gateway) implements Query<List<GatewayLink>> {
    @Override
    public List<GatewayLink> answer(Reads network) {
      return GatewayLink.of(network.get(Chassis.class, gateway).orElseThrow());
    }
  }

  /** The network and VLAN of a switch's port into a physical network. */
  record PathOf(UUID uplink) implements Query<Path> {
    @Override
    public Path answer(Reads network) {
      return Path.of(network.get(LogicalSwitchPort.class, uplink).orElseThrow());
    }
  }

  /**
   * The session that shows a gateway whether a peer works in a physical network.
   *
   * @param shared whether frames have passed between the two there
   */
  record Session(int number, boolean shared) {
    int port() {
      return WatchPort.linkSession(number);
    }

    int packets() {
      return WatchPort.linkPackets(number);
    }
  }

  /**
   * The session in this network and VLAN. Each session begins as down, so a working one in another
   * VLAN or network takes its place until it has been up. That also serves VLANs without a session.
   */
  static Session of(Link link, Path path, Reads network) {
    int peer = network.ask(new ChassisKey(link.to()));
    var all = network.ask(new Reported(link.from()));
    var own = all.stream().filter(one -> one.peer() == peer).toList();
    var nearest =
        Comparator.comparing((GatewayLink one) -> !one.path().equals(path))
            .thenComparing(one -> !one.path().network().equals(path.network()))
            .thenComparing(one -> !one.heard());
    boolean shared =
        own.stream()
            .min(nearest)
            .filter(one -> one.heard() && one.path().network().equals(path.network()))
            .isPresent();
    return own.stream()
        .min(Comparator.comparing((GatewayLink one) -> !one.heard()).thenComparing(nearest))
        .map(one -> new Session(one.number(), shared))
        .orElseGet(() -> new Session(peer, all.isEmpty()));
  }

  /** The numbers of all sessions of a gateway with a peer. */
  static List<Integer> numbers(Link link, Reads network) {
    int peer = network.ask(new ChassisKey(link.to()));
    var numbers =
        network.ask(new Reported(link.from())).stream()
            .filter(one -> one.peer() == peer)
            .map(GatewayLink::number)
            .toList();
    return numbers.isEmpty() ? List.of(peer) : numbers;
  }
}
