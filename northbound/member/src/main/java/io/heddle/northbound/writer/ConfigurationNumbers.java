package io.heddle.northbound.writer;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import io.heddle.model.cluster.Membership;
import io.heddle.model.problem.Problems;
import io.heddle.model.progress.Progress;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Change;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Edit;
import io.heddle.model.store.Store;
import io.heddle.runtime.BackgroundTasks;
import io.heddle.runtime.Scheduler;
import io.heddle.v1.NbGlobal;
import io.heddle.v1.Transaction;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;

/**
 * Answers NB_Global.nb_cfg, which clients raise with their changes. It sets sb_cfg when these are
 * compiled, and hv_cfg when all connected chassis have confirmed them, each with the time in
 * milliseconds since 1970. It creates the NB_Global row at the start, because some clients expect
 * the row but never create it. A row that a client deletes is not created again. Members other than
 * the leader follow the numbers too, so that they can take over.
 */
public final class ConfigurationNumbers extends LeaderWriter {

  private static final Descriptor ROW = NbGlobal.getDescriptor();
  private static final FieldDescriptor RAISED = ROW.findFieldByName("nb_cfg_timestamp");

  /**
   * A value of nb_cfg and the time when it was set.
   *
   * @param revision the revision that set it
   */
  private record Raised(UUID row, long number, long revision, long millis) {}

  /** A number that follows nb_cfg: sb_cfg or hv_cfg. */
  private static final class Follower {
    private final LongFunction<CompletableFuture<Void>> reached;
    private final FieldDescriptor number;
    private final FieldDescriptor timestamp;
    private Optional<Raised> done = Optional.empty();
    private long millis;
    private boolean waiting;

    Follower(LongFunction<CompletableFuture<Void>> reached, String number) {
      this.reached = reached;
      this.number = ROW.findFieldByName(number);
      this.timestamp = ROW.findFieldByName(number + "_timestamp");
    }

    private boolean hasNews(UUID row, NbGlobal current) {
      return done.filter(d -> d.row().equals(row))
          .filter(d -> !current.getField(number).equals(d.number()))
          .isPresent();
    }
  }

  private final Store store;
  private final Clock clock;
  private final List<Follower> followers;
  private Optional<Raised> newest = Optional.empty();
  private boolean founded;

  public ConfigurationNumbers(
      Store store,
      Membership membership,
      Progress progress,
      Problems problems,
      Scheduler scheduler) {
    super(store, membership, problems, "sb_cfg and hv_cfg of NB_Global", scheduler);
    this.store = store;
    this.clock = scheduler.clock();
    this.followers =
        List.of(
            new Follower(progress::whenCompiled, "sb_cfg"),
            new Follower(progress::whenInstalled, "hv_cfg"));
    Store.Subscription commits;
    synchronized (this) {
      commits = store.subscribe(this::committed);
      look(commits.from());
    }
    start(commits);
  }

  private void committed(Snapshot after, List<Change> changes) {
    if (changes.stream().anyMatch(c -> c.kind().type() == NbGlobal.class)) {
      look(after);
      write();
    }
  }

  private synchronized void look(Snapshot snapshot) {
    var row = snapshot.rows(NbGlobal.class).values().stream().findFirst();
    founded |= row.isPresent();
    var uuid = row.map(Row::uuid);
    var number = row.map(r -> r.as(NbGlobal.class).getNbCfg());
    if (!number.equals(newest.map(Raised::number)) || !uuid.equals(newest.map(Raised::row))) {
      newest = uuid.map(u -> new Raised(u, number.get(), snapshot.revision(), clock.millis()));
      followers.forEach(this::await);
    }
  }

  private synchronized void await(Follower follower) {
    if (newest.isEmpty() || follower.waiting || follower.done.equals(newest)) {
      return;
    }
    var awaited = newest.get();
    follower.waiting = true;
    BackgroundTasks.whenComplete(
        follower.reached.apply(awaited.revision()),
        (nothing, failure) -> {
          if (failure == null) {
            reached(follower, awaited);
          }
        });
  }

  private void reached(Follower follower, Raised awaited) {
    synchronized (this) {
      follower.waiting = false;
      follower.done = Optional.of(awaited);
      follower.millis = clock.millis();
      await(follower);
    }
    write();
  }

  @Override
  protected Optional<Transaction> next() {
    if (!founded && store.snapshot().rows(NbGlobal.class).isEmpty()) {
      return Optional.of(Edit.observation(Edit.put(NbGlobal.getDefaultInstance())));
    }
    var uuid = newest.map(Raised::row);
    var current = uuid.flatMap(u -> store.snapshot().get(NbGlobal.class, u));
    if (current.isEmpty()) {
      return Optional.empty();
    }
    var row = NbGlobal.newBuilder();
    var fields = new ArrayList<String>();
    for (var follower : followers) {
      if (follower.hasNews(uuid.get(), current.get())) {
        set(row, fields, follower.number, follower.done.get().number());
        set(row, fields, follower.timestamp, follower.millis);
        set(row, fields, RAISED, newest.get().millis());
      }
    }
    var names = fields.toArray(String[]::new);
    return fields.isEmpty()
        ? Optional.empty()
        : Optional.of(Edit.observation(Edit.update(uuid.get(), row.build(), names)));
  }

  private static void set(
      NbGlobal.Builder row, List<String> fields, FieldDescriptor field, long value) {
    row.setField(field, value);
    fields.add(field.getName());
  }
}
