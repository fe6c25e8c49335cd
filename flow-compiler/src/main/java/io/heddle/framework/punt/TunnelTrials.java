package io.heddle.framework.punt;

import com.google.common.collect.ImmutableMap;
import io.heddle.model.net.TunnelProtocol;
import io.heddle.model.store.Store;
import io.heddle.runtime.BackgroundTasks;
import io.heddle.v1.Chassis;
import java.util.Comparator;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Requests to probe all tunnels of a chassis before traffic depends on them. The handler of tunnel
 * probes carries them out and completes their futures.
 */
public final class TunnelTrials {
  /** The tunnels of one chassis that are to be probed. */
  public sealed interface Trial {
    UUID chassis();
  }

  /**
   * The tunnels in use, each once per connection of the switch. The userspace datapath drops the
   * first packet to each other host while it looks up the next hop. This trial ends soon in any
   * case.
   *
   * @param after the tunnels to chassis that existed at this revision are probed already
   */
  public record First(UUID chassis, long after) implements Trial {}

  /** A port that leads to all other chassis and should replace the tunnels in use. */
  public record Shared(UUID chassis, TunnelProtocol protocol) implements Trial {}

  /** The tunnels of the hosts' own settings, which should replace such a port. */
  public record Own(UUID chassis) implements Trial {}

  /** The latest trial {@link First} of a switch, which covers the chassis of this revision. */
  private record Latest(long revision, CompletableFuture<Void> ended) {}

  private final Store store;
  private final Map<Trial, CompletableFuture<Void>> open = new ConcurrentHashMap<>();
  private final Map<UUID, Latest> first = new ConcurrentHashMap<>();

  private volatile Runnable started = () -> {};

  TunnelTrials(Store store) {
    this.store = store;
  }

  /** Sets the only listener for new trials. It must not block. */
  public void onStart(Runnable listener) {
    started = listener;
  }

  /** Starts a trial. The future completes when it has passed; cancelling it ends the trial. */
  public CompletableFuture<Void> start(Trial trial) {
    var passed = new CompletableFuture<Void>();
    open.put(trial, passed);
    BackgroundTasks.whenComplete(passed, (nothing, failure) -> open.remove(trial, passed));
    started.run();
    return passed;
  }

  /**
   * Completes when a trial {@link First} of the switch's present connection has ended. Ask again
   * then: a trial that was under way may not cover all chassis that existed at this revision. A
   * gateway may have no ports, so its tunnels are only probed from the other end.
   */
  public CompletableFuture<Void> first(UUID chassis, long revision) {
    return first
        .compute(
            chassis,
            (c, latest) -> {
              if (latest == null) {
                return new Latest(revision, start(new First(c, -1)));
              }
              if (revision <= latest.revision() || !latest.ended().isDone()) {
                return latest;
              }
              return new Latest(
                  revision,
                  anyJoined(latest.revision(), revision)
                      ? start(new First(c, latest.revision()))
                      : latest.ended());
            })
        .ended();
  }

  private boolean anyJoined(long after, long until) {
    return store.snapshot().rows(Chassis.class).values().stream()
        .anyMatch(row -> row.created() > after && row.created() <= until);
  }

  /** The trials that have not ended, ordered by chassis. */
  public Map<Trial, CompletableFuture<Void>> open() {
    if (open.isEmpty()) {
      return Map.of();
    }
    return open.entrySet().stream()
        .sorted(Map.Entry.comparingByKey(Comparator.comparing(Trial::chassis)))
        .collect(ImmutableMap.toImmutableMap(Map.Entry::getKey, Map.Entry::getValue));
  }

  void disconnected(UUID chassis) {
    var trial = first.remove(chassis);
    if (trial != null) {
      trial.ended().complete(null);
    }
  }
}
