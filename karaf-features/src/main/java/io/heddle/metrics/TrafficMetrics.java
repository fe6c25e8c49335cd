package io.heddle.metrics;

import io.heddle.v1.TrafficAmount;
import io.heddle.v1.TrafficCount;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToLongFunction;

/** The traffic of the busiest ports, uplinks, floating IPs and services. */
final class TrafficMetrics implements Topic {
  private final Sources sources;
  private final Series bytes;
  private final Series packets;

  TrafficMetrics(Sources sources, MeterRegistry registry) {
    this.sources = sources;
    var of = " of a port, router's uplink, floating IP or service; each member has all";
    this.bytes = new Series(registry, Series.Type.COUNTER, "heddle.traffic.bytes", "Bytes" + of);
    this.packets =
        new Series(registry, Series.Type.COUNTER, "heddle.traffic.packets", "Packets" + of);
  }

  @Override
  public void refresh() {
    var counts = sources.traffic().busiest(MetricsLimits.TRAFFIC, sources.store().snapshot());
    bytes.replace(values(counts, TrafficAmount::getSentBytes, TrafficAmount::getReceivedBytes));
    packets.replace(
        values(counts, TrafficAmount::getSentPackets, TrafficAmount::getReceivedPackets));
  }

  private static Map<Tags, Double> values(
      List<TrafficCount> counts,
      ToLongFunction<TrafficAmount> sent,
      ToLongFunction<TrafficAmount> received) {
    var values = new HashMap<Tags, Double>();
    for (var count : counts) {
      // Platforms allow two rows to have one name.
      var labels =
          Tags.of(
              "type", count.getType().name().toLowerCase(Locale.ROOT),
              "name", count.getRow().getName(),
              "uuid", count.getRow().getUuid());
      values.put(labels.and("direction", "sent"), (double) sent.applyAsLong(count.getTotal()));
      values.put(
          labels.and("direction", "received"), (double) received.applyAsLong(count.getTotal()));
    }
    return values;
  }
}
