package io.heddle.analysis.reach;

import com.google.common.collect.Sets;
import io.heddle.analysis.reach.network.AclFilter;
import io.heddle.analysis.reach.network.AclFilter.Verdict;
import io.heddle.analysis.reach.network.AclRules;
import io.heddle.analysis.reach.network.AclRules.Identity;
import io.heddle.analysis.reach.network.Cause;
import io.heddle.analysis.reach.network.Direction;
import io.heddle.analysis.reach.network.FirstMatch;
import io.heddle.analysis.reach.network.FirstMatch.Entry;
import io.heddle.analysis.reach.network.Packets;
import io.heddle.analysis.reach.network.PortClass;
import io.heddle.analysis.reach.network.SwitchRules;
import io.heddle.analysis.reach.sets.PacketSet;
import io.heddle.analysis.reach.sets.PacketSpace;
import io.heddle.engine.Reads;
import io.heddle.framework.rule.RuleSet;
import io.heddle.model.schema.RowIdentity;
import io.heddle.v1.Acl;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.UnusedAcl;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.IntStream;

/**
 * Finds the ACLs that decide about no frame at any port where they apply. It is about all frames,
 * not only those with IP packets. A condition that sets do not cover can be true or false.
 */
final class UnusedAcls {
  private final Reads network;
  private final PacketSpace space;
  private final Set<UUID> applied = new HashSet<>();
  private final Set<UUID> used = new HashSet<>();

  /** For ACLs that match frames, one that takes some of them away. */
  private final Map<UUID, RowIdentity> shadowed = new HashMap<>();

  private UnusedAcls(Reads network) {
    this.network = network;
    this.space = Packets.space(network);
  }

  static List<UnusedAcl> find(Reads network) {
    var search = new UnusedAcls(network);
    var filters = filters(network);
    filters.forEach(search::examine);
    search.used.addAll(defaults(filters, network));
    return Sets.difference(search.applied, search.used).stream()
        .filter(acl -> network.ask(new AclRules.IsExact(acl)))
        .map(search::describe)
        .sorted(
            Comparator.comparing(UnusedAcl::getAcl)
                .thenComparing(unused -> unused.getRow().getUuid()))
        .toList();
  }

  private static Set<AclFilter> filters(Reads network) {
    var filters = new LinkedHashSet<AclFilter>();
    for (var in : network.all(LogicalSwitch.class)) {
      var classes =
          Sets.union(network.related(PortClass.ENDS, in), network.related(PortClass.SPECIAL, in));
      var senders = new HashSet<>(Set.of(Identity.ANY));
      if (network.ask(new SwitchRules.Of(in)).namesSenders()) {
        classes.forEach(ports -> senders.add(ports.identity()));
      }
      for (var ports : classes) {
        for (var set : RuleSet.values()) {
          for (var sender : set == RuleSet.LEAVING ? senders : Set.of(Identity.ANY)) {
            filters.add(AclFilter.at(ports, set, sender, Direction.ANY, network));
          }
        }
      }
    }
    return filters;
  }

  /**
   * The ACLs of groups that drop all IP packets unless other groups accept them, as that of
   * neutron_pg_drop does. They protect each port that leaves these other groups.
   */
  private static Set<UUID> defaults(Set<AclFilter> filters, Reads network) {
    var alone = new LinkedHashSet<AclFilter>();
    for (var filter : filters) {
      for (var group : filter.own().groups()) {
        var owners =
            filter.owners().stream()
                .filter(by -> !by.confined() || by.owner().equals(group))
                .toList();
        var member = new Identity("", List.of(group));
        alone.add(
            new AclFilter(
                owners, filter.set(), member, filter.sender(), Direction.ANY, filter.drops()));
      }
    }
    var ip = Packets.space(network).ip();
    var defaults = new HashSet<UUID>();
    for (var filter : alone) {
      var drops =
          IntStream.range(0, AclFilter.TIERS)
              .boxed()
              .flatMap(tier -> filter.entries(tier, network).stream())
              .filter(entry -> entry.outcome() == Verdict.DROP && ip.within(entry.frames().sure()))
              .map(entry -> entry.row().uuid())
              .toList();
      if (!drops.isEmpty()) {
        var search = new UnusedAcls(network);
        search.examine(filter);
        drops.stream().filter(search.used::contains).forEach(defaults::add);
      }
    }
    return defaults;
  }

  private void examine(AclFilter filter) {
    var earlier = new ArrayList<Entry<Verdict>>();
    var taken = new Taken();
    for (int tier = 0; tier < AclFilter.TIERS; tier++) {
      var entries = filter.entries(tier, network);
      var levels = new TreeMap<Integer, List<Entry<Verdict>>>(Comparator.reverseOrder());
      entries.forEach(
          entry -> levels.computeIfAbsent(entry.priority(), none -> new ArrayList<>()).add(entry));
      for (var level : levels.values()) {
        level.forEach(entry -> examine(entry, taken, earlier));
        taken.add(space.union(level.stream().map(entry -> entry.frames().sure()).toList()));
        earlier.addAll(level);
      }
      if (entries.stream().anyMatch(entry -> entry.outcome() == Verdict.PASS)) {
        taken.release(FirstMatch.of(entries, space).may(Verdict.PASS));
        earlier.removeIf(entry -> entry.outcome() == Verdict.PASS);
      }
    }
  }

  private void examine(Entry<Verdict> entry, Taken taken, List<Entry<Verdict>> earlier) {
    var acl = entry.row().uuid();
    var frames = entry.frames().possible();
    applied.add(acl);
    if (used.contains(acl) || frames.isEmpty()) {
      return;
    }
    // A stateless ACL keeps its frames from connection tracking, whatever decides about them.
    if (!taken.has(frames)
        || network.ask(new AclRules.RuleOf(acl)).action().equals("allow-stateless")) {
      used.add(acl);
    } else if (!shadowed.containsKey(acl)) {
      earlier.stream()
          .filter(other -> other.frames().sure().overlaps(frames))
          .findFirst()
          .ifPresent(other -> shadowed.put(acl, other.row()));
    }
  }

  private UnusedAcl describe(UUID acl) {
    var reason =
        shadowed.containsKey(acl)
            ? "earlier ACLs decide about all its packets, such as "
                + Cause.of(Cause.Role.DROPS, shadowed.get(acl), "", network).text().strip()
            : "no packet at the ports where it applies fulfils its match";
    return UnusedAcl.newBuilder()
        .setRow(Cause.id(Cause.row(Acl.class, acl)))
        .setAcl(Cause.name(network.get(Acl.class, acl).orElseThrow()))
        .setReason(reason)
        .build();
  }

  /** A growing union, kept as a few parts of 1, 2, 4… sets, so that adding one is cheap. */
  private static final class Taken {
    private final List<PacketSet> parts = new ArrayList<>();
    private int added;

    void add(PacketSet set) {
      var joined = set;
      for (int carry = added++; carry % 2 == 1; carry /= 2) {
        joined = joined.or(parts.remove(parts.size() - 1));
      }
      parts.add(joined);
    }

    void release(PacketSet set) {
      parts.replaceAll(part -> part.minus(set));
    }

    boolean has(PacketSet set) {
      return parts.stream().reduce(set, PacketSet::minus).isEmpty();
    }
  }
}
