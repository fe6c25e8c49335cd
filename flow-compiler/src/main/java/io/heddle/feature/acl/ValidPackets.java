package io.heddle.feature.acl;

import io.heddle.engine.Reads;
import io.heddle.framework.expression.BadExpression;
import io.heddle.framework.expression.Expression;
import java.util.List;

/**
 * Keeps stateful rules from accepting packets that are invalid for connection tracking. Such
 * packets reach the rules with {@code use_ct_inv_match=false}.
 */
final class ValidPackets {
  /** Avoids ct.inv, because the option is for network cards that cannot match it. */
  private static final String VALID = "!ct.trk || ct.new || ct.est";

  private ValidPackets() {}

  /** Returns the packets of a match that a rule with this verdict decides. */
  static Expression of(Expression match, Acls.Verdict verdict, Reads network) throws BadExpression {
    return verdict == Acls.Verdict.ALLOW && !network.ask(new Filters.DropsInvalid())
        ? new Expression.All(List.of(match, Expression.parse(VALID)))
        : match;
  }
}
