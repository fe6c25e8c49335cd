package io.heddle.kubernetes;

import io.heddle.kubernetes.cluster.ClusterSettings;
import io.heddle.kubernetes.object.ClusterObject;
import io.heddle.kubernetes.object.ObjectId;
import io.heddle.kubernetes.rows.Translation;
import io.heddle.kubernetes.store.Agreement;
import io.heddle.kubernetes.store.DesiredRows;
import io.heddle.kubernetes.store.Fault;
import io.heddle.kubernetes.store.Grant;
import io.heddle.kubernetes.store.Patch;
import io.heddle.kubernetes.store.RowWriter;
import io.heddle.model.problem.Impact;
import io.heddle.model.problem.Problem;
import io.heddle.model.state.Change;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Store;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Keeps the rows of a store equal to what Kubernetes' objects need. On a follower it only {@link
 * #follow}s them. Not safe for threads.
 */
public final class Reconciler implements AutoCloseable {
  private record Commit(Snapshot after, List<Change> changes) {}

  private final Store store;
  private final Queue<Commit> commits = new ConcurrentLinkedQueue<>();
  private final Store.Subscription subscription;
  private final DesiredRows rows = new DesiredRows();
  private final Translation translation;
  private final RowWriter writer;
  private final IsolationUpgrade isolation;

  /** Empty after the first {@link #update}. */
  private Optional<Agreement> agreement = Optional.of(new Agreement(rows));

  /** The state after the last commit that was taken from the queue. */
  private Snapshot known;

  /**
   * @param operations the most operations in one transaction
   * @param committed is called after each commit of any client, which may need an {@link #update}
   */
  public Reconciler(
      Store store,
      ClusterSettings settings,
      RowWriter.Author author,
      int operations,
      Runnable committed) {
    this.store = store;
    this.subscription =
        store.listen(
            (after, changes) -> {
              commits.add(new Commit(after, changes));
              committed.run();
            });

    this.known = store.snapshot();
    this.translation = new Translation(settings, rows);
    this.writer = new RowWriter(store, rows, author, operations, translation::hold);
    this.isolation = new IsolationUpgrade(author.clock());
  }

  /** Takes the store's changes, so that they do not pile up while the objects are unknown. */
  void takeCommits() {
    for (var commit = commits.poll(); commit != null; commit = commits.poll()) {
      known = commit.after();
      for (var change : commit.changes()) {
        translation.changed(change);
        writer.changed(change);
        agreement.flatMap(one -> one.changed(change)).ifPresent(translation::reconsider);
      }
    }
  }

  /**
   * Translates what has changed, and writes nothing. The first call must have all objects, from a
   * list that began after this reconciler. No {@link #update} may precede it.
   *
   * @return the rows that the leader has written otherwise; see {@link Agreement}
   */
  Set<UUID> follow(Map<ObjectId, Optional<ClusterObject>> objects) {
    takeCommits();
    translation.setLeading(false);
    translation.isolateBy(isolation.stage(known));
    translation.update(objects, known);
    agreement.orElseThrow().compare(known);
    return agreement.orElseThrow().contradictions();
  }

  /** Whether it knows all that the leader has written, even without another {@link #follow}. */
  boolean isUncontradicted() {
    takeCommits();
    return agreement.orElseThrow().contradictions().isEmpty();
  }

  /** Returns the revision of the last commit that it has taken. */
  long revision() {
    return known.revision();
  }

  /**
   * Writes what has changed. The first call deletes the rows of all unknown objects. So it must
   * have all objects, or come after a {@link #follow} without contradictions.
   *
   * @param objects the changed objects; empty for deleted ones
   * @return see {@link RowWriter#write}
   */
  public CompletableFuture<Void> update(Map<ObjectId, Optional<ClusterObject>> objects) {
    agreement.ifPresent(Agreement::end);
    agreement = Optional.empty();
    takeCommits();
    translation.setLeading(true);
    var snapshot = store.snapshot();
    translation.isolateBy(isolation.stage(snapshot));
    translation.update(objects, snapshot);
    return writer
        .write()
        .thenCompose(
            nothing -> {
              translation.refused(writer.refusals(), store.snapshot());
              return writer.write();
            })
        .thenRun(() -> isolation.written(writer.refusesPorts()));
  }

  /** Has the next update try the rows again that the store has refused. */
  public void retry() {
    writer.retry();
  }

  public List<Fault> faults() {
    return writer.faults();
  }

  /** Returns the faults of policies whose ACLs are written but do not work. */
  List<Fault> faultsAmong(List<Problem> problems) {
    return problems.stream()
        .filter(one -> one.kind().equals("Acl") && one.impact().compareTo(Impact.FAILURE) <= 0)
        .flatMap(
            one -> one.row().map(row -> writer.fault(row, "its ACL: " + one.message())).stream())
        .toList();
  }

  /** Returns the addresses that the status of services does not show yet. */
  public Set<Grant> grants() {
    return translation.grants();
  }

  /** Returns what the API server does not show yet. */
  public Set<Patch> patches() {
    return Stream.concat(grants().stream().map(Grant::patch), rows.patches())
        .collect(Collectors.toSet());
  }

  /** Returns a measure of all work so far. */
  public long work() {
    return translation.work() + writer.compared();
  }

  @Override
  public void close() {
    subscription.close();
  }
}
