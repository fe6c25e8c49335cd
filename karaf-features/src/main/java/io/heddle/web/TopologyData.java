package io.heddle.web;

import io.heddle.model.net.Prefix;
import io.heddle.model.observation.RowNames;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Snapshot;
import io.heddle.northbound.page.Page;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Routers and switches with their links. */
final class TopologyData {
  private TopologyData() {}

  /** What is known about a node or a namespace so far. */
  private static final class Sum {
    int ports;
    int up;
    String physical = "";
    final SortedSet<String> subnets = new TreeSet<>();
    final Set<Integer> switches = new TreeSet<>();

    void count(LogicalSwitchPort port) {
      ports++;
      up += port.getUp() ? 1 : 0;
    }
  }

  static Page.Topology of(Snapshot snapshot) {
    var rows =
        Stream.concat(
                snapshot.rows(LogicalRouter.class).values().stream(),
                snapshot.rows(LogicalSwitch.class).values().stream())
            .sorted(Comparator.comparingLong(Row::created).thenComparing(Row::name))
            .toList();
    var places = new HashMap<String, Integer>();
    rows.forEach(row -> places.put(row.uuid().toString(), places.size()));
    var sums = Stream.generate(Sum::new).limit(rows.size()).toList();
    var namespaces = new TreeMap<String, Sum>();
    var links =
        new TreeSet<>(
            Comparator.comparingInt(Page.Link::getOne).thenComparingInt(Page.Link::getOther));
    BiConsumer<Integer, String> link =
        (one, uuid) -> {
          int other = places.get(uuid);
          links.add(
              Page.Link.newBuilder()
                  .setOne(Math.min(one, other))
                  .setOther(Math.max(one, other))
                  .build());
        };
    for (var row : snapshot.rows(LogicalSwitchPort.class).values()) {
      var port = row.as(LogicalSwitchPort.class);
      int place = places.get(port.getLogicalSwitch());
      var sum = sums.get(place);
      switch (port.getType()) {
        case "router" ->
            snapshot
                .byName(LogicalRouterPort.class, port.getOptionsOrDefault("router-port", ""))
                .ifPresent(
                    peer -> {
                      link.accept(place, peer.getLogicalRouter());
                      sum.subnets.addAll(peer.getNetworksList());
                    });
        case "switch" ->
            Stream.of(port.getPeer(), port.getLinkedPort())
                .flatMap(name -> snapshot.byName(LogicalSwitchPort.class, name).stream())
                .forEach(peer -> link.accept(place, peer.getLogicalSwitch()));
        case "localnet", "l2gateway" ->
            sum.physical = "physical network " + port.getOptionsOrDefault("network_name", "");
        default -> sum.count(port);
      }
      if (RowNames.isPod(port)) {
        var pods = namespaces.computeIfAbsent(PortData.namespace(port), name -> new Sum());
        pods.count(port);
        pods.switches.add(place);
      }
    }
    for (var row : snapshot.rows(LogicalRouterPort.class).values()) {
      var port = row.as(LogicalRouterPort.class);
      snapshot
          .byName(LogicalRouterPort.class, port.getPeer())
          .ifPresent(
              peer -> link.accept(places.get(port.getLogicalRouter()), peer.getLogicalRouter()));
    }
    return Page.Topology.newBuilder()
        .addAllNodes(
            IntStream.range(0, rows.size()).mapToObj(i -> node(rows.get(i), sums.get(i))).toList())
        .addAllLinks(links)
        .addAllNamespaces(
            namespaces.entrySet().stream().map(e -> namespace(e.getKey(), e.getValue())).toList())
        .build();
  }

  private static Page.Namespace namespace(String name, Sum sum) {
    return Page.Namespace.newBuilder()
        .setName(name)
        .setPorts(sum.ports)
        .setUp(sum.up)
        .addAllSwitches(sum.switches)
        .build();
  }

  private static Page.Node node(Row row, Sum sum) {
    var type =
        row.value() instanceof LogicalRouter
            ? Page.Node.Type.ROUTER
            : sum.physical.isEmpty() ? Page.Node.Type.SWITCH : Page.Node.Type.PROVIDER;
    var subnet =
        sum.subnets.stream()
            .findFirst()
            .flatMap(Prefix::parse)
            .map(prefix -> prefix.network() + "/" + prefix.length());
    var detail = sum.physical.isEmpty() ? subnet.orElse("") : sum.physical;
    return Page.Node.newBuilder()
        .setId(row.uuid().toString())
        .setName(row.name())
        .setType(type)
        .setDetail(detail)
        .setPorts(sum.ports)
        .setUp(sum.up)
        .build();
  }
}
