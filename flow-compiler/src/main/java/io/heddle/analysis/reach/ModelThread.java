package io.heddle.analysis.reach;

import io.heddle.analysis.reach.network.AccessModel;
import io.heddle.analysis.reach.network.AccessModel.Purpose;
import io.heddle.analysis.reach.sets.AnalysisLimits;
import io.heddle.analysis.reach.sets.TooComplexException;
import io.heddle.model.store.Store;
import io.heddle.runtime.Loop;
import io.heddle.runtime.Scheduler;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A model of the network and the only thread that uses it. The first question builds the model. */
final class ModelThread implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ModelThread.class);

  private final Scheduler scheduler;
  private final Loop thread;
  private final UnaryOperator<Duration> time;

  // Used only on that thread.
  private Optional<AccessModel> model = Optional.empty();
  private long lastQuestion;

  /**
   * @param needed whether the model stays in memory without questions
   * @param time turns a time of {@link AnalysisLimits} into the one that applies
   */
  ModelThread(
      String name, BooleanSupplier needed, UnaryOperator<Duration> time, Scheduler scheduler) {
    this.scheduler = scheduler;
    this.thread = scheduler.loop(name);
    this.time = time;
    thread.repeat(AnalysisLimits.IDLE, AnalysisLimits.IDLE.dividedBy(10), () -> dropIfIdle(needed));
  }

  /** Runs work on the thread, unless its future is completed before it begins. */
  <V> CompletableFuture<V> later(Supplier<V> work) {
    var result = new CompletableFuture<V>();
    return result.completeAsync(
        work,
        task -> {
          if (!thread.offer(task)) {
            result.completeExceptionally(
                Store.UnavailableException.untouched("the compiler has stopped"));
          }
        });
  }

  /**
   * Only for work of {@link #later}. A failure discards the model.
   *
   * @param failed the answer if there is none, for a reason
   */
  <V> V answer(Purpose purpose, Function<AccessModel, V> question, Function<String, V> failed) {
    return use(now -> now.answer(purpose, question), failed);
  }

  /** The same for work that begins its question itself. */
  <V> V use(Function<AccessModel, V> work, Function<String, V> failed) {
    var used = model;
    model = Optional.empty();
    try {
      var now = used.orElseGet(() -> new AccessModel(time));
      var answer = work.apply(now);
      model = Optional.of(now);
      return answer;
    } catch (TooComplexException e) {
      if (e.ofMemory() && used.isPresent()) {
        // The nodes may belong to earlier questions.
        return use(work, failed);
      }
      LOG.warn("A question about all packets has no answer: {}", e.getMessage());
      return failed.apply(e.getMessage());
    } catch (RuntimeException e) {
      LOG.error("The analysis of all packets failed", e);
      return failed.apply("the analysis failed; see the controller's log");
    } finally {
      lastQuestion = scheduler.nanos();
    }
  }

  private void dropIfIdle(BooleanSupplier needed) {
    if (!needed.getAsBoolean()
        && scheduler.nanos() - lastQuestion > AnalysisLimits.IDLE.toNanos()) {
      model = Optional.empty();
    }
  }

  /** Number of queries that the present model has run, a measure of work. */
  long queriesRun() {
    var count = later(() -> model.map(AccessModel::queriesRun).orElse(0L));
    if (!scheduler.await(count, AnalysisLimits.IDLE)) {
      throw new IllegalStateException("the model is busy");
    }
    return count.getNow(0L);
  }

  /** Questions that were asked already still get their answers. */
  @Override
  public void close() {
    thread.finish();
  }
}
