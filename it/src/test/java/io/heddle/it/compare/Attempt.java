package io.heddle.it.compare;

import java.util.Map;

/**
 * A connection that a real machine tries.
 *
 * @param from the machine's name
 * @param protocol "tcp", "udp" or "icmp"
 * @param port 0 for a ping
 */
record Attempt(String from, String source, String destination, String protocol, int port) {
  /**
   * What became of an attempt.
   *
   * @param arrivals the machines that got its first packet, with the destination address there
   * @param server the machine whose reply came back; empty if none did
   * @param overheard whether it connects although one end has got no ARP reply. Linux also takes
   *     MAC addresses from the requests of others, so that depends on other traffic
   */
  record Result(Map<String, String> arrivals, String server, boolean overheard) {
    boolean connected() {
      return !server.isEmpty();
    }

    @Override
    public String toString() {
      return connected() ? "connects to " + server : "fails, and arrives at " + arrivals;
    }
  }

  /** Its packets, in the language of ACLs. */
  String match() {
    var ip = Subnet.ip(Subnet.family(destination));
    return port == 0 ? ip + " && icmp" : "%s && %s.dst == %d".formatted(ip, protocol, port);
  }

  @Override
  public String toString() {
    return "%s from %s to %s %s %d".formatted(from, source, destination, protocol, port);
  }
}
