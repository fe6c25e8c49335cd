package io.heddle.analysis.reach;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.HashMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Maps;
import com.google.common.collect.MultimapBuilder;
import com.google.common.collect.Sets;
import io.heddle.analysis.reach.Profile.OfRouter;
import io.heddle.analysis.reach.Profile.OfRules;
import io.heddle.analysis.reach.Profile.OfSwitch;
import io.heddle.analysis.reach.network.AclRules.Owned;
import io.heddle.analysis.reach.network.Party;
import io.heddle.analysis.reach.network.PortClass;
import io.heddle.analysis.reach.network.PortEnd;
import io.heddle.analysis.reach.network.Rewrites;
import io.heddle.analysis.reach.sets.HeaderField;
import io.heddle.analysis.reach.sets.PacketSet;
import io.heddle.analysis.reach.sets.PacketSpace;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The parties whose access a change may affect. Each port is in one party: with the ports of the
 * same groups or, without groups, of the same switch. Ports that the change itself concerns form
 * parties of their own, so that each party is the same ports before and after it.
 */
final class ChangeScope {
  private static final OfRules NO_RULES = new OfRules(List.of(), List.of());

  /** A port as one of the snapshots has it. */
  record Member(PortClass of, PortEnd port, Party party) {}

  private final Profile before;
  private final Profile after;
  private final PacketSpace space;
  private final ListMultimap<Party, Member> byParty =
      MultimapBuilder.linkedHashKeys().arrayListValues().build();
  private final ListMultimap<UUID, Member> bySwitch = ArrayListMultimap.create();

  // Many parties ask about the same addresses, and each answer looks at all ports.
  private final Map<PacketSet, Set<Party>> bySources = new HashMap<>();
  private final Map<PacketSet, Set<Party>> byDestinations = new HashMap<>();

  /** The parties whose packets may fare differently in their own switch. */
  final Set<Party> senders = new LinkedHashSet<>();

  /** The parties to which the way may be different, the most likely ones first. */
  final Set<Party> targets = new LinkedHashSet<>();

  /** The parties whose ports exist only before the change, or only after it. */
  private final Set<Party> passing = new HashSet<>();

  /** Whether the links between routers have changed, or a switch between two of them. */
  boolean rerouted;

  ChangeScope(Profile before, Profile after, PacketSpace space) {
    this.before = before;
    this.after = after;
    this.space = space;
    findParties();
    var destinations = new ArrayList<PacketSet>();
    var near = new HashSet<UUID>();
    compareRules();
    for (var uuid : Sets.union(before.switches().keySet(), after.switches().keySet())) {
      compareSwitch(uuid, destinations);
    }
    for (var uuid : Sets.union(before.routers().keySet(), after.routers().keySet())) {
      var both =
          Stream.of(before, after)
              .flatMap(in -> Stream.ofNullable(in.routers().get(uuid)))
              .toList();
      if (both.size() == 1 || !both.get(0).equals(both.get(1))) {
        destinations.add(difference(both));
        both.forEach(router -> near.addAll(router.switches()));
        rerouted |= both.size() == 1 || !both.get(0).wiring().equals(both.get(1).wiring());
      }
    }
    var far = receivers(space.union(destinations));
    far.stream()
        .filter(
            party ->
                byParty.get(party).stream()
                    .anyMatch(one -> near.contains(one.of().logicalSwitch())))
        .forEach(targets::add);
    targets.addAll(far);
  }

  Set<Party> parties() {
    return byParty.keySet();
  }

  /** The party of each port in a switch. */
  Stream<Party> partiesIn(UUID logicalSwitch) {
    return bySwitch.get(logicalSwitch).stream().map(Member::party);
  }

  /** The parties with VMs in some switches. */
  Set<Party> parties(Set<UUID> switches) {
    return switches.stream()
        .flatMap(in -> bySwitch.get(in).stream())
        .filter(one -> !one.of().type().isOutside())
        .map(Member::party)
        .collect(Collectors.toSet());
  }

  /** Whether the ports of a party exist before and after the change. */
  boolean stays(Party party) {
    return !passing.contains(party);
  }

  private static Party usual(PortClass of) {
    if (of.type().isOutside()) {
      return new Party.Outside();
    }
    return of.identity().groups().isEmpty()
        ? new Party.InSwitch(of.logicalSwitch(), true)
        : new Party.Alike(of.identity().groups());
  }

  private void findParties() {
    var was = new HashMap<UUID, Member>();
    var is = new HashMap<UUID, Member>();
    for (var uuid : Sets.union(before.switches().keySet(), after.switches().keySet())) {
      if (!members(before, uuid).equals(members(after, uuid))) {
        forEach(members(before, uuid), one -> was.put(one.port().uuid(), one));
        forEach(members(after, uuid), one -> is.put(one.port().uuid(), one));
      }
    }
    var moved = MultimapBuilder.hashKeys().hashSetValues().<List<Optional<Party>>, UUID>build();
    var left = HashMultimap.<Party, UUID>create();
    for (var port : Sets.union(was.keySet(), is.keySet())) {
      var both = Stream.of(was, is).map(members -> Optional.ofNullable(members.get(port))).toList();
      if (!both.get(0).equals(both.get(1))) {
        moved.put(both.stream().map(one -> one.map(Member::party)).toList(), port);
        both.forEach(one -> one.ifPresent(member -> left.put(member.party(), port)));
      }
    }
    var rest =
        Maps.toMap(left.keySet(), party -> new Party.Without(party, Set.copyOf(left.get(party))));
    for (var uuid : new TreeSet<>(after.switches().keySet())) {
      forEach(
          members(after, uuid),
          one -> {
            if (!left.containsEntry(one.party(), one.port().uuid())) {
              add(one, rest.containsKey(one.party()) ? rest.get(one.party()) : one.party());
            }
          });
    }
    for (var move : moved.asMap().entrySet()) {
      var ports = move.getValue();
      var party = new Party.Listed(Set.copyOf(ports));
      if (move.getKey().contains(Optional.<Party>empty())) {
        passing.add(party);
      }
      ports.forEach(
          port ->
              Stream.of(was, is)
                  .flatMap(members -> Stream.ofNullable(members.get(port)))
                  .forEach(one -> add(one, party)));
      senders.add(party);
      targets.add(party);
    }
  }

  private static Map<PortClass, List<PortEnd>> members(Profile profile, UUID logicalSwitch) {
    return Optional.ofNullable(profile.switches().get(logicalSwitch))
        .map(OfSwitch::members)
        .orElse(Map.of());
  }

  private static void forEach(Map<PortClass, List<PortEnd>> members, Consumer<Member> action) {
    members.forEach(
        (of, ports) -> {
          var party = usual(of);
          ports.forEach(port -> action.accept(new Member(of, port, party)));
        });
  }

  private void add(Member member, Party party) {
    var now = new Member(member.of(), member.port(), party);
    byParty.put(party, now);
    bySwitch.put(member.of().logicalSwitch(), now);
  }

  private boolean differ(Owned owned, Function<OfRules, Object> part) {
    var was = before.rules().getOrDefault(owned, NO_RULES);
    var is = after.rules().getOrDefault(owned, NO_RULES);
    return !part.apply(was).equals(part.apply(is));
  }

  private void compareRules() {
    var sending = new HashSet<UUID>();
    var receiving = new HashSet<UUID>();
    for (var owned : Sets.union(before.rules().keySet(), after.rules().keySet())) {
      if (owned.confined() && differ(owned, OfRules::sending)) {
        sending.add(owned.owner());
      }
      if (owned.confined() && differ(owned, OfRules::receiving)) {
        receiving.add(owned.owner());
      }
    }
    for (var one : byParty.values()) {
      for (var group : one.of().identity().groups()) {
        // ARP passes the ACLs of both directions.
        if (sending.contains(group) || receiving.contains(group)) {
          senders.add(one.party());
        }
        if (receiving.contains(group)
            || (sending.contains(group) && (one.port().silent() || one.of().type().isOutside()))) {
          targets.add(one.party());
        }
      }
    }
  }

  private void compareSwitch(UUID uuid, List<PacketSet> destinations) {
    var both =
        Stream.of(before, after).flatMap(in -> Stream.ofNullable(in.switches().get(uuid))).toList();
    var was = both.get(0);
    var is = both.get(both.size() - 1);
    boolean services = !was.services().equals(is.services());
    if (both.size() == 1
        || !was.replies().equals(is.replies())
        || !was.setting().equals(is.setting())
        || !was.shared().equals(is.shared())
        || is.shared().stream().anyMatch(owned -> differ(owned, rules -> rules))
        || (services && (was.leadsOn() || is.leadsOn()))) {
      bySwitch.get(uuid).forEach(one -> targets.add(one.party()));
      if (was.leadsOn() || is.leadsOn()) {
        destinations.add(space.all());
        rerouted = true;
      }
    } else if (!services) {
      return;
    }
    bySwitch.get(uuid).forEach(one -> senders.add(one.party()));
  }

  private PacketSet difference(List<OfRouter> both) {
    if (both.size() == 1 || !both.get(0).wiring().equals(both.get(1).wiring())) {
      return space.union(both.stream().flatMap(router -> router.sets().values().stream()).toList());
    }
    return difference(both.get(0).sets(), both.get(1).sets(), space);
  }

  /** The packets that are in a set of one map, but not in that of the other. */
  static PacketSet difference(Map<?, PacketSet> was, Map<?, PacketSet> is, PacketSpace space) {
    var parts = new ArrayList<PacketSet>();
    for (var key : Sets.union(was.keySet(), is.keySet())) {
      var one = Optional.<PacketSet>ofNullable(was.get(key)).orElse(space.none());
      var other = Optional.<PacketSet>ofNullable(is.get(key)).orElse(space.none());
      if (!one.equals(other)) {
        parts.add(one.xor(other));
      }
    }
    return space.union(parts);
  }

  /** The parties at which some packets may end, also after translations. */
  Set<Party> receivers(PacketSet packets) {
    return packets.isEmpty()
        ? Set.of()
        : byDestinations.computeIfAbsent(
            packets.only(HeaderField.DESTINATION), this::findReceivers);
  }

  /** The tables that translate destinations, before or after the change. */
  Set<Rewrites> translations() {
    var tables = Sets.<Rewrites>newIdentityHashSet();
    for (var profile : List.of(before, after)) {
      profile.switches().values().forEach(in -> tables.add(in.services()));
      profile.routers().values().forEach(router -> tables.addAll(router.destinations()));
    }
    return tables;
  }

  private Set<Party> findReceivers(PacketSet addresses) {
    var tables = translations();
    var destinations = addresses;
    for (int left = -1; left != tables.size(); ) {
      left = tables.size();
      var reached = destinations;
      var hit = tables.stream().filter(table -> table.selected().overlaps(reached)).toList();
      hit.forEach(tables::remove);
      destinations = destinations.or(space.union(hit.stream().map(Rewrites::targets).toList()));
    }
    return having(byParty.values(), HeaderField.DESTINATION, destinations);
  }

  /** The parties in a switch that may send some packets. */
  Set<Party> senders(UUID logicalSwitch, PacketSet packets) {
    return packets.isEmpty()
        ? Set.of()
        : having(bySwitch.get(logicalSwitch), HeaderField.SOURCE, packets.only(HeaderField.SOURCE));
  }

  /** The parties that may send some packets. */
  Set<Party> senders(PacketSet packets) {
    return packets.isEmpty()
        ? Set.of()
        : bySources.computeIfAbsent(
            packets.only(HeaderField.SOURCE),
            sources -> having(byParty.values(), HeaderField.SOURCE, sources));
  }

  /** At least the packets with an address of a party. */
  PacketSet addresses(Party party, HeaderField field) {
    if (isOutside(party)) {
      return field == HeaderField.SOURCE ? after.outsideSources() : after.outsideDestinations();
    }
    var ports = byParty.get(party).stream().map(Member::port).toList();
    return ports.stream().anyMatch(ChangeScope::mayHaveOthers)
        ? space.all()
        : space.subnets(field, ports.stream().flatMap(port -> port.addresses().stream()).toList());
  }

  private static boolean mayHaveOthers(PortEnd port) {
    return port.ips().isEmpty() || port.open() || !port.shared().isEmpty();
  }

  private static Set<Party> having(
      Collection<Member> members, HeaderField field, PacketSet addresses) {
    var parties = new LinkedHashSet<Party>();
    for (var one : members) {
      var port = one.port();
      if (!parties.contains(one.party())
          && (mayHaveOthers(port) || port.isAmong(addresses, field))) {
        parties.add(one.party());
      }
    }
    return parties;
  }

  /** The packets between two parties that are compared. Addresses that move inside do not count. */
  PacketSet compared(Party from, Party to) {
    var packets =
        isOutside(from) ? before.outsideSources().and(after.outsideSources()) : space.all();
    return isOutside(to)
        ? packets.and(before.outsideDestinations()).and(after.outsideDestinations())
        : packets;
  }

  private boolean isOutside(Party party) {
    return byParty.get(party).get(0).of().type().isOutside();
  }
}
