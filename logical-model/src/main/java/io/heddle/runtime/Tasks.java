package io.heddle.runtime;

import java.util.concurrent.ThreadFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What all real threads have in common. */
final class Tasks {
  private static final Logger LOG = LoggerFactory.getLogger(Scheduler.class);

  private Tasks() {}

  static ThreadFactory daemon(String name) {
    return task -> {
      var thread = new Thread(task, name);
      thread.setDaemon(true);
      return thread;
    };
  }

  /** Logs the exceptions of a task; otherwise they would be lost, or end its repetition. */
  static Runnable guarded(Runnable task) {
    return () -> {
      try {
        task.run();
      } catch (RuntimeException | Error fault) {
        LOG.error("a background task failed", fault);
      }
    };
  }
}
