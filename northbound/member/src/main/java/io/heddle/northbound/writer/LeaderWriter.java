package io.heddle.northbound.writer;

import io.heddle.model.cluster.Membership;
import io.heddle.model.problem.Problem;
import io.heddle.model.problem.Problems;
import io.heddle.model.state.Outcome;
import io.heddle.model.store.Refusals;
import io.heddle.model.store.Store;
import io.heddle.runtime.BackgroundTasks;
import io.heddle.runtime.Scheduler;
import io.heddle.runtime.Timings;
import io.heddle.v1.Transaction;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps rows up to date that only the leader writes. One transaction is pending at a time, and
 * later changes are in the next one. The object's monitor guards the state of subclasses too.
 */
public abstract class LeaderWriter implements AutoCloseable {

  private final Logger log = LoggerFactory.getLogger(getClass());
  private final Store store;
  private final Membership membership;
  private final Problems problems;
  private final String subject;
  private final Scheduler scheduler;
  private final List<Runnable> subscriptions = new CopyOnWriteArrayList<>();
  private final Refusals refusals = new Refusals();
  private boolean leading;
  private boolean writing;
  private boolean failing;
  private boolean closed;

  /**
   * @param subject names the rows in the log and in problems
   */
  protected LeaderWriter(
      Store store, Membership membership, Problems problems, String subject, Scheduler scheduler) {
    this.scheduler = scheduler;
    this.store = store;
    this.membership = membership;
    this.problems = problems;
    this.subject = subject;
  }

  /**
   * Starts to write; the last statement of a subclass's constructor.
   *
   * @param commits the subclass's subscription, which is closed with this object
   */
  protected final void start(Store.Subscription commits) {
    subscriptions.add(commits::close);
    subscriptions.add(membership.subscribe(view -> write())::close);
    write();
  }

  /** The transaction that is due. Called on the leader with the monitor, while none is pending. */
  protected abstract Optional<Transaction> next();

  /** Called with the monitor when this member becomes the leader or ceases to be it. */
  protected void leadershipChanged(boolean leads) {}

  /** Writes what is due. Takes no lock for the commit, because the store calls back. */
  protected final void write() {
    due().ifPresent(next -> BackgroundTasks.whenComplete(store.commit(next), this::written));
  }

  private synchronized Optional<Transaction> due() {
    boolean leads = membership.view().leads();
    if (leads != leading) {
      leading = leads;
      leadershipChanged(leads);
    }
    if (writing || closed) {
      return Optional.empty();
    }
    var next = leading ? next() : Optional.<Transaction>empty();
    writing = next.isPresent();
    if (!writing) {
      refusals.clear();
      report();
    }
    return next;
  }

  private void written(Outcome outcome, Throwable failure) {
    boolean done = failure == null && !(outcome instanceof Outcome.Refused);
    var pause = Timings.RETRY;
    synchronized (this) {
      if (outcome instanceof Outcome.Refused refused) {
        pause = refusals.add(refused);
      } else if (done) {
        refusals.clear();
      }
      report();
      if (failure != null && !failing) {
        log.warn("Cannot write {} yet: {}", subject, failure.toString());
      } else if (!done) {
        log.debug("could not write {} yet: {}", subject, outcome, failure);
      }
      failing = failure != null;
    }
    if (done) {
      again();
    } else {
      scheduler.after(pause, this::again);
    }
  }

  private void report() {
    var problem =
        refusals
            .lasting()
            .filter(why -> !closed)
            .map(why -> "cannot write " + subject + ": " + why + "; remove the cause")
            .map(text -> new Problem("Controller", membership.view().self(), text));
    problems.replace("refusals of " + subject, problem.stream().toList());
  }

  private void again() {
    synchronized (this) {
      writing = false;
    }
    write();
  }

  @Override
  public void close() {
    synchronized (this) {
      closed = true;
      report();
    }
    subscriptions.forEach(Runnable::run);
  }
}
