package io.heddle.framework.expression;

import io.heddle.framework.flow.Bits;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** The values of a field that have certain bits under a mask. */
record MaskedValue(Bits bits, Bits mask) {
  /** By their bits. Of two prefixes with the same bits, the shorter one comes first. */
  private static final Comparator<MaskedValue> ORDER =
      Comparator.comparing(MaskedValue::bits, MaskedValue::compare)
          .thenComparing(MaskedValue::mask, MaskedValue::compare);

  MaskedValue {
    bits = bits.and(mask);
  }

  private static int compare(Bits a, Bits b) {
    int high = Long.compareUnsigned(a.high(), b.high());
    return high == 0 ? Long.compareUnsigned(a.low(), b.low()) : high;
  }

  /**
   * Returns the set of all values that have the bits of any element. Prefixes are divided by their
   * bits, from the highest on, so that the set needs no nodes except its own.
   */
  static int join(List<MaskedValue> all, ValueSets sets) throws BadExpression {
    if (all.size() == 1) {
      return sets.of(all.get(0).bits, all.get(0).mask);
    }
    var bits = Bits.ZERO;
    for (var some : all) {
      bits = bits.or(some.mask);
    }
    int width = Numbers.width(bits);
    var prefixes = new ArrayList<MaskedValue>();
    var others = new ArrayList<Integer>();
    for (var some : all) {
      if (some.isPrefix(width)) {
        prefixes.add(some);
      } else {
        others.add(sets.of(some.bits, some.mask));
      }
    }
    prefixes.sort(ORDER);
    others.add(divided(prefixes, width - 1, sets));
    return sets.join(others);
  }

  /** Whether the mask consists of the highest bits of a number with this width. */
  private boolean isPrefix(int width) {
    return mask.isZero() || mask.equals(Bits.ones(width).and(Bits.ones(lowest()).not()));
  }

  /** The lowest bit of the mask. */
  private int lowest() {
    return mask.low() != 0
        ? Long.numberOfTrailingZeros(mask.low())
        : Long.SIZE + Long.numberOfTrailingZeros(mask.high());
  }

  /**
   * @param prefixes in their order; equal in all bits above the given one
   */
  private static int divided(List<MaskedValue> prefixes, int bit, ValueSets sets)
      throws BadExpression {
    if (prefixes.isEmpty()) {
      return ValueSets.NONE;
    }
    var first = prefixes.get(0);
    if (prefixes.size() == 1) {
      return sets.of(first.bits, first.mask.and(Bits.ones(bit + 1)));
    }
    if (first.lowest() > bit) {
      return ValueSets.ALL;
    }
    int ones = first(prefixes, bit);
    int zero = divided(part(prefixes, 0, ones), bit - 1, sets);
    return sets.node(bit, zero, divided(part(prefixes, ones, prefixes.size()), bit - 1, sets));
  }

  /** Most bits are the same in all prefixes. */
  private static List<MaskedValue> part(List<MaskedValue> all, int from, int to) {
    return from == to ? List.of() : to - from == all.size() ? all : all.subList(from, to);
  }

  /** The index of the first prefix with this bit. */
  private static int first(List<MaskedValue> prefixes, int bit) {
    int low = 0;
    int high = prefixes.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (!ValueSets.bit(prefixes.get(middle).bits, bit)) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }
}
