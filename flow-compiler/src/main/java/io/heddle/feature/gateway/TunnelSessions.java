package io.heddle.feature.gateway;

import static io.heddle.framework.flow.Action.load;
import static io.heddle.framework.flow.Action.resubmit;

import io.heddle.engine.Reads;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.GroupActions.FirstLive;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.flow.Table;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.topology.Remotes;
import io.heddle.framework.topology.Topology.ChassisKey;
import io.heddle.model.net.TunnelPort;
import io.heddle.model.net.TunnelType;
import io.heddle.model.net.WatchPort;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Finds the first of several gateways that answers, if some of them speak OVN's dialect. Hosts
 * watch those by the BFD session of the tunnel itself, as ovn-controller expects.
 *
 * <p>The number of a tunnel's port does not contain the key of its chassis, so the gateways are
 * tried one by one. The upper half of {@link Field#CHASSIS} has the key of the gateway that is
 * tried, and the lower half has the result.
 */
public final class TunnelSessions {
  /** The priority of the flows that all hosts share. */
  public static final int SHARED = 100;

  private static final int HALF = FirstLive.WIDTH;

  /** Set beside the key of a gateway that is chosen whether it answers or not. */
  private static final int ANYWAY = 1 << (HALF - 1);

  private static final Match SEARCHING = FirstLive.none(Field.CHASSIS);

  private TunnelSessions() {}

  /** Writes the key of the first gateway that answers, or what {@link FirstLive#none} matches. */
  static List<Action> first(List<UUID> gateways, Reads network) {
    return search(keys(gateways, network));
  }

  /** The same, with the key of another gateway if none answers. */
  static List<Action> first(List<UUID> gateways, int otherwise, Reads network) {
    return search(Stream.concat(keys(gateways, network), Stream.of(ANYWAY | otherwise)));
  }

  private static Stream<Integer> keys(List<UUID> gateways, Reads network) {
    return gateways.stream().map(chassis -> network.ask(new ChassisKey(chassis)));
  }

  private static List<Action> search(Stream<Integer> keys) {
    var actions = new ArrayList<Action>(List.of(SharedPorts.NOBODY));
    keys.forEach(
        key -> {
          actions.add(load(Field.CHASSIS, HALF, HALF, key));
          actions.add(resubmit(Stage.TUNNEL_SESSIONS));
        });
    actions.add(load(Field.CHASSIS, HALF, HALF, 0));
    return actions;
  }

  /** Emits what is the same for all gateways. */
  static void emit(Emission.Sink out) {
    var layer = new Layer.Pipeline();
    var choose = new Action.Move(Field.CHASSIS, HALF, Field.CHASSIS, 0, HALF - 1);
    var reset = load(Field.CHASSIS, HALF - 1, 1, 0);
    var bit = Bits.of(ANYWAY).shiftLeft(HALF);
    var anyway = SEARCHING.and(Field.CHASSIS, bit, bit);
    out.flow(layer, Flow.of(Table.TUNNEL_SESSION, SHARED, anyway, choose, reset));
    out.flow(layer, Flow.of(Table.LIVE_GATEWAY, 20, SEARCHING, SharedPorts.NOBODY));
    out.flow(layer, Flow.of(Table.LIVE_GATEWAY, 10, Match.ALL, choose, reset));
  }

  /** The flow by which hosts try one chassis. */
  static Flow tried(UUID chassis, Reads network) {
    int key = network.ask(new ChassisKey(chassis));
    int port =
        network.ask(new Remotes.SpeaksOvn(chassis))
            ? TunnelPort.ofport(key, TunnelType.GENEVE)
            : WatchPort.session(key);
    return watching(key, port, SHARED);
  }

  /** The flow by which the chassis with this key counts as live while an OpenFlow port is. */
  public static Flow watching(int key, int ofport, int priority) {
    var tried =
        SEARCHING.and(Field.CHASSIS, Bits.of(key).shiftLeft(HALF), Bits.ones(HALF).shiftLeft(HALF));
    return Flow.of(
            Table.TUNNEL_SESSION, priority, tried, new FirstLive(List.of(ofport), Field.CHASSIS))
        .then(Stage.LIVE_GATEWAYS);
  }
}
