package io.heddle.console.osgi;

import io.heddle.runtime.BackgroundTasks;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.apache.felix.service.command.CommandSession;
import org.apache.karaf.shell.api.console.Session;
import org.jline.terminal.Terminal;
import org.jline.utils.NonBlockingInputStream;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;

/**
 * Ends console sessions whose terminal was closed during a command. The container does not do this,
 * so a pager would read end-of-file forever and occupy a processor. {@code heddle.script} registers
 * each session here.
 */
@Component(service = ClosedTerminals.class)
public final class ClosedTerminals {
  private static final Duration INTERVAL = Duration.ofSeconds(2);

  /** If commands use more processor time than this within an interval, the sessions are checked. */
  private static final Duration BUSY = Duration.ofMillis(100);

  /** The prefix of the container's names for threads that run commands. */
  private static final String COMMANDS = "pipe-";

  private final Set<Session> sessions = ConcurrentHashMap.newKeySet();
  private final ScheduledExecutorService clock;

  /** The value of {@link #processorTime} at the previous check. */
  private long before;

  @Activate
  public ClosedTerminals() {
    this.clock = BackgroundTasks.thread("heddle-terminals");
    BackgroundTasks.repeat(
        clock, this::check, INTERVAL.toMillis(), INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
  }

  @Deactivate
  void stop() {
    clock.shutdownNow();
  }

  /** Called by the script of each new session. */
  public void watch(Session session) {
    sessions.add(session);
  }

  private void check() {
    long used = processorTime();
    boolean busy = used - before > BUSY.toNanos();
    before = used;
    if (!busy) {
      return;
    }
    sessions.removeIf(
        session -> {
          boolean closed = isClosed(session);
          if (closed) {
            session.close();
          }
          return closed;
        });
  }

  /**
   * Nanoseconds of processor time used by the threads of commands. The sum falls when commands end.
   */
  private static long processorTime() {
    var threads = ManagementFactory.getThreadMXBean();
    long sum = 0;
    for (var thread : threads.getThreadInfo(threads.getAllThreadIds())) {
      if (thread != null && thread.getThreadName().startsWith(COMMANDS)) {
        sum += Math.max(0, threads.getThreadCpuTime(thread.getThreadId()));
      }
    }
    return sum;
  }

  /**
   * Whether the terminal is closed. Peeks at the input without consuming it, and only during a
   * command, because keys typed at the prompt could get lost.
   */
  private static boolean isClosed(Session session) {
    if (session.get(".commandSession") instanceof CommandSession commands
        && commands.foregroundJob() != null
        && session.getTerminal() instanceof Terminal terminal
        && terminal.input() instanceof NonBlockingInputStream keys) {
      try {
        return keys.peek(1) == NonBlockingInputStream.EOF;
      } catch (IOException e) {
        return true;
      }
    }
    return false;
  }
}
