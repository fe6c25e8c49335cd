package io.heddle.analysis.reach.network;

import io.heddle.analysis.reach.network.Rewrites.Origin;
import io.heddle.analysis.reach.network.RouterWalk.Path;
import io.heddle.analysis.reach.network.SenderWalk.Departures;
import io.heddle.analysis.reach.network.SwitchModel.Link;
import io.heddle.analysis.reach.network.Walk.Mode;
import io.heddle.analysis.reach.sets.Estimate;
import io.heddle.analysis.reach.sets.HeaderField;
import io.heddle.analysis.reach.sets.PacketSet;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.framework.topology.Routing.RouterPortOf;
import io.heddle.model.net.Address;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * Finds the tenants that look alike to one target, so that one walk serves them all.
 *
 * <p>The router of a tenant has one port that leads onward, into a provider network without ACLs.
 * What leaves by that port does not depend on the target, and what becomes of it afterwards depends
 * on the tenant only by its source address. A <em>look</em> is a value that has both. First packets
 * with equal looks fare alike, apart from their own source addresses. Replies may not.
 */
public final class Lookalikes {
  private static final Mode MODE = Mode.USUAL_WAY;

  /**
   * A tenant's router.
   *
   * @param provider the switch behind its gateway port
   * @param switches its other switches
   * @param hops the next hops in the provider network; an empty one is a packet's destination
   * @param special the destinations that the tenant has, translates or translates to
   * @param sources the translations at the gateway port
   */
  private record Tenant(
      UUID gate,
      UUID provider,
      Set<UUID> switches,
      List<Optional<Address>> hops,
      PacketSet special,
      Rewrites sources) {}

  /**
   * Some packets as they enter a tenant.
   *
   * @param byHop those that its router sends to each next hop
   * @param translated the packets that SNAT may translate there
   * @param kept the packets that may keep their source
   * @param own the source addresses, if the other sets are without them
   */
  private record Outflow(
      Tenant tenant,
      Map<Optional<Address>, Estimate> byHop,
      PacketSet translated,
      PacketSet kept,
      Optional<PacketSet> own) {}

  /**
   * The packets for a next hop that get from a provider network to the target.
   *
   * @param destinations all packets with a destination of these
   */
  private record Onward(Estimate arriving, PacketSet destinations) {}

  private record Hop(UUID provider, Optional<Address> via) {}

  private final Party target;
  private final Set<UUID> targetSwitches;
  private final Reads network;
  private final Map<Hop, Onward> onward = new HashMap<>();

  public Lookalikes(Party target, Reads network) {
    this.target = target;
    this.targetSwitches = target.switches(network);
    this.network = network;
  }

  /** The look of some VMs; empty if they need a walk of their own. */
  public Optional<Object> look(Party senders) {
    var looks = new HashSet<Optional<Object>>();
    for (var outflow : network.ask(new OutflowsOf(senders))) {
      looks.add(outflow.flatMap(some -> look(some, UnaryOperator.identity())));
    }
    return looks.size() == 1 ? looks.iterator().next() : Optional.empty();
  }

  /** The source addresses of VMs that have a look. */
  public static PacketSet sources(Party senders, Reads network) {
    return Packets.space(network)
        .union(
            network.ask(new OutflowsOf(senders)).stream()
                .map(outflow -> outflow.flatMap(Outflow::own).orElseThrow())
                .toList());
  }

  /** Whether some packets that a link gets all end in a tenant without ports of the target. */
  static boolean keeps(Link link, PacketSet packets, Party target, Reads network) {
    return returnedAt(link, network)
        .filter(back -> Collections.disjoint(target.switches(network), back.tenant().switches()))
        .filter(
            back ->
                back.byHop().values().stream().noneMatch(some -> some.possible().overlaps(packets)))
        .isPresent();
  }

  private static Optional<Outflow> returnedAt(Link link, Reads network) {
    return network
        .ask(new ReturnedBy(link.router().router()))
        .filter(back -> back.tenant().gate().equals(link.router().uuid()));
  }

  /**
   * The links of a switch by which a machine outside may reach a party. Of the tenants that would
   * pass its packets back into the switch alike, only the first is among them.
   */
  record LinksFrom(PortClass outside, Party target) implements Query<List<Link>> {
    @Override
    public List<Link> answer(Reads network) {
      var links = SwitchModel.of(outside, network).links();
      if (links.size() < 2) {
        return links;
      }
      var tenants = new Lookalikes(target, network);
      var sent =
          network.ask(new PartAddresses.Sent(Part.all(outside), MODE, false)).passing().possible();
      var windows = new HashMap<PacketSet, PacketSet>();
      var seen = new HashSet<>();
      var needed = new ArrayList<Link>();
      for (var link : links) {
        var look =
            returnedAt(link, network)
                .filter(any -> link.clear())
                .flatMap(some -> tenants.look(some, to -> windows.computeIfAbsent(to, sent::and)));
        if (look.isEmpty() || seen.add(look.get())) {
          needed.add(link);
        }
      }
      return needed;
    }
  }

  /**
   * @param window gives the packets that count, of those with some destinations
   */
  private Optional<Object> look(Outflow outflow, UnaryOperator<PacketSet> window) {
    var tenant = outflow.tenant();
    if (!Collections.disjoint(targetSwitches, tenant.switches())) {
      return Optional.empty();
    }
    var look = new ArrayList<Object>();
    for (var via : tenant.hops()) {
      var rest = onward.computeIfAbsent(new Hop(tenant.provider(), via), this::follow);
      if (rest.destinations().overlaps(tenant.special())) {
        return Optional.empty();
      }
      var leaving = outflow.byHop().get(via).and(window.apply(rest.destinations()));
      if (leaving.possible().isEmpty()) {
        continue;
      }
      var translated = outflow.translated().and(leaving.possible());
      var kept = outflow.kept().and(leaving.possible());
      var fates = new ArrayList<Optional<Estimate>>();
      if (!translated.isEmpty()) {
        fates.add(from(tenant.sources().targets(), rest.arriving()));
      }
      if (!kept.isEmpty()) {
        outflow.own().ifPresent(own -> fates.add(from(own, rest.arriving())));
      }
      if (fates.contains(Optional.<Estimate>empty())) {
        return Optional.empty();
      }
      look.add(List.of(tenant.provider(), via, leaving, translated, kept, fates));
    }
    return Optional.of(look);
  }

  private Onward follow(Hop hop) {
    var walk = Walk.ofAll(target, MODE, network);
    var anyRouter = network.ask(new SwitchModel.Of(hop.provider())).links().get(0).port();
    var arriving =
        new SwitchWalk(walk, anyRouter)
            .fromRouter(hop.via(), walk.space.all(), new Path(Set.of(), 1))
            .estimate();
    return new Onward(arriving, arriving.possible().only(HeaderField.DESTINATION));
  }

  /** The part of a set that has some sources, without these; empty if it tells them apart. */
  private static Optional<PacketSet> from(PacketSet sources, PacketSet packets) {
    var some = packets.and(sources);
    var each = some.withSome(HeaderField.SOURCE);
    return Optional.of(each).filter(any -> each.and(sources).equals(some));
  }

  private static Optional<Estimate> from(PacketSet sources, Estimate packets) {
    return from(sources, packets.sure())
        .flatMap(
            sure ->
                packets.possible().equals(packets.sure())
                    ? Optional.of(Estimate.exactly(sure))
                    : from(sources, packets.possible()).map(all -> new Estimate(sure, all)));
  }

  private record TenantOf(UUID router) implements Query<Optional<Tenant>> {
    @Override
    public Optional<Tenant> answer(Reads network) {
      var wiring = network.ask(new RouterModel.WiringOf(router));
      if (wiring.onward().size() != 1) {
        return Optional.empty();
      }
      var gate = wiring.onward().get(0);
      var provider = network.ask(new RouterModel.LinkOf(gate)).map(PortClass::logicalSwitch);
      if (provider.isEmpty() || !network.ask(new IsOpen(provider.get()))) {
        return Optional.empty();
      }
      var hops = new ArrayList<Optional<Address>>();
      for (var port : network.ask(new RouterModel.PortsOf(router))) {
        var exits = network.ask(RouterExits.Of.at(port, Direction.REQUEST, network));
        if (!exits.unknown().isEmpty()) {
          return Optional.empty();
        }
        hops.addAll(exits.byPort().getOrDefault(gate, Map.of()).keySet());
      }
      var switches = new HashSet<>(wiring.bySwitch().keySet());
      switches.remove(provider.get());
      var tables = new ArrayList<Rewrites>();
      var model = network.ask(new RouterModel.Of(router));
      var entrance = Optional.of(gate).filter(any -> !model.central());
      tables.add(network.ask(new NatRewrites.Destinations(router, entrance)));
      switches.forEach(
          in -> tables.add(network.ask(network.ask(new SwitchModel.Of(in)).services())));
      var special = network.ask(new RouterAddresses.AsSet(router, HeaderField.DESTINATION, false));
      for (var table : tables) {
        special = special.or(table.selected().only(HeaderField.DESTINATION)).or(table.targets());
      }
      var sources = network.ask(new NatRewrites.Sources(router, gate, Origin.NOTHING));
      return Optional.of(
          new Tenant(
              gate, provider.get(), switches, hops.stream().distinct().toList(), special, sources));
    }
  }

  /** Whether a switch joins several routers, and treats the packets of all of them alike. */
  private record IsOpen(UUID logicalSwitch) implements Query<Boolean> {
    @Override
    public Boolean answer(Reads network) {
      return network.ask(new SwitchModel.Of(logicalSwitch)).links().size() > 1
          && !network.ask(new SwitchRules.Of(logicalSwitch)).any();
    }
  }

  /** What a tenant's router sends back into the provider network. */
  private record ReturnedBy(UUID router) implements Query<Optional<Outflow>> {
    @Override
    public Optional<Outflow> answer(Reads network) {
      return network.ask(new TenantOf(router)).map(tenant -> returned(tenant, network));
    }

    private static Outflow returned(Tenant tenant, Reads network) {
      var gate = network.ask(new RouterPortOf(tenant.gate())).orElseThrow();
      var byHop =
          byHop(
              tenant,
              walk -> RouterWalk.enter(walk, gate, Optional.empty(), walk.space.all(), Path.NEW),
              network);
      var sources = tenant.sources();
      return new Outflow(tenant, byHop, sources.selected(), sources.untouched(), Optional.empty());
    }
  }

  /** An outflow for each departure; empty outside a tenant, or if rules tell its VMs apart. */
  private record OutflowsOf(Party senders) implements Query<List<Optional<Outflow>>> {
    @Override
    public List<Optional<Outflow>> answer(Reads network) {
      var all = new ArrayList<Optional<Outflow>>();
      for (var in : senders.switches(network)) {
        var model = network.ask(new SwitchModel.Of(in));
        var tenant =
            model.links().size() == 1 && !network.ask(new SwitchModel.LeadsOn(in))
                ? network.ask(new TenantOf(model.links().get(0).router().router()))
                : Optional.<Tenant>empty();
        for (var departure : network.ask(new Departures(senders, in, MODE, false))) {
          all.add(
              tenant
                  .filter(any -> departure.sample().type() == PortClass.Type.VM)
                  .flatMap(of -> outflow(of, departure, network)));
        }
      }
      return all;
    }

    private static Optional<Outflow> outflow(
        Tenant tenant, SenderWalk.Departure departure, Reads network) {
      var own = departure.packets().passing().possible().only(HeaderField.SOURCE);
      var byHop = byHop(tenant, walk -> SenderWalk.of(departure, walk), network);
      for (var hop : byHop.entrySet()) {
        var packets = from(own, hop.getValue().and(tenant.special().not()));
        if (packets.isEmpty()) {
          return Optional.empty();
        }
        hop.setValue(packets.get());
      }
      var kept = from(own, tenant.sources().untouched());
      return from(own, tenant.sources().selected())
          .flatMap(some -> kept.map(k -> new Outflow(tenant, byHop, some, k, Optional.of(own))));
    }
  }

  private static Map<Optional<Address>, Estimate> byHop(
      Tenant tenant, Function<Walk, Passage> start, Reads network) {
    var byHop = new LinkedHashMap<Optional<Address>, Estimate>();
    for (var via : tenant.hops()) {
      byHop.put(via, start.apply(Walk.ofAll(new Party.NextHop(via), MODE, network)).estimate());
    }
    return byHop;
  }
}
