package io.heddle.model.observation;

import io.heddle.v1.ObservedConnection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * A bounded set of sums. When it is full, the sum with the oldest sample leaves. Not thread-safe.
 */
final class Sums {
  /** A port on a host. All senders in a physical network count as its port. */
  private record Sender(UUID chassis, int datapath, int inport) {
    static Sender of(SampledPacket key) {
      return new Sender(key.chassis(), key.mark().datapath(), key.mark().inport());
    }
  }

  /**
   * @param revision the revision at which its names were looked up
   */
  record Sum(ObservedConnection connection, long revision) {}

  private final int most;
  private final int perSender;

  /** Both in the order of their last samples. */
  private final Map<SampledPacket, Sum> sums = new LinkedHashMap<>();

  private final Map<Sender, Set<SampledPacket>> bySender = new HashMap<>();
  private long evicted;

  Sums(int most, int perSender) {
    this.most = most;
    this.perSender = perSender;
  }

  Optional<Sum> get(SampledPacket key) {
    return Optional.ofNullable(sums.get(key));
  }

  void put(SampledPacket key, Sum sum) {
    remove(key);
    sums.put(key, sum);
    var own = bySender.computeIfAbsent(Sender.of(key), sender -> new LinkedHashSet<>());
    own.add(key);
    if (own.size() > perSender || sums.size() > most) {
      remove((own.size() > perSender ? own : sums.keySet()).iterator().next());
      evicted++;
    }
  }

  /** Removes the sums without a sample since this time, in milliseconds since 1970. */
  void expire(long before) {
    while (!sums.isEmpty()) {
      var oldest = sums.entrySet().iterator().next();
      if (ConnectionFilter.lastMillis(oldest.getValue().connection()) >= before) {
        return;
      }
      remove(oldest.getKey());
    }
  }

  List<ObservedConnection> all() {
    return sums.values().stream().map(Sum::connection).toList();
  }

  long evicted() {
    return evicted;
  }

  private void remove(SampledPacket key) {
    if (sums.remove(key) != null) {
      var sender = Sender.of(key);
      var own = bySender.get(sender);
      own.remove(key);
      if (own.isEmpty()) {
        bySender.remove(sender);
      }
    }
  }
}
