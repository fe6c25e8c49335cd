package io.heddle.feature.gateway;

import static io.heddle.framework.flow.Action.load;

import io.heddle.engine.Reads;
import io.heddle.feature.gateway.GatewayPeers.Link;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.GroupActions.FirstLive;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.flow.StatefulActions.Spec;
import io.heddle.framework.flow.Table;
import io.heddle.framework.topology.Topology.ChassisKey;
import io.heddle.model.net.WatchPort;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/**
 * Keeps a standby gateway silent until it can know whether an earlier gateway works. Each BFD
 * session begins as down, so a new or restarted standby would take the others for dead.
 *
 * <p>The gateway's session with itself begins with the others, and always comes up. Until two
 * seconds after that, the gateway leaves its ports to their first gateway. Then it takes over if no
 * earlier gateway answers, also without a controller.
 */
final class StartingGateways {
  /** The other sessions send one heartbeat a second, and the other hosts may get flows later. */
  private static final int SECONDS = 2;

  /** Set in the field of chassis of a reply while the gateway's own session is down. */
  private static final int TOO_EARLY = FirstLive.WIDTH + 1;

  private StartingGateways() {}

  /**
   * The flow for the ticks of a gateway whose own session is down. It announces nothing, and lets
   * {@link Stage#RETURNED} replace each result by which the gateway would act for an earlier one:
   * as the speaker, as the active gateway, or as the link of another gateway. Nor does it {@link
   * ReturningGateways#replace} a gateway that is cut off, because one that starts too says so.
   */
  static Flow atTick(UUID gateway, Reads network) {
    var results = new ArrayList<Integer>();
    results.add((int) Bits.ones(FirstLive.WIDTH).low());
    results.add(WatchPort.session(network.ask(new ChassisKey(gateway))));
    network.related(GatewayPeers.PARTNERS, gateway).stream()
        .flatMap(other -> LinkSessions.numbers(new Link(gateway, other), network).stream())
        .map(WatchPort::linkPackets)
        .sorted()
        .forEach(results::add);
    Spec unknown = new Spec.LoadValue(ActiveGateway.UNKNOWN, Field.CHASSIS);
    int seconds = ReturningGateways.stretched(SECONDS, network);
    var actions = new ArrayList<Action>();
    for (int result : results) {
      actions.add(new Action.Learn(Table.RETURNED, 0, seconds, 0, List.of(is(result), unknown)));
    }
    network.related(GatewayPeers.PARTNERS, gateway).stream()
        .map(other -> WatchPort.linkSession(network.ask(new ChassisKey(other))))
        .sorted()
        .map(kept -> new Action.Learn(Table.RETURNED, 1, seconds, 0, List.of(is(kept))))
        .forEach(actions::add);
    return Flow.of(Table.ANNOUNCE, 20, FirstLive.none(Field.CHASSIS), actions);
  }

  private static Spec is(int result) {
    return new Spec.MatchValue(Bits.of(result), Field.CHASSIS, FirstLive.WIDTH);
  }

  /**
   * Marks a reply of the gateway with this key if its own session is down. The first tick may come
   * a second after the flows.
   */
  static List<Action> markReply(int key, int outport) {
    return List.of(
        new FirstLive(List.of(WatchPort.session(key)), Field.GATEWAY_STATE),
        new Action.Move(Field.GATEWAY_STATE, FirstLive.WIDTH - 1, Field.CHASSIS, TOO_EARLY, 1),
        load(Field.OUTPORT, outport));
  }

  /** The flow that drops the marked replies among some packets. */
  static Flow dropReplies(Match packets) {
    var bit = Bits.of(1L << TOO_EARLY);
    return Flow.of(Table.SPEAKER, 30, packets.and(Field.CHASSIS, bit, bit));
  }
}
