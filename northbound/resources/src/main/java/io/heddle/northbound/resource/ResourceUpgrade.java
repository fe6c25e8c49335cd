package io.heddle.northbound.resource;

import io.heddle.model.problem.Impact;
import io.heddle.model.problem.Problem;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Change;
import io.heddle.model.state.Snapshot;
import io.heddle.northbound.resource.network.UplinkBarrier;
import io.heddle.northbound.resource.rule.DefaultDeny;
import io.heddle.northbound.resource.rule.Party;
import io.heddle.northbound.resource.rule.Rule;
import io.heddle.northbound.resource.rule.Rules;
import io.heddle.northbound.resource.stored.Implied;
import io.heddle.northbound.resource.stored.Mark;
import io.heddle.northbound.resource.stored.Rows;
import io.heddle.v1.Acl;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.ResourceChange;
import io.heddle.v1.Transaction;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Gives the networks and rules of earlier releases their {@link ImpliedRows}. The rows themselves
 * show what is due, so this also covers a restored backup. It does the same after commits that were
 * no changes of resources.
 */
public final class ResourceUpgrade {
  private ResourceUpgrade() {}

  public static boolean isDue(Acl acl) {
    return Rules.isOwn(acl) && !acl.containsExternalIds(Implied.COMPLETE);
  }

  public static boolean isDue(LogicalSwitch row) {
    return !Mark.NETWORK.in(row).isEmpty() && !row.containsExternalIds(UplinkBarrier.REACHABLE);
  }

  /** The transaction for some rows that are due; empty if it would change nothing. */
  public static Optional<Transaction> of(
      List<Acl> acls, List<LogicalSwitch> switches, Snapshot snapshot) {
    return transaction(
        snapshot,
        declaration -> {
          acls.forEach(acl -> declaration.implyRule(Mark.RULE.in(acl)));
          switches.forEach(row -> declaration.implyNetwork(Mark.NETWORK.in(row)));
        });
  }

  /** Whether {@link #after} needs this change. It is quick enough for each commit. */
  public static boolean mayAffectImpliedRows(Change change) {
    var before = change.before().map(Row::value);
    var after = change.after().map(Row::value);
    if (before.orElse(null) instanceof LogicalSwitchPort old
        && after.orElse(null) instanceof LogicalSwitchPort now
        && old.getAddressesList().equals(now.getAddressesList())
        && old.getPortSecurityList().equals(now.getPortSecurityList())
        && old.getPortGroupsList().equals(now.getPortGroupsList())) {
      return false;
    }
    return before.filter(ImpliedRows::dependOn).isPresent()
        || after.filter(ImpliedRows::dependOn).isPresent();
  }

  /** The transaction that committed changes need; empty if their implied rows are right. */
  public static Optional<Transaction> after(List<Change> changes, Snapshot snapshot) {
    return transaction(snapshot, declaration -> declaration.follow(changes));
  }

  private static Optional<Transaction> transaction(Snapshot snapshot, Consumer<Declaration> due) {
    var count = new AtomicInteger();
    Supplier<UUID> uuids =
        () ->
            UUID.nameUUIDFromBytes(
                ("implied row " + snapshot.revision() + "/" + count.getAndIncrement())
                    .getBytes(StandardCharsets.UTF_8));
    var rows = new Rows(snapshot);
    var declaration =
        new Declaration(new Request(ResourceChange.getDefaultInstance(), rows), rows, uuids);
    due.accept(declaration);
    declaration.run();
    return Optional.of(ResourceCommit.transaction(declaration))
        .filter(transaction -> transaction.getOperationsCount() > 0);
  }

  /** Whether an upgrade has added this ACL, so that a target with allow rules stays open. */
  public static boolean leavesOpen(Acl acl) {
    return DefaultDeny.leavesOpen(acl);
  }

  /** The problem of such an ACL. */
  public static Problem problem(Acl acl) {
    var target = Party.target(acl);
    var rule = Mark.RULE.in(acl);
    return new Problem(
        Impact.SECURITY,
        "Acl",
        rule,
        ("leaves %s open for all %s connections, so its allow rules restrict nothing; add the rules"
                + " that it lacks, and run: heddlectl rule remove %s")
            .formatted(target, Rule.isOutgoing(acl) ? "outgoing" : "incoming", rule));
  }
}
