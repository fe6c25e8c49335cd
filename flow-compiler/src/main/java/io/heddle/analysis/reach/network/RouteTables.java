package io.heddle.analysis.reach.network;

import inet.ipaddr.IPAddressString;
import io.heddle.analysis.reach.network.FirstMatch.Entry;
import io.heddle.analysis.reach.sets.Estimate;
import io.heddle.analysis.reach.sets.PacketSpace;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.feature.l3.Policies;
import io.heddle.feature.l3.Routes;
import io.heddle.feature.l3.SharedRows;
import io.heddle.framework.budget.Budget;
import io.heddle.framework.expression.Expression;
import io.heddle.framework.expression.Symbol;
import io.heddle.framework.expression.Value;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.rule.RouterNames;
import io.heddle.framework.rule.RulePackets;
import io.heddle.framework.rule.WrittenMatch;
import io.heddle.framework.topology.Routing;
import io.heddle.framework.topology.Routing.RouterPortOf;
import io.heddle.model.net.Address;
import io.heddle.model.net.Prefix;
import io.heddle.v1.BgpPeer;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPolicy;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.StaticRoute;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.BiConsumer;

/** The routes and policies of a router, as the entries of tables. */
final class RouteTables {
  /**
   * Priorities for each prefix length: by source, by destination, each discarding, and two
   * networks.
   */
  private static final int STEP = 6;

  private static final int TOP = STEP * (Family.IPV6.width() + 1);

  private RouteTables() {}

  /**
   * Where a router sends packets.
   *
   * @param port one that does not work drops them
   * @param via the next router; empty if they go straight to their destination
   */
  record Hop(UUID port, Optional<Address> via) {}

  /** What a policy does with packets that have a route. */
  record Ruling(Type type, Optional<Hop> hop) {
    static final Ruling KEEP = new Ruling(Type.KEEP, Optional.empty());
    static final Ruling DROP = new Ruling(Type.DROP, Optional.empty());
    static final Ruling UNKNOWN = new Ruling(Type.UNKNOWN, Optional.empty());

    enum Type {
      KEEP,
      DROP,
      REROUTE,
      UNKNOWN
    }
  }

  /** The routes of one route table. An empty outcome discards packets. */
  record RoutesOf(UUID router, String table, Direction direction)
      implements Query<List<Entry<Optional<Hop>>>> {
    @Override
    public List<Entry<Optional<Hop>>> answer(Reads network) {
      var space = Packets.space(network);
      var entries = new ArrayList<Entry<Optional<Hop>>>();
      for (var uuid :
          new TreeSet<>(
              network.index(LogicalRouterPort.class, "logical_router", router.toString()))) {
        var working = network.ask(new RouterPortOf(uuid));
        var row = Cause.row(LogicalRouterPort.class, uuid);
        var direct = Optional.of(new Hop(uuid, Optional.empty()));
        for (var port :
            working.or(() -> network.ask(new Routing.DisabledPortOf(uuid))).stream().toList()) {
          for (var prefix : port.networks()) {
            int priority = STEP * prefix.length() + (working.isPresent() ? 5 : 4);
            entries.add(new Entry<>(priority, to(Packets.subnet(prefix), space), direct, row));
          }
        }
        network
            .ask(new RouterModel.LinkOf(uuid))
            .map(
                link ->
                    network.ask(
                        new Neighbours.Routed(link.logicalSwitch(), direction.destination())))
            .ifPresent(added -> entries.add(new Entry<>(TOP, Estimate.atMost(added), direct, row)));
      }
      // These packets stay in their switch; see SwitchWalk.
      var nowhere = Optional.of(new Hop(router, Optional.empty()));
      var itself = Cause.row(LogicalRouter.class, router);
      entries.add(
          new Entry<>(
              STEP * Packets.LINK_LOCAL.length() + 5,
              to(Packets.LINK_LOCAL, space),
              nowhere,
              itself));
      for (var uuid : Routes.of(router, network)) {
        var row = network.get(StaticRoute.class, uuid).orElseThrow();
        if (row.getRouteTable().equals(table)) {
          entry(uuid, row, network).ifPresent(entries::add);
        }
      }
      if (table.isEmpty()) {
        for (var offer : LearnableRoutes.of(router, direction.destination(), network)) {
          entries.add(
              new Entry<>(
                  STEP * offer.length() + 1,
                  Estimate.atMost(offer.packets()),
                  Optional.of(offer.hop()),
                  Cause.row(BgpPeer.class, offer.peer())));
        }
      }
      return entries;
    }

    private Estimate to(Prefix subnet, PacketSpace space) {
      return Estimate.exactly(space.subnets(direction.destination(), List.of(subnet)));
    }

    private Optional<Entry<Optional<Hop>>> entry(UUID uuid, StaticRoute row, Reads network) {
      var space = Packets.space(network);
      var id = Cause.row(StaticRoute.class, uuid);
      var key = Routes.key(row);
      if (key.isUnknown()) {
        return Optional.of(
            new Entry<>(TOP + 1, Estimate.exactly(space.all()), Optional.empty(), id));
      }
      var field = key.bySource() ? direction.source() : direction.destination();
      var packets =
          Estimate.exactly(space.subnets(field, List.of(new Prefix(key.network(), key.length()))));
      int priority = STEP * key.length() + (key.bySource() ? 0 : 2);
      if (row.getNexthop().equals("discard")) {
        return Optional.of(new Entry<>(priority + 1, packets, Optional.empty(), id));
      }
      var via = Optional.of(row.getNexthop()).filter(text -> !text.isEmpty()).map(RouteTables::ip);
      var port =
          row.getOutputPort().isEmpty()
              ? via.flatMap(ip -> Routes.portTowards(router, ip, network))
              : network.ask(new Routing.RouterPortNamed(row.getOutputPort()));
      return hop(router, port, via, network)
          .map(
              hop ->
                  new Entry<>(
                      priority, row.hasBfd() ? packets.doubted() : packets, Optional.of(hop), id));
    }
  }

  private static Address ip(String text) {
    return Address.ip(new IPAddressString(text).getAddress().getBytes());
  }

  private static Optional<Hop> hop(
      UUID router, Optional<UUID> port, Optional<Address> via, Reads network) {
    return port.filter(
            uuid ->
                network
                    .get(LogicalRouterPort.class, uuid)
                    .filter(row -> row.getLogicalRouter().equals(router.toString()))
                    .isPresent())
        .map(uuid -> new Hop(uuid, via));
  }

  /**
   * The policies for packets between two ports.
   *
   * @param inport the name of a port; empty if no policy looks at it, like outport
   */
  record PoliciesOf(UUID router, String inport, String outport, Direction direction)
      implements Query<List<Entry<Ruling>>> {
    @Override
    public List<Entry<Ruling>> answer(Reads network) {
      var rows = new TreeMap<UUID, LogicalRouterPolicy>();
      for (var uuid :
          network.index(LogicalRouterPolicy.class, "logical_router", router.toString())) {
        rows.put(uuid, network.get(LogicalRouterPolicy.class, uuid).orElseThrow());
      }
      var entries = chain("", rows, network);
      SharedRows.policies(router, network).stream()
          .sorted()
          .forEach(uuid -> addShared(uuid, entries, network));
      return entries;
    }

    /** The match of a policy from another router is not covered: it may apply to any packet. */
    private void addShared(UUID uuid, List<Entry<Ruling>> entries, Reads network) {
      var row = network.get(LogicalRouterPolicy.class, uuid).orElseThrow();
      var all = Estimate.atMost(Packets.space(network).all());
      var id = Cause.row(LogicalRouterPolicy.class, uuid);
      entries.add(
          new Entry<>(
              row.getPriority(),
              all,
              row.getAction().equals("allow") ? Ruling.KEEP : Ruling.DROP,
              id));
    }

    private List<Entry<Ruling>> chain(
        String name, Map<UUID, LogicalRouterPolicy> rows, Reads network) {
      var entries = new ArrayList<Entry<Ruling>>();
      rows.forEach(
          (uuid, row) -> {
            if (row.getChain().equals(name)) {
              add(uuid, row, rows, entries, network);
            }
          });
      return entries;
    }

    private void add(
        UUID uuid,
        LogicalRouterPolicy row,
        Map<UUID, LogicalRouterPolicy> rows,
        List<Entry<Ruling>> entries,
        Reads network) {
      var space = Packets.space(network);
      var id = Cause.row(LogicalRouterPolicy.class, uuid);
      BiConsumer<Estimate, Ruling> add =
          (packets, ruling) -> entries.add(new Entry<>(row.getPriority(), packets, ruling, id));
      var written =
          Budget.match(uuid, row.getMatch(), Optional.empty(), network)
              .dropping(row.getAction().equals("drop"), network)
              .expression();
      var sets = new MatchSets(network, direction, compare -> Optional.of(isAmong(compare)));
      var packets = written.map(sets::of).orElseGet(() -> Estimate.atMost(space.all()));
      if (!Budget.admits(uuid, network) || !network.ask(new IsExact(router, row.getMatch()))) {
        packets = packets.doubted();
        if (row.getAction()
            .matches(Budget.admits(uuid, network) ? "drop|jump" : "drop|jump|reroute")) {
          add.accept(Estimate.atMost(space.all()), Ruling.DROP);
        }
      }
      switch (row.getAction()) {
        case "allow" -> add.accept(packets, Ruling.KEEP);
        case "drop" -> add.accept(packets, Ruling.DROP);
        case "jump" -> jump(row, packets, rows, add, network);
        default -> {
          for (var hop : hops(row, network)) {
            add.accept(
                row.getBfdSessionsCount() == 0 ? packets : packets.doubted(),
                new Ruling(Ruling.Type.REROUTE, Optional.of(hop)));
          }
        }
      }
    }

    /** Only jumps into chains that jump no further are covered. */
    private void jump(
        LogicalRouterPolicy row,
        Estimate packets,
        Map<UUID, LogicalRouterPolicy> rows,
        BiConsumer<Estimate, Ruling> add,
        Reads network) {
      if (SharedRows.isIncomplete(router, row.getJumpChain(), network)) {
        add.accept(packets, Ruling.DROP);
        return;
      }
      boolean nested =
          rows.values().stream()
              .anyMatch(other -> !other.getChain().isEmpty() && other.getAction().equals("jump"));
      if (nested || row.getJumpChain().isEmpty()) {
        add.accept(packets.doubted(), Ruling.UNKNOWN);
        return;
      }
      var entries = chain(row.getJumpChain(), rows, network);
      var table = FirstMatch.of(entries, Packets.space(network));
      var clear = entries.isEmpty() ? packets.doubted() : packets.doubting(table.ambiguous());
      table.may().forEach((ruling, some) -> add.accept(clear.and(some), ruling));
      add.accept(clear.and(table.unmatched()), Ruling.KEEP);
    }

    private boolean isAmong(Expression.Compare compare) {
      var port = ((Symbol.Port) compare.symbol()).field() == Field.INPORT ? inport : outport;
      return !port.isEmpty() && compare.values().contains(new Value.Text(port));
    }

    private List<Hop> hops(LogicalRouterPolicy row, Reads network) {
      var texts = row.getNexthopsCount() > 0 ? row.getNexthopsList() : List.of(row.getNexthop());
      var ips =
          texts.stream().filter(text -> !text.isEmpty()).map(RouteTables::ip).distinct().toList();
      if (ips.size() > Policies.NEXT_HOPS || ips.stream().map(Family::of).distinct().count() > 1) {
        return List.of();
      }
      return ips.stream()
          .flatMap(
              ip -> {
                var port =
                    row.hasOutputPort()
                        ? Optional.of(UUID.fromString(row.getOutputPort()))
                        : Routes.portTowards(router, ip, network);
                return hop(router, port, Optional.of(ip), network).stream();
              })
          .toList();
    }
  }

  /** Whether flows do exactly what the match of a policy says, on all hosts. */
  private record IsExact(UUID router, String match) implements Query<Boolean> {
    @Override
    public Boolean answer(Reads network) {
      var written = WrittenMatch.of(match, Optional.empty(), network);
      var names = new RouterNames(router, network, new HashSet<>(), "policies", Optional.empty());
      return written.expression().filter(some -> some.residents().isEmpty()).isPresent()
          && MatchSets.fault(match, network).isEmpty()
          && RulePackets.of(written, false, some -> some.products(names), network)
              .faults()
              .isEmpty();
    }
  }
}
