package io.heddle.northbound.writer;

import io.heddle.model.allocation.SubnetPool;
import io.heddle.model.cluster.Membership;
import io.heddle.model.host.RemoteChassis;
import io.heddle.model.problem.Problem;
import io.heddle.model.problem.Problems;
import io.heddle.model.schema.FormatVersion;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Change;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Edit;
import io.heddle.model.store.Store;
import io.heddle.runtime.Scheduler;
import io.heddle.v1.Chassis;
import io.heddle.v1.ClusterVersion;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Operation;
import io.heddle.v1.Transaction;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;

/**
 * Gives each chassis a switch of its own at routers with {@code options:subnet_pool}, as flannel
 * gives each host a subnet. The switch has the name "ROUTER-CHASSIS" and gets its subnet from the
 * pool. It is deleted when the chassis or the option is gone and no other port uses it.
 */
public final class ChassisSwitches extends LeaderWriter {
  private static final String SOURCE = "switches of chassis";

  /** Limit on edits per transaction. */
  private static final int AT_ONCE = 1_000;

  private final Store store;
  private final Problems problems;

  // Guarded by this.
  private boolean unchecked;

  /** Whether a switch without a chassis still has ports. */
  private boolean retired;

  public ChassisSwitches(
      Store store, Membership membership, Problems problems, Scheduler scheduler) {
    super(store.valid(), membership, "the switches of chassis", scheduler);
    this.store = store.valid();
    this.problems = problems;
    start(this.store.subscribe((after, changes) -> committed(changes)));
  }

  private void committed(List<Change> changes) {
    synchronized (this) {
      unchecked |= changes.stream().anyMatch(this::matters);
    }
    write();
  }

  private boolean matters(Change change) {
    var type = change.kind().type();
    boolean deleted = change.after().isEmpty();
    if (type == ClusterVersion.class) {
      return true;
    }
    if (type == Chassis.class) {
      return !change.before().map(RemoteChassis::is).equals(change.after().map(RemoteChassis::is));
    }
    if (type == LogicalRouter.class) {
      return !pool(change.before()).equals(pool(change.after()));
    }
    return deleted
        && (type == LogicalSwitch.class
            ? isMarked(change.before().orElseThrow())
            : retired && type == LogicalSwitchPort.class);
  }

  private static boolean isMarked(Row logicalSwitch) {
    return logicalSwitch.as(LogicalSwitch.class).containsExternalIds(ChassisSwitch.MARK);
  }

  private static Map<String, String> pool(Optional<Row> router) {
    return router
        .map(row -> SubnetPool.described(row.as(LogicalRouter.class).getOptionsMap()))
        .orElse(Map.of());
  }

  @Override
  protected void leadershipChanged(boolean leads) {
    unchecked = true;
    if (!leads) {
      problems.replace(SOURCE, List.of());
    }
  }

  @Override
  protected Optional<Transaction> next() {
    var snapshot = store.snapshot();
    if (!unchecked || FormatVersion.of(snapshot) < FormatVersion.SUBNET_POOLS) {
      return Optional.empty();
    }
    var edits = edits(snapshot);
    // Edits may be left over or fail, so everything is checked again after a write.
    unchecked = !edits.isEmpty();
    return unchecked
        ? Optional.of(Edit.transaction(edits.subList(0, Math.min(edits.size(), AT_ONCE))))
        : Optional.empty();
  }

  private List<Operation> edits(Snapshot snapshot) {
    var edits = new ArrayList<Operation>();
    var faults = new ArrayList<Problem>();
    var wanted = new HashSet<UUID>();
    for (var router : snapshot.rows(LogicalRouter.class).values()) {
      var pool = pool(Optional.of(router));
      // An invalid pool changes nothing.
      boolean valid = isValid(pool, router, faults);
      for (var chassis : pool.isEmpty() ? Set.<String>of() : names(snapshot)) {
        var place = new ChassisSwitch(router, chassis);
        wanted.add(place.uuid());
        var taken = place.taken(snapshot);
        taken.ifPresent(port -> faults.add(taken(router, chassis, port)));
        if (valid && taken.isEmpty()) {
          place.add(pool, snapshot, edits);
        }
      }
    }
    retired = false;
    for (var row : snapshot.rows(LogicalSwitch.class).values()) {
      if (isMarked(row) && !wanted.contains(row.uuid())) {
        remove(row.uuid(), snapshot, edits);
      }
    }
    problems.replace(SOURCE, faults);
    return edits;
  }

  private static boolean isValid(Map<String, String> pool, Row router, List<Problem> faults) {
    int before = faults.size();
    var unused =
        SubnetPool.of(
            pool,
            (key, why) ->
                faults.add(
                    new Problem(
                        "LogicalRouter",
                        router.name(),
                        "options:" + key + " " + why + "; correct it")));
    return faults.size() == before;
  }

  private static Problem taken(Row router, String chassis, String port) {
    return new Problem(
        "LogicalRouter",
        router.name(),
        "options:subnet_pool: %s gets no switch, because there is another port %s; rename it"
            .formatted(chassis, port));
  }

  /** The names of all but remote chassis in order, so that the first ones get the first subnets. */
  private static Set<String> names(Snapshot snapshot) {
    var names = new TreeMap<String, Row>();
    RemoteChassis.others(snapshot).forEach(row -> names.put(row.name(), row));
    return names.keySet();
  }

  /** A switch that has only the link with its router is deleted, and the link's other end too. */
  private void remove(UUID uuid, Snapshot snapshot, List<Operation> edits) {
    var ports = snapshot.index(LogicalSwitchPort.class, "logical_switch", uuid.toString());
    if (ports.stream().anyMatch(port -> !port.equals(ChassisSwitch.link(uuid)))) {
      retired = true;
      return;
    }
    edits.add(Edit.delete(LogicalSwitch.class, uuid));
    snapshot
        .row(LogicalRouterPort.class, ChassisSwitch.end(uuid))
        .ifPresent(end -> edits.add(Edit.delete(LogicalRouterPort.class, end.uuid())));
  }

  @Override
  public void close() {
    super.close();
    problems.replace(SOURCE, List.of());
  }
}
