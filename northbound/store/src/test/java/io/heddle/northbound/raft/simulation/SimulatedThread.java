package io.heddle.northbound.raft.simulation;

import io.atomix.utils.concurrent.AbstractThreadContext;
import io.atomix.utils.concurrent.Scheduled;
import io.heddle.runtime.Loop;
import java.time.Duration;
import java.util.concurrent.ThreadFactory;

/** A thread of Atomix, as a loop in virtual time. */
public final class SimulatedThread extends AbstractThreadContext {
  private final MemberProcess process = MemberProcess.current();
  private final Loop loop = process.scheduler.loop("atomix");
  private boolean running;

  public SimulatedThread(ThreadFactory unused) {}

  @Override
  public void execute(Runnable task) {
    loop.execute(() -> run(task));
  }

  @Override
  public Scheduled schedule(Duration delay, Runnable task) {
    return loop.after(delay, () -> run(task))::cancel;
  }

  @Override
  public Scheduled schedule(Duration delay, Duration pause, Runnable task) {
    return loop.repeat(delay, pause, () -> run(task))::cancel;
  }

  private void run(Runnable task) {
    running = true;
    try {
      task.run();
    } catch (RuntimeException e) {
      process.error("a task of Atomix failed: " + e, e);
    }
    running = false;
    process.ran(this);
  }

  @Override
  public boolean isCurrentContext() {
    return running;
  }

  @Override
  public void checkThread() {
    if (!running) {
      SimulatedCluster.current().time.fail(new AssertionError("not on Raft's thread"));
    }
  }

  @Override
  public void close() {
    loop.close();
  }
}
