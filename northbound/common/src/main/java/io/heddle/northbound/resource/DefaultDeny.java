package io.heddle.northbound.resource;

import io.heddle.v1.Acl;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Closes a port, group or network for all connections that its rules do not allow. It has one ACL
 * below all others, while the target has a rule that allows some connections of this direction.
 *
 * @param sort of the target
 */
record DefaultDeny(Mark sort, String name, boolean outgoing) {
  /** The key of external_ids on the ACL of a rule that an upgrade has added. */
  static final String LEFT_OPEN = "heddle-left-open";

  private static final String PURPOSE = "default-deny";
  private static final int PRIORITY = 0;

  /** The target and the direction of a rule's ACL. */
  static DefaultDeny of(Acl acl) {
    var sort = Party.sortOfTarget(acl);
    return new DefaultDeny(sort, sort.in(acl), Rule.isOutgoing(acl));
  }

  static boolean is(Acl acl) {
    return acl.getExternalIdsOrDefault(ImpliedRows.KEY, "").equals(PURPOSE);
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

  void write(Draft draft) {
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
              .putExternalIds(ImpliedRows.KEY, PURPOSE);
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
                    acl -> !Rule.restricts(acl) && !acl.containsExternalIds(ImpliedRows.COMPLETE));
    var ports = earlier ? Party.ports(sort, name, draft.base()) : List.<Port>of();
    if (!earlier) {
      draft.note(
          "%s %s only the connections that rules allow"
              .formatted(name, outgoing ? "opens" : "accepts"));
    } else if (ports.isEmpty()
        || !ports.stream().allMatch(port -> Openings.isClosed(port, outgoing, draft.base()))) {
      // The allow rules of an earlier release closed nothing, and only their owner knows the
      // intent.
      var rule = called("left-open");
      draft.saveShared(
          new Stored<>("", Acl.getDefaultInstance()),
          leavingOpen(all(Rule.Verdict.ALLOW, target))
              .setName(rule)
              .putExternalIds(Mark.RULE.key(), rule)
              .putExternalIds(Rule.PEER, Rules.ANY)
              .putExternalIds(ImpliedRows.COMPLETE, "true"));
    }
  }

  private Acl.Builder all(Rule.Verdict verdict, Party target) {
    var rule = new Rule(verdict, Rule.Protocol.ALL, Optional.empty(), outgoing);
    return target.attach(rule.acl(target.selector(), sort == Mark.NETWORK, Optional.empty()));
  }

  private String called(String suffix) {
    return Rules.shortened(name + "-" + suffix + (outgoing ? "-outgoing" : ""));
  }
}
