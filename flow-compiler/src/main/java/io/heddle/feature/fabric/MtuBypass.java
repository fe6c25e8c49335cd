package io.heddle.feature.fabric;

import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.framework.expression.BadExpression;
import io.heddle.framework.expression.Expression;
import io.heddle.framework.expression.Product;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Match.Masked;
import io.heddle.framework.rule.RouterNames;
import io.heddle.framework.rule.RulePlaces;
import io.heddle.framework.topology.ConnectedDatapaths.RouterDomain;
import io.heddle.v1.LogicalRouterPort;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * Packets that a router's port sends without measuring them (ovn-nb(5), {@code
 * gateway_mtu_bypass}), so that network cards can forward them by themselves.
 *
 * @param matches one for each flow
 */
record MtuBypass(List<Match> matches, Optional<String> fault) {
  static final String OPTION = "gateway_mtu_bypass";

  /** Limit on flows, because these matches do not share any. */
  static final int MOST = 256;

  private static final MtuBypass NONE = new MtuBypass(List.of(), Optional.empty());

  private static MtuBypass invalid(String fault) {
    return new MtuBypass(List.of(), Optional.of(fault));
  }

  /** Where the packets of a port are not measured; see {@link RulePlaces#places}. */
  record PlacesOf(UUID routerPort) implements Query<List<Optional<UUID>>> {
    @Override
    public List<Optional<UUID>> answer(Reads network) {
      var row = network.get(LogicalRouterPort.class, routerPort).orElseThrow();
      var layer = network.ask(new RouterDomain(UUID.fromString(row.getLogicalRouter())));
      try {
        var text = row.getOptionsOrDefault(OPTION, "");
        return text.isBlank()
            ? List.of()
            : RulePlaces.places(Expression.parse(text), layer, network);
      } catch (BadExpression e) {
        // Of reports it.
        return List.of();
      }
    }
  }

  /**
   * @param chassis one of {@link PlacesOf}
   */
  record Of(UUID routerPort, Optional<UUID> chassis) implements Query<MtuBypass> {
    @Override
    public MtuBypass answer(Reads network) {
      var row = network.get(LogicalRouterPort.class, routerPort).orElseThrow();
      var text = row.getOptionsOrDefault(OPTION, "");
      if (text.isBlank()) {
        return NONE;
      }
      var unknown = new LinkedHashSet<String>();
      var router = UUID.fromString(row.getLogicalRouter());
      try {
        var names = new RouterNames(router, network, unknown, "router ports", chassis);
        return read(Expression.parse(text).products(names), unknown);
      } catch (BadExpression e) {
        return invalid(e.getMessage());
      }
    }

    private static MtuBypass read(List<Product> products, Iterable<String> unknown) {
      var all = new ArrayList<Match>();
      for (var product : products) {
        // A clause contains the common match as well.
        var matches = product.clauses().isEmpty() ? List.of(product.common()) : List.of(Match.ALL);
        for (var clause : product.clauses()) {
          if (!(clause instanceof Product.Listed listed)) {
            return invalid("contains a large address set; list fewer addresses");
          }
          if ((long) matches.size() * listed.matches().size() > MOST) {
            return invalid("needs more than " + MOST + " flows; shorten it");
          }
          matches = combined(matches, listed.matches());
        }
        all.addAll(matches);
      }
      if (all.size() > MOST) {
        return invalid("needs more than " + MOST + " flows; shorten it");
      }
      var missing = String.join(", ", unknown);
      return new MtuBypass(
          List.copyOf(all),
          Optional.of("names ports that the router does not have: " + missing + "; remove them")
              .filter(fault -> !missing.isEmpty()));
    }

    private static List<Match> combined(List<Match> some, List<Match> others) {
      return some.stream()
          .flatMap(one -> others.stream().flatMap(other -> both(one, other).stream()))
          .distinct()
          .toList();
    }
  }

  /** Returns the match for packets that fulfil both; empty if no packet can. */
  static Optional<Match> both(Match one, Match other) {
    var fields = new EnumMap<Field, Masked>(one.fields());
    for (var entry : other.fields().entrySet()) {
      var more = entry.getValue();
      var known = fields.get(entry.getKey());
      if (known != null) {
        var common = known.mask().and(more.mask());
        if (!known.value().and(common).equals(more.value().and(common))) {
          return Optional.empty();
        }
        more = new Masked(known.value().or(more.value()), known.mask().or(more.mask()));
      }
      fields.put(entry.getKey(), more);
    }
    var all = Match.ALL;
    for (var entry : fields.entrySet()) {
      all = all.and(entry.getKey(), entry.getValue().value(), entry.getValue().mask());
    }
    return Optional.of(all);
  }
}
