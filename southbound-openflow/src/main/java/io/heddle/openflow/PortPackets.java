package io.heddle.openflow;

import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Punt;
import io.heddle.framework.punt.PuntedPacket;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Counts the packet-ins of one switch by port and reason. When there are too many, the port that
 * has sent nothing for the longest time is forgotten, so that the busiest ones stay. Thread-safe.
 */
public final class PortPackets {
  /** Number of ports, each with one reason, that are remembered. */
  static final int REMEMBERED = 1_024;

  /**
   * A port that sends packets for one reason.
   *
   * @param datapath key of the switch or router
   * @param port key of the port; 0 if the packet came from none
   */
  public record Source(long datapath, long port, Punt reason) {
    private static Source of(PuntedPacket packet) {
      return new Source(
          packet.register(Field.DATAPATH).low(),
          packet.register(Field.INPORT).low(),
          packet.why().reason());
    }
  }

  /**
   * The packets of one port.
   *
   * @param taken packet-ins accepted for handling
   * @param dropped packet-ins dropped because too many were waiting
   */
  public record Count(Source source, long taken, long dropped) {
    private Count plus(long more, long lost) {
      return new Count(source, taken + more, dropped + lost);
    }
  }

  private final Map<Source, Count> counts =
      new LinkedHashMap<>(16, 0.75f, true) {
        @Override
        protected boolean removeEldestEntry(Map.Entry<Source, Count> eldest) {
          return size() > REMEMBERED;
        }
      };

  void taken(PuntedPacket packet) {
    count(packet, 1, 0);
  }

  /** Records that a packet which was counted as taken is dropped after all. */
  void dropped(PuntedPacket packet) {
    count(packet, -1, 1);
  }

  private synchronized void count(PuntedPacket packet, long more, long lost) {
    var source = Source.of(packet);
    var before = counts.getOrDefault(source, new Count(source, more < 0 ? 1 : 0, 0));
    counts.put(source, before.plus(more, lost));
  }

  /** Returns the counts, in no particular order. */
  public synchronized List<Count> list() {
    return List.copyOf(counts.values());
  }
}
