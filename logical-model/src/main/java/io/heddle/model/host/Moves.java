package io.heddle.model.host;

import io.heddle.model.schema.Row;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.PortBinding;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Recognises the interfaces to which a VM has moved from another host. The former interface may be
 * gone before the new one appears, so each member remembers the bindings that have just ended. A
 * new port with the name or the addresses of a deleted one has not moved. Thread-safe.
 */
public final class Moves {
  /** The longest time between the end of a port's binding and its next one in a move. */
  public static final Duration GAP = Duration.ofMinutes(5);

  private record Ended(Row binding, long nanos) {}

  private final LongSupplier clock;

  /** By the UUID of the port, the oldest first. */
  private final Map<UUID, Ended> ended = new LinkedHashMap<>();

  /**
   * @param clock returns nanoseconds
   */
  public Moves(LongSupplier clock) {
    this.clock = clock;
  }

  /** Returns an instance that knows only the bindings of a snapshot. */
  public static Moves withoutMemory() {
    return new Moves(() -> 0);
  }

  /** Notes the bindings that a commit has ended. */
  public void ended(List<Row> bindings, Snapshot after) {
    for (var binding : bindings) {
      port(binding.as(PortBinding.class), after).ifPresent(port -> note(port, binding));
    }
  }

  private synchronized void note(UUID port, Row binding) {
    var oldest = ended.values().iterator();
    while (oldest.hasNext() && !isRecent(oldest.next())) {
      oldest.remove();
    }
    ended.remove(port);
    ended.put(port, new Ended(binding, clock.getAsLong()));
  }

  private boolean isRecent(Ended binding) {
    return clock.getAsLong() - binding.nanos() <= GAP.toNanos();
  }

  private synchronized Optional<Row> recent(UUID port) {
    return Optional.ofNullable(ended.get(port)).filter(this::isRecent).map(Ended::binding);
  }

  /**
   * Whether a binding follows an older one on another host.
   *
   * @param stored its row; empty if it is new
   */
  public boolean ledTo(PortBinding binding, Optional<Row> stored, Snapshot snapshot) {
    var port = port(binding, snapshot);
    if (port.isEmpty()) {
      return false;
    }
    long created = stored.map(Row::created).orElse(Long.MAX_VALUE);
    return Stream.concat(
            snapshot.streamRows(PortBinding.class, "logical_port", binding.getLogicalPort()),
            recent(port.get()).stream())
        .anyMatch(
            other ->
                other.created() < created
                    && !other.as(PortBinding.class).getChassis().equals(binding.getChassis()));
  }

  /** Ports of other types than a VM's are on several hosts without a move. */
  private static Optional<UUID> port(PortBinding binding, Snapshot snapshot) {
    return snapshot
        .rowByName(LogicalSwitchPort.class, binding.getLogicalPort())
        .filter(row -> row.as(LogicalSwitchPort.class).getType().isEmpty())
        .map(Row::uuid);
  }
}
