package io.heddle.feature.mirror;

import static io.heddle.framework.flow.Action.load;
import static io.heddle.framework.flow.Action.resubmit;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Limit;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Meter;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.flow.Table;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.punt.TunnelCopy;
import io.heddle.framework.topology.ConnectedDatapaths.DomainOf;
import io.heddle.framework.topology.Topology.ChassisKey;
import io.heddle.model.analysis.CaptureLimits;
import io.heddle.v1.Capture;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Sends copies to a capture. At ports, a capture is a mirror. The tunnels to and from its hosts
 * make copies too ({@link TunnelCopy}).
 */
public final class CaptureFlows {
  private static final int PRIORITY = 100;

  /** The keys of the captures along a way, by its hosts. */
  static final Relation<UUID, Integer> OF_CHASSIS =
      new Relation<>(
          "CAPTURES_OF_CHASSIS",
          Domain.rows(Capture.class),
          (uuid, network) -> {
            var row = network.get(Capture.class, uuid).orElseThrow();
            return row.getChassisList().stream()
                .map(chassis -> new Relation.Pair<>(UUID.fromString(chassis), row.getCaptureKey()))
                .toList();
          });

  private CaptureFlows() {}

  /** Adds copies to a flow that sends packets into the tunnel to a chassis. */
  public static Flow sent(Flow flow, UUID to, Reads network) {
    var copies = copies(to, false, network);
    return copies.isEmpty() ? flow : flow.with(flow.match(), both(copies, flow.actions()));
  }

  /** Adds copies to a flow that reads the header of the tunnel from a chassis. */
  public static Flow received(Flow flow, UUID from, Reads network) {
    var copies = copies(from, true, network);
    return copies.isEmpty() ? flow : flow.with(flow.match(), both(flow.actions(), copies));
  }

  private static List<Action> both(List<Action> first, List<Action> second) {
    return Stream.concat(first.stream(), second.stream()).toList();
  }

  private static List<Action> copies(UUID peer, boolean arriving, Reads network) {
    return network.related(OF_CHASSIS, peer).stream()
        .sorted()
        .<Action>map(
            key ->
                Action.clone(
                    load(Field.INPORT, TunnelCopy.mark(key, arriving)),
                    load(Field.OUTPORT, network.ask(new ChassisKey(peer))),
                    resubmit(Stage.SENT_COPIES)))
        .toList();
  }

  static void emit(UUID uuid, Reads network, Emission.Sink out) {
    var row = network.get(Capture.class, uuid).orElseThrow();
    int key = row.getCaptureKey();
    var own = Match.of(Field.MIRROR, key);
    var measure = new Action.CheckLarger(CaptureLimits.SHORT_BYTES, Flag.LONG_COPY);
    var flows = new LinkedHashSet<Flow>();
    for (int datapath : row.getDatapathsList()) {
      for (var match : CaptureFilter.matches(row)) {
        var selected = own.and(Field.DATAPATH, datapath).and(match);
        flows.add(Flow.of(Table.MIRROR_FILTER, PRIORITY, selected, measure).then(Table.MIRROR_OUT));
      }
    }
    flows.add(Flow.of(Table.MIRROR_FILTER, PRIORITY - 1, own));
    var shortOnes = copy(uuid, row, Limit.Unit.PACKETS, CaptureLimits.SHORT_COPIES);
    var longOnes = copy(uuid, row, Limit.Unit.KILOBITS, CaptureLimits.KILOBITS);
    flows.add(Flow.of(Table.MIRROR_OUT, PRIORITY, own.and(Flag.LONG_COPY, false), shortOnes));
    flows.add(Flow.of(Table.MIRROR_OUT, PRIORITY, own.and(Flag.LONG_COPY, true), longOnes));
    for (boolean arriving :
        row.getChassisCount() == 0 ? List.<Boolean>of() : List.of(false, true)) {
      var marked = Match.of(Field.INPORT, TunnelCopy.mark(key, arriving));
      flows.add(
          Flow.of(
              Table.MIRROR_SENT,
              PRIORITY,
              marked,
              load(Field.MIRROR, key),
              resubmit(Stage.MIRRORS)));
    }
    layers(uuid, row, network).forEach(layer -> flows.forEach(flow -> out.flow(layer, flow)));
  }

  private static Action copy(UUID uuid, Capture row, Limit.Unit unit, long rate) {
    int meter = Meter.ofCapture(row.getCaptureKey(), unit);
    var limit = new Limit(meter, unit, rate, rate * CaptureLimits.BURST.toMillis() / 1000);
    return new Action.Copy(uuid, row.getPayload(), limit);
  }

  /** The hosts of its way and those where its VMs are now, or else all that pass its one port. */
  private static List<Layer> layers(UUID uuid, Capture row, Reads network) {
    var hosts =
        Stream.concat(
                row.getChassisList().stream().map(UUID::fromString),
                network.related(Mirroring.CHASSIS_OF_MIRROR, uuid).stream())
            .distinct()
            .sorted()
            .<Layer>map(Layer.Host::new)
            .toList();
    return hosts.isEmpty()
        ? network.related(Mirroring.SWITCHES_OF_MIRROR, uuid).stream()
            .<Layer>map(logicalSwitch -> network.ask(new DomainOf(logicalSwitch)))
            .distinct()
            .toList()
        : hosts;
  }
}
