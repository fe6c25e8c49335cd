package io.heddle.framework.rule;

import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.framework.expression.Complement;
import io.heddle.framework.expression.Member;
import io.heddle.framework.plan.AddressSource;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The values outside a large address set, as a set of its own. So rules with {@code !=} share its
 * members and flows as those with {@code ==} do.
 *
 * @param width that of the field, in bits
 */
record OutsideSets(AddressSource set, int width) implements AddressSource {
  /** Begins the name of such a set, as in {@code !32 blocked}. No expression can contain it. */
  static final String MARK = "!";

  /** The members by their buckets; empty if they are too many. */
  private record Divided(OutsideSets outside)
      implements Query<Optional<Map<Integer, List<Member>>>> {
    @Override
    public Optional<Map<Integer, List<Member>>> answer(Reads network) {
      return Complement.of(AddressSets.members(outside.set(), network), outside.width())
          .map(all -> all.stream().collect(Collectors.groupingBy(AddressBuckets::bucket)));
    }
  }

  private record Exists(OutsideSets outside) implements Query<Boolean> {
    @Override
    public Boolean answer(Reads network) {
      return network.ask(new Divided(outside)).isPresent();
    }
  }

  private record InBucket(OutsideSets outside, int bucket) implements Query<List<Member>> {
    @Override
    public List<Member> answer(Reads network) {
      return List.copyOf(outside.divided(network).getOrDefault(bucket, List.of()));
    }
  }

  /** See {@link io.heddle.framework.expression.Names#outside}. */
  static Optional<String> name(String set, int width, Reads network) {
    return AddressSets.named(set, network)
        .filter(source -> AddressSets.large(set, network))
        .filter(source -> network.ask(new Exists(new OutsideSets(source, width))))
        .map(source -> MARK + width + " " + set);
  }

  static Optional<AddressSource> named(String name, Reads network) {
    int space = name.indexOf(' ');
    int width = Integer.parseInt(name.substring(MARK.length(), space));
    return AddressSets.named(name.substring(space + 1), network)
        .map(set -> new OutsideSets(set, width));
  }

  @Override
  public Collection<Integer> buckets(Reads network) {
    return divided(network).keySet();
  }

  @Override
  public List<Member> members(int bucket, Reads network) {
    return network.ask(new InBucket(this, bucket));
  }

  private Map<Integer, List<Member>> divided(Reads network) {
    return network.ask(new Divided(this)).orElse(Map.of());
  }
}
