package io.heddle.feature.nat;

import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.packet.QuotedPacket;
import io.heddle.framework.packet.ReceivedPacket;
import io.heddle.framework.punt.Injection;
import io.heddle.framework.punt.PuntedPacket;
import io.heddle.framework.punt.Replies;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Translates the packets that ICMP errors quote, for rows that translate without connections. Flows
 * have translated the error's own address. If the error enters the router, this is its destination,
 * the sender of the quoted packet. If it leaves, this is its source, the receiver of that packet,
 * and the packet-in has the router's datapath as its subject.
 */
final class StatelessErrors implements Replies {
  @Override
  public List<Injection> replies(PuntedPacket punted) {
    return (punted.why().subject() == 0 ? entering(punted) : leaving(punted)).stream().toList();
  }

  private static Optional<Injection> entering(PuntedPacket punted) {
    var registers =
        Map.of(
            Field.DATAPATH, punted.register(Field.DATAPATH),
            Field.INPORT, punted.register(Field.INPORT),
            Field.ROUTE_TABLE, punted.routeTable());
    var error = punted.packet();
    var sender = new ReceivedPacket(error).destination();
    return QuotedPacket.in(error)
        .map(quoted -> quoted.withSource(sender).error())
        .map(translated -> new Injection(translated, registers, Stage.ROUTER_ADMISSION));
  }

  /** The router finds the next hop again. No row selects the error then. */
  private static Optional<Injection> leaving(PuntedPacket punted) {
    var registers =
        Map.of(
            Field.DATAPATH, Bits.of(punted.why().subject()),
            Field.ROUTE_TABLE, punted.routeTable());
    var error = punted.packet();
    var receiver = new ReceivedPacket(error).source();
    return QuotedPacket.in(error)
        .map(quoted -> quoted.withDestination(receiver).error())
        .map(translated -> new Injection(translated, registers, Stage.ROUTING));
  }
}
