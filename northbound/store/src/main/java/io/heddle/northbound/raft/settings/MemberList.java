package io.heddle.northbound.raft.settings;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The members of a cluster from the configuration.
 *
 * @param self this member's name
 * @param listen the address on which this member listens for the others: that in the list, unless
 *     it is overridden
 * @param members the address of each member for the others, including this one
 */
public record MemberList(
    String self, InetSocketAddress listen, Map<String, InetSocketAddress> members) {
  private static final Logger LOG = LoggerFactory.getLogger(MemberList.class);

  /** Maximum number of members; each commit waits for a majority of them. */
  public static final int MOST = 7;

  private static final Pattern ENTRY =
      Pattern.compile(
          "(?<name>[^=]+)=(?:\\[(?<six>[^]]+)]|(?<host>[^:\\[\\]]+)):(?<port>\\d{1,5})");

  /**
   * Reads the settings {@code cluster.*}.
   *
   * @param member this member's name; empty without a cluster
   * @param members "name=host:port" for each member, separated by commas or spaces
   * @param address the address to listen on instead of the host in the list; may be empty
   * @param port the port to listen on instead of the port in the list; may be empty
   * @return empty without a cluster
   * @throws IllegalArgumentException if the settings are invalid; the message names the setting
   */
  public static Optional<MemberList> parse(
      String member, String members, String address, String port) {
    var self = member.strip();
    var entries = new TreeMap<String, InetSocketAddress>();
    for (var entry : members.strip().split("[\\s,]+", -1)) {
      if (!entry.isEmpty()) {
        add(entries, entry);
      }
    }
    if (self.isEmpty()) {
      if (!entries.isEmpty() || !address.isBlank() || !port.isBlank()) {
        throw new IllegalArgumentException(
            "cluster.member is empty: set it to the name of this member");
      }
      return Optional.empty();
    }
    if (!entries.containsKey(self)) {
      throw new IllegalArgumentException(
          "cluster.member \"%s\" is not in cluster.members: %s".formatted(self, entries.keySet()));
    }
    if (entries.size() > MOST) {
      throw new IllegalArgumentException(
          "cluster.members has %d members; the maximum is %d".formatted(entries.size(), MOST));
    }
    if (entries.size() % 2 == 0) {
      LOG.warn(
          "{} members tolerate no more failures than {}; use 3 or 5",
          entries.size(),
          entries.size() - 1);
    }
    return Optional.of(new MemberList(self, listen(entries.get(self), address, port), entries));
  }

  private static void add(Map<String, InetSocketAddress> entries, String text) {
    var entry = ENTRY.matcher(text);
    if (!entry.matches()) {
      throw new IllegalArgumentException(
          "cluster.members contains \"" + text + "\", which is not name=host:port");
    }
    var name = entry.group("name");
    StoreSettings.checkName(name);
    var host = Optional.ofNullable(entry.group("six")).orElse(entry.group("host"));
    // Not resolved here: the name of another member may not be in DNS yet.
    var at = InetSocketAddress.createUnresolved(host, port("cluster.members", entry.group("port")));
    entries.forEach(
        (other, where) -> {
          if (where.equals(at)) {
            throw new IllegalArgumentException(
                "cluster.members has the same address for " + other + " and " + name + ": " + host);
          }
        });
    if (entries.put(name, at) != null) {
      throw new IllegalArgumentException("cluster.members names " + name + " twice");
    }
  }

  private static InetSocketAddress listen(InetSocketAddress own, String address, String port) {
    var host = address.isBlank() ? own.getHostString() : address.strip();
    try {
      return new InetSocketAddress(
          InetAddress.getByName(host),
          port.isBlank() ? own.getPort() : port("cluster.port", port.strip()));
    } catch (UnknownHostException e) {
      throw new IllegalArgumentException(
          (address.isBlank() ? "cluster.members" : "cluster.address")
              + " has the address \""
              + host
              + "\" for this member, which cannot be resolved",
          e);
    }
  }

  private static int port(String setting, String text) {
    int port = text.matches("\\d{1,5}") ? Integer.parseInt(text) : -1;
    if (port < 1 || port > 65535) {
      throw new IllegalArgumentException(
          setting + " has \"" + text + "\", which is not a valid port");
    }
    return port;
  }
}
