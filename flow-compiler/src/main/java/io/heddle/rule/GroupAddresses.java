package io.heddle.rule;

import com.google.common.collect.Lists;
import io.heddle.engine.Domain;
import io.heddle.engine.Facts;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.flow.IpAddress;
import io.heddle.model.net.PortAddresses;
import io.heddle.topology.Addressing;
import io.heddle.topology.PortGroups;
import io.heddle.topology.Topology;
import io.heddle.v1.LogicalSwitchPort;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.BiFunction;

/** The IP addresses of the ports of port groups, in the buckets of {@link AddressBuckets}. */
final class GroupAddresses {
  private GroupAddresses() {}

  /** The IP addresses of a group's ports. */
  record Family(UUID group, IpAddress.Family family) {}

  /** A part of these addresses. */
  record Bucket(Family ports, int number) {}

  /**
   * The addresses in the row of a port, for each of its groups. In contrast to {@link
   * Addressing.AddressesOf}, machines in physical networks and ports of type "virtual" have theirs,
   * too, and "router" stands for none.
   */
  private record GroupedAddresses(UUID port) implements Query<List<Pair<Family, IpAddress>>> {
    @Override
    public List<Pair<Family, IpAddress>> answer(Reads network) {
      var row = network.get(LogicalSwitchPort.class, port).orElseThrow();
      var pairs = new ArrayList<Pair<Family, IpAddress>>(2);
      var groups = network.ask(new Topology.PortOf(port)).orElseThrow().groups();
      var ips =
          PortAddresses.isPlain(row)
              ? network.ask(new Addressing.AddressesOf(port)).held().get(0).ips()
              : Lists.transform(PortAddresses.listed(row), Addressing::ip);
      for (int i = 0; i < ips.size(); i++) {
        var ip = ips.get(i);
        for (int g = 0; g < groups.size(); g++) {
          pairs.add(new Pair<>(new Family(groups.get(g), ip.family()), ip));
        }
      }
      return List.copyOf(pairs);
    }
  }

  private static final Facts<UUID, List<Pair<Family, IpAddress>>> ADDRESSES =
      new Facts<>(Domain.keys(PortGroups.GROUPED), GroupedAddresses::new);

  /** The IP addresses of a group's ports. */
  static final Relation<Bucket, IpAddress> ADDRESSES_IN =
      ofAddresses(
          "ADDRESSES_IN",
          (ports, ip) -> new Pair<>(new Bucket(ports, AddressBuckets.bucket(ip)), ip));

  /** The buckets that have addresses of a group's ports. */
  static final Relation<Family, Integer> BUCKETS_OF =
      ofAddresses("BUCKETS_OF", (ports, ip) -> new Pair<>(ports, AddressBuckets.bucket(ip)));

  /** Derives pairs from the addresses of each group's ports. */
  private static <K, V> Relation<K, V> ofAddresses(
      String name, BiFunction<Family, IpAddress, Pair<K, V>> pair) {
    return new Relation<>(
        name,
        ADDRESSES,
        (List<Pair<Family, IpAddress>> all) ->
            Lists.transform(all, one -> pair.apply(one.key(), one.value())));
  }
}
