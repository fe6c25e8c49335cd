package io.heddle.model.observation;

import io.heddle.model.host.RemoteChassis;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.MemberTraffic;
import io.heddle.v1.ObservedConnection;
import io.heddle.v1.ObservedConnection.Verdict;
import io.heddle.v1.PortBinding;
import io.heddle.v1.Sampling;
import io.heddle.v1.TrafficBasis;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The sums of all members, and what they can have missed.
 *
 * @param sums of different members may have the same ID
 */
public record Traffic(List<ObservedConnection> sums, TrafficBasis basis) {
  /** The traffic in a cluster without members. */
  public static final Traffic NONE = of(List.of(), List.of(), Snapshot.empty());

  /** Members that begin together differ by less, in seconds. */
  private static final int TOGETHER = 10;

  private static final int NAMED = 5;

  /**
   * @param silent the members that did not answer
   */
  public static Traffic of(List<MemberTraffic> members, List<String> silent, Snapshot snapshot) {
    var sums = members.stream().flatMap(member -> member.getSumsList().stream()).toList();
    var sampling =
        ConnectionFilter.sampling(members.stream().map(MemberTraffic::getSampling), snapshot);
    var times = members.stream().mapToInt(MemberTraffic::getSeconds).summaryStatistics();
    var gaps = new ArrayList<String>();
    if (!silent.isEmpty()) {
      gaps.add("the connections of the hosts of " + some(silent) + ", which did not answer");
    }
    if (!sampling.getEverywhere()) {
      gaps.add(unobserved(snapshot));
    }
    members.stream()
        .filter(member -> member.getSeconds() + TOGETHER < times.getMax())
        .forEach(
            member ->
                gaps.add(
                    "the samples that %s had before it began to observe %s ago, as after a restart"
                        .formatted(member.getMember(), time(member.getSeconds()))));
    var quiet = sums.isEmpty() ? List.<String>of() : quietHosts(sums, snapshot);
    if (!quiet.isEmpty()) {
      gaps.add("the connections on " + some(quiet) + ", from which no sample has arrived");
    }
    addLosses(sampling, members.stream().mapToLong(MemberTraffic::getEvicted).sum(), gaps);
    gaps.add("short UDP exchanges, SCTP, GRE and the like in switches without connection tracking");
    gaps.add("connections that were opened earlier and are still open, and rarer ones");
    return new Traffic(
        sums,
        TrafficBasis.newBuilder()
            .setSeconds(members.isEmpty() ? 0 : times.getMin())
            .addAllGaps(gaps)
            .setSampling(sampling)
            .addAllSilentMembers(silent)
            .build());
  }

  private static String unobserved(Snapshot snapshot) {
    var observed = ObservationOptions.switches(snapshot);
    var others =
        snapshot.rows(LogicalSwitch.class).values().stream()
            .filter(row -> !observed.contains(row.uuid()))
            .map(Row::name)
            .toList();
    return observed.isEmpty()
        ? "all new connections, because observation is off"
        : "the connections in switches that are not observed: "
            + (others.isEmpty() ? "none at present" : some(others));
  }

  /** The hosts with VMs that sent nothing. They may be idle, or their samples do not arrive. */
  private static List<String> quietHosts(List<ObservedConnection> sums, Snapshot snapshot) {
    var heard = sums.stream().map(ObservedConnection::getHost).collect(Collectors.toSet());
    return RemoteChassis.others(snapshot).stream()
        .filter(host -> !heard.contains(host.name()))
        .filter(host -> !snapshot.index(PortBinding.class, "chassis", "" + host.uuid()).isEmpty())
        .map(Row::name)
        .toList();
  }

  private static void addLosses(Sampling sampling, long evicted, List<String> gaps) {
    if (sampling.getOneIn() > 1) {
      gaps.add("all but one in %d new connections (observe_one_in)".formatted(sampling.getOneIn()));
    }
    if (sampling.getOverRate() > 0) {
      gaps.add(
          "%d packets over the rate of a meter (observe_rate) since the members started"
              .formatted(sampling.getOverRate()));
    }
    if (sampling.getLost() > 0) {
      gaps.add("%d lost samples since the members started".formatted(sampling.getLost()));
    }
    if (evicted > 0) {
      gaps.add(
          "%d sums of accepted connections that were evicted, because a member keeps %d, and %d of one port"
              .formatted(evicted, ObservationLimits.SUMS, ObservationLimits.SUMS_PER_SENDER));
    }
  }

  /** The first names in alphabetical order, and the number of the others. */
  public static String some(Collection<String> names) {
    return names.stream().sorted().limit(NAMED).collect(Collectors.joining(", "))
        + (names.size() > NAMED ? " and " + (names.size() - NAMED) + " more" : "");
  }

  /** Such as "45 s" or "12 min". */
  public static String time(int seconds) {
    return seconds < 120 ? seconds + " s" : seconds / 60 + " min";
  }

  /** Whether any part of the network is observed now. */
  public static boolean isOn(TrafficBasis basis) {
    return basis.getSampling().getEverywhere() || basis.getSampling().getSwitches() > 0;
  }

  static boolean isAccepted(ObservedConnection sum) {
    return sum.getVerdict() == Verdict.ACCEPTED;
  }
}
