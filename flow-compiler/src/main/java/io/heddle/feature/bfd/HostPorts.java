package io.heddle.feature.bfd;

import io.heddle.framework.flow.IpAddress;
import io.heddle.framework.topology.Addressing;
import io.heddle.model.net.PortAddresses;
import io.heddle.model.schema.Row;
import io.heddle.v1.LogicalSwitchPort;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Collectors;

/** An index of the ports of one switch that lead to hosts, by the hosts' IP addresses. */
final class HostPorts {
  /** A port that may lead to a host; the oldest comes first. */
  record Claim(long created, UUID port, String name) implements Comparable<Claim> {
    private static final Comparator<Claim> OLDEST =
        Comparator.comparingLong(Claim::created).thenComparing(Claim::port);

    @Override
    public int compareTo(Claim other) {
      return OLDEST.compare(this, other);
    }
  }

  private final Map<IpAddress, NavigableSet<Claim>> byIp = new HashMap<>();
  private final NavigableSet<Claim> unknown = new TreeSet<>();

  void add(Row row) {
    var port = row.as(LogicalSwitchPort.class);
    if (!isHost(port)) {
      return;
    }
    var claim = claim(row);
    ips(port).forEach(ip -> byIp.computeIfAbsent(ip, i -> new TreeSet<>()).add(claim));
    if (PortAddresses.takesUnknown(port)) {
      unknown.add(claim);
    }
  }

  void remove(Row row) {
    var claim = claim(row);
    unknown.remove(claim);
    for (var ip : ips(row.as(LogicalSwitchPort.class))) {
      byIp.computeIfPresent(
          ip,
          (i, claims) -> {
            claims.remove(claim);
            return claims.isEmpty() ? null : claims;
          });
    }
  }

  private static Claim claim(Row row) {
    return new Claim(row.created(), row.uuid(), row.name());
  }

  /** The oldest port with an address. */
  Optional<Claim> first(IpAddress ip) {
    return Optional.ofNullable(byIp.get(ip)).map(NavigableSet::first);
  }

  /** The ports that accept frames for unknown addresses. */
  SortedSet<Claim> unknown() {
    return Collections.unmodifiableSortedSet(unknown);
  }

  /** Whether a port leads to a host, and not to a switch or router. */
  static boolean isHost(LogicalSwitchPort port) {
    return port.getType().isEmpty();
  }

  static Set<IpAddress> ips(LogicalSwitchPort port) {
    return PortAddresses.known(port)
        .flatMap(known -> known.ips().stream())
        .map(Addressing::ip)
        .collect(Collectors.toSet());
  }
}
