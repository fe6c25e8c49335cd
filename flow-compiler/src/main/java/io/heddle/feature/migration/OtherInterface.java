package io.heddle.feature.migration;

import static io.heddle.framework.flow.Action.load;
import static io.heddle.framework.flow.Action.resubmit;

import io.heddle.engine.Reads;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.ArrivalTables.PhysicalInBands;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.flow.Table;
import io.heddle.framework.packet.Packet;
import io.heddle.framework.punt.Injection;
import io.heddle.framework.topology.BoundPorts.Placed;
import io.heddle.model.host.AdditionalClaim;
import io.heddle.model.host.PortClaims;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.PortBinding;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * A further interface of a VM. Its host remembers in {@link Table#ARRIVED} that the VM has
 * announced itself there, until the controller has written that down.
 *
 * @param arrival that of its claim. It is part of the key, so that the host's memory of an arrival
 *     counts only once
 */
record OtherInterface(UUID chassis, int ofport, int arrival) {
  /** The content does not matter. */
  private static final Packet QUESTION = Packet.of(new byte[Packet.SHORTEST]);

  /** The highest bit of a key is free for {@link BlockedInterfaces}. */
  private static final int ARRIVALS = 0x7fff;

  /** Returns those of a VM's port. */
  static List<OtherInterface> of(UUID port, Reads network) {
    var row = network.get(LogicalSwitchPort.class, port).orElseThrow();
    return AdditionalClaim.of(row.getName(), row.getName(), PortClaims.requested(row), network)
        .stream()
        .map(other -> of(other.claim()))
        .toList();
  }

  static OtherInterface of(Placed other, Reads network) {
    return of(other.port().uuid(), network).stream()
        .filter(at -> at.chassis.equals(other.binding().chassis()))
        .findFirst()
        .orElseThrow();
  }

  private static OtherInterface of(PortBinding claim) {
    return new OtherInterface(
        UUID.fromString(claim.getChassis()), claim.getOfport(), claim.getArrival());
  }

  /** The value in {@link Field#AWAITED}. */
  int key() {
    return (arrival & ARRIVALS) << Short.SIZE | ofport;
  }

  /** Remembers an announcement. */
  Action learn() {
    var specs =
        List.<Action.Spec>of(
            new Action.Spec.MatchValue(Bits.of(key()), Field.AWAITED),
            new Action.Spec.LoadValue(Bits.ZERO, Field.AWAITED));
    return new Action.Learn(Table.ARRIVED, 1, 0, 1, specs);
  }

  /** Leaves 0 in {@link Field#AWAITED} after an announcement, and otherwise the key. */
  List<Action> lookUp() {
    return List.of(load(Field.AWAITED, key()), resubmit(Stage.ARRIVED));
  }

  /** Asks the host to repeat its report of an announcement. */
  Injection question() {
    return new Injection(QUESTION, Map.of(Field.AWAITED, Bits.of(key())), Stage.ARRIVAL);
  }

  /** The flows for {@link #question}. */
  List<Flow> answers(Action report) {
    var asked = Match.of(Field.AWAITED, key());
    var about = Match.of(Field.OUTPORT, ofport);
    var band = PhysicalInBands.AWAITED;
    return List.of(
        Flow.of(
                Table.PHYSICAL_IN,
                band,
                asked,
                load(Field.OUTPORT, ofport),
                resubmit(Stage.ARRIVED))
            .then(Table.WAITING_IN),
        Flow.of(Table.WAITING_IN, band, about.and(Field.AWAITED, 0), report));
  }
}
