package io.heddle.openflow;

import io.heddle.framework.flow.Meter;
import io.heddle.framework.flow.Punt;
import java.util.Map;

/**
 * Counts the packet-ins and packet-outs of a switch since it connected.
 *
 * @param taken packet-ins accepted for handling, by reason
 * @param refused packet-ins dropped because too many were waiting, by reason
 * @param limited packet-ins that the switch dropped because a port or network sent too many
 * @param searches searches for connections that the switch has begun, with those that it dropped
 * @param strange packet-ins that no flow of ours sent, and frames that are too short or too long
 * @param lost packet-outs dropped because the switch did not read
 * @param ports live counters of packet-ins by port
 */
public record PuntCounts(
    Map<Punt, Long> taken,
    Map<Punt, Long> refused,
    Map<Meter, Long> limited,
    long searches,
    long strange,
    long lost,
    PortPackets ports) {
  static final PuntCounts NONE =
      new PuntCounts(Map.of(), Map.of(), Map.of(), 0, 0, 0, new PortPackets());

  public PuntCounts {
    taken = Map.copyOf(taken);
    refused = Map.copyOf(refused);
    limited = Map.copyOf(limited);
  }

  PuntCounts withMetered(Map<Meter, Long> drops, long begun) {
    return new PuntCounts(taken, refused, drops, begun, strange, lost, ports);
  }

  /** Returns how many packet-ins were dropped because too many were waiting. */
  public long dropped() {
    return refused.values().stream().mapToLong(count -> count).sum();
  }
}
