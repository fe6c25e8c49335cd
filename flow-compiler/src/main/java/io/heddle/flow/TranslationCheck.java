package io.heddle.flow;

import io.heddle.flow.Translation.Kind;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds address translations that fail on one of Open vSwitch's datapaths. */
final class TranslationCheck {
  private static final Bits REPLY = Bits.of(ConnectionState.REPLY.bit());

  private TranslationCheck() {}

  /** Returns the fault of an action for the packets of a match; empty if it has none. */
  static Optional<String> fault(Match match, Action.Ct ct) {
    if (ct.translation().isEmpty()) {
      return Optional.empty();
    }
    var translation = ct.translation().get();
    if (translation.kind() != Kind.EXISTING) {
      return Optional.of("translates an end to itself, which aborts Open vSwitch 3.1.0")
          .filter(fault -> changesNothing(match, translation));
    }
    boolean errors = IcmpErrors.areAll(match);
    if (ct.commit()) {
      return Optional.of(
              "begins connections with an empty translation, which aborts Open vSwitch 3.1.0")
          .filter(fault -> !errors);
    }
    boolean replies = match.get(Field.CT_STATE).filter(s -> s.value().overlaps(REPLY)).isPresent();
    return Optional.of("translates related packets without a commit, which Linux ignores")
        .filter(fault -> errors && !replies);
  }

  /** Whether the match requires the destination that the translation writes. */
  private static boolean changesNothing(Match match, Translation translation) {
    if (translation.kind() != Kind.DESTINATION || translation.addresses().isEmpty()) {
      return false;
    }
    var address = translation.addresses().get().first();
    var field = address.family().destination();
    return match.get(field).equals(Optional.of(new Match.Masked(address.bits(), field.all())))
        && translation.ports().stream().allMatch(ports -> keepsPort(match, ports));
  }

  private static boolean keepsPort(Match match, Translation.Range<Integer> ports) {
    return ports.first().equals(ports.last())
        && Stream.of(Field.TCP_DST, Field.UDP_DST, Field.SCTP_DST)
            .anyMatch(field -> match.requires(field, ports.first()));
  }
}
