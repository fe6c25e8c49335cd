package io.heddle.feature.counter;

import com.google.protobuf.Message;
import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.feature.mirror.Mirroring;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.SwitchInTables.FromRouterBands;
import io.heddle.framework.flow.Table;
import io.heddle.framework.pipeline.Counting;
import io.heddle.framework.pipeline.SwitchNeeds;
import io.heddle.framework.pipeline.SwitchNeeds.Need;
import io.heddle.framework.plan.CountingSubject;
import io.heddle.framework.plan.Coverage;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature;
import io.heddle.framework.plan.Feature.Rule;
import io.heddle.framework.topology.ConnectedDatapaths.DomainOf;
import io.heddle.framework.topology.ConnectedDatapaths.EntryLayer;
import io.heddle.framework.topology.Routing.RouterPortBehind;
import io.heddle.framework.topology.Topology.DatapathKey;
import io.heddle.framework.topology.Topology.PortOf;
import io.heddle.model.counter.Counted;
import io.heddle.model.counter.CounterLimits;
import io.heddle.model.net.AddressText;
import io.heddle.model.observation.Target;
import io.heddle.model.schema.Row;
import io.heddle.v1.LoadBalancer;
import io.heddle.v1.LoadBalancerGroup;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.Nat;
import io.heddle.v1.TrafficCount;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Counts the packets that routers exchange with a switch that has {@link Counted#OPTION}, with the
 * addresses that they have there. Each packet passes one flow without actions: that of its service,
 * of its floating IP, or else of the router's port. The packet itself is not affected.
 *
 * <p>A replaced flow would lose its count, so these flows depend only on keys and addresses.
 */
public final class RouterCounters implements Feature {
  private static final int ALL = 10;
  private static final int ADDRESS = 20;
  private static final int SERVICE = 30;

  private record Transport(int number, Field source, Field destination) {}

  private static final Map<String, Transport> TRANSPORTS =
      Map.of(
          "tcp", new Transport(6, Field.TCP_SRC, Field.TCP_DST),
          "udp", new Transport(17, Field.UDP_SRC, Field.UDP_DST),
          "sctp", new Transport(132, Field.SCTP_SRC, Field.SCTP_DST));

  /**
   * One pair of flows.
   *
   * @param link the switch's port that leads to the router
   * @param target empty for the packets that no other pair counts
   */
  private record Counter(UUID link, Optional<Target> target, List<Counted> rows)
      implements CountingSubject {}

  private static final Domain<UUID> SWITCHES =
      Domain.rows(LogicalSwitch.class, Counted::countsRouters);

  private static final Relation<UUID, Need> NEEDS =
      SwitchNeeds.of(
          "NEEDS_OF_COUNTERS",
          SWITCHES,
          (uuid, network) -> Set.of(Need.ROUTER_COPIES, Need.COUNTING));

  private static final Relation<String, UUID> COUNTING =
      Relation.toSubjects(
          "COUNTING_SWITCHES", SWITCHES, (uuid, network) -> Stream.of(uuid.toString()));

  private static final Relation<Counter, UUID> COUNTERS =
      Relation.toSubjects(
          "COUNTERS_OF_ROUTERS", Domain.portsOf(COUNTING), RouterCounters::counters);

  @Override
  public Coverage coverage() {
    return Coverage.NO_WAY;
  }

  @Override
  public List<Relation<?, ?>> exports() {
    return List.of(NEEDS, COUNTING);
  }

  @Override
  public List<Relation<?, ?>> relations() {
    return List.of(COUNTERS);
  }

  @Override
  public List<Rule<?>> rules() {
    return List.of(
        Rule.forEach(SWITCHES, RouterCounters::emitSwitch),
        Rule.forEach(Domain.keys(COUNTERS), RouterCounters::emit));
  }

  /** In a switch with mirrors of routers, their flows count as well. */
  private static void emitSwitch(UUID uuid, Reads network, Emission.Sink out) {
    if (Mirroring.ofRouters(uuid, network).isEmpty()) {
      var here = Match.of(Field.DATAPATH, network.ask(new DatapathKey(uuid)));
      out.flow(
          network.ask(new DomainOf(uuid)),
          Flow.of(Table.FROM_ROUTER, FromRouterBands.OTHERS.top(), here, Counting.in(uuid, network))
              .then(SwitchNeeds.entrance(uuid, network)));
    }
  }

  private static Stream<Counter> counters(UUID link, Reads network) {
    return network.ask(new RouterPortBehind(link)).stream()
        .flatMap(
            port -> {
              var uplink = new Counted(TrafficCount.Type.UPLINK, port.uuid());
              return Stream.concat(
                  Stream.of(new Counter(link, Optional.empty(), List.of(uplink))),
                  targets(port.router(), network).entrySet().stream()
                      .limit(CounterLimits.ROUTER_ADDRESSES)
                      .map(
                          one ->
                              new Counter(
                                  link,
                                  Optional.of(one.getKey()),
                                  List.of(uplink, one.getValue()))));
            });
  }

  /** Of several rows with one address and port, the oldest gets the count. */
  private static Map<Target, Counted> targets(UUID router, Reads network) {
    var targets = new LinkedHashMap<Target, Counted>();
    for (var row :
        oldestFirst(
            Nat.class, network.index(Nat.class, "routers", "" + router).stream(), network)) {
      var rule = row.as(Nat.class);
      Target.parse(rule.getExternalIp(), "")
          .filter(any -> !rule.getType().equals("snat"))
          .ifPresent(
              ip ->
                  targets.putIfAbsent(ip, new Counted(TrafficCount.Type.FLOATING_IP, row.uuid())));
    }
    for (var row : oldestFirst(LoadBalancer.class, balancers(router, network), network)) {
      var balancer = row.as(LoadBalancer.class);
      var protocol = balancer.getProtocol().isEmpty() ? "tcp" : balancer.getProtocol();
      balancer.getVipsMap().keySet().stream()
          .sorted()
          .flatMap(vip -> Target.parse(vip, protocol).stream())
          .filter(vip -> vip.port() <= 0xffff)
          .forEach(
              vip -> targets.putIfAbsent(vip, new Counted(TrafficCount.Type.SERVICE, row.uuid())));
    }
    return targets;
  }

  private static Stream<UUID> balancers(UUID uuid, Reads network) {
    var router = network.get(LogicalRouter.class, uuid).orElseThrow();
    return Stream.concat(
            router.getLoadBalancerList().stream(),
            router.getLoadBalancerGroupList().stream()
                .flatMap(
                    group -> network.get(LoadBalancerGroup.class, UUID.fromString(group)).stream())
                .flatMap(group -> group.getLoadBalancerList().stream()))
        .map(UUID::fromString);
  }

  private static List<Row> oldestFirst(
      Class<? extends Message> kind, Stream<UUID> uuids, Reads network) {
    return uuids
        .flatMap(uuid -> network.row(kind, uuid).stream())
        .sorted(Row.OLDEST_FIRST)
        .toList();
  }

  private static void emit(Counter counter, Reads network, Emission.Sink out) {
    var port = network.ask(new RouterPortBehind(counter.link())).orElseThrow();
    var link = network.ask(new PortOf(counter.link())).orElseThrow();
    // Not every kind of tunnel carries the key of the switch's port.
    var sent = Match.of(Field.DATAPATH, link.datapath()).and(Field.ETH_SRC, port.mac());
    var received = Match.of(Field.DATAPATH, port.datapath()).and(Field.INPORT, port.key());
    int priority = ALL;
    if (counter.target().isPresent()) {
      var target = counter.target().get();
      var ip = AddressText.address(target.address()).orElseThrow();
      sent = sent.andSource(ip);
      received = received.andDestination(ip);
      priority = ADDRESS;
      if (target.port() != 0) {
        var transport = TRANSPORTS.get(target.protocol());
        sent = sent.and(Field.IP_PROTO, transport.number()).and(transport.source(), target.port());
        received =
            received
                .and(Field.IP_PROTO, transport.number())
                .and(transport.destination(), target.port());
        priority = SERVICE;
      }
    }
    var layer = network.ask(new EntryLayer(port.uuid()));
    out.flow(layer, Flow.of(Table.COUNT, priority, sent));
    out.flow(layer, Flow.of(Table.COUNT, priority, received));
  }
}
