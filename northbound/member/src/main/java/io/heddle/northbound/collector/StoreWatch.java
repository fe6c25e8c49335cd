package io.heddle.northbound.collector;

import io.heddle.model.problem.Impact;
import io.heddle.model.problem.Problem;
import io.heddle.model.problem.Problems;
import io.heddle.runtime.Loop;
import io.heddle.runtime.Scheduler;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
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

  private final Loop thread;

  /** Whether the last check found a fault. */
  private boolean faulty;

  /**
   * @param member this member's name
   * @param fault returns the store's current fault; may take some time
   */
  public StoreWatch(
      String member, Supplier<Optional<String>> fault, Problems problems, Scheduler scheduler) {
    this.thread = scheduler.loop("heddle-store-watch");
    this.member = member;
    this.fault = fault;
    this.problems = problems;
    thread.repeat(Duration.ZERO, EVERY, this::check);
  }

  private void check() {
    var found = fault.get();
    if (found.isPresent() && !faulty) {
      LOG.warn("{}", found.get());
    }
    faulty = found.isPresent();
    problems.replace(
        SOURCE,
        found.stream().map(why -> new Problem(Impact.OUTAGE, "Controller", member, why)).toList());
  }

  @Override
  public void close() {
    thread.close();
    problems.replace(SOURCE, List.of());
  }
}
