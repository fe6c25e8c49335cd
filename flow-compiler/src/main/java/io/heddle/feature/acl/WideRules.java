package io.heddle.feature.acl;

import io.heddle.engine.Domain;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.feature.acl.Acls.Applied;
import io.heddle.framework.expression.BadExpression;
import io.heddle.framework.expression.Expression;
import io.heddle.framework.expression.Member;
import io.heddle.framework.expression.Names;
import io.heddle.framework.expression.Product;
import io.heddle.framework.expression.Value;
import io.heddle.framework.rule.AddressSets;
import io.heddle.framework.topology.PortGroups;
import io.heddle.framework.topology.PortGroups.Scope;
import io.heddle.runtime.Threshold;
import io.heddle.v1.Acl;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Finds the rules with address sets whose group has many scopes, such as a group of all pods. With
 * flows for the addresses in each scope, their cost would be the product of both numbers. So all
 * scopes share these flows, and every chassis has them.
 */
final class WideRules {
  /** The most scopes that have their own flows. A smaller group may be on only a few chassis. */
  static final int SCOPES = 64;

  /** The groups with more. A relation, so that one more scope does not make their rules suspect. */
  static final Relation<UUID, UUID> GROUPS =
      Relation.ofSubjects(
          "WIDE_GROUPS",
          Domain.keys(PortGroups.SCOPES_OF),
          (group, network) ->
              network.related(PortGroups.SCOPES_OF, group).size() > Threshold.FEW_SCOPES.of(SCOPES)
                  ? Stream.of(group)
                  : Stream.empty());

  private WideRules() {}

  /** The answer is the same in all scopes of a rule. If it is true, so are the rule's products. */
  static boolean include(Applied applied, Expression match, Reads network) {
    return !(applied.scope() instanceof Scope.Switch)
        && include(network.get(Acl.class, applied.acl()).orElseThrow(), match, network);
  }

  /** The same for a rule that is confined to its groups. */
  static boolean include(Acl row, Expression match, Reads network) {
    return row.getPortGroupsCount() > 0
        && match.hasValue(Value.AddressSet.class::isInstance)
        && !network.related(GROUPS, UUID.fromString(row.getPortGroups(0))).isEmpty()
        && match.residents().isEmpty()
        && namesOneGroup(match);
  }

  /** The products of a match without ports. They name each address set, even a small one. */
  static List<Product> products(Expression match, Reads network) throws BadExpression {
    var shared = network.ask(new ProductsOf(match));
    return shared.isPresent() ? shared.get() : match.products(new OpenSets(network));
  }

  /** Empty if the match has a fault. */
  private record ProductsOf(Expression match) implements Query<Optional<List<Product>>> {
    @Override
    public Optional<List<Product>> answer(Reads network) {
      try {
        return Optional.of(match.products(new OpenSets(network)));
      } catch (BadExpression e) {
        return Optional.empty();
      }
    }
  }

  private record OpenSets(Reads network) implements Names {
    @Override
    public OptionalInt port(String name) {
      return OptionalInt.empty();
    }

    @Override
    public Optional<List<Member>> addressSet(String name) {
      return AddressSets.members(name, network);
    }

    @Override
    public boolean open(String addressSet) {
      return AddressSets.named(addressSet, network).isPresent();
    }

    @Override
    public Optional<String> outside(String addressSet, int width) {
      return AddressSets.outside(addressSet, width, network);
    }
  }

  private static boolean namesOneGroup(Expression match) {
    return match
            .comparisons()
            .flatMap(compare -> compare.values().stream())
            .filter(Value.PortGroup.class::isInstance)
            .distinct()
            .count()
        == 1;
  }
}
