package io.heddle.feature.l3;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.feature.l3.Routes.Hop;
import io.heddle.feature.l3.Routes.HopOf;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Register;
import io.heddle.framework.flow.RoutingTables.RouteBands;
import io.heddle.framework.flow.Table;
import io.heddle.framework.pipeline.DropSamples;
import io.heddle.framework.plan.Coverage;
import io.heddle.framework.plan.Decision;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature;
import io.heddle.framework.plan.Feature.Rule;
import io.heddle.framework.topology.ConnectedDatapaths.RouterDomain;
import io.heddle.framework.topology.Routing.RouterOf;
import io.heddle.framework.topology.Routing.TableNumber;
import io.heddle.v1.StaticRoute;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * Emits the flows of static routes. A packet goes to the next hop of the route that matches it
 * best. Several routes for the same packets share them, and each connection keeps to one; if one of
 * them discards packets, all are dropped. A route whose next hop is watched exists only while this
 * next hop is up. A route that discards packets and has an invalid prefix discards all packets of
 * its route table.
 */
public final class StaticRoutes implements Feature {
  @Override
  public List<Relation<?, ?>> exports() {
    return Routes.RELATIONS;
  }

  @Override
  public List<Relation<?, ?>> relations() {
    return List.of(Routes.MIXED);
  }

  @Override
  public Coverage coverage() {
    return Coverage.MODELLED;
  }

  @Override
  public List<Rule<?>> rules() {
    return List.of(
        Rule.forEach(Domain.keys(Routes.ROUTES), StaticRoutes::emit),
        Rule.forEach(
            Domain.rows(StaticRoute.class, row -> row.getFurtherRoutersCount() > 0),
            StaticRoutes::reportShared));
  }

  private static void reportShared(UUID uuid, Reads network, Emission.Sink out) {
    SharedRows.fault(network.get(StaticRoute.class, uuid).orElseThrow())
        .ifPresent(fault -> out.problem("StaticRoute", Routes.label(uuid, network), fault));
  }

  private static void emit(Routes.Key key, Reads network, Emission.Sink out) {
    var router = network.ask(new RouterOf(key.table().router()));
    if (!router.enabled()) {
      return;
    }
    var table = network.ask(new TableNumber(key.table()));
    var hops = hops(key, network, out);
    if (table.isEmpty()) {
      reportUnused(key, network, out);
      return;
    }
    if (hops.isEmpty()) {
      return;
    }
    var here = Match.of(Field.DATAPATH, router.datapath()).and(Register.ROUTE_TABLE, table.get());
    var layer = network.ask(new RouterDomain(key.table().router()));
    if (key.isUnknown()) {
      out.flow(layer, Flow.of(Table.ROUTER_IN_ROUTING, RouteBands.aboveAllRoutes(), here));
      var fault = "drops all packets of its route table: ip_prefix is not an IP network; set one";
      network
          .related(Routes.ROUTES, key)
          .forEach(uuid -> out.problem("StaticRoute", Routes.label(uuid, network), fault));
      return;
    }
    var family = Family.of(key.network());
    var field = key.bySource() ? family.source() : family.destination();
    var match = here.andIp(field, key.network(), key.length());
    var priority =
        key.bySource() ? RouteBands.bySource(key.length()) : RouteBands.byDestination(key.length());
    var outs =
        hops.stream()
            .filter(Hop.Out.class::isInstance)
            .map(Hop.Out.class::cast)
            .sorted(Comparator.comparingInt(Hop.Out::key))
            .toList();
    if (outs.isEmpty()) {
      var samples = DropSamples.of(router.datapath(), network).in(Table.ROUTER_IN_ROUTING);
      var flow = Flow.of(Table.ROUTER_IN_ROUTING, priority, match, samples);
      network.related(Routes.ROUTES, key).stream()
          .filter(uuid -> network.ask(new HopOf(uuid)) instanceof Hop.Discard)
          .min(Comparator.naturalOrder())
          .ifPresentOrElse(
              uuid -> out.flow(layer, flow, Decision.of(uuid)), () -> out.flow(layer, flow));
    } else {
      var group =
          new NextHops.Group(router.datapath(), outs.get(0).key(), Set.of(family), outs, network);
      boolean symmetric = !SymmetricReplies.ports(key, network).isEmpty();
      var next = symmetric ? NextHops.OF_SYMMETRIC_ROUTES : NextHops.OF_ROUTES;
      var hash =
          outs.size() > 1 ? RouteHash.of(family, used(key, network)) : Optional.<RouteHash>empty();
      if (hash.isPresent()) {
        var choose =
            Flow.of(
                Table.ROUTER_IN_ROUTING,
                priority,
                match,
                Action.load(Field.ECMP_GROUP, group.group()),
                Action.decTtl());
        out.flow(layer, choose.then(Table.ROUTER_IN_HASH));
        hash.get().emit(group, layer, out);
      }
      next.emit(group, priority, hash.isPresent() ? List.of() : List.of(match), layer, out);
    }
  }

  /** The routes that share the packets of a key. */
  private static List<StaticRoute> used(Routes.Key key, Reads network) {
    return Routes.preferred(network.related(Routes.ROUTES, key), network).stream()
        .filter(uuid -> network.ask(new HopOf(uuid)) instanceof Hop.Out)
        .map(uuid -> network.get(StaticRoute.class, uuid).orElseThrow())
        .toList();
  }

  private static void reportUnused(Routes.Key key, Reads network, Emission.Sink out) {
    for (var uuid : network.related(Routes.ROUTES, key)) {
      var fault =
          "no working port of the router has options:route_table "
              + key.table().name()
              + "; set it on a port";
      out.problem("StaticRoute", Routes.label(uuid, network), fault);
    }
  }

  private static List<Hop> hops(Routes.Key key, Reads network, Emission.Sink out) {
    var hops = new ArrayList<Hop>();
    var routes = Routes.preferred(network.related(Routes.ROUTES, key), network);
    boolean discards =
        routes.stream().anyMatch(uuid -> network.ask(new HopOf(uuid)) instanceof Hop.Discard);
    for (var uuid : routes) {
      var hop = network.ask(new HopOf(uuid));
      if (hop instanceof Hop.Nowhere nowhere) {
        out.problem("StaticRoute", Routes.label(uuid, network), nowhere.why());
      } else if (discards && hop instanceof Hop.Out) {
        out.problem(
            "StaticRoute",
            Routes.label(uuid, network),
            "another route with this prefix discards all packets; delete one of them");
      } else if (!(hop instanceof Hop.Down)) {
        hops.add(hop);
      }
      if (hop instanceof Hop.Out to && to.disabled()) {
        out.problem(
            "StaticRoute",
            Routes.label(uuid, network),
            "drops its packets: port " + to.port().name() + " is disabled; enable it");
      }
    }
    return hops;
  }
}
