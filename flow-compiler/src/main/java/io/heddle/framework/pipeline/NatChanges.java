package io.heddle.framework.pipeline;

import com.google.common.collect.ImmutableSet;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.StatefulActions.NatRule;
import io.heddle.model.net.Address;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * Finds the connections of one zone whose translation is outdated after a change of NAT rules. A
 * {@link NatRule} also describes such connections: those that it would have begun.
 */
public final class NatChanges {
  /** Beyond these, connections end whatever their other end is, because each request takes long. */
  private static final int REMOTE_ADDRESSES = 64;

  /**
   * The addresses by which a switch finds connections; empty for any. It cannot compare prefixes.
   */
  public record Filter(
      int zone,
      Optional<Address> source,
      Optional<Address> destination,
      Optional<Address> replySource,
      Optional<Address> replyDestination) {}

  private NatChanges() {}

  /**
   * Returns the connections that would get another result if they began now.
   *
   * @param lost rules that the zone had before, including all that it lacks now
   * @param gained rules that were added, including all that the zone lacked before
   */
  public static List<NatRule> outdated(Set<NatRule> lost, Set<NatRule> gained, NatRules after) {
    var outdated = new ArrayList<NatRule>();
    var gone = lost.stream().filter(rule -> !after.contains(rule)).toList();
    var fresh =
        gained.stream()
            .filter(rule -> after.contains(rule) && !lost.contains(rule))
            .collect(ImmutableSet.toImmutableSet());
    var ofGone = NatRules.of(gone);
    for (var removed : gone) {
      if (!alwaysGetTheirResult(
          removed, deciders(removed, removed.rank(), after.overlapping(removed)))) {
        outdated.add(removed);
        if (removed.leaving() && removed.result().isEmpty()) {
          // A distributed router stores an exempted connection only by its first reply.
          outdated.add(part(removed, false, removed, removed.remote(), removed.rank()));
        }
      }
    }
    for (var added : fresh) {
      var before = ofGone.overlapping(added);
      after.overlapping(added).stream().filter(rule -> !fresh.contains(rule)).forEach(before::add);
      for (var former : deciders(added, added.rank(), before)) {
        if (!agree(former, added)) {
          var narrow = added.length() > former.length() ? added : former;
          outdated.add(
              part(
                  former,
                  former.leaving(),
                  narrow,
                  added.remote().or(former::remote),
                  added.rank()));
        }
      }
    }
    if (outdated.stream().filter(one -> one.remote().isPresent()).count() > REMOTE_ADDRESSES) {
      outdated.replaceAll(one -> part(one, one.leaving(), one, Optional.empty(), one.rank()));
    }
    return outdated;
  }

  /** Returns the narrowest filter for some connections. */
  public static Filter filter(NatRule connections) {
    var own = Optional.of(connections.network()).filter(any -> isSingle(connections));
    var result = connections.result().or(() -> own);
    return connections.leaving()
        ? new Filter(connections.zone(), own, connections.remote(), Optional.empty(), result)
        : new Filter(connections.zone(), connections.remote(), own, result, Optional.empty());
  }

  /** Whether the {@link #filter} also finds connections that the present rules begin. */
  public static boolean hitsValid(NatRule connections, NatRules rules) {
    var result = connections.result();
    if (!isSingle(connections)) {
      return result.isEmpty() || rules.hasResult(result.get());
    }
    var deciders = deciders(connections, Integer.MAX_VALUE, rules.overlapping(connections));
    return deciders.stream().anyMatch(rule -> rule.result().equals(result))
        || (result.isEmpty() && deciders.stream().noneMatch(rule -> covers(rule, connections)));
  }

  /** Splits connections by their sources if one {@link #filter} would also find valid ones. */
  public static List<NatRule> narrowed(
      NatRule connections, NatRules rules, Function<NatRule, Optional<List<Address>>> sources) {
    if (isSingle(connections) || !hitsValid(connections, rules)) {
      return List.of(connections);
    }
    return sources
        .apply(connections)
        .map(all -> all.stream().map(ip -> at(ip, connections)).toList())
        .orElse(List.of(connections));
  }

  /**
   * The external address of some connections if no rule has it any more. Another router may get it,
   * so the connections of all protocols end.
   */
  public static Optional<Address> released(NatRule connections, NatRules rules) {
    return NatRules.external(connections).filter(ip -> !rules.hasExternal(ip));
  }

  public static boolean contains(NatRule rule, Address ip) {
    return Family.of(ip) == Family.of(rule.network())
        && ip.network(rule.length()).equals(rule.network().network(rule.length()));
  }

  private static NatRule at(Address ip, NatRule of) {
    return new NatRule(
        of.zone(),
        of.owned(),
        of.leaving(),
        ip,
        ip.bits(),
        of.remote(),
        of.rank(),
        of.condition(),
        of.result(),
        of.ports());
  }

  private static boolean alwaysGetTheirResult(NatRule connections, List<NatRule> deciders) {
    return deciders.stream().allMatch(rule -> agree(rule, connections))
        && (connections.result().isEmpty()
            || deciders.stream().anyMatch(rule -> covers(rule, connections)));
  }

  /** Of the rules that overlap the connections, those up to a rank that may apply to some. */
  private static List<NatRule> deciders(NatRule connections, int rank, List<NatRule> overlapping) {
    var rivals = overlapping.stream().filter(rule -> rule.rank() <= rank).toList();
    int lowest =
        rivals.stream()
            .filter(rule -> covers(rule, connections))
            .map(NatRule::rank)
            .max(Comparator.naturalOrder())
            .orElse(Integer.MIN_VALUE);
    return rivals.stream().filter(rule -> rule.rank() >= lowest).toList();
  }

  /** Whether a rule that overlaps the connections selects all of them. */
  private static boolean covers(NatRule rule, NatRule connections) {
    return rule.condition() == 0
        && rule.length() <= connections.length()
        && (rule.remote().isEmpty() || connections.remote().isPresent());
  }

  private static boolean agree(NatRule one, NatRule other) {
    return one.result().equals(other.result()) && one.ports() == other.ports();
  }

  private static boolean isSingle(NatRule rule) {
    return rule.length() == rule.network().bits();
  }

  /** The connections with the result of one rule, in the network of another. */
  private static NatRule part(
      NatRule of, boolean leaving, NatRule in, Optional<Address> remote, int rank) {
    return new NatRule(
        of.zone(),
        of.owned(),
        leaving,
        in.network(),
        in.length(),
        remote,
        rank,
        of.condition(),
        of.result(),
        of.ports());
  }
}
