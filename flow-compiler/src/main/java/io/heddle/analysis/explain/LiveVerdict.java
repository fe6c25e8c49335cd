package io.heddle.analysis.explain;

import io.heddle.analysis.trace.Trace.Tunnelled;
import io.heddle.model.analysis.Reachability.StepKind;
import io.heddle.model.counter.CounterLimits;
import io.heddle.model.counter.CounterReport;
import io.heddle.model.counter.SingleFlow;
import io.heddle.model.net.TunnelProtocol;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Says how far real packets get, according to what the switches on the way have counted. */
final class LiveVerdict {
  /**
   * @param works false if something is wrong; true also if there were no packets to judge by
   */
  record Finding(boolean works, String sentence) {}

  private final List<Visit> visits;
  private final Question question;

  /** Whether packets should arrive, according to the trace. */
  private final boolean expected;

  /** Whether the other end is a machine in a physical network. */
  private final boolean outside;

  private final Duration time;

  LiveVerdict(List<Visit> visits, Question question, Explanation explanation, Duration time) {
    this.visits = visits;
    this.question = question;
    this.expected = explanation.works();
    this.outside =
        explanation.steps().stream()
            .filter(step -> !step.reply())
            .reduce((earlier, later) -> later)
            .filter(step -> step.kind() == StepKind.PHYSICAL)
            .isPresent();
    this.time = time;
  }

  /**
   * Judges by three reports. The last two are equal, or the last one is a moment later, so that it
   * contains all packets of the one before.
   */
  Finding of(CounterReport first, CounterReport second, CounterReport last) {
    for (var visit : visits) {
      var fault = fault(visit, last);
      if (!fault.isEmpty()) {
        return new Finding(false, "%s: %s".formatted(visit.host().name(), fault));
      }
    }
    for (var visit : visits) {
      var missing = visit.missing(last);
      if (!missing.isEmpty()) {
        return new Finding(
            false,
            "%s lacks %d of the %d flows on the way (%s), so packets can get lost there"
                .formatted(
                    visit.host().name(),
                    missing.size(),
                    visit.flows().size(),
                    missing.get(0).name()));
      }
    }
    return time.isZero()
        ? new Finding(true, "the switches on the way have all flows")
        : counted(first, second, last);
  }

  /** Why nothing is known about a switch; empty if it answered. */
  static String fault(Visit visit, CounterReport report) {
    return switch (SingleFlow.state(visit.chassis(), report)) {
      case ANSWERED -> "";
      case LATE ->
          "its switch did not answer within %d s".formatted(CounterLimits.SWITCH_TIME.toSeconds());
      case UNKNOWN ->
          report.chassis().contains(visit.chassis())
              ? "its controller is too old to read single flows"
              : "its switch is not connected to a controller that answers";
    };
  }

  private Finding counted(CounterReport first, CounterReport second, CounterReport last) {
    if (visits.get(0).passed(first, last) == 0) {
      return new Finding(true, unseen(first, last));
    }
    for (int i = 1; i < visits.size(); i++) {
      if (visits.get(i).passed(first, last) == 0 && visits.get(i - 1).passed(first, second) > 0) {
        return new Finding(false, lost(visits.get(i - 1), visits.get(i)));
      }
    }
    long there = visits.get(0).passed(first, last);
    long back = visits.get(visits.size() - 1).passed(first, last);
    return new Finding(
        true,
        expected
            ? "real packets from %s reach %s, and replies return (%d there, %d back in %d s)"
                .formatted(question.from(), question.to(), there, back, time.toSeconds())
            : "real packets get to %s, as the trace says (%d in %d s)"
                .formatted(visits.get(visits.size() - 1).host().name(), back, time.toSeconds()));
  }

  private String unseen(CounterReport first, CounterReport last) {
    var start = visits.get(0);
    boolean silent =
        start.flows().stream().findFirst().filter(f -> start.recent(f, first, last) > 0).isEmpty();
    return "no such packets were seen in %d s: %s sends %s; start ping or the application there, and repeat"
        .formatted(
            time.toSeconds(),
            question.from(),
            silent ? "nothing" : "packets, but none to " + question.to());
  }

  private String lost(Visit before, Visit now) {
    var from = before.host().name();
    var to = now.host().name();
    if (now.reply() && !before.reply() && outside) {
      return "packets for %s leave %s into the physical network, but no replies return from there"
          .formatted(question.to(), from);
    }
    if (now.reply() && !before.reply()) {
      return "packets reach %s on %s, but no replies come from there: check its firewall, address and default gateway"
          .formatted(question.to(), from);
    }
    var what = now.reply() ? "replies" : "packets";
    return now.tunnel()
        .map(
            tunnel ->
                "%s reach %s and its tunnel to %s, but %s receives none: check the network between them%s"
                    .formatted(what, from, to, to, firewalls(tunnel)))
        .orElse(
            "%s leave %s into the physical network, but %s receives none: check that network and its VLANs"
                .formatted(what, from, to));
  }

  private static String firewalls(Tunnelled tunnel) {
    return Optional.of(tunnel.tunnel().type())
        .flatMap(TunnelProtocol::parse)
        .map(protocol -> ", ovn-encap-ip, and firewalls that block " + protocol.allowed())
        .orElse("");
  }
}
