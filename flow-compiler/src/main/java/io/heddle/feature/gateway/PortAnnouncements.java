package io.heddle.feature.gateway;

import static io.heddle.framework.flow.Action.clear;
import static io.heddle.framework.flow.Action.load;
import static io.heddle.framework.flow.Action.resubmit;
import static io.heddle.framework.flow.Action.set;

import com.google.common.hash.Hashing;
import io.heddle.engine.Derivation;
import io.heddle.engine.Domain;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.feature.gateway.GatewayPeers.Seat;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Limit;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Meter;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.flow.Table;
import io.heddle.framework.plan.Coverage;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature;
import io.heddle.framework.plan.Feature.Rule;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.topology.Topology.ChassisName;
import io.heddle.model.problem.Impact;
import io.heddle.runtime.Threshold;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * Makes one frame for each port that a gateway shares with others, at each tick of the gateway's
 * clock ({@link Heartbeats}). {@link SharedPorts} sends those of the ports that it speaks for.
 *
 * <p>The ports are divided into batches by their names, so that a new port changes one small flow.
 * A gateway with many ports gives each batch limits of its own in Open vSwitch, and announces them
 * only once a second, because the physical network floods these frames during a failure.
 */
public final class PortAnnouncements implements Feature {
  /** The most ports for which Open vSwitch has look-ups in one pass. */
  static final int AT_ONCE = 300;

  static final int BATCHES = 64;

  /** The burst makes up for the time between a second and the next tick. */
  private static final Limit PACE = new Limit(Meter.ofAnnouncements(), Limit.Unit.PACKETS, 1, 2);

  /** Connection tracking only serves to begin a new pass. It stores nothing. */
  private static final Action APART =
      new Action.Ct(
          new Action.Zone.Number(0),
          false,
          Optional.of(Table.ANNOUNCE_BATCH),
          Optional.empty(),
          List.of());

  private record Batch(UUID gateway, int number) {}

  /**
   * The frame for one port.
   *
   * @param uplink key of the switch's port into the physical network
   * @param list the number of the port's {@link GatewayList}
   */
  private record Frame(
      int datapath, int uplink, long list, long source, long destination, boolean secondMac) {
    private Action send() {
      return Action.clone(
          Action.ctClear(),
          load(Field.DATAPATH, datapath),
          load(Field.OUTPORT, uplink),
          load(Field.GATEWAY_LIST, list),
          secondMac ? set(Flag.SECOND_MAC) : clear(Flag.SECOND_MAC),
          load(Field.ETH_SRC, source),
          load(Field.ETH_DST, destination),
          resubmit(Stage.SPEECH));
    }
  }

  private static final Relation<GatewayList, Passages.Exit> PORTS =
      Passages.ofChoices(
          "ANNOUNCED_PORTS",
          exit -> exit.ownsMac() ? List.of(new Pair<>(exit.list(), exit)) : List.of());

  private static final Relation<Batch, Frame> FRAMES =
      Relation.derived(
          "ANNOUNCEMENTS", Derivation.join(PORTS, GatewayPeers.SEATS, PortAnnouncements::frame));

  /** The batches of each gateway, counted once for each of their ports. */
  private static final Relation<UUID, Integer> SIZES =
      Relation.derived(
          "ANNOUNCED_BATCHES",
          Derivation.each(
              FRAMES, (batch, frame) -> List.of(new Pair<>(batch.gateway(), batch.number()))));

  /** A relation, so that a new port does not concern all readers of {@link Paced}. */
  private static final Relation<UUID, Boolean> PACED =
      new Relation<>(
          "PACED_GATEWAYS",
          Domain.keys(SIZES),
          (gateway, network) -> {
            int ports =
                network.counts(SIZES, gateway).values().stream().mapToInt(size -> size).sum();
            return List.of(new Pair<>(gateway, ports > Threshold.ANNOUNCED_AT_ONCE.of(AT_ONCE)));
          });

  /** Whether a gateway announces its ports only once a second. */
  record Paced(UUID gateway) implements Query<Boolean> {
    @Override
    public Boolean answer(Reads network) {
      return network.related(PACED, gateway).contains(true);
    }
  }

  static int batch(String port) {
    return Math.floorMod(Hashing.farmHashFingerprint64().hashUnencodedChars(port).asInt(), BATCHES);
  }

  private static Pair<Batch, Frame> frame(Passages.Exit exit, Seat seat) {
    long claim = Claims.of(exit.at().key(), seat.key());
    boolean second = exit.secondMac() && seat.secondMacs();
    return new Pair<>(
        new Batch(seat.chassis(), batch(exit.port().name())),
        new Frame(
            seat.datapath(), seat.uplink().key(), seat.number(), exit.port().mac(), claim, second));
  }

  @Override
  public List<Relation<?, ?>> relations() {
    return List.of(PORTS, FRAMES, SIZES, PACED);
  }

  @Override
  public Coverage coverage() {
    return Coverage.NO_WAY;
  }

  @Override
  public List<Rule<?>> rules() {
    return List.of(
        Rule.forEach(Domain.keys(SIZES), PortAnnouncements::emitGateway),
        Rule.forEach(Domain.keys(FRAMES), PortAnnouncements::emitBatch));
  }

  private static void emitGateway(UUID gateway, Reads network, Emission.Sink out) {
    var sizes = network.counts(SIZES, gateway);
    int ports = sizes.values().stream().mapToInt(size -> size).sum();
    boolean many = network.ask(new Paced(gateway));
    var actions = new ArrayList<Action>();
    if (many) {
      actions.add(new Action.Police(PACE));
      actions.add(Action.afterMeter());
    }
    actions.add(Claims.UNROUTABLE);
    actions.addAll(CutOffGateways.reached(gateway, Field.CHASSIS, network));
    if (network.ask(new CutOffGateways.Yields(gateway))) {
      actions.add(ReplacedGateways.WAIT_IF_CUT_OFF);
      out.flow(new Layer.Host(gateway), ReplacedGateways.cutOff());
    } else if (!CutOffGateways.heardLinks(gateway, network).isEmpty()) {
      actions.add(ReplacedGateways.waitIfAnotherAnswers(gateway, network));
      out.flow(new Layer.Host(gateway), ReplacedGateways.cutOff());
    }
    sizes.keySet().stream()
        .sorted()
        .map(
            batch ->
                Action.clone(
                    Action.ctClear(),
                    load(Field.DATAPATH, batch),
                    many ? APART : resubmit(Table.ANNOUNCE_BATCH)))
        .forEach(actions::add);
    var layer = new Layer.Host(gateway);
    out.flow(layer, StartingGateways.atTick(gateway, network));
    out.flow(layer, Flow.of(Table.ANNOUNCE, 10, Family.IPV4.packets(), actions));
    int announced = sizes.values().stream().mapToInt(size -> Math.min(size, AT_ONCE)).sum();
    if (announced < ports) {
      out.problem(
          Impact.DEGRADED,
          "Chassis",
          network.ask(new ChassisName(gateway)),
          ("announces only " + announced + " of " + ports)
              + " router ports after a failover, the limit; assign some to other gateways");
    }
  }

  private static void emitBatch(Batch batch, Reads network, Emission.Sink out) {
    var frames =
        network.related(FRAMES, batch).stream()
            .sorted(Comparator.comparingInt(Frame::datapath).thenComparingLong(Frame::destination))
            .limit(AT_ONCE)
            .map(Frame::send)
            .toList();
    out.flow(
        new Layer.Host(batch.gateway()),
        Flow.of(Table.ANNOUNCE_BATCH, 10, Match.of(Field.DATAPATH, batch.number()), frames));
  }
}
