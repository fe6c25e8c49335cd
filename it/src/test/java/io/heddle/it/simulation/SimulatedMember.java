package io.heddle.it.simulation;

import io.heddle.compiler.CompileLoop;
import io.heddle.compiler.HeapGuard;
import io.heddle.compiler.wiring.CompilerParts;
import io.heddle.it.MemberBundles;
import io.heddle.kubernetes.TestCluster;
import io.heddle.kubernetes.Watcher;
import io.heddle.model.cluster.Generation;
import io.heddle.model.host.Admission;
import io.heddle.model.progress.Progress;
import io.heddle.model.schema.FormatVersion;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.RestorePoints;
import io.heddle.model.store.Store;
import io.heddle.model.wiring.Boards;
import io.heddle.northbound.division.ChassisDivider;
import io.heddle.northbound.wiring.MemberParts;
import io.heddle.openflow.OpenflowParts;
import io.heddle.openflow.OpenflowSettings;
import io.heddle.openflow.wire.ListenException;
import io.heddle.ovsdb.OvsdbSettings;
import io.heddle.ovsdb.OvsdbSouthbound;
import io.heddle.runtime.BackgroundTasks;
import io.heddle.runtime.Loop;
import io.heddle.runtime.VirtualScheduler;
import io.heddle.v1.Chassis;
import io.heddle.v1.Controller;
import io.heddle.v1.MemberActivity;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * A machine that runs the parts of all bundles, in the order in which the container starts them.
 */
final class SimulatedMember {
  private static final Duration RETRY = Duration.ofMillis(200);
  private static final Duration REDIAL = Duration.ofSeconds(2);

  private final String name;
  private final String address;
  private final SimulatedCluster cluster;
  private Optional<Life> life = Optional.empty();

  /** Until when the handshakes of switches with it fail. */
  private Duration busyUntil = Duration.ZERO;

  private Predicate<Snapshot> fillsHeap = _ -> false;

  /** The entries on its disk. */
  private int applied;

  /** The format versions of the installed release, and of the one that has started last. */
  private int installed = FormatVersion.VERSION;

  private int formatVersion = FormatVersion.VERSION;

  SimulatedMember(int number, SimulatedCluster cluster) {
    this.name = "m" + number;
    this.address = "192.0.2." + number;
    this.cluster = cluster;
  }

  String name() {
    return name;
  }

  String address() {
    return address;
  }

  Optional<Life> life() {
    return life;
  }

  Optional<SimulatedReplica> replica() {
    return life.map(running -> running.replica);
  }

  /** Whether all its parts have started. */
  boolean isReady() {
    return life.filter(running -> running.ready).isPresent();
  }

  /**
   * Starts the process unless it runs.
   *
   * @param pause the longest time between the starts of two bundles
   */
  void start(Duration pause) {
    if (life.isEmpty()) {
      formatVersion = installed;
      life = Optional.of(new Life(pause));
    }
  }

  /** Installs the release with this format version, for the next start. */
  void install(int version) {
    installed = version;
  }

  int formatVersion() {
    return formatVersion;
  }

  /** Gives a stopped member the newest state. */
  void receiveSnapshot() {
    applied = cluster.log().size();
  }

  /** Lets the handshakes of switches fail for some time, as in a member that warms up. */
  void beBusy(Duration time) {
    busyUntil = cluster.time().elapsed().plus(time);
  }

  /** Lets the flows of some networks be too large for its heap, also after a restart. */
  void limitHeap(Predicate<Snapshot> tooLarge) {
    fillsHeap = tooLarge;
  }

  boolean isBusy() {
    return cluster.time().elapsed().compareTo(busyUntil) < 0;
  }

  /** Whether switches may not have tried again since it was busy. */
  boolean wasBusyLately() {
    return cluster.time().elapsed().compareTo(busyUntil.plus(REDIAL)) < 0;
  }

  /** Ends the process at once. */
  void kill() {
    life.ifPresent(
        running -> {
          applied = running.replica.applied();
          running.replica.close();
          running.scheduler.kill();
        });
    life = Optional.empty();
    cluster.wires().reset(address);
  }

  /** Closes the parts as after SIGTERM, while the other machines run on. */
  void stop() {
    life.ifPresent(
        running -> {
          running.ready = false;
          running.starting.close();
          running.scheduler.resume();
          running.parts.close();
        });
    kill();
  }

  /** One run of the process. */
  final class Life {
    final VirtualScheduler scheduler = cluster.time().process();
    private final MemberBundles parts = new MemberBundles();
    final Boards boards = Boards.empty(parts, scheduler);
    private final Loop starting = scheduler.loop("start");
    private final SimulatedReplica replica;
    private final Duration pause;
    private Store store;
    private CompileLoop compileLoop;
    private boolean ready;

    private Life(Duration pause) {
      this.pause = pause;
      var links =
          new SimulatedMessenger(
              SimulatedMember.this, cluster.machines(), cluster.wires(), scheduler);
      this.replica = new SimulatedReplica(name, cluster, applied, links, scheduler);
      starting.execute(this::catchUp);
    }

    /** The store of clients; only while the member is ready. */
    Store store() {
      return store;
    }

    /** Only while the member is ready. */
    CompileLoop compileLoop() {
      return compileLoop;
    }

    private void catchUp() {
      BackgroundTasks.whenComplete(
          replica.fresh(),
          (snapshot, failure) ->
              starting.after(
                  failure == null ? Duration.ZERO : RETRY,
                  failure == null ? this::northbound : this::catchUp),
          starting);
    }

    private void next(Runnable bundle) {
      starting.after(Duration.ofNanos(scheduler.random().nextLong(pause.toNanos())), bundle);
    }

    private void northbound() {
      var member =
          new MemberParts(
              boards,
              replica.replication(),
              RestorePoints.NONE,
              ChassisDivider.Pace.DEFAULT,
              () -> activity(boards.progress(), replica.replication().store().snapshot()),
              () -> new SimulatedPeerSockets(address, cluster, scheduler),
              scheduler);
      store = parts.add(member).guarded();
      next(this::compiler);
    }

    private void compiler() {
      var log = replica.replication();
      var compiler =
          parts.add(
              new CompilerParts(
                  boards,
                  store,
                  log.membership(),
                  log.messenger(),
                  scheduler,
                  new HeapGuard(name, () -> fillsHeap.test(store.snapshot()))));
      compileLoop = compiler.loop();
      next(() -> begin(compiler));
    }

    /** A member that gets no majority for a minute ends, and is started again. */
    private void begin(CompilerParts compiler) {
      var row =
          Controller.newBuilder()
              .setName(name)
              .setOpenflow("tcp:" + address + ":" + OpenflowSettings.PORT)
              .setOvsdb("tcp:" + address + ":" + OvsdbSettings.OVSDB_PORT);
      BackgroundTasks.whenComplete(
          Generation.record(store, row.build(), scheduler),
          (revision, failure) ->
              starting.execute(failure == null ? () -> openflow(compiler) : () -> begin(compiler)));
    }

    private void openflow(CompilerParts compiler) {
      try {
        parts.add(
            new OpenflowParts(
                boards,
                store,
                replica.replication().membership(),
                compiler.loop(),
                compiler.packetIns(),
                OpenflowSettings.defaults(),
                SimulatedChannel.sockets(SimulatedMember.this, cluster, scheduler),
                scheduler));
      } catch (ListenException e) {
        throw new AssertionError(e);
      }
      next(this::ovsdb);
    }

    private void ovsdb() {
      parts.add(
          new OvsdbSouthbound(
              boards,
              store,
              replica.replication().membership(),
              OvsdbSettings.defaults().withAdmission(Admission.of("0.0.0.0/0 ::/0")),
              (limit, executors) ->
                  new SimulatedHostSockets(address, cluster, scheduler, executors),
              scheduler));
      cluster
          .kubernetes()
          .ifPresent(
              api ->
                  parts.add(
                      new Watcher(
                          store,
                          replica.replication().membership(),
                          boards.problems(),
                          api,
                          TestCluster.SETTINGS,
                          scheduler)));
      ready = true;
      cluster.story().tell(name + " is ready");
    }
  }

  /** The connected hosts of this member, which the bundle of metrics reports in a real one. */
  private static MemberActivity activity(Progress progress, Snapshot rows) {
    var report = MemberActivity.newBuilder();
    rows.rows(Chassis.class).values().stream()
        .filter(host -> progress.installed(host.uuid()).isPresent())
        .forEach(host -> report.addHostsBuilder().setName(host.name()).setOpenflow("simulated"));
    return report.build();
  }
}
