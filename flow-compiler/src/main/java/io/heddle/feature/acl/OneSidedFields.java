package io.heddle.feature.acl;

import io.heddle.framework.expression.BadExpression;
import io.heddle.framework.expression.Expression;
import io.heddle.framework.expression.Expression.All;
import io.heddle.framework.expression.Expression.Compare;
import io.heddle.framework.expression.Expression.Constant;
import io.heddle.framework.expression.Expression.Not;
import io.heddle.framework.expression.Product;
import io.heddle.framework.expression.Relation;
import io.heddle.framework.expression.Superset;
import io.heddle.framework.expression.Symbol;
import io.heddle.framework.expression.Value;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.flow.Match;
import io.heddle.framework.rule.Templates;
import io.heddle.v1.Acl;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Match fields that a reply does not show about its request: those of connections, such as ct.new,
 * and header fields that each sender chooses, such as ip.ttl.
 *
 * <p>A {@link ReversedReplies reversed reply} must pass only if its request passes with any values
 * of these. So a rule that accepts matches the reply if it needs none of them, and a rule that
 * restricts matches it if some values would do. No other rule or connection is affected.
 */
final class OneSidedFields {
  private static final Pattern OF_CONNECTIONS = Pattern.compile("(?<![\\w$@])ct[._]");
  private static final Set<String> OF_SENDERS =
      Set.of("ip.ttl", "ip.dscp", "ip.ecn", "tcp.flags", "vlan.pcp", "vlan.tci", "pkt.mark");

  /** The TCP flags of a client that opens or uses a connection, without and with ECN. */
  private static final List<Integer> REQUEST_FLAGS =
      List.of(0x02, 0x10, 0x18, 0xc2, 0x50, 0x58, 0x90, 0x98);

  private static final Expression REVERSED =
      new Compare(
          new Symbol.Numeric(
              "reversed",
              Flag.REVERSED.field(),
              Flag.REVERSED.number(),
              1,
              true,
              new Constant(true)),
          0,
          1,
          Relation.EQUAL,
          List.of(new Value.Number("1", 1, Bits.of(1), Optional.empty())));

  private static final Expression TCP_OR_UDP = Expression.builtIn("tcp || udp");

  private OneSidedFields() {}

  /** Returns the packets that a rule decides. Reversed replies have products of their own. */
  static List<Product> products(Expression match, boolean restricts, Superset.Conversion conversion)
      throws BadExpression {
    if (!hasAny(match)) {
      return conversion.products(match);
    }
    var replies = restricts ? possibly(match) : certainly(match);
    var all = new ArrayList<>(conversion.products(new All(List.of(match, new Not(REVERSED)))));
    all.addAll(conversion.products(new All(List.of(replies, REVERSED))));
    if (all.size() > 1 << Acls.PRODUCT_BITS) {
      throw new BadExpression(
          "it has more alternatives than the limit; divide it into several rules");
    }
    return all;
  }

  /** Whether a flow of such a rule has only reversed replies. */
  static boolean isForReplies(Match match) {
    var flags = match.fields().get(Flag.REVERSED.field());
    return flags != null && !flags.value().and(Flag.REVERSED.bit()).isZero();
  }

  /**
   * Whether a rule may work only for tracked packets: it asks about their connections, or it would
   * also drop replies by a field that their sender chooses.
   */
  static boolean mayNeedTracking(Acl row) {
    var match = row.getMatch();
    return Templates.isMatch(match)
        || (match.contains("ct") && OF_CONNECTIONS.matcher(match).find())
        || (!row.getAction().startsWith("allow") && OF_SENDERS.stream().anyMatch(match::contains));
  }

  /** Whether a match may select TCP or UDP packets by such a field. */
  static boolean selectTransport(Expression match) {
    return hasAny(match) && Superset.canMatch(new All(List.of(match, TCP_OR_UDP)));
  }

  private static boolean hasAny(Expression match) {
    return match.has(part -> part instanceof Compare compare && isOneSided(compare));
  }

  private static Expression possibly(Expression match) {
    return Superset.without(
        Superset.always(match, (compare, equal) -> isOfConnection(compare)),
        (compare, equal) -> isOneSided(compare) && !(equal && fitsNoRequest(compare)));
  }

  private static Expression certainly(Expression match) {
    return new Not(Superset.always(new Not(match), (compare, equal) -> isOneSided(compare)));
  }

  private static boolean isOneSided(Compare compare) {
    return isOfConnection(compare) || OF_SENDERS.contains(compare.symbol().name());
  }

  private static boolean isOfConnection(Compare compare) {
    return compare.symbol().name().startsWith("ct");
  }

  /** Rules against port scans name flags that no usual request has. */
  private static boolean fitsNoRequest(Compare compare) {
    return compare.symbol().name().equals("tcp.flags")
        && !compare.relation().orders()
        && compare.values().stream()
            .allMatch(
                value ->
                    value instanceof Value.Number number
                        && REQUEST_FLAGS.stream().noneMatch(flags -> has(compare, number, flags)));
  }

  private static boolean has(Compare compare, Value.Number number, int flags) {
    long mask = number.mask().orElse(Bits.ones(compare.width())).low();
    return ((flags >> compare.low()) & mask) == (number.bits().low() & mask);
  }
}
