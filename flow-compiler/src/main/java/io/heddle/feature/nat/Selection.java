package io.heddle.feature.nat;

import io.heddle.engine.Domain;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.feature.gateway.Gateways.PlaceOf;
import io.heddle.feature.nat.Gate.At;
import io.heddle.feature.nat.Nats.Rule;
import io.heddle.framework.budget.Bill;
import io.heddle.framework.budget.Budget;
import io.heddle.framework.budget.MatchCost;
import io.heddle.framework.expression.BadExpression;
import io.heddle.framework.expression.Expression;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Priority;
import io.heddle.framework.flow.RoutingTables.GatewayBands;
import io.heddle.framework.rule.RulePackets;
import io.heddle.framework.topology.Routing.RouterPort;
import io.heddle.framework.topology.Routing.RouterPortOf;
import io.heddle.v1.AddressSet;
import io.heddle.v1.Nat;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Packets that a row selects, and how the router treats them.
 *
 * @param priority of the flow for these packets
 */
public record Selection(Priority priority, Match packets, Effect effect) {
  /** What happens to the packets. */
  public enum Effect {
    TRANSLATE(""),
    /** They stay as they are, because the row exempts the address at the other end. */
    EXEMPT("exempted_ext_ips"),
    /** They stay as they are, because the external address is the logical one. */
    KEEP("keeps its address"),
    /** They do not leave, except for replies, because the row cannot be realised. */
    REFUSE("cannot be realised");

    private final String reason;

    Effect(String reason) {
      this.reason = reason;
    }

    /** The reason in traces; empty if the router translates the packets. */
    String reason() {
      return reason;
    }
  }

  // Priorities above that of the row, for its other flows.
  private static final int EXEMPTED = 2;
  private static final int ALLOWED = 3;

  /** The names of address sets that expressions can contain. */
  private static final Pattern SET_NAME = Pattern.compile("[a-zA-Z_.][a-zA-Z_.0-9]*");

  private static final String UNKNOWN_INPORT =
      "match: inport: " + TranslatedNames.UNKNOWN + "; remove this condition";

  /** Priorities for each prefix length. */
  private static final int STEP = 5;

  /** A selected match takes the memory of so many flows, in both directions together. */
  private static final int FLOWS_OF_MATCH = 3;

  static final Relation<?, ?> BILLS =
      Budget.bills("NAT_BILLS", Domain.rows(Nat.class, Selection::isConditional), Selection::bill);

  private static Optional<Bill> bill(UUID nat, Reads network) {
    var row = network.get(Nat.class, nat).orElseThrow();
    var parts = new ArrayList<Expression>();
    if (!row.getMatch().isBlank()) {
      parts.add(MatchCost.meant(row.getMatch(), network));
    }
    var set = row.hasAllowedExtIps() ? row.getAllowedExtIps() : row.getExemptedExtIps();
    if (!set.isEmpty()) {
      var name = network.require(AddressSet.class, set).getName();
      parts.add(MatchCost.meant("ip4.dst == $" + name, network));
    }
    var cost = new MatchCost(nat, new Expression.All(parts), false, network);
    return Bill.of(Nat.class, nat, cost.combined((long) FLOWS_OF_MATCH * row.getRoutersCount()));
  }

  /** Returns what a row selects at one gateway. */
  static All at(At gateway, UUID nat, boolean leaving, Reads network) {
    var row = network.get(Nat.class, nat).orElseThrow();
    var chassis = gateway.host().filter(at -> dependsOnChassis(row));
    var selected = new Of(nat, gateway.port(), leaving, chassis);
    // Only answers from an expression are worth keeping.
    return isConditional(row) ? network.ask(selected) : selected.answer(network);
  }

  static boolean dependsOnChassis(Nat row) {
    return row.getMatch().contains("is_chassis_resident");
  }

  /** Whether a row selects only some of the packets with its addresses. */
  static boolean isConditional(Nat row) {
    return !row.getMatch().isBlank() || row.hasAllowedExtIps() || row.hasExemptedExtIps();
  }

  /** Returns the leaving packets that a row selects at a gateway, but does not translate. */
  public static List<Match> unchanged(At one, UUID nat, Reads network) {
    var all = new At(one.port(), Optional.empty());
    var gateway =
        network.ask(new Gate.GatewaysOf(one.port())).contains(all)
                && network.ask(new PlaceOf(one.port())).chassis(network).contains(one.chassis())
            ? all
            : one;
    return at(gateway, nat, true, network).selections().stream()
        .filter(some -> some.effect == Effect.EXEMPT || some.effect == Effect.KEEP)
        .filter(
            some ->
                network.related(NatKeys.CASES, new NatKeys.Case(gateway, true, some)).contains(nat))
        .map(Selection::packets)
        .toList();
  }

  /** What a row selects, in one direction. */
  record All(List<Selection> selections, List<String> faults) {
    private static final All NOTHING = new All(List.of(), List.of());
  }

  /**
   * The packets of a row at a gateway port.
   *
   * @param leaving whether they leave the router there, so that their source is translated;
   *     otherwise they enter, and their destination is translated
   * @param chassis the gateway, if the row's match depends on it
   */
  record Of(UUID nat, UUID port, boolean leaving, Optional<UUID> chassis) implements Query<All> {
    @Override
    public All answer(Reads network) {
      var rule = Nats.read(nat, network).rule();
      var at = network.ask(new RouterPortOf(port));
      if (rule.filter(r -> leaving ? r.ofSources() : r.ofDestinations()).isEmpty()
          || at.isEmpty()) {
        return All.NOTHING;
      }
      var row = network.get(Nat.class, nat).orElseThrow();
      var unusable =
          Nats.read(nat, network).faults().stream().findFirst().or(() -> unusableSet(row, network));
      if (unusable.isPresent()) {
        return refused(rule.get(), unusable.get());
      }
      if (!isConditional(row)) {
        var plain = new Selection(plain(rule.get()), own(rule.get()), effect(rule.get()));
        return new All(List.of(plain), List.of());
      }
      if (!Budget.admits(nat, network)) {
        return new All(refused(rule.get(), "").selections(), List.of());
      }
      try {
        var all = conditional(row, rule.get(), at.get(), network);
        boolean known =
            all.stream().noneMatch(s -> leaving && s.packets().get(Field.INPORT).isPresent());
        return known ? new All(all, List.of()) : refused(rule.get(), UNKNOWN_INPORT);
      } catch (BadExpression e) {
        return refused(rule.get(), "match: " + e.getMessage());
      }
    }

    /** Keeps the logical addresses of a faulty row from leaving the router. */
    private All refused(Rule rule, String fault) {
      var refused = new Selection(GatewayBands.FAULTY_ROWS, own(rule), Effect.REFUSE);
      return new All(leaving ? List.of(refused) : List.of(), List.of(fault));
    }

    private Effect effect(Rule rule) {
      return leaving && rule.keepsAddress() ? Effect.KEEP : Effect.TRANSLATE;
    }

    private Priority plain(Rule rule) {
      return GatewayBands.ROWS.plus(leaving ? STEP * rule.length() : 0);
    }

    private Match own(Rule rule) {
      var family = Family.of(rule.external());
      return leaving
          ? Match.ALL.andIp(family.source(), rule.logical(), rule.length())
          : Match.ALL.andIp(family.destination(), rule.external());
    }

    private List<Selection> conditional(Nat row, Rule rule, RouterPort at, Reads network)
        throws BadExpression {
      boolean matched = !row.getMatch().isBlank();
      var priority = matched ? GatewayBands.MATCHED_ROWS.plus(row.getPriority()) : plain(rule);
      var packets = text(row, rule);
      var all = new ArrayList<Selection>();
      if (row.hasAllowedExtIps()) {
        var allowed = packets + " && " + remote(row.getAllowedExtIps(), rule, network);
        var above = matched ? priority : priority.plus(ALLOWED);
        add(allowed, above, effect(rule), at, network, all);
        return List.copyOf(all);
      }
      add(packets, priority, effect(rule), at, network, all);
      if (row.hasExemptedExtIps()) {
        var exempted = packets + " && " + remote(row.getExemptedExtIps(), rule, network);
        add(exempted, priority.plus(EXEMPTED), Effect.EXEMPT, at, network, all);
      }
      return List.copyOf(all);
    }

    /** The row's packets as an expression. */
    private String text(Nat row, Rule rule) {
      var ip = rule.external().isIpv4() ? "ip4" : "ip6";
      var own =
          leaving
              ? ip + ".src == " + rule.logical().toString() + "/" + rule.length()
              : ip + ".dst == " + rule.external().toString();
      var addresses = leaving && rule.length() == 0 ? ip : own;
      return row.getMatch().isBlank() ? addresses : addresses + " && (" + row.getMatch() + ")";
    }

    /** Sets can have names that expressions cannot contain. */
    private static Optional<String> unusableSet(Nat row, Reads network) {
      if (!row.hasAllowedExtIps() && !row.hasExemptedExtIps()) {
        return Optional.empty();
      }
      return Stream.of(row.getAllowedExtIps(), row.getExemptedExtIps())
          .filter(set -> !set.isEmpty())
          .map(set -> network.require(AddressSet.class, set).getName())
          .filter(name -> !SET_NAME.matcher(name).matches())
          .map(
              name ->
                  "has no effect: expressions cannot contain the name of the address set "
                      + name
                      + "; use letters, digits and _, and begin with a letter")
          .findFirst();
    }

    private String remote(String set, Rule rule, Reads network) {
      var ip = rule.external().isIpv4() ? "ip4" : "ip6";
      var name = network.require(AddressSet.class, set).getName();
      return ip + (leaving ? ".dst == $" : ".src == $") + name;
    }

    private void add(
        String expression,
        Priority priority,
        Effect effect,
        RouterPort at,
        Reads network,
        List<Selection> to)
        throws BadExpression {
      var names = new TranslatedNames(at, leaving, chassis, network);
      var matches = new LinkedHashSet<Match>();
      var packets = Expression.parse(expression);
      if (!leaving) {
        // A row that exempts too few addresses lets too many in.
        RulePackets.checkSets(packets, effect == Effect.EXEMPT, network);
      }
      for (var match : packets.matches(names)) {
        without(match, known(at, network)).ifPresent(matches::add);
      }
      matches.forEach(match -> to.add(new Selection(priority, match, effect)));
    }

    /** Fields that have the same value in all packets here. */
    private Map<Field, Bits> known(RouterPort at, Reads network) {
      if (leaving) {
        return Map.of(Field.OUTPORT, Bits.of(at.key()), Field.ETH_SRC, Bits.of(at.mac()));
      }
      return network.ask(new Gate.OnOneChassis(at.router())).isEmpty()
          ? Map.of(Field.INPORT, Bits.of(at.key()), Field.OUTPORT, Bits.ZERO)
          : Map.of(Field.OUTPORT, Bits.ZERO);
    }
  }

  /** The match without known fields; empty if they have other values. */
  private static Optional<Match> without(Match match, Map<Field, Bits> known) {
    var rest = Match.ALL;
    for (var entry : match.fields().entrySet()) {
      var wanted = entry.getValue();
      var value = known.get(entry.getKey());
      if (value == null) {
        rest = rest.and(entry.getKey(), wanted.value(), wanted.mask());
      } else if (!value.and(wanted.mask()).equals(wanted.value())) {
        return Optional.empty();
      }
    }
    return Optional.of(rest);
  }
}
