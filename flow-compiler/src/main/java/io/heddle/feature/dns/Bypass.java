package io.heddle.feature.dns;

import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.packet.Datagram;
import io.heddle.framework.packet.Packet;
import io.heddle.framework.punt.Injection;
import io.heddle.model.net.Address;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Queries of a port that go straight to the DNS server, because they are more than the controller
 * reads. A switch learns them from a packet of the controller with the same source.
 *
 * @param address ignored for {@link Scope#PORT}
 * @param udpPort 0 unless the scope is {@link Scope#SOCKET}
 */
record Bypass(Scope scope, Address address, int udpPort) {
  /** The narrowest scope comes first. */
  enum Scope {
    SOCKET(4),
    ADDRESS(3),
    PORT(2);

    /** In {@link Field#HEARTBEAT}. */
    private final int number;

    Scope(int number) {
      this.number = number;
    }

    /** The packets of the controller that name such a bypass. */
    List<Match> requests() {
      var request = Match.of(Field.HEARTBEAT, number);
      return this == PORT
          ? List.of(request)
          : List.of(Family.values()).stream()
              .map(family -> family.of(request).and(Field.IP_PROTO, DnsQueries.UDP))
              .toList();
    }

    /** The match of the flow that is learned from one of the {@link #requests}. */
    List<Action.Spec> specs(Match request) {
      var specs = new ArrayList<>(List.of(same(Field.DATAPATH), same(Field.INPORT)));
      if (this != PORT) {
        var type = request.get(Field.ETH_TYPE).orElseThrow();
        boolean ipv4 = Family.IPV4.packets().get(Field.ETH_TYPE).orElseThrow().equals(type);
        specs.add(new Action.Spec.MatchValue(type.value(), Field.ETH_TYPE));
        specs.add(same((ipv4 ? Family.IPV4 : Family.IPV6).source()));
      }
      if (this == SOCKET) {
        specs.add(new Action.Spec.MatchValue(Bits.of(DnsQueries.UDP), Field.IP_PROTO));
        specs.add(same(Field.UDP_SRC));
      }
      return specs;
    }

    private static Action.Spec same(Field field) {
      return new Action.Spec.MatchField(field, field);
    }
  }

  static final Bypass WHOLE_PORT = new Bypass(Scope.PORT, Family.IPV4.address(Bits.ZERO), 0);

  static Bypass ofSocket(Datagram query) {
    return new Bypass(Scope.SOCKET, Address.ip(query.from()), query.fromPort());
  }

  Bypass ofAddress() {
    return new Bypass(Scope.ADDRESS, address, 0);
  }

  /** Makes a switch begin or renew this bypass. */
  Injection request(Bits datapath, Bits port) {
    var registers =
        Map.of(
            Field.HEARTBEAT, Bits.of(scope.number), Field.DATAPATH, datapath, Field.INPORT, port);
    return new Injection(packet(), registers, Stage.PRESENCE);
  }

  private Packet packet() {
    var mac = new byte[Field.ETH_SRC.length()];
    var from = Bits.of(address).bytes(Family.of(address).source().length());
    return new Datagram(mac, mac, from, from, udpPort, DnsQueries.PORT, new byte[0]).packet();
  }

  /** The queries in words. */
  String text() {
    return switch (scope) {
      case SOCKET -> "those of the busiest sockets of " + address.toString();
      case ADDRESS -> "those from " + address.toString();
      case PORT -> "all of them";
    };
  }
}
