package io.heddle.northbound.writer;

import io.heddle.model.cluster.Membership;
import io.heddle.model.problem.Problems;
import io.heddle.model.state.Change;
import io.heddle.model.store.Store;
import io.heddle.northbound.failure.CommandFailure;
import io.heddle.northbound.resource.ResourceUpgrade;
import io.heddle.runtime.Loop;
import io.heddle.runtime.Scheduler;
import io.heddle.v1.Acl;
import io.heddle.v1.Transaction;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings the implied rows of resources up to date after a rollback or an edit by another client.
 * These change a rule or a floating IP without the rows that follow from it.
 */
public final class EditedResources extends LeaderWriter {
  private static final Logger LOG = LoggerFactory.getLogger(EditedResources.class);

  /** Limit on the changes that one transaction follows. */
  private static final int AT_ONCE = 200;

  private final Store store;
  private final Loop loop;

  /** A change stays here until its implied rows need no commit. */
  private final Queue<Change> pending = new ArrayDeque<>();

  private volatile boolean leads;

  public EditedResources(
      Store store, Membership membership, Problems problems, Scheduler scheduler) {
    super(store, membership, problems, "the rows that follow from rules", scheduler);
    this.store = store;
    this.loop = scheduler.loop("heddle-edited-resources");
    start(store.listen((after, changes) -> follow(changes)));
  }

  private void follow(List<Change> changes) {
    if (leads && changes.stream().anyMatch(ResourceUpgrade::mayAffectImpliedRows)) {
      loop.execute(() -> add(changes.stream().filter(ResourceUpgrade::mayAffectImpliedRows)));
    }
  }

  private void add(Stream<Change> changes) {
    var added = changes.toList();
    synchronized (this) {
      pending.addAll(added);
    }
    write();
  }

  /** The last leader may not have followed its last commits. */
  @Override
  protected void leadershipChanged(boolean now) {
    leads = now;
    pending.clear();
    if (now) {
      loop.execute(
          () ->
              add(
                  store.snapshot().rows(Acl.class).values().stream()
                      .map(
                          row ->
                              new Change(
                                  row.kind(), row.uuid(), Optional.empty(), Optional.of(row)))
                      .filter(ResourceUpgrade::mayAffectImpliedRows)));
    }
  }

  @Override
  protected Optional<Transaction> next() {
    if (pending.isEmpty()) {
      return Optional.empty();
    }
    var changes = pending.stream().limit(AT_ONCE).toList();
    try {
      var transaction = ResourceUpgrade.after(changes, store.snapshot());
      if (transaction.isPresent()) {
        return transaction;
      }
    } catch (CommandFailure failure) {
      LOG.warn("Cannot update the rows that follow from rules: {}", failure.getMessage());
    }
    changes.forEach(done -> pending.remove());
    loop.execute(this::write);
    return Optional.empty();
  }

  @Override
  public void close() {
    super.close();
    loop.close();
  }
}
