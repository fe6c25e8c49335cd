package io.heddle.northbound.writer;

import io.heddle.model.host.RemoteChassis;
import io.heddle.model.progress.Progress;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.BatchWriter;
import io.heddle.model.store.BatchWriter.Batches;
import io.heddle.model.store.Edit;
import io.heddle.model.store.Store;
import io.heddle.runtime.Alarm;
import io.heddle.runtime.Loop;
import io.heddle.runtime.Scheduler;
import io.heddle.v1.Chassis;
import io.heddle.v1.ChassisPrivate;
import io.heddle.v1.NbGlobal;
import io.heddle.v1.Operation;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.UUID;

/**
 * Writes the nb_cfg of each chassis, as ovn-controller does: the newest NB_Global.nb_cfg whose
 * flows the chassis has confirmed, and the time when that was seen, in milliseconds since 1970.
 * Neutron considers a host dead if its number does not follow, so a disconnected chassis keeps its
 * last number. Each member writes the numbers of its own connected chassis, all together and at
 * most once a second, however often nb_cfg is raised.
 */
public final class ChassisNumbers implements AutoCloseable {
  private static final Duration TURN = Duration.ofSeconds(1);

  /**
   * Number of remembered values of nb_cfg, of which at most one is added per second. A chassis that
   * is further behind gets no number until it has caught up. It also gets no row before its first
   * number, because Neutron ignores a change of nb_cfg from 0.
   */
  private static final int REMEMBERED = 100;

  private static final int OPERATIONS_PER_TRANSACTION = 2_000;

  /**
   * A value of nb_cfg.
   *
   * @param revision a revision that has this value
   */
  private record Raised(long number, long revision) {}

  private final Progress progress;
  private final Clock clock;
  private final Loop loop;
  private final Alarm alarm;
  private final Store.Subscription commits;
  private final BatchWriter<UUID> writer;

  // Used only on the loop. The newest value comes first.
  private final Deque<Raised> raised = new ArrayDeque<>();

  public ChassisNumbers(Store store, Progress progress, Scheduler scheduler) {
    this.progress = progress;
    this.clock = scheduler.clock();
    this.loop = scheduler.loop("heddle-chassis-numbers");
    var batches = new Batches<UUID>(OPERATIONS_PER_TRANSACTION, BatchWriter.NO_DELAY);
    this.writer = new BatchWriter<>("the nb_cfg of the chassis", store, scheduler, loop, batches);
    this.alarm = new Alarm(loop, scheduler::nanos, TURN, () -> check(store.snapshot()));
    this.commits = store.listen((after, changes) -> alarm.soon());
    loop.execute(() -> check(store.snapshot()));
  }

  private void check(Snapshot snapshot) {
    remember(snapshot);
    if (isAnyBehind(snapshot)) {
      alarm.soon();
    }
    snapshot.rows(Chassis.class).keySet().stream()
        .filter(chassis -> edit(snapshot, chassis).isPresent())
        .forEach(chassis -> writer.put(chassis, current -> edit(current, chassis)));
  }

  private boolean isAnyBehind(Snapshot snapshot) {
    return !raised.isEmpty()
        && RemoteChassis.others(snapshot).stream()
            .anyMatch(
                chassis ->
                    snapshot
                        .values(ChassisPrivate.class, "chassis", chassis.uuid().toString())
                        .noneMatch(row -> row.getNbCfg() == raised.getFirst().number()));
  }

  private void remember(Snapshot snapshot) {
    for (var row : snapshot.rows(NbGlobal.class).values()) {
      long number = row.as(NbGlobal.class).getNbCfg();
      if (raised.isEmpty() || raised.getFirst().number() != number) {
        raised.addFirst(new Raised(number, row.version()));
      }
    }
    if (raised.size() > REMEMBERED) {
      raised.removeLast();
    }
  }

  private Optional<Operation> edit(Snapshot snapshot, UUID chassis) {
    var installed = progress.complete(chassis);
    if (installed.isEmpty()) {
      return Optional.empty();
    }
    var number =
        raised.stream()
            .filter(r -> r.revision() <= installed.getAsLong())
            .map(Raised::number)
            .findFirst();
    if (number.isEmpty()) {
      return Optional.empty();
    }
    var next = ChassisPrivate.newBuilder().setNbCfg(number.get()).setNbCfgTimestamp(clock.millis());
    var stored = snapshot.index(ChassisPrivate.class, "chassis", chassis.toString());
    if (stored.isEmpty()) {
      return Optional.of(Edit.put(next.setChassis(chassis.toString()).build()));
    }
    var row = stored.iterator().next();
    long written = snapshot.get(ChassisPrivate.class, row).orElseThrow().getNbCfg();
    return number
        .filter(n -> n != written)
        .map(n -> Edit.update(row, next.build(), "nb_cfg", "nb_cfg_timestamp"));
  }

  @Override
  public void close() {
    commits.close();
    loop.close();
  }
}
