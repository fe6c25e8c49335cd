package io.heddle.northbound.migration;

import io.heddle.model.migration.HostController;
import io.heddle.model.migration.Migrations;
import io.heddle.model.ovn.OvnDatabase;
import io.heddle.model.ovn.northbound.OvnSchema;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Outcome;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Edit;
import io.heddle.model.store.Store;
import io.heddle.northbound.migration.follower.LastEdits;
import io.heddle.northbound.migration.follower.Target;
import io.heddle.runtime.BackgroundTasks;
import io.heddle.runtime.Timings;
import io.heddle.v1.Chassis;
import io.heddle.v1.Encap;
import io.heddle.v1.Migration;
import io.heddle.v1.Origin;
import io.heddle.v1.PortBinding;
import io.heddle.v1.Transaction;
import io.heddle.v1.api.MigratingHost;
import io.heddle.v1.api.MigrationStatus;
import io.heddle.v1.api.StartMigrationRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongFunction;
import java.util.stream.Collectors;

/**
 * Starts and ends migrations on any member. It only writes the row {@link Migration}, and waits for
 * the leader's {@link OvnFollower}. Methods block, and throw an IOException if the store is
 * unavailable.
 */
public final class MigrationControl {
  /** The longest wait for the import. */
  public static final Duration IMPORT_TIME = Timings.RESTORE;

  /** The longest wait for OVN's last changes. */
  public static final Duration FINISH_TIME = Duration.ofMinutes(1);

  private static final Duration FLOWS_TIME = Duration.ofSeconds(5);
  private static final long POLL_MILLIS = 20;
  private static final int NAMED_HOSTS = 5;

  private final Store store;
  private final Target target;
  private final LongFunction<CompletableFuture<Void>> installed;

  /**
   * @param installed completes when all hosts have a revision
   * @param origin the client, for the audit log
   */
  public MigrationControl(
      Store store, LongFunction<CompletableFuture<Void>> installed, Origin origin) {
    this.store = store;
    this.target =
        Target.of(store, transaction -> transaction.toBuilder().setOrigin(origin).build());
    this.installed = installed;
  }

  public MigrationStatus start(StartMigrationRequest request)
      throws MigrationException, IOException, InterruptedException {
    var source =
        Migration.newBuilder()
            .setNorthbound(request.getNorthbound())
            .setSouthbound(request.getSouthbound())
            .setCertificate(request.getCertificate())
            .setPrivateKey(request.getPrivateKey())
            .setAuthorities(request.getAuthorities())
            .setState(Migrations.IMPORTING)
            .build();
    StartConditions.check(source, fresh());
    commit(
        snapshot ->
            Migrations.row(snapshot)
                .map(row -> Migrations.replace(row, continued(row.as(Migration.class), source)))
                .orElseGet(() -> Edit.observation(Edit.put(source))));
    var left = await(Migrations.IMPORTING, IMPORT_TIME);
    if (left.isPresent()) {
      throw new MigrationException(
          left.get() + "; Heddle keeps trying until \"heddlectl migrate cancel\"");
    }
    return status(store.snapshot());
  }

  /** Without a follower, the leader connects anew. */
  private static Migration continued(Migration running, Migration source) {
    return source.toBuilder()
        .putAllHosts(running.getHostsMap())
        .putAllRouterDatapaths(running.getRouterDatapathsMap())
        .setCommonZone(running.getCommonZone())
        .build();
  }

  public MigrationStatus status() throws IOException, InterruptedException {
    return status(fresh());
  }

  public MigrationStatus assign(String host, HostController controller)
      throws MigrationException, IOException, InterruptedException {
    commit(
        snapshot -> {
          if (!migration(snapshot).getState().equals(Migrations.FOLLOWING)) {
            throw new MigrationException(
                "the migration is " + migration(snapshot).getState() + "; wait for it");
          } else if (Migrations.controller(snapshot, host).isEmpty()) {
            throw new MigrationException(
                "the migration has no host " + host + "; \"heddlectl migrate status\" lists them");
          }
          return Migrations.assign(snapshot, host, controller);
        });
    return status(store.snapshot());
  }

  /**
   * @param force also without OVN's last changes, and without the hosts that it serves
   */
  public MigrationStatus finish(boolean force)
      throws MigrationException, IOException, InterruptedException {
    if (force) {
      migration(fresh());
      require(LastEdits.finish(target));
    } else {
      finishWithOvn();
    }
    // Hosts need these keys until the last one has stopped speaking OVN's dialect.
    BackgroundTasks.whenComplete(
        installed.apply(store.snapshot().revision()),
        (nothing, failure) -> LastEdits.removeRedirectKeys(store));
    return status(store.snapshot());
  }

  private void finishWithOvn() throws MigrationException, IOException, InterruptedException {
    awaitFlows();
    commit(
        snapshot -> {
          requireMoved(migration(snapshot));
          return withState(snapshot, Migrations.FINISHING);
        });
    var left = await(Migrations.FINISHING, FINISH_TIME);
    commit(
        snapshot ->
            Migrations.row(snapshot).isEmpty()
                ? Transaction.getDefaultInstance()
                : withState(snapshot, Migrations.FOLLOWING));
    var still = Migrations.of(store.snapshot());
    if (still.isPresent()) {
      requireMoved(still.get());
      throw new MigrationException(
          "Heddle cannot take OVN's last changes: "
              + left.orElse("the migration was started again")
              + "; correct it, or finish with --force");
    }
  }

  /** A host that has just moved may still have OVN's flows, which know only OVN's dialect. */
  private void awaitFlows() throws IOException, InterruptedException {
    var flows = installed.apply(fresh().revision());
    try {
      flows.get(FLOWS_TIME.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException | TimeoutException e) {
      // A host that is down must not prevent the finish.
      flows.cancel(false);
    }
  }

  private static void requireMoved(Migration migration) throws MigrationException {
    var unmoved = LastEdits.unmoved(migration);
    if (!unmoved.isEmpty()) {
      throw new MigrationException(
          "not all hosts have moved: "
              + named(unmoved)
              + "; move them, delete those that are gone with \"ovn-sbctl chassis-del\", or give"
              + " them up with --force");
    }
  }

  /** Once the request is in the store, the leader completes it even if this member fails. */
  public MigrationStatus cancel() throws MigrationException, IOException, InterruptedException {
    commit(
        snapshot -> {
          var row = row(snapshot);
          var migration = row.as(Migration.class);
          var moved = LastEdits.moved(migration);
          if (!moved.isEmpty()) {
            throw new MigrationException(
                "not all hosts are with OVN: "
                    + named(moved)
                    + "; return them with \"heddlectl migrate host --back\"");
          }
          var cancelled =
              migration.toBuilder()
                  .setState(Migrations.IMPORTING)
                  .setFollower(Migrations.CANCELLED);
          return Migrations.replace(row, cancelled.clearFault().build());
        });
    require(LastEdits.cancel(target));
    if (Migrations.row(store.snapshot()).isPresent()) {
      throw new MigrationException(
          "the migration goes on, because it was started again; repeat the command");
    }
    return status(store.snapshot());
  }

  private static String named(List<String> hosts) {
    int more = hosts.size() - NAMED_HOSTS;
    return hosts.stream().limit(NAMED_HOSTS).collect(Collectors.joining(", "))
        + (more > 0 ? " and " + more + " more" : "");
  }

  /** The follower writes the fault again if it still exists. */
  private static Transaction withState(Snapshot snapshot, String state) throws MigrationException {
    var next = migration(snapshot).toBuilder().setState(state).clearFault().build();
    return Migrations.replace(Migrations.row(snapshot).orElseThrow(), next);
  }

  private static Migration migration(Snapshot snapshot) throws MigrationException {
    var migration = row(snapshot).as(Migration.class);
    if (Migrations.isCancelled(migration)) {
      throw new MigrationException("the migration is cancelled, and its rows are being deleted");
    }
    return migration;
  }

  private static Row row(Snapshot snapshot) throws MigrationException {
    return Migrations.row(snapshot)
        .orElseThrow(
            () ->
                new MigrationException(
                    "there is no migration; \"heddlectl migrate start\" begins one"));
  }

  /** Waits until the follower leaves a state, and otherwise returns the reason. */
  private Optional<String> await(String state, Duration time) throws InterruptedException {
    long end = System.nanoTime() + time.toNanos();
    while (true) {
      var migration = Migrations.of(store.snapshot()).filter(row -> row.getState().equals(state));
      if (migration.isEmpty()) {
        return Optional.empty();
      } else if (!migration.get().getFault().isEmpty()) {
        return Optional.of(migration.get().getFault());
      } else if (System.nanoTime() - end >= 0) {
        return Optional.of("it takes longer than " + time.toSeconds() + " s");
      }
      Thread.sleep(POLL_MILLIS);
    }
  }

  private interface Plan {
    Transaction of(Snapshot snapshot) throws MigrationException;
  }

  /** Plans again if the follower or a host has changed the rows meanwhile. */
  private void commit(Plan plan) throws MigrationException, IOException, InterruptedException {
    Outcome outcome;
    do {
      outcome = target.commit(plan.of(fresh()));
    } while (outcome instanceof Outcome.Refused refused
        && refused.reason() == Outcome.Reason.CONFLICT);
    require(Target.reason(outcome));
  }

  private static void require(Optional<String> refusal) throws MigrationException {
    if (refusal.isPresent()) {
      throw new MigrationException(refusal.get());
    }
  }

  /** Returns the newest rows of the cluster. */
  public Snapshot fresh() throws IOException, InterruptedException {
    try {
      return store.fresh().get();
    } catch (ExecutionException e) {
      throw new IOException(e.getCause().getMessage(), e);
    }
  }

  private static MigrationStatus status(Snapshot snapshot) {
    var migration = Migrations.of(snapshot).orElse(Migration.newBuilder().setState("none").build());
    var tables = OvnDatabase.NORTHBOUND.tables(snapshot);
    var status =
        MigrationStatus.newBuilder()
            .setState(Migrations.isCancelled(migration) ? "cancelling" : migration.getState())
            .setNorthbound(migration.getNorthbound())
            .setSouthbound(migration.getSouthbound())
            .setFault(migration.getFault())
            .setRows(
                OvnSchema.database()
                    .tables()
                    .keySet()
                    .toJavaStream()
                    .mapToLong(tables::count)
                    .sum())
            .setRevision(snapshot.revision());
    new TreeMap<>(migration.getHostsMap())
        .forEach((name, state) -> status.addHosts(host(name, snapshot).setState(state)));
    return status.build();
  }

  private static MigratingHost.Builder host(String name, Snapshot snapshot) {
    var host = MigratingHost.newBuilder().setName(name);
    for (var chassis : snapshot.index(Chassis.class, "name", name)) {
      host.setHostname(snapshot.get(Chassis.class, chassis).orElseThrow().getHostname());
      host.setPorts(snapshot.index(PortBinding.class, "chassis", chassis.toString()).size());
      for (var encap : snapshot.index(Encap.class, "chassis", chassis.toString())) {
        host.setAddress(snapshot.get(Encap.class, encap).orElseThrow().getIp());
      }
    }
    return host;
  }
}
