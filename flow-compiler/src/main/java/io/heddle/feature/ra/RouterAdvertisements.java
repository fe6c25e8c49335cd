package io.heddle.feature.ra;

import io.heddle.engine.Domain;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.LookupTables.ReplyBands;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Meter;
import io.heddle.framework.flow.Punt;
import io.heddle.framework.flow.Table;
import io.heddle.framework.pipeline.PortShare;
import io.heddle.framework.pipeline.ProtocolLimit;
import io.heddle.framework.pipeline.ProtocolLimit.Protocol;
import io.heddle.framework.plan.Coverage;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature;
import io.heddle.framework.plan.Feature.Rule;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.punt.PacketIns;
import io.heddle.framework.topology.BoundPorts;
import io.heddle.framework.topology.BoundPorts.WhereaboutsOf;
import io.heddle.framework.topology.Routing.RouterPortBehind;
import io.heddle.framework.topology.Topology.DatapathKey;
import io.heddle.model.problem.Impact;
import io.heddle.v1.LogicalRouterPort;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.UUID;

/**
 * Sends router solicitations (RFC 4861 section 6.3.7) to the controller, which answers them, in
 * switches where a router advertises itself. Other ports receive the solicitation as well, since a
 * host may be a router too.
 */
public final class RouterAdvertisements implements Feature {
  private static final int ICMPV6 = 58;
  private static final int SOLICITATION = 133;

  /**
   * The hop limit of packets from neighbours; forwarded packets have less (RFC 4861 section 6.1.1).
   */
  private static final int HOPS = 255;

  static final Match SOLICITATIONS =
      Match.of(Field.ETH_TYPE, 0x86dd)
          .and(Field.IP_PROTO, ICMPV6)
          .and(Field.IP_TTL, HOPS)
          .and(Field.ICMPV6_TYPE, SOLICITATION)
          .and(Field.ICMPV6_CODE, 0);

  @Override
  public List<Relation<?, ?>> relations() {
    return AdvertisementQueries.RELATIONS;
  }

  @Override
  public Coverage coverage() {
    return Coverage.MODELLED;
  }

  @Override
  public List<Rule<?>> rules() {
    return List.of(
        Rule.forEach(Domain.keys(AdvertisementQueries.ADVERTISERS_IN), RouterAdvertisements::emit),
        Rule.forEach(
            BoundPorts.placedIn(Domain.keys(AdvertisementQueries.ADVERTISERS_IN)),
            RouterAdvertisements::emitPort),
        Rule.forEach(AdvertisementQueries.CONFIGURED, RouterAdvertisements::report));
  }

  @Override
  public List<PacketIns> packetIns() {
    return List.of(
        PacketIns.repliedWith(
            Set.of(Punt.ROUTER_SOLICITATION),
            services -> new RouterSolicitations(services.store(), services.problems())),
        PacketIns.sent(
                services ->
                    new PeriodicAdvertisements(
                            services.store(),
                            services.problems(),
                            services.switches(),
                            services.scheduler().random())
                        .start(services.scheduler()))
            .alsoAsDeputy());
  }

  private static void emit(UUID logicalSwitch, Reads network, Emission.Sink out) {
    int datapath = network.ask(new DatapathKey(logicalSwitch));
    out.flow(
        new Layer.Datapath(logicalSwitch),
        Flow.of(
                Table.SWITCH_IN_NEIGHBOURS,
                ReplyBands.NETWORKS_AND_ROUTERS.plus(40),
                SOLICITATIONS.and(Field.DATAPATH, datapath),
                limit(logicalSwitch, network)
                    .punt(Punt.ROUTER_SOLICITATION, Meter.share(datapath, 0), network))
            .proceed());
  }

  /** Gives a VM a limit of its own, so that it cannot keep others from finding their router. */
  private static void emitPort(UUID uuid, Reads network, Emission.Sink out) {
    var placed = network.ask(new WhereaboutsOf(uuid)).placed().orElseThrow();
    var port = placed.port();
    MachineSolicitations.emitException(port, network, out);
    if (!network.ask(new HasBuiltInLimit(port.logicalSwitch()))) {
      return;
    }
    out.flow(
        new Layer.Host(placed.binding().chassis()),
        Flow.of(
                Table.SWITCH_IN_NEIGHBOURS,
                ReplyBands.NETWORKS_AND_ROUTERS.plus(50),
                SOLICITATIONS.and(Field.DATAPATH, port.datapath()).and(Field.INPORT, port.key()),
                Action.punt(Punt.ROUTER_SOLICITATION, PortShare.of(uuid, network)))
            .proceed());
  }

  /** Whether no Copp row limits solicitations, in a switch where routers advertise themselves. */
  private record HasBuiltInLimit(UUID logicalSwitch) implements Query<Boolean> {
    @Override
    public Boolean answer(Reads network) {
      return limit(logicalSwitch, network).limit(network).isEmpty();
    }
  }

  /** The limit of the first router that advertises itself in the switch and has one. */
  static ProtocolLimit limit(UUID logicalSwitch, Reads network) {
    var limits =
        network.related(AdvertisementQueries.ADVERTISERS_IN, logicalSwitch).stream()
            .flatMap(port -> network.ask(new RouterPortBehind(port)).stream())
            .map(port -> new ProtocolLimit(port.router(), Protocol.ND_RA_OPTS))
            .sorted(Comparator.comparing(ProtocolLimit::datapath))
            .toList();
    return limits.stream()
        .filter(limit -> limit.limit(network).isPresent())
        .findFirst()
        .orElse(limits.get(0));
  }

  private static void report(UUID port, Reads network, Emission.Sink out) {
    var row = network.get(LogicalRouterPort.class, port).orElseThrow();
    RouterAdvertisement.of(
        row,
        (field, why) ->
            out.problem(Impact.DEGRADED, "LogicalRouterPort", row.getName(), field + " " + why));
  }
}
