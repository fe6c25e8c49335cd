package io.heddle.feature.gateway;

import static io.heddle.framework.flow.Action.load;
import static io.heddle.framework.flow.Action.resubmit;

import io.heddle.engine.Reads;
import io.heddle.feature.gateway.GatewayPeers.Seat;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.topology.Remotes;
import io.heddle.framework.topology.Topology.ChassisKey;
import io.heddle.model.net.WatchPort;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.IntUnaryOperator;
import java.util.stream.Stream;

/**
 * Actions that write the key of the active one of several gateways to {@link Field#CHASSIS}: the
 * first one that answers. The switch itself decides, so it needs no controller for a failover.
 */
public final class ActiveGateway {
  /** What remains of {@link Action.FirstLive#NONE} in place of a key. No chassis has it. */
  static final Bits UNKNOWN = Bits.of(0x9fff);

  private ActiveGateway() {}

  /**
   * Matches packets for which a host that is none of the gateways, or the last of them, found no
   * port: it does not have the ports yet by which it watches gateways. The same holds for a standby
   * that has just started ({@link StartingGateways}).
   */
  public static Match unknown(Match packets) {
    return packets.and(Field.CHASSIS, UNKNOWN);
  }

  /** For hosts that are none of the gateways. If no gateway answers, they use the first one. */
  public static List<Action> of(List<UUID> gateways, Reads network) {
    return orFirst(
        of(gateways, gateways.size(), 0, WatchPort::packets, network), gateways, network);
  }

  /** Finds the first of some gateways that answers, or else the last one. */
  public static List<Action> firstOrLast(List<UUID> gateways, Reads network) {
    int last = gateways.size() - 1;
    return of(gateways, last, last, WatchPort::packets, network);
  }

  /** Adds the gateway to which packets go if the active one is {@link #unknown}. */
  static List<Action> orFirst(List<Action> choice, List<UUID> gateways, Reads network) {
    var first = load(Field.FIRST_GATEWAY, network.ask(new ChassisKey(gateways.get(0))));
    return gateways.size() == 1
        ? choice
        : Stream.concat(choice.stream(), Stream.of(first)).toList();
  }

  /** For one of the gateways, which is active unless an earlier one answers. */
  public static List<Action> at(int own, List<UUID> gateways, Reads network) {
    return of(gateways, own, own, WatchPort::session, network);
  }

  /**
   * For one of the gateways into a physical network. It is active unless an earlier one answers by
   * tunnel or there: if only the tunnel between the two is broken, other hosts use that one, and
   * the network must not learn a second place of the router. {@link Stage#RETURNED} can choose
   * another gateway. Beside a gateway with OVN's dialect, only tunnels count.
   *
   * @param seat its place among the gateways with a link into this network
   */
  public static List<Action> at(int own, List<UUID> gateways, Seat seat, Reads network) {
    if (Remotes.among(gateways, network)) {
      return at(own, gateways, network);
    }
    var ports = new ArrayList<>(sessions(gateways.subList(0, own), network));
    var overLink = seat.sessions(seat.earlier(), network);
    ports.addAll(overLink);
    ports.add(WatchPort.session(network.ask(new ChassisKey(gateways.get(own)))));
    var first = new Action.FirstLive(ports, Field.CHASSIS);
    var keys = seat.earlier().stream().map(chassis -> network.ask(new ChassisKey(chassis)));
    return keys.map(WatchPort::linkSession).toList().equals(overLink)
        ? keyOfPort(first, resubmit(Stage.RETURNED))
        : keyOfPort(first, resubmit(Stage.LINK_PEERS), resubmit(Stage.RETURNED));
  }

  /**
   * @param watched number of gateways that are chosen if they answer
   * @param otherwise index of the gateway that is chosen if none of these does
   * @param port finds the port that must be up for that, by the gateway's key
   */
  private static List<Action> of(
      List<UUID> gateways, int watched, int otherwise, IntUnaryOperator port, Reads network) {
    int last = network.ask(new ChassisKey(gateways.get(otherwise)));
    if (watched == 0 || gateways.size() == 1) {
      return List.of(load(Field.CHASSIS, last));
    }
    if (Remotes.among(gateways, network)) {
      return TunnelSessions.first(gateways.subList(0, watched), last, network);
    }
    var ports = new ArrayList<>(sessions(gateways.subList(0, watched), network));
    ports.add(port.applyAsInt(last));
    return keyOfPort(new Action.FirstLive(ports, Field.CHASSIS));
  }

  /** The ports of the sessions with these hosts by tunnel. */
  static List<Integer> sessions(List<UUID> gateways, Reads network) {
    return gateways.stream()
        .map(chassis -> WatchPort.session(network.ask(new ChassisKey(chassis))))
        .toList();
  }

  /** The lower bits of each port's number contain the gateway's key, and the highest one is 0. */
  private static List<Action> keyOfPort(Action... findPort) {
    int width = Action.FirstLive.WIDTH;
    var actions = new ArrayList<>(List.of(findPort));
    actions.add(load(Field.CHASSIS, WatchPort.KEY_BITS, width - 1 - WatchPort.KEY_BITS, 0));
    actions.add(load(Field.CHASSIS, width, width, 0));
    return actions;
  }
}
