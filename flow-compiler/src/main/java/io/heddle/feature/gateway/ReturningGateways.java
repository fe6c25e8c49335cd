package io.heddle.feature.gateway;

import static io.heddle.framework.flow.Action.load;
import static io.heddle.framework.flow.Action.output;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.feature.gateway.GatewayPeers.Link;
import io.heddle.feature.gateway.GatewayPeers.Seat;
import io.heddle.feature.gateway.LinkSessions.Session;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.ArrivalTables.TunnelInBands;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.GroupActions.FirstLive;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.flow.StatefulActions.Spec;
import io.heddle.framework.flow.Table;
import io.heddle.framework.plan.Coverage;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature;
import io.heddle.framework.plan.Feature.Rule;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.topology.GlobalOptions;
import io.heddle.framework.topology.Topology.ChassisKey;
import io.heddle.model.net.WatchPort;
import java.util.List;

/**
 * Lets a gateway return at one moment, although BFD sessions take up to two seconds to come up. If
 * two gateways sent from the router's MAC address meanwhile, the physical network would send
 * packets to the wrong one.
 *
 * <ul>
 *   <li>The gateway announces its ports ({@link SharedPorts}) as soon as another one returns its
 *       first heartbeat, or later if it hears that another one speaks ({@link ReplacedGateways}).
 *   <li>Gateways after it give way when they receive such an announcement: they announce nothing,
 *       reply to no questions, and pass packets of VMs to it by tunnel. What still comes from the
 *       physical network are replies to their own packets, which they deliver themselves.
 * </ul>
 *
 * <p>Each switch remembers these packets until the sessions are up. Later announcements have no
 * effect, so they do not delay the next failover.
 */
public final class ReturningGateways implements Feature {
  /** A session that is down sends one heartbeat a second. */
  private static final int ANSWERED_SECONDS = 2;

  /** A session is up after two answers, or a second later if the gateway waits to answer. */
  private static final int ANNOUNCED_SECONDS = 3;

  /** Longer than the session lasts after the other gateway has fallen silent. */
  private static final int CUT_OFF_SECONDS = 2;

  /** Source MAC that marks returned heartbeats. */
  private static final long RETURNED = 0x0afe_0000_0005L;

  @Override
  public Coverage coverage() {
    return Coverage.NO_WAY;
  }

  @Override
  public List<Rule<?>> rules() {
    return List.of(
        Rule.forEach(new Domain.Once(), (once, network, out) -> emitLearning(network, out)),
        Rule.forEach(Domain.keys(GatewayPeers.LINKS), ReturningGateways::emitHeartbeats),
        GatewayPeers.forEachSeat(ReturningGateways::emit));
  }

  private static void emitLearning(Reads network, Emission.Sink out) {
    var answered = List.<Spec>of(new Spec.LoadValue(Bits.ZERO, Field.CHASSIS));
    out.flow(
        new Layer.Pipeline(),
        Flow.of(
            Table.LINK_HEARTBEAT,
            10,
            FirstLive.none(Field.CHASSIS).and(Field.ETH_SRC, RETURNED),
            new Action.Learn(
                Table.ANSWERED, 1, stretched(ANSWERED_SECONDS, network), 0, answered)));
    var specs =
        List.<Spec>of(
            new Spec.MatchField(Field.DATAPATH, Field.DATAPATH),
            new Spec.MatchField(Field.ETH_SRC, Field.ETH_SRC),
            new Spec.LoadField(Field.ANNOUNCER, Field.CHASSIS));
    out.flow(
        new Layer.Pipeline(),
        Flow.of(
            Table.RETURN,
            10,
            FirstLive.none(Field.CHASSIS),
            new Action.Learn(Table.RETURNED, 2, stretched(ANNOUNCED_SECONDS, network), 0, specs)));
  }

  /**
   * Lets this gateway replace another one that says over the physical network that its tunnels are
   * cut off. Otherwise it would wait until their session there is down as well.
   *
   * @param key key of this gateway
   */
  static List<Action> replace(int cutOff, int key, Reads network) {
    var specs =
        List.<Spec>of(
            new Spec.MatchField(Field.CHASSIS, Field.CHASSIS, FirstLive.WIDTH),
            new Spec.LoadValue(Bits.of(key), Field.CHASSIS));
    return List.of(
        load(Field.CHASSIS, 0, FirstLive.WIDTH, WatchPort.linkSession(cutOff)),
        new Action.Learn(Table.RETURNED, 0, stretched(CUT_OFF_SECONDS, network), 0, specs));
  }

  /**
   * Remembers that another gateway's heartbeats arrive over the physical network, so that its
   * frames need no second link. Lookups in {@link Stage#RETURNED} find this by {@link
   * Session#packets}.
   */
  static List<Action> heard(int other, Session session, Reads network) {
    var specs =
        List.<Spec>of(
            new Spec.MatchField(Field.CHASSIS, Field.CHASSIS, FirstLive.WIDTH),
            new Spec.LoadValue(Bits.of(other), Field.CHASSIS));
    return List.of(
        load(Field.CHASSIS, 0, FirstLive.WIDTH, session.packets()),
        new Action.Learn(Table.RETURNED, 0, stretched(ANSWERED_SECONDS, network), 0, specs));
  }

  /** The times above are for sessions that send at least one heartbeat a second. */
  static int stretched(int seconds, Reads network) {
    return seconds * GlobalOptions.timers(network).intervalSeconds();
  }

  private static void emitHeartbeats(Link link, Reads network, Emission.Sink out) {
    int key = network.ask(new ChassisKey(link.to()));
    out.flow(
        new Layer.Host(link.from()),
        Flow.of(
                Table.TUNNEL_IN,
                TunnelInBands.RETURNING_GATEWAYS,
                Heartbeats.returned(key),
                output(WatchPort.packets(key)),
                load(Field.ETH_SRC, RETURNED),
                new FirstLive(List.of(WatchPort.session(key)), Field.CHASSIS))
            .then(Stage.HEARTBEATS));
    out.flow(
        new Layer.Host(link.from()),
        Flow.of(
                Table.TUNNEL_IN,
                TunnelInBands.RETURNING_GATEWAYS,
                Heartbeats.returnedEarly(key),
                load(Field.ETH_SRC, RETURNED),
                SharedPorts.NOBODY)
            .then(Stage.HEARTBEATS));
  }

  /** Receives the announcements of the gateways before this one. */
  private static void emit(Seat seat, Reads network, Emission.Sink out) {
    for (var other : seat.earlier()) {
      int key = network.ask(new ChassisKey(other));
      var claimed = seat.packets().and(Claims.by(key));
      var announced = claimed.and(Field.ANNOUNCED_LIST, seat.number());
      var session = new FirstLive(List.of(seat.session(other, network).port()), Field.CHASSIS);
      var by = load(Field.ANNOUNCER, key);
      out.flow(
          seat.layer(),
          Flow.of(Table.GATEWAY_CLAIM, 20, announced, session, by).then(Stage.RETURN));
      // From another address while this gateway speaks in its place (ReplacedGateways).
      out.flow(
          seat.layer(),
          Flow.of(Table.GATEWAY_CLAIM, 10, claimed, SharedPorts.NOBODY, by).then(Stage.RETURN));
    }
  }
}
