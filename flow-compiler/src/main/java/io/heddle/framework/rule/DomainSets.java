package io.heddle.framework.rule;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.framework.expression.Member;
import io.heddle.framework.plan.AddressSource;
import io.heddle.model.net.Address;
import io.heddle.model.net.AddressText;
import io.heddle.model.net.DomainPattern;
import io.heddle.v1.DomainSet;
import io.heddle.v1.ResolvedAddress;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** The members of DomainSet rows, in the buckets of {@link AddressBuckets}. */
final class DomainSets {
  private record Bucket(UUID set, int number) {}

  /** An address stops to count as soon as its set loses its name. */
  static final Relation<Bucket, Address> ADDRESSES =
      new Relation<>(
          "RESOLVED_ADDRESSES",
          ResolvedAddress.class,
          (uuid, network) -> {
            var row = network.get(ResolvedAddress.class, uuid).orElseThrow();
            var set = UUID.fromString(row.getDomainSet());
            return network
                .get(DomainSet.class, set)
                .filter(names -> DomainPattern.covers(names, row.getDomain()))
                .flatMap(names -> AddressText.address(row.getIp()))
                .map(ip -> new Pair<>(new Bucket(set, AddressBuckets.bucket(ip)), ip))
                .stream()
                .toList();
          });

  static final Relation<UUID, Integer> BUCKETS =
      new Relation<>(
          "RESOLVED_BUCKETS",
          Domain.keys(ADDRESSES),
          (bucket, network) -> List.of(new Pair<>(bucket.set(), bucket.number())));

  private DomainSets() {}

  /** The addresses of one row. */
  record Resolved(UUID set) implements AddressSource {
    @Override
    public Collection<Integer> buckets(Reads network) {
      return network.related(BUCKETS, set);
    }

    @Override
    public int size(Reads network) {
      return buckets(network).stream()
          .mapToInt(bucket -> network.related(ADDRESSES, new Bucket(set, bucket)).size())
          .sum();
    }

    @Override
    public List<Member> members(int bucket, Reads network) {
      return network.related(ADDRESSES, new Bucket(set, bucket)).stream().map(Member::of).toList();
    }
  }

  static Optional<AddressSource> named(String name, Reads network) {
    return network.index(DomainSet.class, "name", name).stream().findFirst().map(Resolved::new);
  }
}
