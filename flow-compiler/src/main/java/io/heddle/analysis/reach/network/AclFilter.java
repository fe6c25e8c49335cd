package io.heddle.analysis.reach.network;

import io.heddle.analysis.reach.network.AclRules.Identity;
import io.heddle.analysis.reach.network.AclRules.Owned;
import io.heddle.analysis.reach.network.AclRules.Rule;
import io.heddle.analysis.reach.network.Cause.Role;
import io.heddle.analysis.reach.network.FirstMatch.Entry;
import io.heddle.analysis.reach.sets.Estimate;
import io.heddle.analysis.reach.sets.PacketSet;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.framework.rule.RuleSet;
import io.heddle.model.observation.PolicyIsolation;
import io.heddle.model.schema.RowIdentity;
import io.heddle.v1.Acl;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.PortGroup;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The frames that one set of ACLs accepts at a port. It names no switch, so the ports of a group
 * share it wherever they are.
 *
 * @param sender the port that frames came in by, if the ACLs look at it
 * @param drops whether frames that match no ACL are dropped
 */
public record AclFilter(
    List<Owned> owners,
    RuleSet set,
    Identity own,
    Identity sender,
    Direction direction,
    boolean drops)
    implements Query<Estimate> {
  public static final int TIERS = 4;

  public enum Verdict {
    ACCEPT,
    DROP,
    PASS
  }

  /** The filter of a port, for frames that enter by it or, from the sender, leave by it. */
  public static AclFilter at(
      PortClass port, RuleSet set, Identity sender, Direction direction, Reads network) {
    var rules = network.ask(new SwitchRules.Of(port.logicalSwitch()));
    var owners = new ArrayList<>(rules.shared());
    port.identity().groups().forEach(group -> owners.add(new Owned(group, true)));
    boolean named = set == RuleSet.LEAVING && rules.namesSenders();
    return new AclFilter(
        owners, set, port.identity(), named ? sender : Identity.ANY, direction, rules.drops());
  }

  @Override
  public Estimate answer(Reads network) {
    var space = Packets.space(network);
    var accepted = space.none();
    var dropped = space.none();
    var left = space.all();
    for (int tier = 0; tier < TIERS; tier++) {
      var table = FirstMatch.of(entries(tier, network), space);
      accepted = accepted.or(left.and(table.may(Verdict.ACCEPT)));
      dropped = dropped.or(left.and(table.may(Verdict.DROP)));
      left = left.and(table.unmatched().or(table.may(Verdict.PASS)));
    }
    return drops
        ? new Estimate(dropped.or(left).not(), accepted)
        : new Estimate(dropped.not(), accepted.or(left));
  }

  Stream<Rule> rules(Reads network) {
    return owners.stream()
        .flatMap(owned -> network.ask(new AclRules.RulesOf(owned)).stream())
        .filter(rule -> rule.set() == set);
  }

  public List<Entry<Verdict>> entries(int tier, Reads network) {
    var entries = new ArrayList<Entry<Verdict>>();
    for (var rule : rules(network).filter(rule -> rule.tier() == tier).toList()) {
      var row = Cause.row(Acl.class, rule.uuid());
      var frames = AclRules.frames(rule, own, sender, direction, network);
      entries.add(new Entry<>(rule.priority(), frames, verdict(rule), row));
      if (rule.restricts() && !network.ask(new AclRules.IsExact(rule.uuid()))) {
        // It fails closed, for more frames than its match.
        var all = Estimate.atMost(Packets.space(network).all());
        entries.add(new Entry<>(rule.priority(), all, Verdict.DROP, row));
      } else if (rule.function()) {
        entries.add(new Entry<>(rule.priority(), frames.doubted(), Verdict.DROP, row));
      }
    }
    return entries;
  }

  private static Verdict verdict(Rule rule) {
    if (rule.action().equals("pass")) {
      return Verdict.PASS;
    }
    return rule.action().startsWith("allow") ? Verdict.ACCEPT : Verdict.DROP;
  }

  /** The frames that match an ACL with {@code allow-stateless}, whatever its priority. */
  record Stateless(AclFilter filter) implements Query<Estimate> {
    @Override
    public Estimate answer(Reads network) {
      return Estimate.union(
          filter
              .rules(network)
              .filter(rule -> rule.action().equals("allow-stateless"))
              .map(
                  rule ->
                      AclRules.frames(rule, filter.own, filter.sender, filter.direction, network))
              .toList(),
          Packets.space(network));
    }
  }

  Condition condition(UUID logicalSwitch, Reads network) {
    var passing = network.ask(this);
    return new Condition(
        passing,
        packet -> cause(Cause.role(passing, packet, Role.ACCEPTS), packet, logicalSwitch, network));
  }

  private String name(RowIdentity acl, Reads network) {
    var row = network.row(acl.kind(), acl.uuid()).orElseThrow();
    return Cause.name(
        PolicyIsolation.of(row)
            .map(
                one ->
                    one.named(
                        row, own.groups().stream(), uuid -> network.get(PortGroup.class, uuid)))
            .orElse(row));
  }

  private Cause cause(Role role, PacketSet packet, UUID logicalSwitch, Reads network) {
    var it = direction.words;
    var deciding = new ArrayList<Entry<Verdict>>();
    for (int tier = 0; tier < TIERS; tier++) {
      deciding.addAll(FirstMatch.deciding(entries(tier, network), packet));
    }
    if (role == Role.DOUBTS) {
      var unclear =
          deciding.stream().filter(entry -> !packet.within(entry.frames().sure())).findFirst();
      var verb =
          unclear.isPresent()
              ? "may or may not match " + it
              : "has the same priority as another that matches " + it;
      return Cause.of(role, unclear.orElse(deciding.get(0)).row(), verb, network);
    }
    var verdict = role == Role.ACCEPTS ? Verdict.ACCEPT : Verdict.DROP;
    var where = Cause.row(LogicalSwitch.class, logicalSwitch);
    return deciding.stream()
        .filter(entry -> entry.outcome() == verdict)
        .findFirst()
        .map(
            entry ->
                new Cause(
                    role,
                    entry.row(),
                    name(entry.row(), network)
                        + (role == Role.ACCEPTS ? " accepts " : " drops ")
                        + it))
        .orElseGet(
            () ->
                role == Role.ACCEPTS
                    ? Cause.of(Role.CARRIES, where, "has no ACL that drops " + it, network)
                    : Cause.of(
                        role,
                        where,
                        "has no ACL that accepts " + it + " (default_acl_drop)",
                        network));
  }
}
