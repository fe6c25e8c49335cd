package io.heddle.framework.rule;

import com.google.common.collect.Collections2;
import io.heddle.engine.Derivation;
import io.heddle.engine.Domain;
import io.heddle.engine.Facts;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.framework.flow.IpAddress;
import io.heddle.framework.topology.Addressing;
import io.heddle.framework.topology.Addressing.Addresses;
import io.heddle.runtime.Threshold;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;

/** The IP addresses of the ports of port groups, in the buckets of {@link AddressBuckets}. */
final class GroupAddresses {
  private GroupAddresses() {}

  /** The IP addresses of a group's ports. */
  record Family(UUID group, IpAddress.Family family) {}

  /** A part of these addresses. */
  private record Bucket(Family ports, int number) {}

  static final Relation<Family, IpAddress> ALL = ofAddresses("ADDRESSES_OF_GROUPS", ip -> ip);

  /** The buckets that have addresses of a group's ports. */
  static final Relation<Family, Integer> BUCKETS_OF =
      ofAddresses("BUCKETS_OF", AddressBuckets::bucket);

  /** The family itself if it is large. Rules read all addresses of the others anyway. */
  private record IfLarge(Family ports) implements Query<Optional<Family>> {
    @Override
    public Optional<Family> answer(Reads network) {
      return Optional.of(ports)
          .filter(
              any ->
                  network.related(BUCKETS_OF, ports).size()
                      > Threshold.SMALL_ADDRESS_SET.of(AddressSets.SMALL));
    }
  }

  private static final Relation<Family, Family> LARGE =
      Relation.of(
          "LARGE_GROUPS",
          Domain.of(new Facts<>(Domain.keys(BUCKETS_OF), IfLarge::new), ports -> ports));

  /** The addresses of large families. */
  static final Relation<Bucket, IpAddress> DIVIDED =
      Relation.derived(
          "ADDRESSES_IN_BUCKETS",
          Derivation.join(
              LARGE,
              ALL,
              (ports, ip) -> new Pair<>(new Bucket(ports, AddressBuckets.bucket(ip)), ip)));

  static boolean isLarge(Family ports, Reads network) {
    return network.ask(new IfLarge(ports)).isPresent();
  }

  /** The addresses in one bucket. */
  static Collection<IpAddress> in(Family ports, int bucket, Reads network) {
    return isLarge(ports, network)
        ? network.related(DIVIDED, new Bucket(ports, bucket))
        : Collections2.filter(
            network.related(ALL, ports), ip -> AddressBuckets.bucket(ip) == bucket);
  }

  private static <V> Relation<Family, V> ofAddresses(String name, Function<IpAddress, V> value) {
    return new Relation<>(
        name,
        Addressing.ADDRESSES,
        (Addresses port) -> {
          var pairs = new ArrayList<Pair<Family, V>>(port.groups().size());
          for (var group : port.groups()) {
            for (var ip : port.grouped()) {
              pairs.add(new Pair<>(new Family(group, ip.family()), value.apply(ip)));
            }
          }
          return pairs;
        });
  }
}
