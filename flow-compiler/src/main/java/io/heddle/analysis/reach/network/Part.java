package io.heddle.analysis.reach.network;

import com.google.common.collect.Sets;
import io.heddle.engine.Reads;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * Some ports of a class.
 *
 * @param only whether these are the listed ports. Otherwise they are all others
 */
public record Part(PortClass of, boolean only, Set<UUID> listed) {
  public static Part all(PortClass of) {
    return new Part(of, false, Set.of());
  }

  public Part one(UUID port) {
    return new Part(of, true, Set.of(port));
  }

  /** The ports, sorted by name. */
  public List<PortEnd> ports(Reads network) {
    return network.related(PortClass.PORTS, of).stream()
        .filter(port -> listed.contains(port) == only)
        .map(port -> network.ask(new PortEnd.Of(port)))
        .sorted(Comparator.comparing(PortEnd::name))
        .toList();
  }

  /** The same without some ports; empty if none is left. */
  Optional<Part> without(Set<UUID> ports, Reads network) {
    var members = network.related(PortClass.PORTS, of);
    var gone = Sets.intersection(members, ports);
    var now = Set.copyOf(only ? Sets.difference(listed, gone) : Sets.union(listed, gone));
    return Optional.of(new Part(of, only, now))
        .filter(rest -> now.size() != (only ? 0 : members.size()));
  }
}
