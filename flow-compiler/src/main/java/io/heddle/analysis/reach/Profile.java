package io.heddle.analysis.reach;

import com.google.common.collect.Maps;
import io.heddle.analysis.reach.network.AclRules;
import io.heddle.analysis.reach.network.AclRules.Owned;
import io.heddle.analysis.reach.network.AclRules.Rule;
import io.heddle.analysis.reach.network.Direction;
import io.heddle.analysis.reach.network.HostRoutes;
import io.heddle.analysis.reach.network.NatRewrites;
import io.heddle.analysis.reach.network.Neighbours;
import io.heddle.analysis.reach.network.Packets;
import io.heddle.analysis.reach.network.Part;
import io.heddle.analysis.reach.network.PartAddresses;
import io.heddle.analysis.reach.network.Party;
import io.heddle.analysis.reach.network.PhysicalSegment.KnownOutside;
import io.heddle.analysis.reach.network.PortClass;
import io.heddle.analysis.reach.network.PortEnd;
import io.heddle.analysis.reach.network.Rewrites;
import io.heddle.analysis.reach.network.Rewrites.Origin;
import io.heddle.analysis.reach.network.RouterAddresses;
import io.heddle.analysis.reach.network.RouterExits;
import io.heddle.analysis.reach.network.RouterModel;
import io.heddle.analysis.reach.network.SenderWalk;
import io.heddle.analysis.reach.network.SwitchModel;
import io.heddle.analysis.reach.network.SwitchRules;
import io.heddle.analysis.reach.network.Walk.Mode;
import io.heddle.analysis.reach.sets.Estimate;
import io.heddle.analysis.reach.sets.HeaderField;
import io.heddle.analysis.reach.sets.PacketSet;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.feature.nat.Nats;
import io.heddle.framework.expression.Member;
import io.heddle.framework.expression.Value;
import io.heddle.framework.rule.AddressSets;
import io.heddle.framework.rule.RuleSet;
import io.heddle.framework.topology.Addressing;
import io.heddle.framework.topology.Routing;
import io.heddle.model.net.Address;
import io.heddle.model.net.Prefix;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.PortGroup;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;

/**
 * Everything in a snapshot that access depends on, in parts that are cheap to compare. Parts that a
 * change leaves alone are the same objects before and after it.
 */
record Profile(
    Map<UUID, OfSwitch> switches,
    Map<UUID, OfRouter> routers,
    Map<Owned, OfRules> rules,
    PacketSet outsideSources,
    PacketSet outsideDestinations) {
  /**
   * @param setting what concerns all its ports
   * @param senders its classes as later ACLs see them
   * @param leadsOn whether packets cross it from one router to another
   * @param replies what else only replies depend on
   */
  record OfSwitch(
      Map<PortClass, List<PortEnd>> members,
      List<Object> setting,
      List<Owned> shared,
      Set<PortClass> senders,
      Rewrites services,
      boolean leadsOn,
      List<Object> replies) {}

  /**
   * @param sets the packets of each of its decisions
   * @param wiring how it is connected with other routers
   * @param replies the connections of each of its decisions about replies
   * @param strays the connections whose replies it may translate as if they were first packets
   * @param inside the router itself, its peers, and its switches other than provider networks
   */
  record OfRouter(
      Map<Object, PacketSet> sets,
      List<Object> wiring,
      List<Rewrites> destinations,
      List<Rewrites> sources,
      Set<UUID> switches,
      Map<Object, PacketSet> replies,
      Map<Object, PacketSet> strays,
      Set<UUID> inside) {}

  /** The rules of one owner, each with the members of the sets that it names. */
  record OfRules(List<Object> sending, List<Object> receiving) {}

  record Of() implements Query<Profile> {
    @Override
    public Profile answer(Reads network) {
      var switches = new HashMap<UUID, OfSwitch>();
      var routers = new HashMap<UUID, OfRouter>();
      var owners = new ArrayList<Owned>();
      for (var uuid : network.all(LogicalSwitch.class)) {
        switches.put(uuid, network.ask(new SwitchProfile(uuid)));
        owners.add(new Owned(uuid, false));
      }
      network
          .all(LogicalRouter.class)
          .forEach(uuid -> routers.put(uuid, network.ask(new RouterProfile(uuid))));
      network
          .all(PortGroup.class)
          .forEach(uuid -> owners.addAll(List.of(new Owned(uuid, false), new Owned(uuid, true))));
      return new Profile(
          switches,
          routers,
          Maps.toMap(owners, owned -> network.ask(new RulesProfile(owned))),
          network.ask(new PartAddresses.Outside(HeaderField.SOURCE)),
          network.ask(new PartAddresses.Outside(HeaderField.DESTINATION)));
    }
  }

  /** The queries that take most of the work of {@link Of}. */
  static List<Query<?>> parts(Snapshot snapshot) {
    var parts = new ArrayList<Query<?>>();
    var rows = snapshot.valid();
    rows.rows(LogicalSwitch.class).keySet().forEach(uuid -> parts.add(new SwitchProfile(uuid)));
    rows.rows(LogicalRouter.class).keySet().forEach(uuid -> parts.add(new RouterProfile(uuid)));
    return parts;
  }

  private record SwitchProfile(UUID uuid) implements Query<OfSwitch> {
    @Override
    public OfSwitch answer(Reads network) {
      var members = new HashMap<PortClass, List<PortEnd>>();
      var senders = new HashSet<PortClass>();
      for (var ports : network.related(PortClass.ENDS, uuid)) {
        members.put(ports, Part.all(ports).ports(network));
        senders.add(SenderWalk.seen(ports, Mode.USUAL_WAY, network));
      }
      var model = network.ask(new SwitchModel.Of(uuid));
      var rules = network.ask(new SwitchRules.Of(uuid));
      var shared = new ArrayList<>(rules.shared());
      network.related(PortClass.SPECIAL, uuid).stream()
          .sorted(PortClass.ORDER)
          .forEach(
              ports ->
                  ports.identity().groups().forEach(group -> shared.add(new Owned(group, true))));
      var unclear = network.ask(new Neighbours.Of(uuid, HeaderField.DESTINATION)).unclear();
      return new OfSwitch(
          members,
          List.of(
              model,
              rules.drops(),
              unclear,
              network.ask(new HostRoutes.Of(uuid, Direction.REQUEST, false)).ways()),
          shared,
          senders,
          network.ask(model.services()),
          network.ask(new SwitchModel.LeadsOn(uuid)),
          List.of(rules.stateful(), rules.stateless()));
    }
  }

  private record RouterProfile(UUID uuid) implements Query<OfRouter> {
    @Override
    public OfRouter answer(Reads network) {
      var model = network.ask(new RouterModel.Of(uuid));
      var wires = network.ask(new RouterModel.WiringOf(uuid));
      var sets = new HashMap<Object, PacketSet>();
      var wiring = new ArrayList<Object>(List.of(model.idle(), model.central()));
      var tables = new LinkedHashSet<RouterExits.Of>();
      var replies = new HashMap<Object, PacketSet>();
      var inside = new HashSet<>(new Party.BehindRouter(uuid).switches(network));
      inside.add(uuid);
      for (var port : network.ask(new RouterModel.PortsOf(uuid))) {
        for (var direction : List.of(Direction.REQUEST, Direction.REPLY)) {
          tables.add(RouterExits.Of.at(port, direction, network));
        }
        network.ask(new Routing.PeerOf(port.uuid())).ifPresent(peer -> inside.add(peer.router()));
        if (wires.onward().contains(port.uuid())) {
          exit(port.uuid(), network).ifPresent(link -> putKnown(link, replies, network));
          wiring.add(
              List.of(
                  port,
                  network.ask(new Routing.PeerOf(port.uuid())),
                  network.ask(new RouterModel.LinkOf(port.uuid()))));
        }
      }
      for (var table : tables) {
        var exits = network.ask(table);
        var decisions = table.direction() == Direction.REPLY ? replies : sets;
        decisions.put(table, exits.unknown());
        exits
            .byPort()
            .forEach(
                (port, hops) ->
                    hops.forEach(
                        (via, packets) ->
                            put(
                                List.of(table, port, via, owner(port, via, network)),
                                packets,
                                decisions)));
      }
      replies.putAll(network.ask(new StatelessRules(uuid)));
      var sources = new ArrayList<Rewrites>();
      var destinations = new ArrayList<Rewrites>();
      var forwarded =
          network.ask(new RouterAddresses.Forwarded(uuid, Optional.empty(), Direction.REQUEST));
      put("stopped", forwarded.not().minus(Estimate.exactly(Packets.of(network).martian)), sets);
      var own = network.ask(new RouterAddresses.AsSet(uuid, HeaderField.DESTINATION, false));
      sets.put("addresses", own);
      var strays = new HashMap<Object, PacketSet>();
      for (var gate : new TreeSet<>(model.gates())) {
        var entering =
            network.ask(
                new NatRewrites.Destinations(
                    uuid, Optional.of(gate).filter(any -> !model.central())));
        destinations.add(entering);
        entering.may().forEach((rewrite, packets) -> sets.put(List.of(gate, rewrite), packets));
        // Packets for the router's own addresses may get to a gate without a route.
        var passing = routed(tables, Direction.REQUEST, gate, network).or(own);
        for (var origin : Origin.values()) {
          var leaving = network.ask(new NatRewrites.Sources(uuid, gate, origin)).within(passing);
          sources.add(leaving);
          leaving.may().forEach((rewrite, some) -> sets.put(List.of(gate, origin, rewrite), some));
          replies.put(List.of(gate, origin), passing.minus(leaving.untouched()));
        }
        putStrays(gate, routed(tables, Direction.REPLY, gate, network), strays, network);
      }
      var switches = Set.copyOf(wires.bySwitch().keySet());
      return new OfRouter(sets, wiring, destinations, sources, switches, replies, strays, inside);
    }

    /** The packets that may leave by a port, or whose replies may. */
    private static PacketSet routed(
        Set<RouterExits.Of> tables, Direction direction, UUID port, Reads network) {
      var parts = new ArrayList<PacketSet>();
      for (var table : tables) {
        if (table.direction() == direction) {
          var exits = network.ask(table);
          parts.add(exits.unknown());
          exits
              .byPort()
              .getOrDefault(port, Map.of())
              .values()
              .forEach(to -> parts.add(to.possible()));
        }
      }
      return Packets.space(network).union(parts);
    }

    /** A gate translates the source of a reply whose request has come in by another port. */
    private void putStrays(
        UUID gate, PacketSet leaving, Map<Object, PacketSet> sets, Reads network) {
      var servers =
          network.ask(new NatRewrites.RulesOf(uuid)).stream()
              .map(NatRewrites.Placed::rule)
              .filter(Nats.Rule::ofSources)
              .map(rule -> new Prefix(rule.logical(), rule.length()))
              .toList();
      sets.put(gate, leaving.and(Packets.space(network).subnets(HeaderField.DESTINATION, servers)));
    }

    private static void putKnown(
        SwitchModel.Link link, Map<Object, PacketSet> sets, Reads network) {
      for (var field : List.of(HeaderField.SOURCE, HeaderField.DESTINATION)) {
        sets.put(List.of(link.port(), field), network.ask(new KnownOutside(link, field)));
      }
    }

    /** The link of a port that leads into a physical network. */
    private static Optional<SwitchModel.Link> exit(UUID port, Reads network) {
      return network
          .ask(new RouterModel.LinkOf(port))
          .filter(link -> !new Party.Outside().parts(link.logicalSwitch(), network).isEmpty())
          .flatMap(
              link ->
                  SwitchModel.of(link, network).links().stream()
                      .filter(one -> one.port().equals(link))
                      .findFirst());
    }

    private static void put(Object key, Estimate packets, Map<Object, PacketSet> sets) {
      sets.put(List.of(key, true), packets.sure());
      sets.put(List.of(key, false), packets.possible());
    }

    /** The port that has the address of a next hop. */
    private static Optional<UUID> owner(UUID port, Optional<Address> via, Reads network) {
      return via.flatMap(
              ip ->
                  Routing.switchBehind(port, network)
                      .map(in -> new Addressing.SwitchAddress(in, ip)))
          .flatMap(address -> network.first(Addressing.PORTS_WITH_IP, address))
          .map(Addressing.Claim::port);
    }
  }

  private record RulesProfile(Owned owned) implements Query<OfRules> {
    @Override
    public OfRules answer(Reads network) {
      var profile = new OfRules(new ArrayList<>(), new ArrayList<>());
      for (Rule rule : network.ask(new AclRules.RulesOf(owned))) {
        var list = rule.set() == RuleSet.LEAVING ? profile.receiving() : profile.sending();
        list.add(rule);
        for (var value :
            rule.expression().stream()
                .flatMap(e -> e.comparisons())
                .flatMap(c -> c.values().stream())
                .toList()) {
          if (value instanceof Value.AddressSet set) {
            list.add(network.ask(new SetProfile(set.name())));
          } else if (value instanceof Value.PortGroup group) {
            list.add(Set.copyOf(network.index(PortGroup.class, "name", group.name())));
          }
        }
      }
      return profile;
    }
  }

  private record Members(Optional<List<Member>> members, boolean incomplete) {}

  private record SetProfile(String name) implements Query<Members> {
    @Override
    public Members answer(Reads network) {
      if (AddressSets.followsDns(name, network)) {
        return new Members(Optional.empty(), true);
      }
      return new Members(AddressSets.members(name, network), AddressSets.incomplete(name, network));
    }
  }
}
