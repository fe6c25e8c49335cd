package io.heddle.metrics;

import io.heddle.framework.flow.Meter;
import io.heddle.model.activity.LossyTunnels;
import io.heddle.model.host.RemoteChassis;
import io.heddle.model.schema.Row;
import io.heddle.openflow.PuntCounts;
import io.heddle.openflow.SwitchState;
import io.heddle.openflow.SwitchState.Role;
import io.heddle.ovsdb.OvsdbHost;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Hosts: their connections, how far their flows are, and the packets that they send to the
 * controller. In a cluster, each member has the values of the hosts that it controls.
 */
final class HostMetrics implements Topic {
  /** A metric of hosts. */
  private enum Metric {
    CONNECTED(
        Series.Type.GAUGE,
        "connected",
        "Whether the host is connected to this member, by protocol"),
    LAG(
        Series.Type.GAUGE,
        "lag.revisions",
        "Revisions that are committed but not yet installed on the host"),
    FLOWS(Series.Type.GAUGE, "flows", "Flows on the host"),
    CHANGES(Series.Type.COUNTER, "flow.changes", "Flows added to or deleted from the host"),
    TUNNELS(Series.Type.GAUGE, "tunnels", "Working tunnel ports of the host"),
    BROKEN_TUNNELS(
        Series.Type.GAUGE,
        "broken.tunnels",
        "Tunnels that lose packets, up to 8 per host: all of them, or only long ones. Each tunnel"
            + " counts at one of its hosts"),
    PACKET_INS(
        Series.Type.COUNTER,
        "packet.ins",
        "Packets that the host sent to the controller, by reason, such as dhcp or dns"),
    SEARCHES(
        Series.Type.COUNTER,
        "connection.searches",
        "Searches for connections that the host has begun as a gateway, if there were any. Those"
            + " over the limit also count as drops with the reason searches"),
    DROPS(
        Series.Type.COUNTER,
        "packet.drops",
        "Packets between host and controller that were dropped, by reason and cause: meter (a port"
            + " or network sent too many), queue (too many were waiting), unknown (no flow sent"
            + " them), output (the host did not read)");

    private final Series.Type type;
    private final String name;
    private final String description;

    Metric(Series.Type type, String name, String description) {
      this.type = type;
      this.name = "heddle.host." + name;
      this.description = description;
    }
  }

  /** The values of all hosts at one moment. */
  private static final class Values {
    private final Map<Metric, Map<Tags, Double>> found = new EnumMap<>(Metric.class);

    void add(Metric metric, Tags labels, long value) {
      found
          .computeIfAbsent(metric, m -> new HashMap<>())
          .merge(labels, (double) value, Double::sum);
    }

    Map<Tags, Double> of(Metric metric) {
      return found.getOrDefault(metric, Map.of());
    }
  }

  private final Sources sources;
  private final Map<Metric, Series> series = new EnumMap<>(Metric.class);

  HostMetrics(Sources sources, MeterRegistry registry) {
    this.sources = sources;
    for (var metric : Metric.values()) {
      series.put(metric, new Series(registry, metric.type, metric.name, metric.description));
    }
  }

  @Override
  public void refresh() {
    var values = new Values();
    var snapshot = sources.store().snapshot();
    var lossyTunnels = sources.tunnels().counts();
    Map<UUID, SwitchState> switches =
        sources.switches().switches().stream()
            .filter(state -> state.chassis().isPresent())
            .collect(
                Collectors.toMap(
                    state -> state.chassis().get(), Function.identity(), HostMetrics::newer));
    Map<String, OvsdbHost> hosts =
        sources.hosts().hosts().stream()
            .filter(host -> host.state() == OvsdbHost.State.CONNECTED)
            .collect(
                Collectors.toMap(OvsdbHost::chassis, Function.identity(), (one, other) -> other));
    for (var row : RemoteChassis.others(snapshot)) {
      var labels = Tags.of("host", row.name());
      var ovsdb = hosts.get(row.name());
      values.add(Metric.CONNECTED, labels.and("protocol", "ovsdb"), ovsdb == null ? 0 : 1);
      if (ovsdb != null) {
        values.add(Metric.TUNNELS, labels, ovsdb.tunnels());
      }
      var state = switches.get(row.uuid());
      boolean connected = state != null && state.connected();
      boolean controlled = connected && state.role() == Role.MASTER;
      values.add(Metric.CONNECTED, labels.and("protocol", "openflow"), connected ? 1 : 0);
      if (controlled) {
        add(row, snapshot.revision(), state, labels, values);
      }
      // The hosts of this member also find broken tunnels to those of others.
      if (controlled || lossyTunnels.containsKey(row.uuid())) {
        var count = lossyTunnels.getOrDefault(row.uuid(), LossyTunnels.Count.NONE);
        values.add(Metric.BROKEN_TUNNELS, labels.and("loses", "all"), count.broken());
        values.add(Metric.BROKEN_TUNNELS, labels.and("loses", "long"), count.narrow());
      }
    }
    series.forEach((metric, its) -> its.replace(values.of(metric)));
  }

  /** A host that connects again may have two states for a moment. */
  private static SwitchState newer(SwitchState one, SwitchState other) {
    return one.connected() ? one : other;
  }

  private void add(Row host, long revision, SwitchState state, Tags labels, Values values) {
    long installed = sources.progress().installed(host.uuid()).orElse(0);
    values.add(Metric.LAG, labels, Math.max(0, revision - installed));
    values.add(Metric.FLOWS, labels, state.flows());
    values.add(Metric.CHANGES, labels, state.changes());
    PuntCounts packets = state.punts();
    packets
        .taken()
        .forEach(
            (reason, count) -> {
              values.add(Metric.PACKET_INS, labels.and("reason", topic(reason.meter())), count);
              // Prometheus sees an increase only if there was a value before.
              values.add(Metric.DROPS, dropped(labels, "queue", topic(reason.meter())), 0);
              values.add(Metric.DROPS, dropped(labels, "meter", topic(reason.meter())), 0);
            });
    packets
        .refused()
        .forEach(
            (reason, count) ->
                values.add(Metric.DROPS, dropped(labels, "queue", topic(reason.meter())), count));
    // Each switch has all meters, most of which drop nothing.
    packets.limited().entrySet().stream()
        .filter(limited -> limited.getValue() > 0)
        .forEach(
            limited ->
                values.add(
                    Metric.DROPS,
                    dropped(labels, "meter", topic(limited.getKey())),
                    limited.getValue()));
    if (packets.searches() > 0) {
      values.add(Metric.SEARCHES, labels, packets.searches());
    }
    values.add(Metric.DROPS, dropped(labels, "unknown", "none"), packets.strange());
    values.add(Metric.DROPS, dropped(labels, "output", "none"), packets.lost());
  }

  private static Tags dropped(Tags host, String cause, String reason) {
    return host.and("cause", cause, "reason", reason);
  }

  /** Reasons that share a limit count together, such as all kinds of ICMP errors. */
  private static String topic(Meter meter) {
    return meter.name().toLowerCase(Locale.ROOT);
  }
}
