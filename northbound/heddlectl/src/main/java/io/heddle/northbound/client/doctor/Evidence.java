package io.heddle.northbound.client.doctor;

import io.heddle.client.HeddleClient;
import io.heddle.v1.Chassis;
import io.heddle.v1.DhcpOptions;
import io.heddle.v1.HostActivity;
import io.heddle.v1.Installation;
import io.heddle.v1.MemberActivity;
import io.heddle.v1.api.Activity;
import io.heddle.v1.api.GetMembersResponse;
import io.heddle.v1.api.MemberStatus;
import io.heddle.v1.api.ProblemMessage;
import io.heddle.v1.api.SystemStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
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
    Optional<List<DhcpOptions>> dhcp,
    List<Chassis> chassis,
    Instant asked,
    Duration took,
    String ownVersion) {

  static Evidence collect(HeddleClient client, CommandSpec command) {
    var status = client.northbound().status();
    var cluster = client.cluster().members();
    var asked = Instant.now();
    long begun = System.nanoTime();
    var activity = client.northbound().activity();
    var took = Duration.ofNanos(System.nanoTime() - begun);
    var version = command.root().version()[0].replaceFirst("^heddlectl ", "");
    return new Evidence(
        status,
        cluster,
        activity,
        client.northbound().problems(),
        Leases.read(client),
        SwitchRisks.read(client),
        asked,
        took,
        version);
  }

  /** Whether a member takes part in the cluster. */
  boolean answers(MemberStatus member) {
    return member.getLive() && !activity.getSilentMembersList().contains(member.getName());
  }

  boolean hasMajority() {
    var voters = cluster.getMembersList().stream().filter(MemberStatus::getVotes).toList();
    return 2 * voters.stream().filter(this::answers).count() > voters.size();
  }

  /** Adds what a member that takes no part reports about itself. Its cause replaces the symptom. */
  Evidence with(Evidence other) {
    var name = other.cluster.getSelf();
    Predicate<ProblemMessage> about =
        problem -> problem.getKind().equals("Controller") && problem.getName().equals(name);
    var causes = other.problems.stream().filter(about).toList();
    var known = problems.stream().filter(problem -> causes.isEmpty() || !about.test(problem));
    var all = activity.toBuilder();
    for (var member : other.activity.getMembersList()) {
      if (member.getMember().equals(name)
          && member.hasInstallation()
          && !installations().containsKey(name)) {
        long clock =
            member.getInstallation().getClockMilliseconds()
                - Duration.between(asked, other.asked).toMillis();
        var own = member.toBuilder().clearHosts();
        own.getInstallationBuilder().setClockMilliseconds(clock);
        all.addMembers(own);
      }
    }
    return new Evidence(
        status,
        cluster,
        all.build(),
        Stream.concat(known, causes.stream()).toList(),
        dhcp,
        chassis,
        asked,
        took.plus(other.took),
        ownVersion);
  }

  /** Returns the installations by member, without silent members. */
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
  boolean hasOutage(String kind, String name) {
    return problems.stream()
        .anyMatch(
            problem ->
                problem.getKind().equals(kind)
                    && !Set.of(Check.MTU, Check.TUNNELS).contains(Check.of(problem))
                    && problem.getName().equals(name)
                    && problem.getImpact() == ProblemMessage.Impact.OUTAGE);
  }
}
