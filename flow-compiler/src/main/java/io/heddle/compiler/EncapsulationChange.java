package io.heddle.compiler;

import io.heddle.framework.punt.TunnelTrials;
import io.heddle.framework.punt.TunnelTrials.Trial;
import io.heddle.model.cluster.Ownership;
import io.heddle.model.host.TunnelPlan;
import io.heddle.model.net.TunnelProtocol;
import io.heddle.model.net.TunnelUse;
import io.heddle.model.progress.Progress;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Outcome;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Chore;
import io.heddle.model.store.Edit;
import io.heddle.model.store.Store;
import io.heddle.runtime.Loop;
import io.heddle.runtime.Scheduler;
import io.heddle.runtime.Timings;
import io.heddle.v1.Chassis;
import io.heddle.v1.Operation;
import io.heddle.v1.SharedTunnel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Changes the encapsulation of the network: it gives each shared tunnel its next use ({@link
 * TunnelPlan}) as soon as the switches have the flows for it. Other tunnels take over the traffic
 * of a chassis only after they have passed a {@link Trial}. Each member does so for its own
 * chassis.
 */
public final class EncapsulationChange implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(EncapsulationChange.class);

  /** Interval between two checks, while tunnels change. */
  static final Duration TURN = Duration.ofMillis(200);

  /**
   * How long a tunnel stays after all switches have the flows that replace it. Open vSwitch updates
   * its cached flows later than it confirms new ones.
   */
  static final Duration GRACE = Timings.REVALIDATION.multipliedBy(4);

  /** A use of a tunnel, identified by the revision that began it. */
  private record Begun(UUID row, long version) {}

  private final Store store;
  private final Progress progress;
  private final Function<Snapshot, Ownership> ownership;
  private final Function<Trial, CompletableFuture<Void>> start;
  private final Scheduler scheduler;
  private final Loop loop;
  private final Chore writer;

  /** When all switches were first seen to have the flows for a use. Used only by the writer. */
  private final Map<Begun, Long> installed = new HashMap<>();

  /** The trials that the present uses wait for. Changed only by the writer. */
  private final Map<Trial, CompletableFuture<Void>> trials = new ConcurrentHashMap<>();

  private final Set<Trial> needed = new HashSet<>();

  /** The newest revision in which no tunnel waits for switches; 0 if there is none. */
  private volatile long idle;

  private boolean waits;

  /**
   * @param start starts a trial; see {@link TunnelTrials#start}
   */
  public EncapsulationChange(
      Store store,
      Progress progress,
      Function<Snapshot, Ownership> ownership,
      Function<Trial, CompletableFuture<Void>> start,
      Scheduler scheduler) {
    this.scheduler = scheduler;
    this.start = start;
    this.store = store;
    this.progress = progress;
    this.ownership = ownership;
    this.loop = scheduler.loop("heddle-encapsulation");
    this.writer =
        Chore.committing(
            store,
            scheduler,
            loop,
            TURN,
            snapshot -> !isIdle(snapshot),
            () -> write(store.snapshot()),
            fault -> LOG.warn("Cannot write the use of tunnels yet", fault));
  }

  private CompletableFuture<?> write(Snapshot snapshot) {
    var edits = edits(snapshot);
    if (edits.isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    return store
        .commit(Edit.observation(edits))
        .thenAccept(
            outcome -> {
              if (outcome instanceof Outcome.Refused refused) {
                // A host may have removed its port at the same time.
                LOG.debug("{}: {}", edits, refused);
              }
            });
  }

  private boolean isIdle(Snapshot snapshot) {
    return (snapshot.rows(SharedTunnel.class).isEmpty() && trials.isEmpty())
        || snapshot.revision() == idle;
  }

  private List<Operation> edits(Snapshot snapshot) {
    var rows = snapshot.rows(SharedTunnel.class).values();
    if (isIdle(snapshot)) {
      return List.of();
    }
    waits = false;
    needed.clear();
    var plan = TunnelPlan.of(snapshot);
    var owners = ownership.apply(snapshot);
    var waiting = new HashSet<Begun>();
    var edits = new ArrayList<Operation>();
    var settled = plan.wanted().map(TunnelProtocol::toString);
    for (var row : rows) {
      var tunnel = row.as(SharedTunnel.class);
      if (settled.equals(Optional.of(tunnel.getEncapsulation()))
          && TunnelUse.of(tunnel.getUse()) == TunnelUse.SETTLED) {
        continue;
      }
      var chassis = UUID.fromString(tunnel.getChassis());
      var host = snapshot.row(Chassis.class, chassis).orElseThrow();
      if (!owners.owns(host.name())) {
        // This member can regain its chassis without a commit.
        waits |= !owners.agreed();
        continue;
      }
      next(row, host, plan, waiting)
          .map(use -> SharedTunnel.newBuilder().setUse(use.toString()).build())
          .ifPresent(next -> edits.add(Edit.update(row.uuid(), next, "use")));
    }
    installed.keySet().retainAll(waiting);
    trials.entrySet().stream()
        .filter(trial -> !needed.contains(trial.getKey()))
        .forEach(trial -> trial.getValue().cancel(false));
    trials.keySet().retainAll(needed);
    idle = waits || !edits.isEmpty() ? 0 : snapshot.revision();
    return edits;
  }

  private Optional<TunnelUse> next(Row row, Row host, TunnelPlan plan, Set<Begun> waiting) {
    var chassis = host.uuid();
    var tunnel = row.as(SharedTunnel.class);
    var protocol = TunnelProtocol.parse(tunnel.getEncapsulation());
    if (protocol.isEmpty()) {
      return Optional.empty();
    }
    boolean wanted = plan.isWanted(protocol.get());
    var use = TunnelUse.of(tunnel.getUse());
    if (use == TunnelUse.PREPARED) {
      boolean used = wanted || tunnel.getOwn();
      boolean receives = progress.installed(chassis).orElse(0) >= row.version();
      waits |= used && !receives;
      return Optional.of(wanted && plan.isNew(host) ? TunnelUse.PREFERRED : TunnelUse.SPARE)
          .filter(next -> used && receives);
    }
    if (use == TunnelUse.SPARE) {
      return wanted
          ? Optional.of(TunnelUse.PREFERRED)
              .filter(next -> hasPassed(new TunnelTrials.Shared(chassis, protocol.get())))
          : Optional.of(TunnelUse.PREPARED)
              .filter(next -> !tunnel.getOwn() && plan.valid() && isInstalled(row, waiting));
    }
    if (use.isPreferred() && plan.isReplaced(protocol.get())) {
      // A wanted protocol has passed its trial already.
      return Optional.of(TunnelUse.SPARE)
          .filter(next -> plan.wanted().isPresent() || hasPassed(new TunnelTrials.Own(chassis)));
    }
    return Optional.of(TunnelUse.SETTLED)
        .filter(next -> use == TunnelUse.PREFERRED && wanted && isInstalled(row, waiting));
  }

  private boolean hasPassed(Trial trial) {
    needed.add(trial);
    waits = true;
    return trials.computeIfAbsent(trial, start).isDone();
  }

  /** Whether all switches have had the flows for the tunnel's present use for a while. */
  private boolean isInstalled(Row row, Set<Begun> waiting) {
    var reached = progress.whenInstalled(row.version());
    boolean confirmed = reached.isDone();
    reached.cancel(false);
    long now = scheduler.nanos();
    var begun = new Begun(row.uuid(), row.version());
    if (confirmed) {
      waiting.add(begun);
    }
    boolean done = confirmed && now - installed.computeIfAbsent(begun, b -> now) >= GRACE.toNanos();
    waits |= !done;
    return done;
  }

  @Override
  public void close() {
    writer.close();
    loop.close();
  }
}
