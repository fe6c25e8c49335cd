package io.heddle.openflow.message;

import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.StatefulActions.NatRule;
import io.heddle.model.net.Address;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * The note that declares a NAT rule. It begins with {@link Notes#BACKEND}, and has its own length.
 */
public final class NatNotes {
  /** Length of the note's action, in bytes. */
  public static final int LENGTH = 80;

  private static final int IPV6 = 1;
  private static final int OWNED = 2;
  private static final int LEAVING = 4;
  private static final int REMOTE = 8;
  private static final int RESULT = 16;

  private NatNotes() {}

  /** Reads what follows {@link Notes#BACKEND}. */
  public static NatRule read(ByteBuffer in) {
    int flags = in.getChar();
    var family = (flags & IPV6) == 0 ? Family.IPV4 : Family.IPV6;
    return new NatRule(
        in.getChar(),
        (flags & OWNED) != 0,
        (flags & LEAVING) != 0,
        address(family, in),
        in.getChar(),
        Optional.of(address(family, in)).filter(any -> (flags & REMOTE) != 0),
        in.getInt(),
        in.getInt(),
        Optional.of(address(family, in)).filter(any -> (flags & RESULT) != 0),
        in.getInt());
  }

  static MessageBuffer write(NatRule rule, MessageBuffer out) {
    int flags =
        (rule.network().isIpv6() ? IPV6 : 0)
            | (rule.owned() ? OWNED : 0)
            | (rule.leaving() ? LEAVING : 0)
            | (rule.remote().isPresent() ? REMOTE : 0)
            | (rule.result().isPresent() ? RESULT : 0);
    return out.u16(flags)
        .u16(rule.zone())
        .raw(bytes(Optional.of(rule.network())))
        .u16(rule.length())
        .raw(bytes(rule.remote()))
        .u32(rule.rank())
        .u32(rule.condition())
        .raw(bytes(rule.result()))
        .u32(rule.ports());
  }

  private static Address address(Family family, ByteBuffer in) {
    return family.address(new Bits(in.getLong(), in.getLong()));
  }

  private static byte[] bytes(Optional<Address> ip) {
    return ip.map(Bits::of).orElse(Bits.ZERO).bytes(Notes.ADDRESS);
  }
}
