package io.heddle.framework.expression;

import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Match;
import io.heddle.model.net.Address;
import java.util.List;
import java.util.Optional;

/**
 * A member of an address set: the values of a field that have these bits under the mask.
 *
 * @param width width of the address in bits, or the minimum for a number
 * @param address whether it is an address, which only fields of the same width can contain
 * @param bits right-aligned; bits outside the mask are 0
 * @param mask empty for all bits of the field
 */
public record Member(int width, boolean address, Bits bits, Optional<Bits> mask) {
  /**
   * @param text in the notation of expressions: {@code 10.0.0.0/8}. Spaces around it do not matter,
   *     as in OVN
   * @throws IllegalArgumentException if it is not valid; the message says why
   */
  public static Member parse(String text) {
    var number = Numbers.parse(text.strip());
    boolean address = text.indexOf('.') >= 0 || text.indexOf(':') >= 0;
    return new Member(number.width(), address, number.bits(), number.mask());
  }

  public static Member of(Address ip) {
    return new Member(ip.bits(), true, Bits.of(ip), Optional.empty());
  }

  /** The matches in a field of this width. None if it does not fit the field. */
  public List<Match.Masked> values(int fieldWidth) {
    if (!fits(fieldWidth)) {
      return List.of();
    }
    var compared = mask.orElseGet(() -> Bits.ones(fieldWidth));
    if (!compared.isZero()) {
      return List.of(new Match.Masked(bits, compared));
    }
    // Two halves, because another clause may have the match for all packets.
    var half = Bits.of(1).shiftLeft(fieldWidth - 1);
    return List.of(new Match.Masked(Bits.ZERO, half), new Match.Masked(half, half));
  }

  /** Whether a field, or a part of one, with this width can have the value. */
  boolean fits(int bits) {
    return address ? width == bits : width <= bits;
  }
}
