package io.heddle.it.storm;

import io.grpc.StatusRuntimeException;
import io.heddle.v1.api.GetStatusRequest;
import io.heddle.v1.api.ListProblemsRequest;
import io.heddle.v1.api.ListRequest;
import io.heddle.v1.api.ProblemMessage.Impact;
import io.heddle.v1.api.Stage;
import io.heddle.v1.api.WaitForRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/** Conditions of a cluster that has recovered. Each returns what is lacking, or nothing. */
record Health(PackagedCluster cluster, Site site) {
  private static final long POLL_MILLIS = 500;

  /** Waits for a condition, and returns what is still lacking at the limit. */
  static Optional<String> await(Duration limit, Supplier<Optional<String>> condition)
      throws InterruptedException {
    long end = System.nanoTime() + limit.toNanos();
    var lacking = condition.get();
    while (lacking.isPresent() && System.nanoTime() < end) {
      TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
      lacking = condition.get();
    }
    return lacking;
  }

  /**
   * All members are ready, hear each other, and have the connections of all switches. These come up
   * to 8 s after a member's start, and it can replace no other member without them.
   */
  Optional<String> members() {
    return PackagedCluster.NAMES.stream()
        .flatMap(member -> unready(member).map(why -> member + " is not ready: " + why).stream())
        .findFirst()
        .or(site::lackingConnection);
  }

  /**
   * All members report that all hosts have the newest revision, and no problem but notices. The
   * router and the peer have their routes.
   */
  Optional<String> all() {
    return members()
        .or(
            () ->
                PackagedCluster.NAMES.stream()
                    .flatMap(m -> seenBy(m, this::lacking).stream())
                    .findFirst())
        .or(
            () ->
                Optional.of(site.announcers())
                    .filter(count -> count != PackagedCluster.NAMES.size())
                    .map(count -> "the peer has the floating IP from " + count + " members"));
  }

  /** Some member reports that all hosts have the newest revision. Others may still be starting. */
  Optional<String> hosts() {
    var lacking = new ArrayList<String>();
    for (var member : PackagedCluster.NAMES) {
      var seen = seenBy(member, this::outOfSync);
      if (seen.isEmpty()) {
        return seen;
      }
      lacking.add(seen.get());
    }
    return Optional.of(String.join("; ", lacking));
  }

  private Optional<String> unready(String member) {
    try {
      var status = cluster.ask(member, api -> api.getStatus(GetStatusRequest.getDefaultInstance()));
      return status.getReady() && status.getSilentMembersCount() == 0
          ? Optional.empty()
          : Optional.of(status.getLackingList() + ", silent " + status.getSilentMembersList());
    } catch (StatusRuntimeException e) {
      return Optional.of(e.getMessage());
    }
  }

  private Optional<String> seenBy(String member, Function<String, Optional<String>> check) {
    try {
      return check.apply(member).map(what -> member + " reports: " + what);
    } catch (StatusRuntimeException e) {
      return Optional.of(member + " fails: " + e.getMessage());
    }
  }

  private Optional<String> outOfSync(String member) {
    var routes =
        cluster.ask(
            member, api -> api.list(ListRequest.newBuilder().setKind("LearnedRoute").build()));
    var installed =
        WaitForRequest.newBuilder().setRevision(routes.getRevision()).setStage(Stage.INSTALLED);
    if (cluster.tryAsk(member, api -> api.waitFor(installed.build())).isEmpty()) {
      return Optional.of("revision " + routes.getRevision() + " is not installed");
    }
    List<String> inSync =
        cluster
            .ask(member, api -> api.getStatus(GetStatusRequest.getDefaultInstance()))
            .getChassisList()
            .stream()
            .filter(host -> host.getConnected() && host.getInstalled() >= routes.getRevision())
            .map(host -> host.getName())
            .toList();
    if (!inSync.equals(Site.HOSTS)) {
      return Optional.of("the hosts in sync are " + inSync);
    }
    return routes.getRowsCount() == 0 ? Optional.of("no learned route") : Optional.empty();
  }

  private Optional<String> lacking(String member) {
    return outOfSync(member).or(() -> problem(member));
  }

  private Optional<String> problem(String member) {
    return cluster
        .ask(member, api -> api.listProblems(ListProblemsRequest.getDefaultInstance()))
        .getProblemsList()
        .stream()
        .filter(problem -> problem.getImpact() != Impact.NOTICE)
        // These describe refusals in the past, such as those while a clock was wrong.
        .filter(problem -> !problem.getKind().equals("connection"))
        .map(problem -> problem.getKind() + " " + problem.getName() + ": " + problem.getMessage())
        .findFirst();
  }
}
