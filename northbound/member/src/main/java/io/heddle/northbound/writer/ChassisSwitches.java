package io.heddle.northbound.writer;

import io.heddle.engine.Domain;
import io.heddle.engine.LiveQuery;
import io.heddle.engine.Relation;
import io.heddle.model.allocation.SubnetPool;
import io.heddle.model.cluster.Membership;
import io.heddle.model.host.RemoteChassis;
import io.heddle.model.problem.Problem;
import io.heddle.model.problem.Problems;
import io.heddle.model.schema.AllRows;
import io.heddle.model.schema.Row;
import io.heddle.model.store.Edit;
import io.heddle.model.store.Store;
import io.heddle.runtime.Loop;
import io.heddle.runtime.Scheduler;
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

  private static final Relation<Domain.Once, UUID> ROUTERS =
      Relation.listing(
          "ROUTERS_WITH_POOLS", Domain.rows(LogicalRouter.class, row -> !pool(row).isEmpty()));
  private static final Relation<Domain.Once, UUID> SWITCHES =
      Relation.listing(
          "SWITCHES_OF_CHASSIS", Domain.rows(LogicalSwitch.class, ChassisSwitches::isMarked));

  private record Work(List<Operation> edits, List<Problem> faults) {}

  private final Store store;
  private final Problems problems;
  private final Loop loop;

  /**
   * May be behind. If it has edits, the leader reads the newest rows, which have its own commits.
   */
  private final LiveQuery<Domain.Once, Work> due =
      new LiveQuery<>(
          "switches of chassis",
          new Domain.Once(),
          (once, rows) ->
              Optional.of(work(rows.related(ROUTERS, once), rows.related(SWITCHES, once), rows)),
          ROUTERS,
          SWITCHES);

  public ChassisSwitches(
      Store store, Membership membership, Problems problems, Scheduler scheduler) {
    super(store.valid(), membership, problems, "the switches of chassis", scheduler);
    this.store = store.valid();
    this.problems = problems;
    this.loop = scheduler.loop("heddle-chassis-switches");

    start(due.subscribe(store, problems, loop, (rows, changes) -> write()));
  }

  private static boolean isMarked(LogicalSwitch row) {
    return row.containsExternalIds(ChassisSwitch.MARK);
  }

  private static Map<String, String> pool(LogicalRouter router) {
    return SubnetPool.described(router.getOptionsMap());
  }

  @Override
  protected void leadershipChanged(boolean leads) {

    if (!leads) {
      problems.replace(SOURCE, List.of());
    }
  }

  @Override
  protected Optional<Transaction> next() {
    var known = due.answers().getOrDefault(new Domain.Once(), new Work(List.of(), List.of()));
    problems.replace(SOURCE, known.faults());
    if (known.edits().isEmpty()) {
      return Optional.empty();
    }
    var rows = store.snapshot();
    var edits =
        work(rows.rows(LogicalRouter.class).keySet(), rows.rows(LogicalSwitch.class).keySet(), rows)
            .edits();
    return Optional.of(edits.stream().limit(AT_ONCE).toList())
        .filter(some -> !some.isEmpty())
        .map(Edit::transaction);
  }

  private static Work work(Set<UUID> routers, Set<UUID> switches, AllRows snapshot) {
    var edits = new ArrayList<Operation>();
    var faults = new ArrayList<Problem>();
    var wanted = new HashSet<UUID>();
    for (var uuid : routers) {
      var router = snapshot.row(LogicalRouter.class, uuid).orElseThrow();
      var pool = pool(router.as(LogicalRouter.class));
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
    for (var uuid : switches) {
      if (!wanted.contains(uuid)
          && isMarked(snapshot.get(LogicalSwitch.class, uuid).orElseThrow())) {
        remove(uuid, snapshot, edits);
      }
    }
    return new Work(edits, faults);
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
  private static Set<String> names(AllRows snapshot) {
    var names = new TreeMap<String, Row>();
    RemoteChassis.others(snapshot).forEach(row -> names.put(row.name(), row));
    return names.keySet();
  }

  /** A switch that has only the link with its router is deleted, and the link's other end too. */
  private static void remove(UUID uuid, AllRows snapshot, List<Operation> edits) {
    var ports = snapshot.index(LogicalSwitchPort.class, "logical_switch", uuid.toString());
    if (ports.stream().anyMatch(port -> !port.equals(ChassisSwitch.link(uuid)))) {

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
    loop.close();

    problems.replace(SOURCE, List.of());
  }
}
