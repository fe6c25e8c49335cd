package io.heddle.northbound.writer;

import io.heddle.engine.Domain;
import io.heddle.engine.LiveQuery;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.model.cluster.Membership;
import io.heddle.model.problem.Impact;
import io.heddle.model.problem.Problem;
import io.heddle.model.problem.Problems;
import io.heddle.model.schema.FormatVersion;
import io.heddle.model.store.Store;
import io.heddle.northbound.failure.CommandFailure;
import io.heddle.northbound.resource.ResourceUpgrade;
import io.heddle.runtime.Loop;
import io.heddle.runtime.Scheduler;
import io.heddle.v1.Acl;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * Commits the {@link ResourceUpgrade} once all members support it, and reports the targets that it
 * has left open.
 */
public final class OutdatedResources extends LeaderWriter {
  private static final String SOURCE = "rules of earlier releases";

  /** Limit on the rules, and on the networks, of one transaction. */
  private static final int AT_ONCE = 200;

  private static final Relation<Domain.Once, UUID> RULES =
      Relation.listing("OUTDATED_RULES", Domain.rows(Acl.class, ResourceUpgrade::isDue));

  private static final Relation<Domain.Once, UUID> NETWORKS =
      Relation.listing(
          "OUTDATED_NETWORKS", Domain.rows(LogicalSwitch.class, ResourceUpgrade::isDue));

  private static final Relation<Domain.Once, UUID> LEFT_OPEN =
      Relation.listing(
          "RULES_THAT_LEAVE_OPEN", Domain.rows(Acl.class, ResourceUpgrade::leavesOpen));

  private record Work(List<UUID> acls, List<UUID> switches, List<Problem> faults) {}

  private final Store store;
  private final Problems problems;
  private final Loop loop;

  private final LiveQuery<Domain.Once, Work> due =
      new LiveQuery<>(
          SOURCE, new Domain.Once(), OutdatedResources::work, RULES, NETWORKS, LEFT_OPEN);

  public OutdatedResources(
      Store store, Membership membership, Problems problems, Scheduler scheduler) {
    super(store, membership, problems, "the upgrade of rules and networks", scheduler);
    this.store = store;
    this.problems = problems;
    this.loop = scheduler.loop("heddle-outdated-resources");
    start(due.subscribe(store, problems, loop, (rows, changes) -> write()));
  }

  private static Optional<Work> work(Domain.Once once, Reads rows) {
    if (FormatVersion.of(rows) < FormatVersion.VERSION) {
      return Optional.empty();
    }
    return Optional.of(
        new Work(
            rows.related(RULES, once).stream().sorted().limit(AT_ONCE).toList(),
            rows.related(NETWORKS, once).stream().sorted().limit(AT_ONCE).toList(),
            rows.related(LEFT_OPEN, once).stream()
                .map(uuid -> ResourceUpgrade.problem(rows.get(Acl.class, uuid).orElseThrow()))
                .toList()));
  }

  @Override
  protected void leadershipChanged(boolean leads) {
    if (!leads) {
      problems.replace(SOURCE, List.of());
    }
  }

  @Override
  protected Optional<Transaction> next() {
    var work =
        due.answers().getOrDefault(new Domain.Once(), new Work(List.of(), List.of(), List.of()));
    problems.replace(SOURCE, work.faults());
    // The answer may be behind the leader's own commits.
    var rows = store.snapshot();
    var acls =
        work.acls().stream()
            .flatMap(uuid -> rows.get(Acl.class, uuid).stream())
            .filter(ResourceUpgrade::isDue)
            .toList();
    var switches =
        work.switches().stream()
            .flatMap(uuid -> rows.get(LogicalSwitch.class, uuid).stream())
            .filter(ResourceUpgrade::isDue)
            .toList();
    if (acls.isEmpty() && switches.isEmpty()) {
      return Optional.empty();
    }
    try {
      return ResourceUpgrade.of(acls, switches, rows);
    } catch (CommandFailure failure) {
      var faults = new ArrayList<>(work.faults());
      var why = "cannot upgrade rules and networks: " + failure.getMessage() + "; remove the cause";
      faults.add(new Problem(Impact.SECURITY, "Controller", "resources", why));
      problems.replace(SOURCE, faults);
      return Optional.empty();
    }
  }

  @Override
  public void close() {
    super.close();
    loop.close();
    problems.replace(SOURCE, List.of());
  }
}
