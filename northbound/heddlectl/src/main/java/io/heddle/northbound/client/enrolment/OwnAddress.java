package io.heddle.northbound.client.enrolment;

import com.google.common.net.HostAndPort;
import com.google.common.net.InetAddresses;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;

/** The addresses of this machine. */
final class OwnAddress {
  private static final int CLUSTER_PORT = 6646;

  private OwnAddress() {}

  /** Returns the endpoint for other members. */
  static String endpoint(String text) {
    var endpoint = HostAndPort.fromString(text.strip());
    if (!InetAddresses.isInetAddress(endpoint.getHost())) {
      throw new IllegalArgumentException("\"" + text + "\" is not an IP address");
    }
    var address = InetAddresses.forString(endpoint.getHost());
    if (address.isAnyLocalAddress() || !isOwn(address)) {
      throw new IllegalArgumentException(endpoint.getHost() + " is not an address of this machine");
    }
    return InetAddresses.toUriString(address) + ":" + endpoint.getPortOrDefault(CLUSTER_PORT);
  }

  static boolean isOwn(InetAddress address) {
    try (var socket = new ServerSocket(0, 1, address)) {
      return socket.isBound();
    } catch (IOException e) {
      return false;
    }
  }

  /** Asks the routing table; sends nothing. */
  static String towards(String server) throws IOException {
    var endpoint = HostAndPort.fromString(server);
    try (var socket = new DatagramSocket()) {
      socket.connect(new InetSocketAddress(endpoint.getHost(), endpoint.getPort()));
      return InetAddresses.toAddrString(socket.getLocalAddress());
    } catch (IOException | UncheckedIOException e) {
      throw new IOException("there is no route to " + endpoint.getHost(), e);
    }
  }
}
