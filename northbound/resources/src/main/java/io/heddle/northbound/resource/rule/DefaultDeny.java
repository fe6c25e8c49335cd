package io.heddle.northbound.resource.rule;

import io.heddle.northbound.resource.draft.Draft;
import io.heddle.northbound.resource.stored.Implied;
import io.heddle.northbound.resource.stored.Mark;
import io.heddle.northbound.resource.stored.Rows;
import io.heddle.northbound.resource.stored.Stored;
import io.heddle.v1.Acl;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.PortGroup;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Closes a port, group or network for all connections that its rules do not allow. It has one ACL
 * below all others, while the target has a rule that allows some connections of this direction.
 *
 * @param sort of the target
 */
public record DefaultDeny(Mark sort, String name, boolean outgoing) {
  /** The key of external_ids on the ACL of a rule that an upgrade has added. */
  static final String LEFT_OPEN = "heddle-left-open";

  private static final String PURPOSE = "default-deny";
  private static final int PRIORITY = 0;

  /** The target and the direction of a rule's ACL. */
  public static DefaultDeny of(Acl acl) {
    var sort = Party.sortOfTarget(acl);
    return new DefaultDeny(sort, sort.in(acl), Rule.isOutgoing(acl));
  }

  public static boolean is(Acl acl) {
    return acl.getExternalIdsOrDefault(Implied.KEY, "").equals(PURPOSE);
  }

  /**
   * Turns the ACL of "allow all" into one that only cancels the default. With its usual priority,
   * it would override the rules of networks and the ACLs of other clients.
   */
  static Acl.Builder leavingOpen(Acl.Builder acl) {
    return acl.setPriority(PRIORITY + 1).setAction("pass").putExternalIds(LEFT_OPEN, "true");
  }

  /** The ACLs of its rules for this direction, and its own. */
  List<Stored<Acl>> acls(Rows rows) {
    return Party.acls(sort, name, rows).stream()
        .filter(acl -> Rule.isOutgoing(acl.row()) == outgoing)
        .filter(acl -> is(acl.row()) || Rules.isOwn(acl.row()))
        .toList();
  }

  public void write(Draft draft) {
    var acls = acls(draft.rows());
    var stored = new ArrayList<>(acls.stream().filter(acl -> is(acl.row())).toList());
    var rules = acls.stream().map(Stored::row).filter(acl -> !is(acl)).toList();
    boolean needed =
        rules.stream().anyMatch(acl -> !Rule.restricts(acl) && !Rule.matchesAll(acl))
            && rules.stream().noneMatch(acl -> Rule.restricts(acl) && Rule.matchesAll(acl));
    var target = Party.find(draft.rows(), name);
    if (needed && target.isEmpty()) {
      // Another client has deleted rows of the target, which may return.
      return;
    }
    if (needed) {
      var old = Stored.first(stored, Acl.getDefaultInstance());
      stored.remove(old);
      var acl =
          all(Rule.Verdict.DENY, target.get())
              .setName(called("default-deny"))
              .setPriority(PRIORITY)
              .putExternalIds(Implied.KEY, PURPOSE);
      draft.saveShared(old, Rule.onto(old.row(), acl));
      if (!old.exists() && rules.stream().noneMatch(Rule::matchesAll)) {
        close(target.get(), draft);
      }
    }
    stored.forEach(draft::delete);
  }

  private void close(Party target, Draft draft) {
    var before = acls(draft.base()).stream().map(Stored::row).toList();
    boolean earlier =
        before.stream().noneMatch(DefaultDeny::is)
            && before.stream()
                .anyMatch(
                    acl -> !Rule.restricts(acl) && !acl.containsExternalIds(Implied.COMPLETE));
    if (!earlier) {
      draft.note(
          "%s %s only the connections that rules allow"
              .formatted(name, outgoing ? "opens" : "accepts"));
    } else if (wasOpen(target, draft.base())) {
      // The allow rules of an earlier release closed nothing, and only their owner knows the
      // intent.
      var rule = called("left-open");
      draft.saveShared(
          new Stored<>("", Acl.getDefaultInstance()),
          leavingOpen(all(Rule.Verdict.ALLOW, target))
              .setName(rule)
              .putExternalIds(Mark.RULE.key(), rule)
              .putExternalIds(Rule.PEER, Rules.ANY)
              .putExternalIds(Implied.COMPLETE, "true"));
    }
  }

  /** The ports of other clients count as open. Their lowest ACLs count as their default deny. */
  private boolean wasOpen(Party target, Rows base) {
    var ports = Party.ports(sort, name, base);
    boolean foreign =
        sort != Mark.PORT
            && base.where(PortGroup.class, "name", target.selector().substring(1)).stream()
                .flatMap(
                    group ->
                        base.where(LogicalSwitchPort.class, "port_groups", group.uuid()).stream())
                .anyMatch(port -> port.id(Mark.PORT).isEmpty());
    return ports.stream().noneMatch(port -> hasLowestDrop(port.stored().row(), base))
        && (foreign
            || ports.isEmpty()
            || !ports.stream().allMatch(port -> Openings.isClosed(port, outgoing, base)));
  }

  /**
   * Whether another client drops packets with a priority that {@link #leavingOpen} would override.
   */
  private boolean hasLowestDrop(LogicalSwitchPort port, Rows base) {
    return Stream.concat(
            Stream.of(List.of("switches", port.getLogicalSwitch())),
            port.getPortGroupsList().stream().map(group -> List.of("port_groups", group)))
        .anyMatch(
            parent ->
                base.cached(
                    Boolean.class,
                    outgoing + " " + parent,
                    () ->
                        base.where(Acl.class, parent.get(0), parent.get(1)).stream()
                            .map(Stored::row)
                            .anyMatch(
                                acl ->
                                    Rule.restricts(acl)
                                        && !is(acl)
                                        && Rule.isOutgoing(acl) == outgoing
                                        && acl.getTier() == 0
                                        && acl.getPriority() <= PRIORITY + 1)));
  }

  private Acl.Builder all(Rule.Verdict verdict, Party target) {
    var rule = new Rule(verdict, Protocol.ALL, Optional.empty(), outgoing);
    return target.attach(rule.acl(target.selector(), sort == Mark.NETWORK, Optional.empty()));
  }

  private String called(String suffix) {
    return Rules.shortened(name + "-" + suffix + (outgoing ? "-outgoing" : ""));
  }

  /** Whether an upgrade has added this ACL. */
  public static boolean leavesOpen(Acl acl) {
    return acl.containsExternalIds(LEFT_OPEN);
  }
}
