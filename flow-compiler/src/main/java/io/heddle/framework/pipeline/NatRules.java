package io.heddle.framework.pipeline;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.TreeMultiset;
import io.heddle.framework.flow.StatefulActions.NatRule;
import io.heddle.model.net.Address;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The NAT rules of one zone, indexed so that a question costs only the rules that it concerns. Not
 * thread-safe.
 */
public final class NatRules {
  /** The connections of one direction with an address in a network. */
  private record Prefix(boolean leaving, Address first, int length) {
    /** The networks inside of a network follow it directly. */
    static final Comparator<Prefix> ORDER =
        Comparator.comparing(Prefix::leaving)
            .thenComparingInt(prefix -> prefix.first().bits())
            .thenComparing((a, b) -> Long.compareUnsigned(a.first().high(), b.first().high()))
            .thenComparing((a, b) -> Long.compareUnsigned(a.first().low(), b.first().low()))
            .thenComparingInt(Prefix::length);

    static Prefix of(NatRule rule, int length) {
      return new Prefix(rule.leaving(), rule.network().network(length), length);
    }

    boolean contains(Prefix other) {
      return leaving == other.leaving
          && first.bits() == other.first.bits()
          && first.equals(other.first.network(length));
    }
  }

  /** By their networks, and then by their remote addresses. */
  private final NavigableMap<Prefix, SetMultimap<Optional<Address>, NatRule>> rules =
      new TreeMap<>(Prefix.ORDER);

  private final Multiset<Integer> lengths = TreeMultiset.create();
  private final Multiset<Address> results = HashMultiset.create();
  private final Multiset<Address> externals = HashMultiset.create();

  public static NatRules of(Collection<NatRule> some) {
    var all = new NatRules();
    some.forEach(all::add);
    return all;
  }

  /** Does nothing if the rule is present. */
  public void add(NatRule rule) {
    if (rules
        .computeIfAbsent(Prefix.of(rule, rule.length()), _ -> HashMultimap.create(1, 1))
        .put(rule.remote(), rule)) {
      lengths.add(rule.length());
      rule.result().ifPresent(results::add);
      external(rule).ifPresent(externals::add);
    }
  }

  /** Does nothing if the rule is absent. */
  public void remove(NatRule rule) {
    if (contains(rule)) {
      rules.compute(
          Prefix.of(rule, rule.length()),
          (_, same) -> same.remove(rule.remote(), rule) && same.isEmpty() ? null : same);
      lengths.remove(rule.length());
      rule.result().ifPresent(results::remove);
      external(rule).ifPresent(externals::remove);
    }
  }

  public boolean isEmpty() {
    return rules.isEmpty();
  }

  boolean contains(NatRule rule) {
    var same = rules.get(Prefix.of(rule, rule.length()));
    return same != null && same.containsEntry(rule.remote(), rule);
  }

  boolean hasResult(Address ip) {
    return results.contains(ip);
  }

  boolean hasExternal(Address ip) {
    return externals.contains(ip);
  }

  /** The address by which a rule that translates is known outside. */
  static Optional<Address> external(NatRule rule) {
    return rule.result().map(result -> rule.leaving() ? result : rule.network());
  }

  /** The rules that select some of these connections, whatever their ranks and conditions are. */
  List<NatRule> overlapping(NatRule connections) {
    var found = new ArrayList<NatRule>();
    for (int length : lengths.elementSet()) {
      var wider = length < connections.length() ? rules.get(Prefix.of(connections, length)) : null;
      if (wider != null) {
        collect(wider, connections.remote(), found);
      }
    }
    var own = Prefix.of(connections, connections.length());
    for (var inside : rules.tailMap(own, true).entrySet()) {
      if (!own.contains(inside.getKey())) {
        break;
      }
      collect(inside.getValue(), connections.remote(), found);
    }
    return found;
  }

  private static void collect(
      SetMultimap<Optional<Address>, NatRule> some, Optional<Address> remote, List<NatRule> found) {
    if (remote.isEmpty()) {
      found.addAll(some.values());
    } else {
      found.addAll(some.get(remote));
      found.addAll(some.get(Optional.empty()));
    }
  }
}
