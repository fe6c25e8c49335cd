package io.heddle.framework.rule;

import io.heddle.engine.Reads;
import io.heddle.framework.expression.BadExpression;
import io.heddle.framework.expression.Expression;
import io.heddle.framework.expression.Member;
import io.heddle.framework.expression.Names;
import io.heddle.framework.expression.Product;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** The names that mean the same in the rules of switches and routers. */
public interface RuleNames extends Names {
  Reads network();

  /** The only chassis where the packets are; empty for all. */
  Optional<UUID> chassis();

  @Override
  default Optional<List<Member>> addressSet(String name) {
    return AddressSets.members(name, network());
  }

  @Override
  default boolean open(String addressSet) {
    return chassis().isEmpty() && AddressSets.large(addressSet, network());
  }

  @Override
  default Optional<String> outside(String addressSet, int width) {
    return chassis().isEmpty()
        ? AddressSets.outside(addressSet, width, network())
        : Optional.empty();
  }

  @Override
  default boolean resident(String port) {
    return RulePlaces.at(chassis(), port, network());
  }

  /** The products of a rule. Those for one chassis share no clauses with others. */
  default List<Product> expand(Expression packets) throws BadExpression {
    return chassis().isEmpty()
        ? packets.products(this)
        : packets.matches(this).stream().map(m -> new Product(m, List.of())).toList();
  }
}
