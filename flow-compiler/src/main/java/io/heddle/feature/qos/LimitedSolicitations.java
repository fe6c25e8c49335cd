package io.heddle.feature.qos;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.feature.qos.QosPackets.Applied;
import io.heddle.feature.qos.QosPackets.EffectOf;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.IpAddress.Family;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Table;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature.Rule;
import io.heddle.framework.topology.ConnectedDatapaths;
import io.heddle.framework.topology.Topology.DatapathKey;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Keeps the neighbour solicitations of ports with a rate limit from hanging ovs-vswitchd.
 *
 * <p>The daemon performs the actions of an answer itself, and hands a meter to the datapath
 * together with the next action that needs the datapath. If that action is nested, as in a limited
 * packet-in or a check of the length, it searches for it without end (Open vSwitch before its
 * commit 5c4d60671c56). So the meter is followed by conntrack, which ignores solicitations.
 */
final class LimitedSolicitations {
  /** Follows the limit of packets that enter a switch. */
  static final Action AFTER_LIMIT = Action.resubmit(Table.SWITCH_IN_LIMITED);

  static final Relation<UUID, Applied> LIMITS =
      Relation.toSubjects(
          "LIMITS_OF_ENTERING_PACKETS",
          Domain.keys(QosPackets.APPLIED),
          (applied, network) ->
              network.ask(new EffectOf(applied.qos())).actions().contains(AFTER_LIMIT)
                  ? Stream.of(applied.logicalSwitch())
                  : Stream.empty());

  static final Rule<UUID> RULE = Rule.forEach(Domain.keys(LIMITS), LimitedSolicitations::emit);

  private static final int ICMPV6 = 58;
  private static final int SOLICITATION = 135;

  private static final Action TRACK =
      new Action.Ct(
          new Action.Zone.Number(0), false, Optional.empty(), Optional.empty(), List.of());

  private LimitedSolicitations() {}

  private static void emit(UUID logicalSwitch, Reads network, Emission.Sink out) {
    var solicitations =
        Family.IPV6
            .of(Match.of(Field.DATAPATH, network.ask(new DatapathKey(logicalSwitch))))
            .and(Field.IP_PROTO, ICMPV6)
            .and(Field.ICMPV6_TYPE, SOLICITATION);
    out.flow(
        ConnectedDatapaths.ofFrames(logicalSwitch, network),
        Flow.of(Table.SWITCH_IN_LIMITED, 10, solicitations, TRACK));
  }
}
