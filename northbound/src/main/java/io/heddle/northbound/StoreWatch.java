package io.heddle.northbound;

import io.heddle.model.BackgroundTasks;
import io.heddle.model.problem.Impact;
import io.heddle.model.problem.Problem;
import io.heddle.model.problem.Problems;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reports that this member cannot write its log, or soon cannot, as a problem and in the log. */
public final class StoreWatch implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(StoreWatch.class);
  private static final String SOURCE = "store";
  private static final Duration EVERY = Duration.ofSeconds(2);

  private final String member;
  private final Supplier<Optional<String>> fault;
  private final Problems problems;
  private final ScheduledExecutorService thread = BackgroundTasks.thread("heddle-store-watch");

  /** Whether the last check found a fault. */
  private boolean faulty;

  /**
   * @param member this member's name
   * @param fault returns the store's current fault; may take some time
   */
  public StoreWatch(String member, Supplier<Optional<String>> fault, Problems problems) {
    this(member, fault, problems, EVERY);
  }

  StoreWatch(
      String member, Supplier<Optional<String>> fault, Problems problems, Duration interval) {
    this.member = member;
    this.fault = fault;
    this.problems = problems;
    BackgroundTasks.repeat(thread, this::check, 0, interval.toMillis(), TimeUnit.MILLISECONDS);
  }

  private void check() {
    try {
      var found = fault.get();
      if (found.isPresent() && !faulty) {
        LOG.warn("{}", found.get());
      }
      faulty = found.isPresent();
      problems.replace(
          SOURCE,
          found.stream()
              .map(why -> new Problem(Impact.OUTAGE, "Controller", member, why))
              .toList());
    } catch (RuntimeException failure) {
      LOG.error("Cannot check the store", failure);
    }
  }

  @Override
  public void close() {
    thread.shutdownNow();
    problems.replace(SOURCE, List.of());
  }
}
