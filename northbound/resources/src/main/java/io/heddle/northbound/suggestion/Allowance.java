package io.heddle.northbound.suggestion;

import com.google.common.collect.ImmutableSortedSet;
import io.heddle.model.net.Address;
import io.heddle.model.net.AddressText;
import io.heddle.model.net.Prefix;
import io.heddle.v1.RuleResource;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.StringJoiner;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One suggested rule.
 *
 * @param ports empty if the protocol has none
 * @param count the observed connections
 * @param addresses how many observed addresses a subnet or "any" among the peers stands for
 */
record Allowance(
    boolean outgoing,
    SortedSet<String> targets,
    SortedSet<String> peers,
    String protocol,
    SortedSet<Integer> ports,
    long count,
    int addresses) {
  /** Addresses that a rule lists. More become a subnet or "any". */
  static final int ADDRESSES = 8;

  private static final String ANY = "any";

  /** Returns few rules for the permits. Only groups and subnets make them allow more. */
  static List<Allowance> of(List<Permit> permits, Roles roles) {
    var single =
        permits.stream()
            .map(
                one ->
                    new Allowance(
                        one.outgoing(),
                        ImmutableSortedSet.of(roles.of(one.target())),
                        ImmutableSortedSet.of(roles.of(one.peer())),
                        one.protocol(),
                        one.port() == 0
                            ? ImmutableSortedSet.of()
                            : ImmutableSortedSet.of(one.port()),
                        one.count(),
                        0));
    var byService =
        merged(single, one -> List.of(one.targets, one.ports)).map(Allowance::shortened);
    var byPeers = merged(byService, one -> List.of(one.targets, one.peers));
    return merged(byPeers, one -> List.of(one.peers, one.ports))
        .sorted(
            Comparator.comparing(Allowance::outgoing)
                .thenComparing(one -> one.targets + one.protocol + one.ports + one.peers))
        .toList();
  }

  /** Merges the rules that differ only in the one field that the key leaves out. */
  private static Stream<Allowance> merged(
      Stream<Allowance> rules, Function<Allowance, Object> key) {
    return rules
        .collect(Collectors.groupingBy(one -> List.of(one.outgoing, one.protocol, key.apply(one))))
        .values()
        .stream()
        .map(
            same ->
                new Allowance(
                    same.get(0).outgoing,
                    union(same, Allowance::targets),
                    union(same, Allowance::peers),
                    same.get(0).protocol,
                    union(same, Allowance::ports),
                    same.stream().mapToLong(Allowance::count).sum(),
                    same.stream().mapToInt(Allowance::addresses).max().orElseThrow()));
  }

  private static <T> SortedSet<T> union(List<Allowance> rules, Function<Allowance, Set<T>> field) {
    return rules.stream()
        .flatMap(one -> field.apply(one).stream())
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private Allowance shortened() {
    var few = new TreeSet<>(peers);
    int replaced = 0;
    var versions =
        peers.stream()
            .flatMap(peer -> AddressText.address(peer).stream())
            .collect(Collectors.partitioningBy(Address::isIpv6));
    for (var many : versions.values()) {
      if (many.size() > ADDRESSES) {
        many.forEach(address -> few.remove(address.toString()));
        few.add(around(many));
        replaced += many.size();
      }
    }
    var shown = few.contains(ANY) ? ImmutableSortedSet.of(ANY) : few;
    return new Allowance(outgoing, targets, shown, protocol, ports, count, replaced);
  }

  /** The smallest subnet with all addresses, unless it is larger than that of one site. */
  private static String around(List<Address> addresses) {
    var first = addresses.get(0);
    for (int length = first.bits(); length >= (first.isIpv6() ? 48 : 16); length--) {
      var subnet = Prefix.containing(first, length);
      if (addresses.stream().allMatch(subnet::contains)) {
        return subnet.toString();
      }
    }
    return ANY;
  }

  RuleResource rule() {
    var rule = RuleResource.newBuilder().setTarget(String.join(",", targets)).setVerdict("allow");
    rule.setProtocol(protocol);
    if (!ports.isEmpty()) {
      rule.setPorts(ranges());
    }
    var others = String.join(",", peers);
    return (outgoing ? rule.setTo(others) : rule.setFrom(others)).build();
  }

  private String ranges() {
    var ranges = new StringJoiner(",");
    for (int first : ports) {
      if (!ports.contains(first - 1)) {
        int last = first;
        while (ports.contains(last + 1)) {
          last++;
        }
        ranges.add(first == last ? "" + first : first + "-" + last);
      }
    }
    return ranges.toString();
  }
}
