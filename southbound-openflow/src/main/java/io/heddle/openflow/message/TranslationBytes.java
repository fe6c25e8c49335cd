package io.heddle.openflow.message;

import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Translation;

/** Encodes Open vSwitch's action "nat" (struct nx_action_nat in lib/ofp-actions.c). */
final class TranslationBytes {
  static final int SOURCE = 1;
  static final int DESTINATION = 2;

  // Flags of the values that follow, in this order.
  static final int IPV4_FIRST = 1;
  static final int IPV4_LAST = 2;
  static final int IPV6_FIRST = 4;
  static final int IPV6_LAST = 8;
  static final int PORT_FIRST = 16;
  static final int PORT_LAST = 32;

  private TranslationBytes() {}

  static void write(Translation translation, MessageBuffer out) {
    int start = out.size();
    out.u16(Protocol.ACTION_EXPERIMENTER).u16(0).u32(Protocol.NICIRA).u16(Protocol.NX_NAT).zeros(2);
    int kind =
        switch (translation.kind()) {
          case EXISTING -> 0;
          case SOURCE -> SOURCE;
          case DESTINATION -> DESTINATION;
        };
    out.u16(kind).u16(present(translation));
    translation
        .addresses()
        .ifPresent(
            range -> {
              int length = range.first().bits() / Byte.SIZE;
              out.raw(Bits.of(range.first()).bytes(length))
                  .raw(Bits.of(range.last()).bytes(length));
            });
    translation.ports().ifPresent(range -> out.u16(range.first()).u16(range.last()));
    out.padTo8(start).setU16(start + 2, out.size() - start);
  }

  private static int present(Translation translation) {
    int addresses =
        translation
            .addresses()
            .map(range -> range.first().isIpv4())
            .map(v4 -> v4 ? IPV4_FIRST | IPV4_LAST : IPV6_FIRST | IPV6_LAST)
            .orElse(0);
    return addresses | (translation.ports().isPresent() ? PORT_FIRST | PORT_LAST : 0);
  }
}
