package io.heddle.kubernetes;

import io.heddle.kubernetes.cluster.ClusterSettings;
import io.heddle.kubernetes.object.ClusterObject;
import io.heddle.kubernetes.object.ObjectId;
import io.heddle.kubernetes.rows.Translation;
import io.heddle.kubernetes.store.DesiredRows;
import io.heddle.kubernetes.store.Fault;
import io.heddle.kubernetes.store.Grant;
import io.heddle.kubernetes.store.Patch;
import io.heddle.kubernetes.store.RowWriter;
import io.heddle.model.problem.Impact;
import io.heddle.model.problem.Problem;
import io.heddle.model.state.Change;
import io.heddle.model.store.Store;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Keeps the rows of a store equal to what Kubernetes' objects need. Not safe for threads. */
public final class Reconciler implements AutoCloseable {
  private final Store store;
  private final Queue<List<Change>> commits = new ConcurrentLinkedQueue<>();
  private final Store.Subscription subscription;
  private final DesiredRows rows = new DesiredRows();
  private final Translation translation;
  private final RowWriter writer;
  private final IsolationUpgrade isolation;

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
              commits.add(changes);
              committed.run();
            });

    this.translation = new Translation(settings, rows);
    this.writer = new RowWriter(store, rows, author, operations, translation::hold);
    this.isolation = new IsolationUpgrade(author.clock());
  }

  /**
   * Writes what has changed. The first call must have all objects, because it deletes the rows of
   * all others.
   *
   * @param objects the changed objects; empty for deleted ones
   * @return see {@link RowWriter#write}
   */
  public CompletableFuture<Void> update(Map<ObjectId, Optional<ClusterObject>> objects) {
    for (var changes = commits.poll(); changes != null; changes = commits.poll()) {
      changes.forEach(translation::changed);
      changes.forEach(writer::changed);
    }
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
