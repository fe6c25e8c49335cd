package io.heddle.feature.acl;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.framework.budget.Bill;
import io.heddle.framework.budget.Budget;
import io.heddle.framework.budget.MatchCost;
import io.heddle.framework.expression.CheapSuperset;
import io.heddle.framework.expression.Expression;
import io.heddle.framework.expression.Symbol;
import io.heddle.framework.expression.Value;
import io.heddle.framework.rule.RuleSet;
import io.heddle.framework.topology.PortGroups;
import io.heddle.v1.Acl;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** What ACLs cost of the network's {@link Budget}. */
final class AclBills {
  static final List<Relation<?, ?>> RELATIONS =
      List.of(WideRules.GROUPS, Budget.bills("ACL_BILLS", Domain.rows(Acl.class), AclBills::of));

  private AclBills() {}

  private static Optional<Bill> of(UUID acl, Reads network) {
    var row = network.get(Acl.class, acl).orElseThrow();
    var set = RuleSet.of(row);
    var match = MatchCost.meant(row.getMatch(), network);
    boolean restricts = !row.getAction().startsWith("allow");
    var cost = new MatchCost(acl, match, restricts, network);
    boolean confined = RuleScopes.isConfined(row, match, network);
    long scopes = row.getSwitchesCount();
    for (var group : row.getPortGroupsList()) {
      var relation = confined ? PortGroups.SCOPES_OF : PortGroups.SWITCHES_WITH;
      scopes += network.related(relation, UUID.fromString(group)).size();
    }
    var chassis =
        cost.chassis(
            row.getMatch(), () -> MatchCost.chassisOf(PortGroups.switches(row, network), network));
    List<Bill.Charge> charges;
    if (chassis.isPresent()) {
      // A chassis with ports of a group has only some of its scopes.
      charges = cost.listed(Math.max(scopes, chassis.getAsLong()));
    } else if (confined && WideRules.include(row, match, network)) {
      charges = cost.once(scopes);
    } else if (scopes > 0 && (confined || !listsPorts(match))) {
      var table = List.of(set.name(), row.getTier(), row.getPriority(), isStateless(row));
      charges = cost.sharing(scopes, table, SharedSets::common);
    } else {
      charges = cost.inEach(scopes);
    }
    var bill = Bill.of(Acl.class, acl, confined ? charges : cost.withGroups(charges, set));
    return restricts && scopes > WideRules.SCOPES
        ? bill.map(one -> one.with(cover(row, match)))
        : bill;
  }

  private static boolean isStateless(Acl row) {
    return Acls.Verdict.of(row.getAction()) == Acls.Verdict.ALLOW_STATELESS;
  }

  /** Such a list differs between switches, so that they share no flows. */
  private static boolean listsPorts(Expression match) {
    return match
        .comparisons()
        .filter(compare -> compare.symbol() instanceof Symbol.Port)
        .anyMatch(
            compare ->
                compare.values().size() > 1
                    || compare.values().stream().anyMatch(Value.PortGroup.class::isInstance));
  }

  private static Bill.Cover cover(Acl row, Expression match) {
    return new Bill.Cover(
        List.of(
            row.getSwitchesList(),
            row.getPortGroupsList(),
            RuleSet.of(row).name(),
            row.getTier(),
            CheapSuperset.ofPorts(match).toString()),
        row.getPriority());
  }
}
