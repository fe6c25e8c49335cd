package io.heddle.framework.expression;

import io.heddle.framework.flow.Bits;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The values that are not in an address set. */
public final class Complement {
  private Complement() {}

  /**
   * Returns disjoint masks for all other values of a field with this width. Empty if they are more
   * than the flows that one match may have.
   */
  public static Optional<List<Member>> of(List<Member> members, int width) {
    var values = new ValueSets();
    var each =
        members.stream()
            .filter(member -> member.fits(width))
            .map(member -> new MaskedValue(member.bits(), member.mask().orElse(Bits.ones(width))))
            .toList();
    try {
      int others = values.complement(MaskedValue.join(each, values));
      if (values.masks(others) > Normalizer.FLOWS) {
        return Optional.empty();
      }
      var masks = new ArrayList<Member>();
      values.eachMask(
          others, (bits, mask) -> masks.add(new Member(width, true, bits, Optional.of(mask))));
      return Optional.of(masks);
    } catch (BadExpression tooComplex) {
      return Optional.empty();
    }
  }
}
