package io.heddle.framework.rule;

import com.google.common.collect.Collections2;
import io.heddle.engine.Derivation;
import io.heddle.engine.Domain;
import io.heddle.engine.Facts;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.framework.flow.Family;
import io.heddle.framework.topology.Addressing;
import io.heddle.framework.topology.Addressing.Addresses;
import io.heddle.model.net.Address;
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
  record Members(UUID group, Family family) {}

  /** A part of these addresses. */
  private record Bucket(Members ports, int number) {}

  static final Relation<Members, Address> ALL = ofAddresses("ADDRESSES_OF_GROUPS", ip -> ip);

  /** The buckets that have addresses of a group's ports. */
  static final Relation<Members, Integer> BUCKETS_OF =
      ofAddresses("BUCKETS_OF", AddressBuckets::bucket);

  /** The family itself if it is large. Rules read all addresses of the others anyway. */
  private record IfLarge(Members ports) implements Query<Optional<Members>> {
    @Override
    public Optional<Members> answer(Reads network) {
      return Optional.of(ports)
          .filter(
              any ->
                  network.related(BUCKETS_OF, ports).size()
                      > Threshold.SMALL_ADDRESS_SET.of(AddressSets.SMALL));
    }
  }

  private static final Relation<Members, Members> LARGE =
      Relation.of(
          "LARGE_GROUPS",
          Domain.of(new Facts<>(Domain.keys(BUCKETS_OF), IfLarge::new), ports -> ports));

  /** The addresses of large families. */
  static final Relation<Bucket, Address> DIVIDED =
      Relation.derived(
          "ADDRESSES_IN_BUCKETS",
          Derivation.join(
              LARGE,
              ALL,
              (ports, ip) -> new Pair<>(new Bucket(ports, AddressBuckets.bucket(ip)), ip)));

  static boolean isLarge(Members ports, Reads network) {
    return network.ask(new IfLarge(ports)).isPresent();
  }

  /** The addresses in one bucket. */
  static Collection<Address> in(Members ports, int bucket, Reads network) {
    return isLarge(ports, network)
        ? network.related(DIVIDED, new Bucket(ports, bucket))
        : Collections2.filter(
            network.related(ALL, ports), ip -> AddressBuckets.bucket(ip) == bucket);
  }

  private static <V> Relation<Members, V> ofAddresses(String name, Function<Address, V> value) {
    return new Relation<>(
        name,
        Addressing.ADDRESSES,
        (Addresses port) -> {
          var pairs = new ArrayList<Pair<Members, V>>(port.groups().size());
          for (var group : port.groups()) {
            for (var ip : port.grouped()) {
              pairs.add(new Pair<>(new Members(group, Family.of(ip)), value.apply(ip)));
            }
          }
          return pairs;
        });
  }
}
