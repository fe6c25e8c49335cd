package io.heddle.northbound.collector;

import io.heddle.model.cluster.MemberMessenger;
import io.heddle.model.progress.Progress;
import io.heddle.runtime.Loop;
import io.heddle.runtime.Scheduler;
import io.heddle.runtime.Timings;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports to the other members which revision this member's chassis have installed, and receives
 * their reports. A change is sent within a few milliseconds. The current report is also sent twice
 * a second, because messages may be lost, but less often while all members report the same. Members
 * without chassis need the reports too.
 */
public final class ProgressReports implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ProgressReports.class);
  private static final String SUBJECT = "progress";

  /** Subject of {@link Progress#configuredReport}, which is sent only while it is ahead. */
  private static final String CONFIGURED = "progress-configured";

  /** Pause between two checks, so that many confirmations cause only one message. */
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

  /** While all members agree, only one of so many repetitions is sent, after as many in a row. */
  private static final int QUIET = 4;

  private final Progress progress;
  private final MemberMessenger memberMessenger;
  private final List<MemberMessenger.Listening> listening;
  private final Scheduler scheduler;
  private final Loop thread;
  private final Runnable observer = this::sendSoon;
  private final AtomicBoolean due = new AtomicBoolean();
  private volatile long updatedAt;

  private final Map<String, Progress.Report> lastReceived = new ConcurrentHashMap<>();

  // Used only by the thread.
  private final Map<String, Progress.Report> lastSent = new HashMap<>();
  private long quietTicks;

  public ProgressReports(Progress progress, MemberMessenger memberMessenger, Scheduler scheduler) {
    this.scheduler = scheduler;
    this.thread = scheduler.loop("heddle-progress");
    this.updatedAt = scheduler.nanos();
    this.progress = progress;
    this.memberMessenger = memberMessenger;
    this.listening =
        List.of(listen(SUBJECT, this::received), listen(CONFIGURED, progress::reportedConfigured));
    progress.onReport(observer);
    thread.repeat(Duration.ZERO, Timings.REPORT, this::repeat);
  }

  private void received(String member, Progress.Report report) {
    lastReceived.put(member, report);
    progress.reported(member, report);
  }

  /**
   * A member that has restarted or was cut off reports something else, and gets each repetition.
   */
  private void repeat() {
    var own = progress.report();
    quietTicks = lastReceived.values().stream().allMatch(own::equals) ? quietTicks + 1 : 0;
    update(quietTicks < QUIET || quietTicks % QUIET == 0);
  }

  /** Schedules a check, at once or after the pause. Calls before that check have no effect. */
  private void sendSoon() {
    if (due.compareAndSet(false, true)) {
      long pause = Math.max(0, updatedAt + PAUSE_NANOS - scheduler.nanos());
      thread.after(Duration.ofNanos(pause), () -> update(false));
    }
  }

  private void update(boolean again) {
    updatedAt = scheduler.nanos();
    due.set(false);
    try {
      send(again);
    } catch (RuntimeException fault) {
      LOG.error("Cannot report the progress of this member to the others", fault);
    }
  }

  private MemberMessenger.Listening listen(
      String subject, BiConsumer<String, Progress.Report> receiver) {
    return memberMessenger.listen(
        subject,
        (member, message) -> {
          if (message.length == 2 * Long.BYTES) {
            var numbers = ByteBuffer.wrap(message);
            receiver.accept(member, new Progress.Report(numbers.getLong(), numbers.getLong()));
          }
        });
  }

  private void send(boolean again) {
    var report = progress.report();
    var configured = progress.configuredReport();
    send(SUBJECT, report, again);
    if (!configured.equals(report)) {
      send(CONFIGURED, configured, again);
    }
  }

  private void send(String subject, Progress.Report report, boolean again) {
    boolean changed = !report.equals(lastSent.put(subject, report));
    quietTicks = changed ? 0 : quietTicks;
    if (changed || again) {
      var message = ByteBuffer.allocate(2 * Long.BYTES);
      memberMessenger.send(
          subject, message.putLong(report.epoch()).putLong(report.installed()).array());
    }
  }

  @Override
  public void close() {
    progress.offReport(observer);
    thread.close();
    listening.forEach(MemberMessenger.Listening::close);
  }
}
