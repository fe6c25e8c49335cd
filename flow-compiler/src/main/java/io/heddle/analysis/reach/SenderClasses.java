package io.heddle.analysis.reach;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import io.heddle.analysis.reach.AccessDifference.Ends;
import io.heddle.analysis.reach.network.Lookalikes;
import io.heddle.analysis.reach.network.Party;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The senders that {@linkplain Lookalikes look alike} to a target, before a change and after it. A
 * plan compares only the first of each class, which stands for all.
 */
final class SenderClasses {
  private final Map<Ends, Ends> firsts = new HashMap<>();
  private final ListMultimap<Ends, Party> members = ArrayListMultimap.create();
  private final Set<Ends> changed = new LinkedHashSet<>();

  /**
   * @param alone the senders that stand only for themselves
   */
  SenderClasses(Map<Ends, Object> earlier, Map<Ends, Object> later, Predicate<Party> alone) {
    var byLooks = new HashMap<List<Object>, Ends>();
    later.forEach(
        (ends, is) -> {
          var was = earlier.get(ends);
          if (was != null && !alone.test(ends.from())) {
            var first = byLooks.computeIfAbsent(List.of(ends.to(), was, is), none -> ends);
            firsts.put(ends, first);
            members.put(first, ends.from());
            if (!was.equals(is)) {
              changed.add(first);
            }
          }
        });
  }

  boolean has(Ends ends) {
    return firsts.containsKey(ends);
  }

  /** The pair that stands for this one. */
  Ends first(Ends ends) {
    return firsts.getOrDefault(ends, ends);
  }

  /** The senders that a pair stands for. */
  List<Party> senders(Ends first) {
    return has(first) ? members.get(first) : List.of(first.from());
  }

  /** The pairs of the class that a pair is in. */
  Stream<Ends> all(Ends ends) {
    return senders(first(ends)).stream().map(from -> new Ends(from, ends.to()));
  }

  /** Returns the first pair of each class that has another look after the change. */
  Set<Ends> changed() {
    return changed;
  }
}
