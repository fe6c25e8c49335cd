package io.heddle.framework.expression;

import io.heddle.framework.expression.Expression.Compare;
import io.heddle.framework.flow.Bits;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Converts comparisons to sets of values. */
final class Comparison {
  private final Names names;
  private final ValueSets values;
  private final boolean opens;

  Comparison(Names names, ValueSets values, boolean opens) {
    this.opens = opens;
    this.names = names;
    this.values = values;
  }

  /**
   * Values of the symbol's field for which the comparison is true, or false if it is negated: at
   * least one set, of which the first is not open.
   */
  List<Integer> sets(Compare compare, boolean negated) throws BadExpression {
    boolean equal = compare.relation() == (negated ? Relation.NOT_EQUAL : Relation.EQUAL);
    if (!equal
        && !compare.relation().orders()
        && mayOpen(compare)
        && compare.values().size() == 1
        && compare.values().getFirst() instanceof Value.AddressSet only) {
      var outside = names.outside(only.name(), compare.width());
      if (outside.isPresent()) {
        var field = ((Symbol.Numeric) compare.symbol()).field();
        ValueSets.Members lookup = () -> values.complement(equal(compare, List.of(only)));
        return List.of(ValueSets.NONE, values.open(field, outside.get(), lookup));
      }
    }
    if (!equal || !mayOpen(compare)) {
      int set = set(compare);
      return List.of(negated ? values.complement(set) : set);
    }
    var open = new ArrayList<Integer>();
    var others = new ArrayList<Value>();
    for (var value : compare.values()) {
      if (value instanceof Value.AddressSet set && names.open(set.name())) {
        var field = ((Symbol.Numeric) compare.symbol()).field();
        open.add(values.open(field, set.name(), () -> equal(compare, List.of(set))));
      } else {
        others.add(value);
      }
    }
    open.add(0, equal(compare, others));
    return open;
  }

  /** Whether its sets may be open: it compares a whole field that flows can match under a mask. */
  private boolean mayOpen(Compare compare) {
    return opens
        && compare.symbol() instanceof Symbol.Numeric numeric
        && numeric.field().maskable()
        && compare.width() == numeric.field().width();
  }

  private int set(Compare compare) throws BadExpression {
    if (compare.relation().orders()) {
      return ordered(compare);
    }
    int equal = equal(compare, compare.values());
    return compare.relation() == Relation.EQUAL ? equal : values.complement(equal);
  }

  private int equal(Compare compare, List<Value> to) throws BadExpression {
    var each = new ArrayList<MaskedValue>();
    for (var value : to) {
      add(compare, value, each);
    }
    return MaskedValue.join(each, values);
  }

  /** Whether a set contains the one-bit value 0 or 1. */
  boolean has(int set, int bit) throws BadExpression {
    return values.meet(set, values.of(Bits.of(bit), Bits.of(1))) != ValueSets.NONE;
  }

  private int ordered(Compare compare) throws BadExpression {
    var number = ((Value.Number) compare.values().get(0)).bits();
    int low = low(compare);
    int width = compare.width();
    int atLeast = values.atLeast(low, width, number);
    int equal = values.of(number.shiftLeft(low), Bits.ones(width).shiftLeft(low));
    return switch (compare.relation()) {
      case AT_LEAST -> atLeast;
      case LESS -> values.complement(atLeast);
      case MORE -> values.meet(atLeast, values.complement(equal));
      default -> values.join(values.complement(atLeast), equal);
    };
  }

  private static int low(Compare compare) {
    return compare.low() + (compare.symbol() instanceof Symbol.Numeric n ? n.low() : 0);
  }

  private void add(Compare compare, Value value, List<MaskedValue> sets) throws BadExpression {
    if (value instanceof Value.Number number) {
      sets.add(values(compare, number.bits(), number.mask()));
    } else if (value instanceof Value.Text text) {
      addPort(text.text(), sets);
    } else if (value instanceof Value.PortGroup group) {
      var ports = names.portGroup(group.name());
      for (var port : ports.orElseThrow(() -> missing(group, "port group"))) {
        addPort(port, sets);
      }
    } else if (value instanceof Value.AddressSet set) {
      var members = names.addressSet(set.name());
      for (var member : members.orElseThrow(() -> missing(set, "address set"))) {
        if (member.fits(compare.width())) {
          sets.add(values(compare, member.bits(), member.mask()));
        }
      }
    }
  }

  private static MaskedValue values(Compare compare, Bits bits, Optional<Bits> mask) {
    int low = low(compare);
    var compared = mask.orElse(Bits.ones(compare.width())).shiftLeft(low);
    return new MaskedValue(bits.shiftLeft(low), compared);
  }

  private void addPort(String name, List<MaskedValue> sets) {
    var key = names.port(name);
    if (key.isPresent()) {
      sets.add(new MaskedValue(Bits.of(key.getAsInt() & 0xffff_ffffL), Bits.ones(32)));
    }
  }

  private static BadExpression missing(Value value, String what) {
    return new BadExpression(value + ": there is no such " + what + "; create it or name another");
  }
}
