package io.heddle.framework.rule;

import com.google.common.collect.Iterables;
import io.heddle.engine.Reads;
import io.heddle.framework.expression.BadExpression;
import io.heddle.framework.expression.Expression;
import io.heddle.framework.expression.Expression.All;
import io.heddle.framework.expression.Expression.Any;
import io.heddle.framework.expression.Expression.Compare;
import io.heddle.framework.expression.Expression.Constant;
import io.heddle.framework.expression.Expression.Not;
import io.heddle.framework.expression.Relation;
import io.heddle.framework.expression.Symbol;
import io.heddle.framework.expression.Value;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.topology.PortGroups;
import io.heddle.framework.topology.PortGroups.Part;
import io.heddle.framework.topology.PortGroups.Scope;
import io.heddle.framework.topology.WideGroup;
import io.heddle.v1.PortGroup;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Rewrites what an expression says about ports for the ports of one scope. If these are all in the
 * same groups, comparisons with groups are either true or false. Otherwise groups become numbers. A
 * comparison with a {@link WideGroup} becomes one with its flag.
 */
public record PortTerms(RuleSet set, Scope scope, Reads network) {
  private static final Expression NEVER = new Constant(false);
  private static final Expression ALWAYS = new Constant(true);

  /** The port that the rules of a set are about: where frames enter or leave the switch. */
  private static Field own(RuleSet set) {
    return set == RuleSet.LEAVING ? Field.OUTPORT : Field.INPORT;
  }

  /**
   * Whether the expression's comparisons with ports are the same for all ports that are in the same
   * groups, and only ports of one of these groups match.
   */
  public static boolean confined(Expression expression, RuleSet set, String group) {
    return groupsOnly(expression, set) && requires(expression, set, group);
  }

  private static boolean groupsOnly(Expression expression, RuleSet set) {
    if (expression instanceof Not not) {
      return groupsOnly(not.operand(), set);
    }
    if (expression instanceof All all) {
      return Iterables.all(all.parts(), part -> groupsOnly(part, set));
    }
    if (expression instanceof Any any) {
      return any.parts().stream().allMatch(part -> groupsOnly(part, set));
    }
    return !(expression instanceof Compare compare)
        || !(compare.symbol() instanceof Symbol.Port port)
        || (port.field() == own(set)
            && Iterables.all(compare.values(), Value.PortGroup.class::isInstance));
  }

  private static boolean requires(Expression expression, RuleSet set, String group) {
    if (expression instanceof All all) {
      return Iterables.any(all.parts(), part -> requires(part, set, group));
    }
    if (expression instanceof Any any) {
      return !any.parts().isEmpty()
          && any.parts().stream().allMatch(part -> requires(part, set, group));
    }
    return expression instanceof Compare compare
        && compare.symbol() instanceof Symbol.Port port
        && port.field() == own(set)
        && compare.relation() == Relation.EQUAL
        && compare.values().equals(List.of(new Value.PortGroup(group)));
  }

  /**
   * Returns the expression for the ports of the scope.
   *
   * @throws BadExpression if it names a group that does not exist
   */
  public Expression checked(Expression expression) throws BadExpression {
    Predicate<Value> unknown =
        value -> value instanceof Value.PortGroup group && group(group).isEmpty();
    if (expression.hasValue(unknown)) {
      var missing =
          expression
              .comparisons()
              .flatMap(compare -> compare.values().stream())
              .filter(unknown)
              .findFirst();
      throw new BadExpression(
          missing.orElseThrow() + ": there is no such port group; create it or name another");
    }
    return of(expression);
  }

  /** The same, if groups that do not exist count as empty. */
  public Expression of(Expression expression) {
    if (expression instanceof Not not) {
      return negated(of(not.operand()));
    }
    if (expression instanceof All all) {
      return all(all.parts());
    }
    if (expression instanceof Any any) {
      return any(any.parts().stream().map(this::of).toList());
    }
    if (expression instanceof Compare compare && compare.symbol() instanceof Symbol.Port port) {
      var equal = equal(compare, port);
      return compare.relation() == Relation.EQUAL ? equal : negated(equal);
    }
    return expression;
  }

  private static Expression negated(Expression of) {
    return of instanceof Constant constant ? new Constant(!constant.value()) : new Not(of);
  }

  private Expression all(List<Expression> parts) {
    var needed = new ArrayList<Expression>(parts.size());
    for (int i = 0; i < parts.size(); i++) {
      var part = of(parts.get(i));
      if (!part.equals(ALWAYS)) {
        needed.add(part);
      }
    }
    if (needed.contains(NEVER)) {
      return NEVER;
    }
    return needed.isEmpty() ? ALWAYS : needed.size() == 1 ? needed.get(0) : new All(needed);
  }

  private static Expression any(List<Expression> parts) {
    var possible = parts.stream().filter(part -> !part.equals(NEVER)).toList();
    if (possible.contains(ALWAYS)) {
      return ALWAYS;
    }
    return possible.isEmpty() ? NEVER : possible.size() == 1 ? possible.get(0) : new Any(possible);
  }

  private Expression equal(Compare compare, Symbol.Port port) {
    var groups = new ArrayList<UUID>(1);
    var names = new ArrayList<Value>();
    for (var value : compare.values()) {
      if (value instanceof Value.PortGroup group) {
        group(group).ifPresent(groups::add);
      } else {
        names.add(value);
      }
    }
    if (port.field() != own(set) && set != RuleSet.LEAVING) {
      // The frame has no output port yet.
      return NEVER;
    }
    if (scope instanceof Scope.Switch in) {
      var named =
          names.isEmpty()
              ? NEVER
              : new Compare(
                  compare.symbol(), compare.low(), compare.width(), Relation.EQUAL, names);
      var flags = port.field() == own(set) ? flags(groups) : NEVER;
      return any(List.of(named, members(port.field(), groups, in.logicalSwitch()), flags));
    }
    var own = network.related(PortGroups.GROUPS_OF, number(scope));
    if (!Collections.disjoint(own, groups)) {
      return ALWAYS;
    }
    return scope instanceof Scope.Groups ? flags(groups) : NEVER;
  }

  /** Whether the own port has the flag of one of these groups. */
  private Expression flags(List<UUID> groups) {
    var present = WideGroup.Present.in(network);
    return any(
        groups.stream()
            .flatMap(group -> present.used(group).stream())
            .map(GroupFlags::of)
            .map(PortTerms::isSet)
            .toList());
  }

  private static Expression isSet(Flag flag) {
    var symbol = new Symbol.Numeric(flag.name(), flag.field(), flag.number(), 1, true, ALWAYS);
    var one = new Value.Number("1", 1, Bits.of(1), Optional.empty());
    return new Compare(symbol, 0, 1, Relation.EQUAL, List.of(one));
  }

  private static long number(Scope scope) {
    return scope instanceof Scope.Links links ? links.set() : ((Scope.Groups) scope).set();
  }

  private Optional<UUID> group(Value.PortGroup value) {
    var named = network.index(PortGroup.class, "name", value.name());
    return named.isEmpty() ? Optional.empty() : Optional.of(named.iterator().next());
  }

  /** Compares the port's sets of groups or, for the other end of a frame, its key. */
  private Expression members(Field field, List<UUID> groups, UUID logicalSwitch) {
    boolean own = field == own(set);
    Set<Long> numbers = new TreeSet<>();
    for (var group : groups) {
      var part = new Part(logicalSwitch, group);
      Stream<Long> more =
          own
              ? network.related(PortGroups.SETS_IN, part).stream()
                  .filter(number -> WideGroup.ofSet(number).isEmpty())
              : network.related(PortGroups.KEYS_IN, part).stream().map(Integer::longValue);
      more.forEach(numbers::add);
    }
    if (numbers.isEmpty()) {
      return NEVER;
    }
    var register = own ? Field.CLASS : field;
    var symbol = new Symbol.Numeric(register.name(), register, 0, register.width(), true, ALWAYS);
    var values =
        numbers.stream()
            .<Value>map(
                number ->
                    new Value.Number(
                        Long.toUnsignedString(number),
                        register.width(),
                        Bits.of(number),
                        Optional.empty()))
            .toList();
    return new Compare(symbol, 0, register.width(), Relation.EQUAL, values);
  }
}
