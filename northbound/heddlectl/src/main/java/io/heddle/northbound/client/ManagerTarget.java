package io.heddle.northbound.client;

import com.google.common.net.HostAndPort;
import com.google.common.net.InetAddresses;
import io.heddle.client.HeddleClient;
import io.heddle.northbound.client.text.RowText;
import io.heddle.v1.Controller;
import io.heddle.v1.api.GetMembersResponse;
import io.heddle.v1.api.MemberStatus;
import io.heddle.v1.api.MigrationStatus;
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
   * Returns the target that a live member has published. A single controller may have published
   * none. Then its address is that of the API or, if that is on this machine, this machine's
   * address towards OVN or the host.
   *
   * @param servers the addresses of the API
   * @param host the tunnel address of the host
   */
  static Optional<String> of(
      HeddleClient client, String servers, MigrationStatus status, String host) {
    var published =
        client.northbound().list("Controller", List.of()).stream()
            .map(row -> RowText.row(row).as(Controller.class))
            .filter(controller -> !controller.getOvsdb().isEmpty())
            .toList();
    return published.isEmpty()
        ? guess(servers, status, host)
        : live(published, client.cluster().members());
  }

  /**
   * Prefers the member that has just answered, because a failure of another one is noticed later.
   */
  static Optional<String> live(List<Controller> published, GetMembersResponse cluster) {
    var live =
        cluster.getMembersList().stream().filter(MemberStatus::getLive).map(MemberStatus::getName);
    return Stream.concat(Stream.of(cluster.getSelf()), live)
        .flatMap(name -> published.stream().filter(controller -> controller.getName().equals(name)))
        .map(Controller::getOvsdb)
        .findFirst();
  }

  static Optional<String> guess(String servers, MigrationStatus status, String host) {
    var method = status.getManagerTls() ? "ssl:" : "tcp:";
    var others = Stream.of(status.getSouthbound().replaceFirst("^(tcp|ssl):", ""), host);
    return distant(servers)
        .or(
            () ->
                others
                    .flatMap(o -> distant(o).flatMap(ManagerTarget::towards).stream())
                    .findFirst())
        .map(
            address -> method + InetAddresses.toUriString(address) + ":" + status.getManagerPort());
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
