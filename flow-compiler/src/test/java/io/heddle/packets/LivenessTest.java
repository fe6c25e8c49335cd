package io.heddle.packets;

import static io.heddle.framework.flow.Action.load;
import static io.heddle.framework.flow.Action.output;
import static io.heddle.framework.flow.Action.resubmit;
import static io.heddle.framework.flow.Action.set;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Register;
import io.heddle.framework.flow.ReservedPorts;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.flow.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Flows that use registers correctly, and flows that do not. */
class LivenessTest {
  private static final Match OUT = Match.of(Field.OUTPORT, 5);
  private static final Match SOMEWHERE = Match.of(Field.OUTPORT, ReservedPorts.SOMEWHERE);
  private static final Flow OUTPUT = Flow.of(Table.PHYSICAL_OUT, 1, OUT, output(1));
  private static final Action OUTPORT = load(Field.OUTPORT, 5);

  private static Liveness check(Flow... flows) {
    var liveness = new Liveness();
    liveness.check(List.of(flows));
    return liveness;
  }

  private static void refused(Flow... flows) {
    assertThrows(AssertionError.class, () -> check(flows));
  }

  private static Flow enter(Table next, Action... actions) {
    return Flow.of(Table.PHYSICAL_IN, 1, Match.ALL, actions).then(next);
  }

  @Test
  void refusesUnwrittenRegisters() {
    refused(enter(Table.PHYSICAL_OUT), OUTPUT);
    check(enter(Table.PHYSICAL_OUT, OUTPORT), OUTPUT);
    refused(enter(Table.PHYSICAL_OUT, Action.clone(OUTPORT)), OUTPUT);
    check(enter(Table.DELIVER, Action.clone(OUTPORT, resubmit(Stage.EGRESS))), OUTPUT);
    refused(
        enter(Table.UPLINK),
        Flow.of(Table.UPLINK, 1, Match.ALL, Action.move(Field.DATAPATH, Field.TUNNEL_ID)));
  }

  @Test
  void checksEveryPath() {
    var some = Match.of(Field.ETH_DST, 7);
    var lookup = Flow.of(Table.SWITCH_IN_LOOKUP, 2, some, OUTPORT).then(Stage.EGRESS);
    var enter = enter(Table.SWITCH_IN_LOOKUP, load(Field.DATAPATH, 1));
    check(enter, lookup, OUTPUT);
    var others = Flow.of(Table.SWITCH_IN_LOOKUP, 1, Match.ALL).then(Stage.EGRESS);
    refused(enter, lookup, others, OUTPUT);
    var lower = Flow.of(Table.SWITCH_IN_LOOKUP, 0, Match.ALL).then(Stage.EGRESS);
    var hiding = Flow.of(Table.SWITCH_IN_LOOKUP, 1, Match.ALL);
    check(enter, lookup, hiding, lower, OUTPUT);
  }

  @Test
  void followsOnlyPossiblePaths() {
    var onward = Flow.of(Table.SWITCH_IN_UNKNOWN, 1, Match.ALL).then(Stage.EGRESS);
    var unknown = Flow.of(Table.SWITCH_IN_UNKNOWN, 2, Match.of(Field.OUTPORT, 0));
    var enter = enter(Table.SWITCH_IN_LOOKUP);
    var lookUp = Flow.of(Table.SWITCH_IN_LOOKUP, 1, Match.ALL).then(Table.SWITCH_IN_UNKNOWN);
    check(enter, lookUp, unknown, onward, OUTPUT);
    refused(enter, lookUp, onward, OUTPUT);
    var flagged = Match.ALL.and(Flag.FROM_TUNNEL, true);
    var drop = Flow.of(Table.TUNNEL_IN, 2, flagged);
    var deliver = Flow.of(Table.TUNNEL_IN, 1, Match.ALL).then(Stage.EGRESS);
    check(enter(Table.TUNNEL_IN, set(Flag.FROM_TUNNEL)), drop, deliver, OUTPUT);
    refused(enter(Table.TUNNEL_IN, set(Flag.LOOK_UP_AGAIN)), drop, deliver, OUTPUT);
  }

  @Test
  void reservedPortsLeadElsewhereThanPorts() {
    var elsewhere = Flow.of(Table.LOCATE, 2, SOMEWHERE).then(Stage.TRANSMISSION);
    var here = Flow.of(Table.LOCATE, 1, Match.ALL).then(Stage.DELIVERY);
    var transmit = Flow.of(Table.UPLINK, 1, Match.of(Field.CHASSIS, 3));
    check(enter(Table.LOCATE, OUTPORT), elsewhere, here, transmit);
    var somewhere = load(Field.OUTPORT, ReservedPorts.SOMEWHERE);
    refused(enter(Table.LOCATE, somewhere), elsewhere, here, transmit);
    check(enter(Table.LOCATE, somewhere, load(Field.CHASSIS, 3)), elsewhere, here, transmit);
  }

  @Test
  void packetsReturnWithTheirRegisters() {
    var control = Flow.of(Table.CONTROL, 1, Match.of(Field.INPORT, 1));
    check(enter(Table.PHYSICAL_OUT, OUTPORT, resubmit(Stage.CONTROL)), control, OUTPUT);
    refused(enter(Table.PHYSICAL_OUT, resubmit(Stage.CONTROL)), control, OUTPUT);
  }

  @Test
  void packetsReturnToARouter() {
    var enter = enter(Table.ROUTER_IN_SERVICES, load(Field.DATAPATH, 1));
    var local = Flow.of(Table.ROUTER_IN_SERVICES, 1, Match.ALL).then(Stage.ROUTING);
    var first = Match.of(Field.DATAPATH, 1).and(Register.ROUTE_TABLE, 7);
    var route = Flow.of(Table.ROUTER_IN_ROUTING, 2, first);
    var others = Flow.of(Table.ROUTER_IN_ROUTING, 1, Match.ALL).then(Stage.ROUTER_EGRESS);
    var again =
        Flow.of(
            Table.ROUTER_OUT,
            1,
            Match.ALL,
            load(Register.ROUTE_TABLE, 7),
            resubmit(Stage.ROUTER_ADMISSION));
    assertEquals(List.of(), check(enter, local, route, others, again).faults());
    // In another datapath the output port is undefined.
    var read = Flow.of(Table.ROUTER_IN_SERVICES, 2, Match.of(Field.INPORT, 3)).then(Stage.EGRESS);
    var enterWithPort =
        enter(Table.ROUTER_IN_SERVICES, load(Field.DATAPATH, 1), load(Field.INPORT, 3), OUTPORT);
    check(enterWithPort, read, local, others, OUTPUT);
    refused(enterWithPort, read, local, others, again, OUTPUT);
  }

  @Test
  void learnedFlowsWriteRegisters() {
    var learn =
        new Action.Learn(
            Table.LEARNED,
            1,
            1,
            1,
            List.of(
                new Action.Spec.MatchField(Field.ETH_SRC, Field.ETH_DST),
                new Action.Spec.LoadValue(Bits.of(5), Field.OUTPORT)));
    var enter = enter(Table.SWITCH_IN_LOOKUP);
    var lookUp =
        Flow.of(Table.SWITCH_IN_LOOKUP, 1, Match.ALL, learn, resubmit(Table.LEARNED))
            .then(Table.SWITCH_IN_UNKNOWN);
    var read = Flow.of(Table.SWITCH_IN_UNKNOWN, 1, OUT);
    assertEquals(List.of(), check(enter, lookUp, read).faults());
  }

  @Test
  void reportsUnusedRegisters() {
    var faults = new ArrayList<String>();
    faults.addAll(check(enter(Table.DELIVER, OUTPORT)).faults());
    var flagged = Match.ALL.and(Flag.FROM_TUNNEL, true);
    faults.addAll(check(enter(Table.LOCATE), Flow.of(Table.LOCATE, 1, flagged)).faults());
    // The register is overwritten before any flow reads it.
    var again = Flow.of(Table.TUNNEL_IN, 1, Match.ALL, OUTPORT).then(Stage.EGRESS);
    faults.addAll(check(enter(Table.TUNNEL_IN, OUTPORT), again, OUTPUT).faults());
    assertEquals(
        List.of(
            "nobody reads what is written to OUTPORT in PHYSICAL_IN",
            "nobody writes what is read from FROM_TUNNEL in LOCATE",
            "nobody reads what is written to OUTPORT in PHYSICAL_IN"),
        faults);
    assertEquals(Set.of(), Set.copyOf(check(enter(Table.PHYSICAL_OUT, OUTPORT), OUTPUT).faults()));
  }
}
