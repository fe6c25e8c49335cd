package io.heddle.framework.rule;

import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.framework.expression.BadExpression;
import io.heddle.framework.expression.Expression;
import io.heddle.framework.expression.Names;
import io.heddle.framework.expression.Product;
import io.heddle.framework.expression.Value;
import io.heddle.framework.flow.Match;
import io.heddle.framework.topology.PortGroups.Scope;
import io.heddle.framework.topology.Topology.PortOf;
import io.heddle.v1.LogicalSwitchPort;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;

/**
 * The names in an expression about the frames of a scope's ports.
 *
 * @param set the rules that the expression belongs to
 * @param chassis the only chassis where the frames are; empty for all
 */
public record SwitchNames(Scope scope, RuleSet set, Optional<UUID> chassis, Reads network)
    implements RuleNames {
  /** The products of an expression without names; empty if it is too large. */
  private record Nameless(Expression expression) implements Query<Optional<List<Product>>> {
    @Override
    public Optional<List<Product>> answer(Reads network) {
      try {
        return Optional.of(expression.products(Names.NONE));
      } catch (BadExpression e) {
        return Optional.empty();
      }
    }
  }

  /**
   * The products of an expression. Most tenants have the same rules apart from their groups, so an
   * expression without names is expanded once for all.
   */
  public List<Product> products(Expression expression) throws BadExpression {
    boolean named =
        expression.has(Expression.Resident.class::isInstance)
            || expression.hasValue(value -> !(value instanceof Value.Number));
    var shared = named ? Optional.<List<Product>>empty() : network.ask(new Nameless(expression));
    return shared.isPresent() ? shared.get() : expression.products(this);
  }

  @Override
  public List<Match> passing(String port) {
    return PassingPackets.inSwitch(port, chassis, scope, set, network);
  }

  @Override
  public OptionalInt port(String name) {
    return network.index(LogicalSwitchPort.class, "name", name).stream()
        .flatMap(uuid -> network.ask(new PortOf(uuid)).stream())
        .filter(port -> scope.equals(new Scope.Switch(port.logicalSwitch())))
        .mapToInt(port -> port.key())
        .findFirst();
  }
}
