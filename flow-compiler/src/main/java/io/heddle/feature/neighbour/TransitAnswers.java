package io.heddle.feature.neighbour;

import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.packet.Packet;
import io.heddle.framework.punt.Injection;
import io.heddle.framework.punt.PuntedPacket;
import io.heddle.framework.punt.Replies;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Answers the ARP requests and solicitations that another zone sends through a transit router. As
 * in OVN, an answer returns to that router with an input port and no output port.
 */
public final class TransitAnswers implements Replies {
  private static final Bits ARP_REPLY = Bits.of(2);

  @Override
  public List<Injection> replies(PuntedPacket punted) {
    var registers =
        Map.of(
            Field.DATAPATH, punted.register(Field.DATAPATH),
            Field.INPORT, punted.register(Field.OUTPORT),
            Field.CHASSIS, punted.register(Field.CHASSIS));
    return answer(punted.packet())
        .map(answer -> new Injection(answer, registers, Stage.TRANSMISSION))
        .stream()
        .toList();
  }

  private static Optional<Packet> answer(Packet question) {
    if (question.get(Field.ARP_TPA).isPresent()) {
      var answer =
          question
              .with(Field.ARP_OP, ARP_REPLY)
              .with(Field.ARP_THA, question.get(Field.ETH_DST).orElseThrow());
      answer = swapped(answer, Field.ARP_SHA, Field.ARP_THA);
      answer = swapped(answer, Field.ARP_SPA, Field.ARP_TPA);
      return Optional.of(swapped(answer, Field.ETH_SRC, Field.ETH_DST));
    }
    return question
        .get(Field.ND_TARGET)
        .map(
            target -> {
              var back = swapped(question, Field.ETH_SRC, Field.ETH_DST);
              return NeighbourAdvertisement.complete(
                  swapped(back, Field.IPV6_SRC, Field.IPV6_DST), target, false);
            });
  }

  private static Packet swapped(Packet packet, Field one, Field other) {
    return packet
        .with(one, packet.get(other).orElseThrow())
        .with(other, packet.get(one).orElseThrow());
  }
}
