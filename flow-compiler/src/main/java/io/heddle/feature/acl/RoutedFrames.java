package io.heddle.feature.acl;

import io.heddle.engine.Reads;
import io.heddle.feature.acl.Filters.Filter;
import io.heddle.feature.gateway.LocalRouting;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.ConnectionState;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.pipeline.SwitchNeeds.Need;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.topology.Routing.RouterPort;
import io.heddle.framework.topology.Topology.Port;

/**
 * Frames that a host routes over a physical network with services to another host. The receiver's
 * host routes their replies, so the links to that network may track only one direction of a
 * connection. The port of the receiver tracks both, and decides which packets belong to it.
 */
final class RoutedFrames {
  /** Above the flows that pass tracked packets to the rules. */
  private static final int PRIORITY = 5;

  private static final Bits INVALID =
      Bits.of(ConnectionState.TRACKED.bit() | ConnectionState.INVALID.bit());

  private RoutedFrames() {}

  static void emit(Port uplink, Filter filter, Layer layer, Reads network, Emission.Sink out) {
    var routers = network.ask(new LocalRouting.BesideServices(uplink.logicalSwitch()));
    for (long mac : routers.stream().map(RouterPort::mac).distinct().toList()) {
      var routed = Match.of(Field.DATAPATH, uplink.datapath()).and(Field.ETH_SRC, mac);
      out.flow(layer, untracked(routed.and(Field.INPORT, uplink.key()), false));
      var leaving = routed.and(Field.OUTPORT, uplink.key()).and(Flag.BETWEEN_HOSTS, true);
      out.flow(
          layer, filter.has(Need.NAMED_PORTS) ? untracked(leaving, true) : leftToReceiver(leaving));
    }
  }

  /**
   * Rules that name no port would take replies for requests here, and apply at the receiver too.
   */
  private static Flow leftToReceiver(Match frames) {
    var invalid = frames.and(Field.CT_STATE, INVALID, INVALID);
    return Tables.passed(Flow.of(Tables.replies(true), PRIORITY, invalid, Functions.NONE), true);
  }

  /** Applies the rules to packets that fit no connection of the link, instead of dropping them. */
  private static Flow untracked(Match frames, boolean leaving) {
    var invalid = frames.and(Field.CT_STATE, INVALID, INVALID);
    return Tables.untracked(
        Flow.of(Tables.replies(leaving), PRIORITY, invalid, Action.ctClear()), leaving);
  }
}
