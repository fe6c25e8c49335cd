package io.heddle.northbound.client.enrolment;

import com.google.common.net.HostAndPort;
import com.google.common.net.InetAddresses;
import io.heddle.northbound.authority.ClusterFolder;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;
import java.util.Properties;
import java.util.SortedMap;
import java.util.stream.Stream;

/**
 * The members in the settings of one of them; none for a single controller.
 *
 * @param all "HOST:PORT" by name
 */
record ListedMembers(String self, SortedMap<String, String> all) {
  private static final int CONNECT_MILLIS = 3000;

  static ListedMembers of(Properties settings) {
    return new ListedMembers(
        settings.getProperty(ClusterFolder.MEMBER, "").strip(),
        ClusterFolder.members(settings.getProperty(ClusterFolder.MEMBERS, "")));
  }

  /** Returns the other members that accept connections. */
  List<String> runningOthers() {
    return all.keySet().parallelStream().filter(name -> !name.equals(self) && runs(name)).toList();
  }

  boolean runs(String member) {
    var endpoint = HostAndPort.fromString(all.get(member));
    try (var socket = new Socket()) {
      socket.connect(new InetSocketAddress(endpoint.getHost(), endpoint.getPort()), CONNECT_MILLIS);
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  /** Returns an endpoint that hosts know and that this machine has, if possible this member's. */
  String endpointHere() {
    return Stream.concat(Stream.of(all.get(self)), all.values().stream())
        .filter(
            endpoint ->
                OwnAddress.isOwn(
                    InetAddresses.forString(HostAndPort.fromString(endpoint).getHost())))
        .findFirst()
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "hosts know only the members "
                        + all
                        + "; give this machine one of these addresses, or add --address"));
  }
}
