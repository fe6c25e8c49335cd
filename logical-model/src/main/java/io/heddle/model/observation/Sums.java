package io.heddle.model.observation;

import io.heddle.v1.ObservedConnection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * A bounded set of sums. When it is full, the sender, source address and destination with the most
 * sums lose one, so that a scan displaces its own sums. Not thread-safe.
 */
final class Sums {
  /** A sum with more packets is not from one attempt and its retransmissions. */
  private static final int ONE_ATTEMPT = 3;

  /** A port on a host. All senders in a physical network count as its port. */
  private record Sender(UUID chassis, int datapath, int inport) {}

  /**
   * @param revision the revision at which its names were looked up
   */
  record Sum(ObservedConnection connection, long revision) {}

  /** Some keys in the order of their last samples, and their division into smaller shares. */
  private static final class Share {
    final Set<SampledPacket> keys = new LinkedHashSet<>();
    final Map<Object, Share> parts = new HashMap<>(2);

    void add(SampledPacket key, List<Object> path) {
      keys.add(key);
      if (!path.isEmpty()) {
        parts.computeIfAbsent(path.get(0), part -> new Share()).add(key, rest(path));
      }
    }

    void remove(SampledPacket key, List<Object> path) {
      keys.remove(key);
      if (!path.isEmpty()) {
        var part = parts.get(path.get(0));
        part.remove(key, rest(path));
        if (part.keys.isEmpty()) {
          parts.remove(path.get(0));
        }
      }
    }

    private static List<Object> rest(List<Object> path) {
      return path.subList(1, path.size());
    }

    /** The innermost share that is as large as a scan. */
    Share crowded() {
      return parts.values().stream()
          .max(Comparator.comparingInt(part -> part.keys.size()))
          .filter(part -> part.keys.size() >= ObservationLimits.SCAN)
          .map(Share::crowded)
          .orElse(this);
    }
  }

  private final int most;
  private final int perSender;
  private final Map<SampledPacket, Sum> sums = new HashMap<>();
  private final Share all = new Share();
  private long evicted;

  Sums(int most, int perSender) {
    this.most = most;
    this.perSender = perSender;
  }

  private static List<Object> path(SampledPacket key) {
    var sender = new Sender(key.chassis(), key.mark().datapath(), key.mark().inport());
    return List.of(sender, key.source(), key.destination());
  }

  Optional<Sum> get(SampledPacket key) {
    return Optional.ofNullable(sums.get(key));
  }

  /** Returns whether another sum was evicted for it. */
  boolean put(SampledPacket key, Sum sum) {
    remove(key);
    var path = path(key);
    var own = all.parts.get(path.get(0));
    var full = own != null && own.keys.size() >= perSender ? own : sums.size() >= most ? all : null;
    if (full != null) {
      remove(leastUsed(full.crowded().keys));
      evicted++;
    }
    sums.put(key, sum);
    all.add(key, path);
    return full != null;
  }

  private SampledPacket leastUsed(Set<SampledPacket> keys) {
    return keys.stream()
        .limit(ObservationLimits.SCAN)
        .filter(key -> sums.get(key).connection().getPackets() <= ONE_ATTEMPT)
        .findFirst()
        .orElse(keys.iterator().next());
  }

  /** Removes the sums without a sample since this time, in milliseconds since 1970. */
  void expire(long before) {
    while (!sums.isEmpty()) {
      var oldest = all.keys.iterator().next();
      if (ConnectionFilter.lastMillis(sums.get(oldest).connection()) >= before) {
        return;
      }
      remove(oldest);
    }
  }

  List<ObservedConnection> all() {
    return all.keys.stream().map(key -> sums.get(key).connection()).toList();
  }

  long evicted() {
    return evicted;
  }

  private void remove(SampledPacket key) {
    if (sums.remove(key) != null) {
      all.remove(key, path(key));
    }
  }
}
