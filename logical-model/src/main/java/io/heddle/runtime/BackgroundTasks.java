package io.heddle.runtime;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Work in other threads that returns no result. Its exceptions are logged here; otherwise they
 * would be lost, and an exception would end a periodic task.
 */
public final class BackgroundTasks {
  private static final Logger LOG = LoggerFactory.getLogger(BackgroundTasks.class);

  private static final Pattern NUMBERS = Pattern.compile("[-\\d]+$");
  private static final Map<String, LongAdder> RUNS = new ConcurrentHashMap<>();
  private static final ThreadLocal<LongAdder> OWN_RUNS =
      ThreadLocal.withInitial(
          () ->
              RUNS.computeIfAbsent(
                  loopOf(Thread.currentThread().getName()), loop -> new LongAdder()));

  private BackgroundTasks() {}

  /** The name of a thread's loop or pool, such as "compiler"; "other" for most libraries. */
  public static String loopOf(String thread) {
    if (thread.startsWith("heddle-")) {
      return NUMBERS.matcher(thread.substring("heddle-".length())).replaceFirst("");
    }
    return thread.startsWith("raft-") ? "raft" : "other";
  }

  /** The tasks and timers that have run in this process, by {@link #loopOf}. */
  public static Map<String, Number> runs() {
    return Map.copyOf(RUNS);
  }

  /** Creates an executor with one daemon thread of this name. */
  public static ScheduledExecutorService thread(String name) {
    return Executors.newSingleThreadScheduledExecutor(daemon(name));
  }

  /** Creates daemon threads of this name. */
  public static ThreadFactory daemon(String name) {
    return task -> {
      var thread = new Thread(task, name);
      thread.setDaemon(true);
      return thread;
    };
  }

  /** Runs the task once after the delay. */
  public static void schedule(
      ScheduledExecutorService thread, Runnable task, long delay, TimeUnit unit) {
    var unused = thread.schedule(counted(task), delay, unit);
  }

  /** Runs the task until the executor is shut down, with a pause after each run. */
  public static void repeat(
      ScheduledExecutorService thread, Runnable task, long delay, long pause, TimeUnit unit) {
    var unused = thread.scheduleWithFixedDelay(counted(task), delay, pause, unit);
  }

  /**
   * Calls the action with the result or the exception of the future, like {@link
   * CompletableFuture#whenComplete}.
   */
  public static <T> void whenComplete(
      CompletableFuture<T> future, BiConsumer<? super T, ? super Throwable> action) {
    whenComplete(future, action, Runnable::run);
  }

  /** As above, but calls the action on the executor. */
  public static <T> void whenComplete(
      CompletableFuture<T> future,
      BiConsumer<? super T, ? super Throwable> action,
      Executor executor) {
    var unused =
        future.whenCompleteAsync(
            (result, failure) -> guarded(() -> action.accept(result, failure)).run(), executor);
  }

  /**
   * Cancels the work if the result is cancelled, which a future does not do for its source.
   *
   * @return the result
   */
  public static <T> CompletableFuture<T> cancelling(CompletableFuture<T> result, Future<?> work) {
    whenCancelled(result, () -> work.cancel(false));
    return result;
  }

  /** Runs the action on the thread that cancels the future, or at once if that has happened. */
  public static void whenCancelled(CompletableFuture<?> future, Runnable action) {
    var unused =
        future.handle(
            (result, failure) -> {
              if (future.isCancelled()) {
                guarded(action).run();
              }
              return null;
            });
  }

  /** Counts each run of a task, and logs its exceptions. */
  static Runnable counted(Runnable task) {
    return guarded(
        () -> {
          OWN_RUNS.get().increment();
          task.run();
        });
  }

  private static Runnable guarded(Runnable task) {
    return () -> {
      try {
        task.run();
      } catch (RejectedExecutionException closed) {
        LOG.debug("closed", closed);
      } catch (RuntimeException | Error fault) {
        LOG.error("a background task failed", fault);
      }
    };
  }
}
