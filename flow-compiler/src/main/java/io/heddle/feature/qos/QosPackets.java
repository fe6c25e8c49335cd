package io.heddle.feature.qos;

import io.heddle.engine.Domain;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.framework.budget.Bill;
import io.heddle.framework.budget.Budget;
import io.heddle.framework.budget.MatchCost;
import io.heddle.framework.expression.BadExpression;
import io.heddle.framework.expression.Expression;
import io.heddle.framework.expression.Product;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Limit;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Meter;
import io.heddle.framework.flow.Table;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.rule.PortTerms;
import io.heddle.framework.rule.RulePackets;
import io.heddle.framework.rule.RulePlaces;
import io.heddle.framework.rule.RuleSet;
import io.heddle.framework.rule.SwitchNames;
import io.heddle.framework.rule.WrittenMatch;
import io.heddle.framework.topology.ConnectedDatapaths;
import io.heddle.framework.topology.PortGroups.Scope;
import io.heddle.framework.topology.Topology.DatapathKey;
import io.heddle.v1.Qos;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** Queries about Qos rows: which packets they match, and what happens to these. */
public final class QosPackets {
  private static final List<Expression> IP =
      List.of(Expression.builtIn("ip4"), Expression.builtIn("ip6"));

  private static final long HIGHEST_DSCP = 63;

  private QosPackets() {}

  /**
   * The columns of a rule besides its match.
   *
   * @param key its qos_key; 0 if it has none yet
   * @param marks whether it sets the DSCP, which only IP packets have
   * @param actions what happens to packets, the rate limit first
   * @param limits whether it has a rate, so that it restricts packets
   */
  record Effect(
      boolean leaving, int priority, int key, boolean marks, List<Action> actions, boolean limits) {
    RuleSet set() {
      return leaving ? RuleSet.LEAVING : RuleSet.ENTERING;
    }

    Table table() {
      return leaving ? Table.SWITCH_OUT_QOS : Table.SWITCH_IN_QOS;
    }

    /** The register of the port that the rule is about. */
    Field port() {
      return leaving ? Field.OUTPORT : Field.INPORT;
    }
  }

  record EffectOf(UUID qos) implements Query<Effect> {
    @Override
    public Effect answer(Reads network) {
      var row = network.get(Qos.class, qos).orElseThrow();
      boolean leaving = row.getDirection().equals("to-lport");
      var actions = new ArrayList<Action>();
      long rate = number(row.getBandwidthOrDefault("rate", 0));
      if (rate > 0) {
        long burst = number(row.getBandwidthOrDefault("burst", (int) rate));
        int meter = Meter.ofQos(row.getQosKey());
        actions.add(new Action.Police(new Limit(meter, Limit.Unit.KILOBITS, rate, burst)));
        actions.add(Action.afterMeter());
      }
      boolean marks = dscp(row).filter(value -> value <= HIGHEST_DSCP).isPresent();
      if (marks) {
        actions.add(Action.load(Field.IP_DSCP, dscp(row).orElseThrow()));
      }
      if (row.containsAction("mark")) {
        actions.add(Action.load(Field.PACKET_MARK, number(row.getActionOrThrow("mark"))));
      }
      return new Effect(
          leaving, row.getPriority(), row.getQosKey(), marks, List.copyOf(actions), rate > 0);
    }

    private static long number(int unsigned) {
      return Integer.toUnsignedLong(unsigned);
    }
  }

  private static Optional<Long> dscp(Qos row) {
    return Optional.ofNullable(row.getActionMap().get("dscp")).map(Integer::toUnsignedLong);
  }

  private static String match(UUID qos, Reads network) {
    return network.get(Qos.class, qos).orElseThrow().getMatch();
  }

  /**
   * A rule in one switch.
   *
   * @param chassis the only chassis where it applies; empty if it is the same on all
   */
  public record Applied(UUID qos, UUID logicalSwitch, Optional<UUID> chassis) {
    /** Whether a chassis may have the flows of both. */
    boolean meets(Applied other) {
      return chassis.isEmpty() || other.chassis.isEmpty() || chassis.equals(other.chassis);
    }
  }

  /** A rule in each of its switches; empty if it has no rate and its match is not valid. */
  record AppliedOf(UUID qos) implements Query<List<Applied>> {
    @Override
    public List<Applied> answer(Reads network) {
      var effect = network.ask(new EffectOf(qos));
      if (effect.key() == 0) {
        return List.of();
      }
      return network.get(Qos.class, qos).orElseThrow().getSwitchesList().stream()
          .distinct()
          .map(UUID::fromString)
          .flatMap(
              owner ->
                  Budget.places(
                          qos,
                          match(qos, network),
                          effect.limits(),
                          ConnectedDatapaths.ofFrames(owner, network),
                          network)
                      .stream()
                      .map(chassis -> new Applied(qos, owner, chassis)))
          .toList();
    }
  }

  static final Relation<Applied, UUID> APPLIED =
      Relation.toSubjects(
          "APPLIED_QOS",
          Domain.rows(Qos.class),
          (uuid, network) -> network.ask(new AppliedOf(uuid)).stream());

  /** The packets that a rule matches in one switch. */
  record PacketsOf(Applied applied) implements Query<RulePackets> {
    @Override
    public RulePackets answer(Reads network) {
      var effect = network.ask(new EffectOf(applied.qos()));
      var written =
          Budget.match(applied.qos(), match(applied.qos(), network), applied.chassis(), network);
      var scope = new Scope.Switch(applied.logicalSwitch());
      var terms = new PortTerms(effect.set(), scope, network);
      var names = new SwitchNames(scope, effect.set(), applied.chassis(), network);
      return RulePackets.of(
          written,
          effect.limits(),
          some -> products(terms.checked(some), effect.marks(), names),
          network);
    }

    private static List<Product> products(Expression packets, boolean marks, SwitchNames names)
        throws BadExpression {
      if (!marks) {
        return names.expand(packets);
      }
      // A flow that sets the DSCP has to require the IP version.
      var products = new ArrayList<Product>();
      for (var version : IP) {
        products.addAll(names.expand(new Expression.All(List.of(packets, version))));
      }
      return List.copyOf(products);
    }
  }

  static final Relation<?, ?> BILLS =
      Budget.bills("QOS_BILLS", Domain.rows(Qos.class), QosPackets::bill);

  private static Optional<Bill> bill(UUID qos, Reads network) {
    var row = network.get(Qos.class, qos).orElseThrow();
    var effect = network.ask(new EffectOf(qos));
    var cost =
        new MatchCost(qos, MatchCost.meant(row.getMatch(), network), effect.limits(), network);
    var switches = row.getSwitchesList().stream().map(UUID::fromString);
    var chassis = cost.chassis(row.getMatch(), () -> MatchCost.chassisOf(switches, network));
    var charges =
        chassis.isPresent()
            ? cost.combined(Math.max(row.getSwitchesCount(), chassis.getAsLong()))
            : cost.inEach(row.getSwitchesCount());
    return Bill.of(Qos.class, qos, cost.withGroups(charges, effect.set()));
  }

  /** Matches the frames of the rule's switch. */
  static Match here(Applied applied, Reads network) {
    return Match.of(Field.DATAPATH, network.ask(new DatapathKey(applied.logicalSwitch())));
  }

  static Layer layer(Applied applied, Reads network) {
    return RulePlaces.layer(
        applied.chassis(), ConnectedDatapaths.ofFrames(applied.logicalSwitch(), network));
  }

  /** What is wrong with a rule in itself. */
  static List<String> faults(UUID qos, Reads network) {
    var row = network.get(Qos.class, qos).orElseThrow();
    var layers =
        row.getSwitchesList().stream()
            .map(owner -> ConnectedDatapaths.ofFrames(UUID.fromString(owner), network))
            .toList();
    boolean limits = network.ask(new EffectOf(qos)).limits();
    var faults = new LinkedHashSet<>(WrittenMatch.faults(row.getMatch(), limits, layers, network));
    if (row.getDirection().equals("from-lport") && row.getMatch().contains("outport")) {
      faults.add("match: outport is not known yet when packets enter the switch; use to-lport");
    }
    if (dscp(row).filter(value -> value > HIGHEST_DSCP).isPresent()) {
      faults.add(
          "action:dscp has no effect, because it is more than " + HIGHEST_DSCP + "; decrease it");
    }
    if (row.containsBandwidth("burst") && !row.containsBandwidth("rate")) {
      faults.add("bandwidth:burst has no effect without rate; set both");
    }
    if (row.getQosKey() == 0) {
      faults.add("not applied: 65535 other rules exist; delete some");
    }
    return List.copyOf(faults);
  }
}
