package io.heddle.northbound.view;

import io.heddle.model.observation.Target;
import io.heddle.model.observation.Traffic;
import io.heddle.v1.PlannedTraffic;
import io.heddle.v1.RefusedConnection;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;

/** What a change does to observed connections, as text. */
public final class TrafficView {
  /** Lines of connections in a plan. JSON has more. */
  public static final int SHOWN = 100;

  private TrafficView() {}

  /** The section of a plan. */
  static List<String> lines(PlannedTraffic plan) {
    var lines = new ArrayList<String>();
    if (plan.getObserved() > 0) {
      lines.add(
          result(plan) + (plan.getRefused() > 0 ? ":" : ". That does not prove the change safe."));
    }
    connections(plan, SHOWN).forEach(line -> lines.add("  " + line));
    plan.getDoubtsList().forEach(doubt -> lines.add("Not known: " + doubt + "."));
    if (plan.getObserved() > 0 || Traffic.isOn(plan.getBasis())) {
      lines.add("Observed for %s. This can have missed:".formatted(time(plan)));
      plan.getBasis().getGapsList().forEach(gap -> lines.add("  " + gap));
    }
    return lines;
  }

  /** The reasons for the refusal of a commit. */
  public static List<String> objections(PlannedTraffic plan, int most) {
    var lines = new ArrayList<String>();
    if (plan.getRefused() > 0) {
      lines.add("Refused: " + result(plan));
    }
    connections(plan, most).forEach(line -> lines.add("  " + line));
    plan.getDoubtsList()
        .forEach(
            doubt ->
                lines.add("Refused, because the samples cannot tell what would fail: " + doubt));
    return lines;
  }

  /** The limits of a check that has found nothing. */
  public static String caution(PlannedTraffic plan) {
    return "%s, but %s of samples can have missed %s"
        .formatted(result(plan), time(plan), String.join("; ", plan.getBasis().getGapsList()));
  }

  private static String time(PlannedTraffic plan) {
    return Traffic.time(plan.getBasis().getSeconds());
  }

  private static String result(PlannedTraffic plan) {
    return "%d of %d observed %s would fail"
        .formatted(
            plan.getRefused(),
            plan.getObserved(),
            plan.getObserved() == 1 ? "connection" : "connections");
  }

  /** The connections of a scan share a line. */
  private static List<String> connections(PlannedTraffic plan, int most) {
    var groups = new LinkedHashMap<Object, List<RefusedConnection>>();
    for (var one : plan.getConnectionsList()) {
      var key = one.getScan() ? List.of(one.getSource(), one.getRow()) : groups.size();
      groups.computeIfAbsent(key, any -> new ArrayList<>()).add(one);
    }
    var shown = groups.values().stream().limit(most).toList();
    var lines = new ArrayList<>(shown.stream().map(TrafficView::line).toList());
    int others = plan.getRefused() - shown.stream().mapToInt(List::size).sum();
    if (others > 0) {
      lines.add("and " + others + " more");
    }
    return lines;
  }

  private static String line(List<RefusedConnection> same) {
    var one = same.get(0);
    var source = ConnectionsView.end(one.getSource());
    if (same.size() > 1) {
      var ends = same.stream().map(each -> ConnectionsView.end(each.getDestination()));
      return "%s > %s, %d connections that look like a scan: %s"
          .formatted(source, Traffic.some(ends.distinct().toList()), same.size(), one.getReason());
    }
    var backends = one.getBackendsList().stream().map(ConnectionsView::end).toList();
    return "%s > %s %s, %s%s: %s"
        .formatted(
            source,
            ConnectionsView.end(one.getDestination()),
            new Target("", one.getProtocol(), one.getPort()).service(),
            one.getCount() == 1 ? "once" : one.getCount() + " times",
            backends.isEmpty() ? "" : ", only if it goes to " + Traffic.some(backends),
            one.getReason());
  }
}
