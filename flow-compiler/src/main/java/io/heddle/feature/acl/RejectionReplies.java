package io.heddle.feature.acl;

import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.packet.HeaderOffsets;
import io.heddle.framework.packet.Packet;
import io.heddle.framework.packet.Rejection;
import io.heddle.framework.punt.Injection;
import io.heddle.framework.punt.PuntedPacket;
import io.heddle.framework.punt.Replies;
import java.util.HashMap;
import java.util.List;

/** Answers rejected packets, in the way that {@link Rejections} describes. */
final class RejectionReplies implements Replies {
  /** The longest Ethernet header that leaves room for the tag of answers in tunnels. */
  private static final int ONE_TAG = HeaderOffsets.ETHERNET + 4;

  @Override
  public List<Injection> replies(PuntedPacket packet) {
    if (packet.returned() || packet.packet().headers().l3() > ONE_TAG) {
      return List.of();
    }
    return Rejection.of(packet.packet())
        .map(answer -> back(answer.withTagsOf(packet.packet()), packet))
        .stream()
        .toList();
  }

  private Injection back(Packet answer, PuntedPacket rejected) {
    var port = rejected.register(Field.INPORT);
    var registers = new HashMap<Field, Bits>();
    registers.put(Field.DATAPATH, rejected.register(Field.DATAPATH));
    var receiver = rejected.register(Field.OUTPORT);
    if (!receiver.isZero()) {
      registers.put(Field.INPORT, receiver);
      return new Injection(answer, registers, Stage.LOOKUP);
    }
    if (rejected.register(Field.FLAGS).overlaps(Flag.EXEMPT.bit())) {
      registers.put(Field.FLAGS, Flag.EXEMPT.bit());
    }
    if (port.isZero()) {
      return new Injection(answer, registers, Stage.LOOKUP);
    }
    registers.put(Field.OUTPORT, port);
    return new Injection(answer, registers, Stage.AFTER_LOOKUP);
  }
}
