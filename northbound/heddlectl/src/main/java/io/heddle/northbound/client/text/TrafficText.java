package io.heddle.northbound.client.text;

import io.heddle.northbound.view.TextTable;
import io.heddle.v1.TrafficCount;
import java.math.BigDecimal;
import java.math.MathContext;
import java.util.List;

/** The rates and totals of the busiest ports, uplinks, floating IPs and services. */
final class TrafficText {
  private static final List<String> PREFIXES = List.of("", "k", "M", "G", "T", "P", "E");

  private TrafficText() {}

  /** Returns a table after an empty line; nothing if there are no counts. */
  static String of(List<TrafficCount> counts, int most) {
    if (counts.isEmpty()) {
      return "";
    }
    var table =
        new TextTable("TRAFFIC OF", "TYPE", "SENDS", "RECEIVES", "PACKETS/S", "SENT", "RECEIVED");
    for (var count : counts.subList(0, Math.min(most, counts.size()))) {
      var rate = count.getPerSecond();
      table.add(
          count.getRow().getName(),
          type(count.getType()),
          metric(Byte.SIZE * rate.getSentBytes(), "bit/s"),
          metric(Byte.SIZE * rate.getReceivedBytes(), "bit/s"),
          Long.toString(rate.getSentPackets() + rate.getReceivedPackets()),
          metric(count.getTotal().getSentBytes(), "B"),
          metric(count.getTotal().getReceivedBytes(), "B"));
    }
    return "\n" + table.text();
  }

  private static String type(TrafficCount.Type type) {
    return switch (type) {
      case PORT -> "port";
      case UPLINK -> "uplink";
      case FLOATING_IP -> "floating IP";
      case SERVICE -> "service";
      case UNKNOWN, UNRECOGNIZED -> "other";
    };
  }

  /** Three digits with a decimal prefix, such as "1.25 MB". */
  static String metric(long value, String unit) {
    var rounded = new BigDecimal(value, new MathContext(3));
    int step = (rounded.precision() - rounded.scale() - 1) / 3;
    return rounded.movePointLeft(3 * step).stripTrailingZeros().toPlainString()
        + " "
        + PREFIXES.get(step)
        + unit;
  }
}
