package io.heddle.feature.gateway;

import io.heddle.engine.Domain;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.feature.gateway.GatewayPeers.Seat;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Match;
import io.heddle.framework.plan.Coverage;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature;
import io.heddle.framework.plan.Feature.Rule;
import io.heddle.framework.topology.Remotes;
import io.heddle.model.gateway.Drain;
import io.heddle.model.net.PortAddresses;
import io.heddle.v1.Chassis;
import java.util.Collections;
import java.util.List;
import java.util.UUID;

/**
 * Keeps gateways from announcing their ports while a {@link Drain} begins or ends. Hosts get their
 * flows at different moments, so two gateways may send from a router's MAC address. A provider
 * bridge that has just heard the other gateway would drop the replies to its own packets.
 *
 * <p>A gateway that hears no other one still announces its ports, so a failover works meanwhile.
 */
public final class Handovers implements Feature {
  private static final Relation<Domain.Once, UUID> CHASSIS =
      new Relation<>(
          "HANDING_OVER",
          Domain.rows(Chassis.class, Drain::handsOver),
          (uuid, network) -> List.of(new Pair<>(new Domain.Once(), uuid)));

  /** Whether one of the gateways of a list hands over. */
  public record Among(GatewayList list) implements Query<Boolean> {
    @Override
    public Boolean answer(Reads network) {
      var all = network.related(CHASSIS, new Domain.Once());
      return !all.isEmpty() && !Collections.disjoint(all, list.chassis(network));
    }
  }

  public static boolean areRunning(Reads network) {
    return !network.related(CHASSIS, new Domain.Once()).isEmpty();
  }

  @Override
  public Coverage coverage() {
    return Coverage.NO_WAY;
  }

  @Override
  public List<Relation<?, ?>> relations() {
    return List.of(CHASSIS);
  }

  @Override
  public List<Rule<?>> rules() {
    return List.of(GatewayPeers.forEachSeat(Handovers::emit));
  }

  private static void emit(Seat seat, Reads network, Emission.Sink out) {
    if (!network.ask(new Among(seat.list())) || Remotes.among(seat.gateways(), network)) {
      return;
    }
    var group = Bits.of(PortAddresses.GROUP);
    // The controller's announcements go to a group address, unlike replies to questions.
    for (var frames : List.of(Claims.by(seat.key()), Match.ALL.and(Field.ETH_DST, group, group))) {
      var others = List.of(seat.anyOther(Field.CHASSIS, network));
      out.flow(
          seat.layer(), SharedPorts.speaker(25, seat.packets().and(frames), others, seat, network));
    }
  }
}
