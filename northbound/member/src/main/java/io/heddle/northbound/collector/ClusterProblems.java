package io.heddle.northbound.collector;

import com.google.protobuf.InvalidProtocolBufferException;
import io.heddle.model.cluster.MemberMessenger;
import io.heddle.model.cluster.Membership;
import io.heddle.model.problem.Problem;
import io.heddle.model.problem.Problems;
import io.heddle.model.schema.Schema;
import io.heddle.northbound.problem.ProblemMessages;
import io.heddle.runtime.Alarm;
import io.heddle.runtime.Loop;
import io.heddle.runtime.Scheduler;
import io.heddle.v1.api.ListProblemsResponse;
import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Exchanges problems between members, so that each can list those of the whole cluster. A member
 * sends what it alone has found, such as the problems of its hosts: soon after a change, and again
 * from time to time, because messages may get lost.
 */
public final class ClusterProblems implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterProblems.class);
  private static final String SUBJECT = "problems";
  private static final Duration TICK = Duration.ofMillis(200);
  private static final Duration AGAIN = Duration.ofSeconds(5);

  /** The pause after a message for each problem in it, so that long lists are sent less often. */
  private static final Duration PAUSE = Duration.ofMillis(1);

  private final Problems problems;
  private final Membership membership;
  private final MemberMessenger messenger;
  private final MemberMessenger.Listening listening;
  private final Membership.Subscription views;
  private final Scheduler scheduler;
  private final Loop thread;
  private final Alarm alarm;

  // The last message. Used only by the thread.
  private Set<String> receivers = Set.of();
  private long changes;
  private long sentAt;
  private int sent;

  public ClusterProblems(
      Problems problems, Membership membership, MemberMessenger messenger, Scheduler scheduler) {
    this.scheduler = scheduler;
    this.thread = scheduler.loop("heddle-cluster-problems");
    this.problems = problems;
    this.membership = membership;
    this.messenger = messenger;
    this.alarm = new Alarm(thread, scheduler::nanos, TICK, this::check);
    this.views = membership.subscribe(view -> alarm.soon());
    this.listening = messenger.listen(SUBJECT, this::received);
    problems.onChange(alarm::soon);
    thread.execute(this::check);
  }

  private void check() {
    var view = membership.view();
    var live = new TreeSet<>(view.live());
    live.remove(view.self());
    // Another member has taken over the hosts of a silent one.
    problems.retainOthers(live);
    long now = scheduler.nanos();
    boolean due =
        !live.equals(receivers)
            || (changes != problems.changes() && now - sentAt >= sent * PAUSE.toNanos())
            || now - sentAt >= AGAIN.toNanos();
    if (due && !live.isEmpty()) {
      changes = problems.changes();
      sentAt = now;
      var message = ListProblemsResponse.newBuilder();
      problems.own().forEach(problem -> message.addProblems(ProblemMessages.of(problem)));
      sent = message.getProblemsCount();
      messenger.send(SUBJECT, message.build().toByteArray());
    }
    receivers = live;
    if (!live.isEmpty()) {
      alarm.at(
          sentAt + (changes == problems.changes() ? AGAIN : PAUSE.multipliedBy(sent)).toNanos());
    }
  }

  private void received(String member, byte[] message) {
    try {
      problems.replaceOthers(
          member,
          ListProblemsResponse.parseFrom(message).getProblemsList().stream()
              .map(problem -> at(member, ProblemMessages.read(problem)))
              .toList());
      alarm.soon();
    } catch (InvalidProtocolBufferException e) {
      LOG.warn("The problems of member {} are malformed", member, e);
    }
  }

  /** Names the member if the subject is no row, such as its TLS files. */
  private static Problem at(String member, Problem problem) {
    return Schema.rows().kind(problem.kind()).isPresent()
        ? problem
        : new Problem(
            problem.kind(),
            problem.name() + " on " + member,
            problem.message(),
            problem.impact(),
            problem.row());
  }

  @Override
  public void close() {
    listening.close();
    views.close();
    thread.close();
    problems.retainOthers(Set.of());
  }
}
