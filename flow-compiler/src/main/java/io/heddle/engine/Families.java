package io.heddle.engine;

import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The families of roots by domain. Hundreds share a few domains, and a commit concerns few. */
final class Families {
  private final List<Roots<?, ?>> all;

  /** Positions in {@link #all}. */
  private final Map<Domain<?>, BitSet> byDomain = new HashMap<>();

  Families(List<Roots<?, ?>> families) {
    this.all = List.copyOf(families);
    for (int position = 0; position < all.size(); position++) {
      byDomain.computeIfAbsent(all.get(position).domain(), domain -> new BitSet()).set(position);
    }
  }

  /** The families that may gain or lose roots, in their first order. */
  List<Roots<?, ?>> concernedBy(DomainChanges changes) {
    var concerned = new BitSet();
    byDomain.forEach(
        (domain, positions) -> {
          if (changes.concern(domain)) {
            concerned.or(positions);
          }
        });
    return concerned.stream().<Roots<?, ?>>mapToObj(all::get).toList();
  }
}
