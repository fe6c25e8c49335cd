package io.heddle.framework.expression;

import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Sets of the values of one field, as binary decision diagrams (Bryant 1986) from the highest bit
 * to the lowest. Equal sets have equal numbers; complements and intersections never enumerate
 * values. Sets of prefixes and ranges produce the minimum number of masks that disjoint prefixes
 * allow.
 */
final class ValueSets {
  /** Limit on diagram nodes per expression; a node takes up to 100 bytes. */
  static final int NODES = 1 << 20;

  static final int NONE = 0;
  static final int ALL = 1;

  /** The numbers with one bit, by its position. */
  private static final List<Bits> SINGLE =
      IntStream.range(0, 128).mapToObj(Bits.of(1)::shiftLeft).toList();

  private record Node(int bit, int zero, int one) {}

  /** Looks up the members of an address set. */
  interface Members {
    int values() throws BadExpression;
  }

  /** An address set that a field is compared with. */
  private record Named(Field field, String set) {}

  private record Pair(int a, int b) {}

  private final List<Node> nodes = new ArrayList<>();

  /**
   * The numbers of the nodes in a hash table, of which at least half is empty (0). It needs no
   * object for an entry, and each address in a rule has up to 128 nodes.
   */
  private int[] numbers = new int[256];

  private final Map<Pair, Integer> meets = new HashMap<>();
  private final Map<Pair, Integer> joins = new HashMap<>();
  private final Map<Integer, Integer> complements = new HashMap<>();
  private final Map<Integer, Long> counts = new HashMap<>();
  private final List<Named> named = new ArrayList<>();
  private final List<Members> members = new ArrayList<>();

  ValueSets() {
    nodes.add(new Node(-1, NONE, NONE));
    nodes.add(new Node(-1, ALL, ALL));
  }

  /** Values that have these bits under the mask. */
  int of(Bits bits, Bits mask) throws BadExpression {
    int set = ALL;
    for (int i = 0, width = Numbers.width(mask); i < width; i++) {
      if (bit(mask, i)) {
        set = bit(bits, i) ? node(i, NONE, set) : node(i, set, NONE);
      }
    }
    return set;
  }

  /** Values in which the bits from low to low + width - 1 form at least the given number. */
  int atLeast(int low, int width, Bits number) throws BadExpression {
    int set = ALL;
    for (int i = 0; i < width; i++) {
      set = bit(number, i) ? node(low + i, NONE, set) : node(low + i, set, ALL);
    }
    return set;
  }

  /**
   * Returns an open set: its number is negative and stands for a name. Its members are looked up
   * only if it is combined with other values of the same field.
   */
  int open(Field field, String set, Members lookup) {
    var name = new Named(field, set);
    int at = named.indexOf(name);
    if (at < 0) {
      at = named.size();
      named.add(name);
      members.add(lookup);
    }
    return -1 - at;
  }

  static boolean open(int set) {
    return set < 0;
  }

  /** The name of an open set. */
  String name(int set) {
    return named.get(-1 - set).set();
  }

  private int closed(int set) throws BadExpression {
    if (!open(set)) {
      return set;
    }
    int values = members.get(-1 - set).values();
    members.set(-1 - set, () -> values);
    return values;
  }

  int complement(int set) throws BadExpression {
    if (open(set)) {
      return complement(closed(set));
    }
    if (set <= ALL) {
      return ALL - set;
    }
    var known = complements.get(set);
    if (known != null) {
      return known;
    }
    var node = nodes.get(set);
    int result = node(node.bit(), complement(node.zero()), complement(node.one()));
    complements.put(set, result);
    return result;
  }

  int meet(int a, int b) throws BadExpression {
    if (a == b || b == ALL || a == NONE) {
      return a;
    }
    if (a == ALL || b == NONE) {
      return b;
    }
    if (open(a) || open(b)) {
      return meet(closed(a), closed(b));
    }
    var pair = new Pair(Math.min(a, b), Math.max(a, b));
    var known = meets.get(pair);
    if (known != null) {
      return known;
    }
    int bit = Math.max(nodes.get(a).bit(), nodes.get(b).bit());
    int zero = meet(below(a, bit, false), below(b, bit, false));
    int result = node(bit, zero, meet(below(a, bit, true), below(b, bit, true)));
    meets.put(pair, result);
    return result;
  }

  /** Whether a contains only values of b. Open sets are compared by name. */
  boolean within(int a, int b) throws BadExpression {
    return a == b || b == ALL || (!open(a) && !open(b) && meet(a, b) == a);
  }

  int join(int a, int b) throws BadExpression {
    if (a == b || b == NONE || a == ALL) {
      return a;
    }
    if (a == NONE || b == ALL) {
      return b;
    }
    if (open(a) || open(b)) {
      return join(closed(a), closed(b));
    }
    var pair = new Pair(Math.min(a, b), Math.max(a, b));
    var known = joins.get(pair);
    if (known != null) {
      return known;
    }
    int bit = Math.max(nodes.get(a).bit(), nodes.get(b).bit());
    int zero = join(below(a, bit, false), below(b, bit, false));
    int result = node(bit, zero, join(below(a, bit, true), below(b, bit, true)));
    joins.put(pair, result);
    return result;
  }

  /**
   * Joins all sets, recursively by halves, which creates far fewer nodes than joining one after the
   * other.
   */
  int join(List<Integer> sets) throws BadExpression {
    return switch (sets.size()) {
      case 0 -> NONE;
      case 1 -> sets.get(0);
      default -> {
        int half = sets.size() / 2;
        yield join(join(sets.subList(0, half)), join(sets.subList(half, sets.size())));
      }
    };
  }

  /** Number of masks that the set takes; {@link Long#MAX_VALUE} on overflow. */
  long masks(int set) {
    if (set <= ALL) {
      return set;
    }
    var known = counts.get(set);
    if (known != null) {
      return known;
    }
    var node = nodes.get(set);
    long sum = plus(masks(node.zero()), masks(node.one()));
    counts.put(set, sum);
    return sum;
  }

  /** Number of values in the set, for a field of up to 32 bits. */
  long values(int set, int width) {
    var node = nodes.get(set);
    if (set <= ALL) {
      return set == NONE ? 0 : 1L << width;
    }
    long below = values(node.zero(), node.bit()) + values(node.one(), node.bit());
    return below << (width - 1 - node.bit());
  }

  /** Passes on every mask: the required bits and the bits to compare. */
  void eachMask(int set, BiConsumer<Bits, Bits> taker) {
    eachMask(set, Bits.ZERO, Bits.ZERO, taker);
  }

  private void eachMask(int set, Bits bits, Bits mask, BiConsumer<Bits, Bits> taker) {
    if (set == ALL) {
      taker.accept(bits, mask);
    } else if (set != NONE) {
      var node = nodes.get(set);
      var one = SINGLE.get(node.bit());
      var longer = mask.or(one);
      eachMask(node.zero(), bits, longer, taker);
      if (node.one() != NONE) {
        eachMask(node.one(), bits.or(one), longer, taker);
      }
    }
  }

  /** Passes on every value, for a field of the given width. */
  void eachValue(int set, int width, BiConsumer<Bits, Bits> taker) {
    eachValue(set, width - 1, Bits.ZERO, bits -> taker.accept(bits, Bits.ones(width)));
  }

  private void eachValue(int set, int bit, Bits bits, Consumer<Bits> taker) {
    if (set == NONE) {
      return;
    }
    if (bit < 0) {
      taker.accept(bits);
      return;
    }
    eachValue(below(set, bit, false), bit - 1, bits, taker);
    eachValue(below(set, bit, true), bit - 1, bits.or(SINGLE.get(bit)), taker);
  }

  private int below(int set, int bit, boolean one) {
    var node = nodes.get(set);
    if (node.bit() != bit) {
      return set;
    }
    return one ? node.one() : node.zero();
  }

  /** Values without the bit that are in one set, and values with it that are in the other. */
  int node(int bit, int zero, int one) throws BadExpression {
    if (zero == one) {
      return zero;
    }
    int slot = slot(bit, zero, one);
    if (numbers[slot] != 0) {
      return numbers[slot];
    }
    if (nodes.size() >= NODES) {
      throw new BadExpression("its sets of values are too complex; split the rule");
    }
    numbers[slot] = nodes.size();
    nodes.add(new Node(bit, zero, one));
    if (2 * nodes.size() > numbers.length) {
      numbers = new int[2 * numbers.length];
      for (int number = ALL + 1; number < nodes.size(); number++) {
        var node = nodes.get(number);
        numbers[slot(node.bit(), node.zero(), node.one())] = number;
      }
    }
    return nodes.size() - 1;
  }

  /** The slot of a node's number, or the free one where it belongs. */
  private int slot(int bit, int zero, int one) {
    // With the usual factor 31, the nodes of one value collide, as bit and child grow together.
    int hash = ((bit * 0x9e37_79b9 + zero) * 0x9e37_79b9 + one) * 0x9e37_79b9;
    int slot = hash >>> Integer.numberOfLeadingZeros(numbers.length - 1);
    while (numbers[slot] != 0) {
      var node = nodes.get(numbers[slot]);
      if (node.bit() == bit && node.zero() == zero && node.one() == one) {
        break;
      }
      slot = (slot + 1) & (numbers.length - 1);
    }
    return slot;
  }

  static long plus(long a, long b) {
    return a > Long.MAX_VALUE - b ? Long.MAX_VALUE : a + b;
  }

  static long times(long a, long b) {
    return a != 0 && b > Long.MAX_VALUE / a ? Long.MAX_VALUE : a * b;
  }

  static boolean bit(Bits bits, int i) {
    return ((i < 64 ? bits.low() >>> i : bits.high() >>> (i - 64)) & 1) != 0;
  }
}
