package io.heddle.analysis.trace;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.analysis.trace.TracedNetwork.Host;
import io.heddle.analysis.trace.TracedNetwork.Wire;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.flow.Table;
import io.heddle.framework.packet.Packet;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.plan.Unit;
import io.heddle.framework.plan.UnitKey;
import io.heddle.model.net.DatapathCapability;
import io.heddle.model.schema.Row;
import io.heddle.v1.Chassis;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** The userspace datapath limits how often packets come back from it. Linux does not. */
class RecirculationTest {
  private static final UUID HOST = new UUID(0, 1);

  private static final Packet PACKET =
      Packet.parse("eth 0a:01 > 0a:02 ip 10.0.0.1 > 10.0.0.2 udp 1 > 2");

  private static Flow track(Table table, Table next) {
    var zone = new Action.Zone.Number(1);
    var ct = new Action.Ct(zone, false, Optional.of(next), Optional.empty(), List.of());
    return Flow.of(table, 1, Family.IPV4.packets(), ct);
  }

  private static Flow pass(Table table) {
    return Flow.of(table, 1, Match.ALL);
  }

  /** Looks up the connection of a packet seven times. */
  private static final List<Flow> FLOWS =
      List.of(
          pass(Table.PHYSICAL_IN).then(Stage.ROUTER_ADMISSION),
          pass(Table.ROUTER_IN_SERVICES).then(Table.ROUTER_IN_SERVICE_TRACK),
          track(Table.ROUTER_IN_SERVICE_TRACK, Table.ROUTER_IN_BACKEND),
          track(Table.ROUTER_IN_BACKEND, Table.ROUTER_IN_NAT),
          track(Table.ROUTER_IN_NAT, Table.ROUTER_IN_TTL),
          track(Table.ROUTER_IN_TTL, Table.ROUTER_IN_ROUTING),
          pass(Table.ROUTER_IN_ROUTING).then(Stage.NEXT_HOP),
          pass(Table.ACTIVE_GATEWAY).then(Table.GATEWAY),
          track(Table.GATEWAY, Table.TRANSLATED),
          pass(Table.TRANSLATED).then(Stage.FILTER),
          pass(Table.SWITCH_IN_CLASSIFY).then(Table.SWITCH_IN_TRACK),
          track(Table.SWITCH_IN_TRACK, Table.SWITCH_IN_FILTER),
          pass(Table.SWITCH_IN_FILTER).then(Stage.BALANCING),
          pass(Table.SWITCH_IN_SERVICES).then(Table.SWITCH_IN_SERVICE_TRACK),
          track(Table.SWITCH_IN_SERVICE_TRACK, Table.SWITCH_IN_CHOOSE),
          Flow.of(Table.SWITCH_IN_CHOOSE, 1, Match.ALL, Action.output(2)));

  private static Trace send(String datapath, boolean capable) {
    var row =
        Chassis.newBuilder()
            .setName("hv1")
            .putDatapathCapabilities(DatapathCapability.ND_EXT.key(), "" + capable)
            .putOtherConfig("datapath-type", datapath)
            .build();
    var network =
        new TracedNetwork(
            List.of(new Host(HOST, "hv1", Map.of(2, new Wire.Interface("p2", "p2")))),
            chassis ->
                List.of(new Unit(new UnitKey("Test", "by hand", new Layer.Pipeline()), FLOWS)),
            uuid -> Optional.of(new Row(uuid, row, 1, 1)));
    return Tracer.trace(network, LearnedState.NOTHING, HOST, 1, PACKET);
  }

  @Test
  void onlyTheUserspaceDatapathHasALimit() {
    var linux = send("system", false);
    assertEquals(7, linux.hops().get(0).effort().recirculations());
    assertEquals(1, linux.deliveries().size());
    var userspace = send("", true);
    assertEquals(List.of(), userspace.deliveries());
    var why = userspace.drops().get(0).why();
    assertTrue(why.startsWith("more than 6 connection look-ups"), why);
    assertEquals(List.of(), send("netdev", false).deliveries());
  }
}
