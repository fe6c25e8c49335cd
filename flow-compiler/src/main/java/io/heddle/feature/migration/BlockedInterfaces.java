package io.heddle.feature.migration;

import static io.heddle.framework.flow.Action.load;
import static io.heddle.framework.flow.Action.resubmit;

import io.heddle.framework.flow.ArrivalTables.PhysicalInBands;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.DropCause;
import io.heddle.framework.flow.EgressTables.ExitBands;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.flow.Table;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.topology.BoundPorts.Placed;
import java.util.ArrayList;

/**
 * Blocks an interface that waits for a migrating VM, until its host has seen the VM's announcement.
 * The interface has all its other flows already, so this needs no controller. Frames for it are
 * dropped before the access rules, which must not log or reject them twice.
 */
final class BlockedInterfaces {
  /** The bit of {@link Field#AWAITED} that shows that a leaving frame was looked up. */
  private static final int CHECKED = 31;

  private BlockedInterfaces() {}

  /** Emits the flows for the port of a VM, or of one of its containers. */
  static void emit(Placed waiting, Emission.Sink out) {
    var port = waiting.port();
    var at = new OtherInterface(waiting.binding().chassis(), waiting.binding().ofport(), 0);
    var layer = new Layer.Host(at.chassis());
    if (port.carrier().equals(port.name())) {
      var from = Match.of(Field.IN_PORT, at.ofport());
      out.flow(
          layer,
          Flow.of(Table.PHYSICAL_IN, PhysicalInBands.INTERFACES, from, at.lookUp())
              .then(Table.WAITING_IN));
      out.flow(
          layer,
          Flow.of(Table.WAITING_IN, PhysicalInBands.AWAITED, from.and(Field.AWAITED, at.key()))
              .because(DropCause.NO_PORT));
    }
    var to = Match.of(Field.DATAPATH, port.datapath()).and(Field.OUTPORT, port.key());
    var checked = Bits.of(1L << CHECKED);
    var check = new ArrayList<>(at.lookUp());
    check.add(load(Field.AWAITED, CHECKED, 1, 1));
    check.add(resubmit(Stage.EGRESS));
    var unchecked = to.and(Field.AWAITED, Bits.ZERO, checked);
    out.flow(layer, Flow.of(Table.PHYSICAL_OUT, ExitBands.AWAITED, unchecked, check));
    var blocked = to.and(Field.AWAITED, checked.or(Bits.of(at.key())));
    out.flow(
        layer, Flow.of(Table.PHYSICAL_OUT, ExitBands.AWAITED, blocked).because(DropCause.NONE));
  }
}
