package io.heddle.northbound.resource.rule;

import io.heddle.model.change.ForeignRows;
import io.heddle.model.state.Change;
import io.heddle.northbound.resource.draft.Dependents;
import io.heddle.northbound.resource.draft.Draft;
import io.heddle.northbound.resource.draft.WholeChange;
import io.heddle.northbound.resource.stored.Mark;
import io.heddle.northbound.resource.stored.Port;
import io.heddle.northbound.resource.stored.Rows;
import io.heddle.northbound.resource.stored.Stored;
import io.heddle.v1.Acl;
import io.heddle.v1.LogicalSwitchPort;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Refuses a change that opens ports as a side effect: they leave a group, lose their last allow
 * rule, or stay while a group or network takes its rules along. A request that names a rule which
 * denies connections means to change it.
 */
public final class Openings {
  private final WholeChange request;
  private final Rows base;
  private final Rows rows;
  private final Set<String> opened = new TreeSet<>();

  private Openings(Draft draft) {
    this.request = draft.whole();
    this.base = draft.base();
    this.rows = draft.rows();
  }

  public static void check(List<Change> changes, Draft draft) {
    var openings = new Openings(draft);
    var concerned = new LinkedHashMap<String, Port>();
    var targets = new LinkedHashSet<DefaultDeny>();
    for (var row : ForeignRows.changedBy(changes, draft.base().snapshot()).toList()) {
      if (row.value() instanceof LogicalSwitchPort port && !Mark.PORT.in(port).isEmpty()) {
        concerned.put(Mark.PORT.in(port), new Port(new Stored<>(row.uuid().toString(), port)));
      } else if (row.value() instanceof Acl acl
          && Rule.restricts(acl)
          && (DefaultDeny.is(acl) || Rules.isOwn(acl))) {
        targets.add(DefaultDeny.of(acl));
        openings.checkLostRule(acl);
      }
    }
    targets.forEach(
        target ->
            Party.ports(target.sort(), target.name(), draft.base())
                .forEach(port -> concerned.put(port.name(), port)));
    concerned.values().forEach(openings::checkPort);
    Dependents.refuse(
        "the change would open ports that rules protect",
        openings.opened.stream(),
        "give them a rule that denies, or give --force");
  }

  /** Whether a port denies the connections that no specific rule is about. */
  static boolean isClosed(Port port, boolean outgoing, Rows rows) {
    return fallback(port, outgoing, rows).filter(Rule::restricts).isPresent();
  }

  private record General(List<Acl> acls) {}

  /** The ACL that decides about these connections. */
  private static Optional<Acl> fallback(Port port, boolean outgoing, Rows rows) {
    return Stream.concat(
            Stream.of(
                new DefaultDeny(Mark.PORT, port.name(), outgoing),
                new DefaultDeny(Mark.NETWORK, port.network(), outgoing)),
            Groups.of(port.stored().row(), rows)
                .map(group -> new DefaultDeny(Mark.GROUP, group, outgoing)))
        .flatMap(target -> general(target, rows).stream())
        .max(Comparator.comparing(Acl::getPriority));
  }

  private static List<Acl> general(DefaultDeny target, Rows rows) {
    return rows.cached(
            General.class,
            target.toString(),
            () ->
                new General(
                    target.acls(rows).stream().map(Stored::row).filter(Rule::matchesAll).toList()))
        .acls;
  }

  private void checkPort(Port before) {
    for (var after : Party.ports(Mark.PORT, before.name(), rows)) {
      for (boolean outgoing : List.of(false, true)) {
        if (fallback(after, outgoing, rows).isEmpty()
            && fallback(before, outgoing, base)
                .filter(acl -> Rule.restricts(acl) && !isWithdrawn(acl))
                .isPresent()) {
          opened.add(before.name());
        }
      }
    }
  }

  /** Whether the request itself removes this rule, or makes it deny less. */
  private boolean isWithdrawn(Acl acl) {
    var rule = Mark.RULE.in(acl);
    return request.names("rule " + rule)
        && general(DefaultDeny.of(acl), rows).stream()
            .noneMatch(other -> Mark.RULE.in(other).equals(rule));
  }

  private void checkLostRule(Acl acl) {
    var target = DefaultDeny.of(acl);
    if (!DefaultDeny.is(acl)
        && !request.names("rule " + Mark.RULE.in(acl))
        && Party.find(rows, target.name()).isEmpty()) {
      Party.ports(target.sort(), target.name(), base).stream()
          .flatMap(port -> Party.ports(Mark.PORT, port.name(), rows).stream())
          .forEach(port -> opened.add(port.name()));
    }
  }
}
