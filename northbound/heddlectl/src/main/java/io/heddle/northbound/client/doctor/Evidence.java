package io.heddle.northbound.client.doctor;

import io.heddle.northbound.client.connection.HeddleClient;
import io.heddle.v1.HostActivity;
import io.heddle.v1.Installation;
import io.heddle.v1.MemberActivity;
import io.heddle.v1.api.Activity;
import io.heddle.v1.api.GetMembersResponse;
import io.heddle.v1.api.ProblemMessage;
import io.heddle.v1.api.SystemStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import picocli.CommandLine.Model.CommandSpec;

/**
 * The answers of one member about the whole cluster. None of them needs a majority.
 *
 * @param asked this machine's time before it requested the activity
 * @param took the duration of that request, within which all members read their clocks
 * @param ownVersion that of heddlectl
 */
record Evidence(
    SystemStatus status,
    GetMembersResponse cluster,
    Activity activity,
    List<ProblemMessage> problems,
    Instant asked,
    Duration took,
    String ownVersion) {

  static Evidence collect(HeddleClient client, CommandSpec command) {
    var status = client.status();
    var cluster = client.members();
    var asked = Instant.now();
    long begun = System.nanoTime();
    var activity = client.activity();
    var took = Duration.ofNanos(System.nanoTime() - begun);
    var version = command.root().version()[0].replaceFirst("^heddlectl ", "");
    return new Evidence(status, cluster, activity, client.problems(), asked, took, version);
  }

  /** Returns the installations by member, without silent members and those of older versions. */
  SortedMap<String, Installation> installations() {
    var all = new TreeMap<String, Installation>();
    activity.getMembersList().stream()
        .filter(MemberActivity::hasInstallation)
        .forEach(member -> all.put(member.getMember(), member.getInstallation()));
    return all;
  }

  List<HostActivity> hosts() {
    return activity.getMembersList().stream()
        .flatMap(member -> member.getHostsList().stream())
        .toList();
  }

  /** Whether a problem already reports the cause for which a member or a host is missing. */
  boolean hasOutage(Check check, String name) {
    return problems.stream()
        .anyMatch(
            problem ->
                Check.of(problem) == check
                    && problem.getName().equals(name)
                    && problem.getImpact() == ProblemMessage.Impact.OUTAGE);
  }
}
