package io.heddle.northbound.client;

import com.google.common.net.HostAndPort;
import com.google.common.net.InetAddresses;
import com.google.protobuf.InvalidProtocolBufferException;
import io.heddle.northbound.client.connection.HeddleClient;
import io.heddle.v1.Controller;
import io.heddle.v1.api.RowMessage;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds the target at which a host reaches the OVSDB side of Heddle. */
final class ManagerTarget {
  private static final int PORT = 6640;

  private ManagerTarget() {}

  /**
   * Returns a target that a member has published. Otherwise it assumes the default port, at the
   * address of the API or, if that is on this machine, at its address towards OVN or the host.
   *
   * @param servers the addresses of the API
   * @param southbound the addresses of OVN's southbound database
   * @param host the tunnel address of the host
   */
  static Optional<String> of(HeddleClient client, String servers, String southbound, String host) {
    var published =
        client.list("Controller", List.of()).stream()
            .map(ManagerTarget::published)
            .filter(target -> !target.isEmpty())
            .findFirst();
    var others = Stream.of(southbound.replaceFirst("^(tcp|ssl):", ""), host);
    return published.or(
        () ->
            distant(servers)
                .or(
                    () ->
                        others
                            .flatMap(o -> distant(o).flatMap(ManagerTarget::towards).stream())
                            .findFirst())
                .map(address -> "tcp:" + InetAddresses.toUriString(address) + ":" + PORT));
  }

  private static String published(RowMessage row) {
    try {
      return row.getRow().unpack(Controller.class).getOvsdb();
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("the controller has sent a row of another kind", e);
    }
  }

  /**
   * The first of some addresses with optional ports, unless it is the loopback or a socket file.
   */
  private static Optional<InetAddress> distant(String addresses) {
    try {
      var name = HostAndPort.fromString(addresses.split(",", -1)[0].strip()).getHost();
      return Optional.of(InetAddress.getByName(name)).filter(ip -> !ip.isLoopbackAddress());
    } catch (IllegalArgumentException | UnknownHostException e) {
      return Optional.empty();
    }
  }

  /** Asks the routing table. A datagram socket sends nothing when it connects. */
  private static Optional<InetAddress> towards(InetAddress other) {
    try (var socket = new DatagramSocket()) {
      socket.connect(new InetSocketAddress(other, PORT));
      return Optional.of(socket.getLocalAddress()).filter(ip -> !ip.isAnyLocalAddress());
    } catch (SocketException e) {
      return Optional.empty();
    }
  }
}
