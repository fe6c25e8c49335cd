package io.heddle.northbound.collector;

import io.heddle.model.cluster.Cluster;
import io.heddle.model.problem.Impact;
import io.heddle.model.problem.Problem;
import io.heddle.model.problem.Problems;
import io.heddle.runtime.Alarm;
import io.heddle.runtime.Loop;
import io.heddle.runtime.Scheduler;
import io.heddle.runtime.Timings;
import io.heddle.tls.TlsFailure;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports members of the cluster that do not answer this one or have diverged, as problems and in
 * the log.
 */
public final class SilentMembers implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SilentMembers.class);
  private static final String SOURCE = "cluster/silent";

  /** A shorter silence is not reported: a busy member may miss a heartbeat or two. */
  private static final Duration GRACE = Duration.ofSeconds(3);

  private final Cluster cluster;
  private final Problems problems;

  private final Loop thread;
  private final Alarm alarm;

  /** When each member fell silent, as {@link Scheduler#nanos}. Used only by the thread. */
  private final Map<String, Long> silent = new TreeMap<>();

  /** The reported problems, by member. */
  private final Map<String, Problem> reported = new TreeMap<>();

  public SilentMembers(Cluster cluster, Problems problems, Scheduler scheduler) {
    this.thread = scheduler.loop("heddle-silent-members");
    this.cluster = cluster;
    this.problems = problems;
    this.alarm =
        new Alarm(thread, scheduler::nanos, Timings.REPORT, () -> check(scheduler.nanos()));
    alarm.soon();
  }

  /** Checks soon, because the live members may have changed. */
  public void viewChanged() {
    alarm.soon();
  }

  private void check(long now) {
    var members = new TreeMap<String, Cluster.Member>();
    var diverged = cluster.diverged();
    // This member reports its own failure with the cause.
    cluster.members().stream()
        .filter(m -> (!m.live() || diverged.contains(m.name())) && !m.name().equals(cluster.self()))
        .forEach(m -> members.put(m.name(), m));
    // No view shows the members without a vote.
    alarm.after(members.isEmpty() ? Timings.STEADY : Duration.ZERO);
    silent.keySet().retainAll(members.keySet());
    members.keySet().forEach(name -> silent.putIfAbsent(name, now));
    boolean changed = reported.keySet().removeIf(name -> hasRecovered(name, members));
    for (var member : members.values()) {
      var problem = diverged.contains(member.name()) ? divergence(member) : problem(member);
      if (now - silent.get(member.name()) >= GRACE.toNanos()
          && !problem.equals(reported.put(member.name(), problem))) {
        LOG.warn("{}: {}", member.name(), problem.message());
        changed = true;
      }
    }
    if (changed) {
      problems.replace(SOURCE, List.copyOf(reported.values()));
    }
  }

  private static boolean hasRecovered(String name, Map<String, Cluster.Member> members) {
    boolean recovered = !members.containsKey(name);
    if (recovered) {
      LOG.info("Cluster member {} answers again or was removed", name);
    }
    return recovered;
  }

  private static Problem divergence(Cluster.Member member) {
    return new Problem(
        Impact.OUTAGE,
        "Controller",
        member.name(),
        "its history has diverged from that of the cluster, so it takes no part; run \"heddle resync\" there, which keeps its files");
  }

  private Problem problem(Cluster.Member member) {
    var at = member.address().map(address -> " at " + address).orElse("");
    var message =
        cluster
            .refusal(member.name())
            .map(
                why ->
                    "TLS with this member of the cluster fails"
                        + at
                        + ": "
                        + TlsFailure.advised(why, "correct the TLS files, which needs no restart"))
            .orElse(
                "this member of the cluster does not answer"
                    + at
                    + "; start it, or check the network between. If it runs, run heddlectl doctor there");
    return new Problem(Impact.OUTAGE, "Controller", member.name(), message);
  }

  @Override
  public void close() {
    alarm.end();
    thread.close();
    problems.replace(SOURCE, List.of());
  }
}
