package io.heddle.northbound.client.text;

import io.heddle.model.activity.ActivityLimits;
import io.heddle.northbound.view.TextTable;
import io.heddle.v1.HostActivity;
import io.heddle.v1.MemberActivity;
import io.heddle.v1.PortActivity;
import io.heddle.v1.api.Activity;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * Text about the members, hosts and ports of a network, the slowest and busiest first.
 *
 * @param before an earlier look, from which rates follow
 * @param most maximum number of hosts and of ports
 */
public record ActivityText(Activity activity, Optional<Before> before, int most) {
  /**
   * An earlier look.
   *
   * @param ago how long ago it was
   */
  public record Before(Activity activity, Duration ago) {}

  /**
   * A host or port.
   *
   * @param rate packets per second to the controller; empty at the first look
   */
  private record Sender<T>(T of, long packets, Optional<Double> rate) {
    private double order() {
      return rate.orElse((double) packets);
    }

    private String perSecond() {
      return rate.map(packets -> String.format(Locale.ROOT, "%.1f", packets)).orElse("");
    }
  }

  public String text() {
    var text = new StringBuilder(members());
    text.append(hosts()).append(TrafficText.of(activity.getTrafficList(), most)).append(ports());
    if (activity.getSilentMembersCount() > 0) {
      text.append("\nIncomplete: no answer from member ")
          .append(RowText.safe(String.join(", ", activity.getSilentMembersList())))
          .append(", so the hosts that it controls are missing.\n");
    }
    if (activity.getMissingChassisCount() > 0) {
      text.append("\nNot connected to the members above: ")
          .append(RowText.safe(String.join(", ", activity.getMissingChassisList())))
          .append("\n");
    }
    return text.toString();
  }

  /** The newest revision that any member has. */
  private long newest() {
    return activity.getMembersList().stream()
        .mapToLong(MemberActivity::getRevision)
        .max()
        .orElse(0);
  }

  private String members() {
    var table = new TextTable("MEMBER", "REVISION", "COMPILED", "COMPILING TAKES");
    for (var member : activity.getMembersList()) {
      table.add(
          member.getMember(),
          Long.toUnsignedString(member.getRevision()),
          Long.toUnsignedString(member.getCompiled()),
          compiling(member));
    }
    return table.text();
  }

  /** The average duration since the last look, or else since the start. */
  private String compiling(MemberActivity member) {
    var earlier =
        before.stream()
            .flatMap(look -> look.activity().getMembersList().stream())
            .filter(old -> old.getMember().equals(member.getMember()))
            .filter(old -> old.getCompilerRuns() < member.getCompilerRuns())
            .findFirst()
            .orElse(MemberActivity.getDefaultInstance());
    long runs = member.getCompilerRuns() - earlier.getCompilerRuns();
    long nanos = member.getCompilerNanoseconds() - earlier.getCompilerNanoseconds();
    return runs == 0 ? "-" : String.format(Locale.ROOT, "%.1f ms", nanos / 1e6 / runs);
  }

  private String hosts() {
    Map<String, Long> old = new HashMap<>();
    before.ifPresent(
        look -> hosts(look.activity()).forEach(host -> old.put(host.getUuid(), packets(host))));
    var senders =
        hosts(activity).stream()
            .map(host -> sender(host, packets(host), old.getOrDefault(host.getUuid(), 0L)))
            .sorted(
                Comparator.<Sender<HostActivity>>comparingLong(host -> -behind(host.of()))
                    .thenComparing(host -> -host.order())
                    .thenComparing(host -> host.of().getName()))
            .toList();
    if (senders.isEmpty()) {
      return "";
    }
    var table =
        new TextTable(
            "HOST", "MEMBER", "BEHIND", "FLOWS", "PACKETS", "PER SECOND", "DROPPED", "LAST ERROR");
    senders.stream()
        .limit(most)
        .forEach(
            host ->
                table.add(
                    host.of().getName(),
                    member(host.of()),
                    host.of().getOpenflow().isEmpty() ? "no OpenFlow" : "" + behind(host.of()),
                    Integer.toUnsignedString(host.of().getFlows()),
                    Long.toUnsignedString(host.packets()),
                    host.perSecond(),
                    Long.toUnsignedString(host.of().getPacketsDropped()),
                    host.of().getLastError()));
    return "\n" + table.text() + more(senders.size());
  }

  private static List<HostActivity> hosts(Activity activity) {
    return activity.getMembersList().stream().flatMap(m -> m.getHostsList().stream()).toList();
  }

  private String member(HostActivity host) {
    return activity.getMembersList().stream()
        .filter(member -> member.getHostsList().contains(host))
        .map(MemberActivity::getMember)
        .findFirst()
        .orElse("");
  }

  private long behind(HostActivity host) {
    return host.getOpenflow().isEmpty() ? newest() : Math.max(0, newest() - host.getInstalled());
  }

  private static long packets(HostActivity host) {
    return host.getPackets() + host.getPacketsDropped();
  }

  private String ports() {
    Map<List<String>, Long> old = new HashMap<>();
    before.ifPresent(look -> ports(look.activity()).forEach(p -> old.put(key(p), packets(p))));
    // A port that was not listed had sent fewer packets than those that were.
    long unlisted =
        old.size() < ActivityLimits.PORTS
            ? 0
            : old.values().stream().mapToLong(count -> count).min().orElse(0);
    var senders =
        ports(activity).stream()
            .map(port -> sender(port, packets(port), old.getOrDefault(key(port), unlisted)))
            .sorted(
                Comparator.<Sender<PortActivity>>comparingDouble(port -> -port.order())
                    .thenComparing(port -> -port.packets())
                    .thenComparing(port -> port.of().getPort()))
            .toList();
    if (senders.isEmpty()) {
      return "";
    }
    var table = new TextTable("PORT", "HOST", "REASON", "PACKETS", "PER SECOND", "DROPPED");
    senders.stream()
        .limit(most)
        .forEach(
            port ->
                table.add(
                    port.of().getPort(),
                    port.of().getHost(),
                    port.of().getReason().toLowerCase(Locale.ROOT),
                    Long.toUnsignedString(port.packets()),
                    port.perSecond(),
                    Long.toUnsignedString(port.of().getPacketsDropped())));
    return "\n" + table.text() + more(senders.size());
  }

  private String more(int all) {
    return all > most ? "and " + (all - most) + " more\n" : "";
  }

  private static List<PortActivity> ports(Activity activity) {
    var ports = new ArrayList<PortActivity>();
    activity.getMembersList().forEach(member -> ports.addAll(member.getPortsList()));
    return ports;
  }

  private static List<String> key(PortActivity port) {
    return List.of(port.getPort(), port.getHost(), port.getReason());
  }

  private static long packets(PortActivity port) {
    return port.getPackets() + port.getPacketsDropped();
  }

  /** A switch that has connected again begins at 0, so a smaller number is new altogether. */
  private <T> Sender<T> sender(T of, long packets, long earlier) {
    return new Sender<>(
        of,
        packets,
        before.map(
            look -> {
              long known = earlier > packets ? 0 : earlier;
              return (packets - known) / Math.max(0.001, look.ago().toNanos() / 1e9);
            }));
  }
}
