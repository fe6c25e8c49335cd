package io.heddle.northbound.osgi;

import io.heddle.model.AccessAnalysis;
import io.heddle.model.Cluster;
import io.heddle.model.LogLevels;
import io.heddle.model.MemberMessenger;
import io.heddle.model.Membership;
import io.heddle.model.Progress;
import io.heddle.model.Reachability;
import io.heddle.model.Readiness;
import io.heddle.model.Store;
import io.heddle.model.activity.ActivityReader;
import io.heddle.model.activity.OwnActivity;
import io.heddle.model.bgp.Announcements;
import io.heddle.model.bgp.BgpState;
import io.heddle.model.counter.CounterReader;
import io.heddle.model.counter.SwitchCounters;
import io.heddle.model.observation.ConnectionReader;
import io.heddle.model.observation.Observations;
import io.heddle.model.ovn.OvnDatabase;
import io.heddle.model.problem.Impact;
import io.heddle.model.problem.MatchCheck;
import io.heddle.model.problem.Problem;
import io.heddle.model.problem.Problems;
import io.heddle.northbound.CannotListenException;
import io.heddle.northbound.ChassisDivider;
import io.heddle.northbound.ChassisNumbers;
import io.heddle.northbound.ChassisSwitches;
import io.heddle.northbound.ClusterActivity;
import io.heddle.northbound.ClusterConnections;
import io.heddle.northbound.ClusterCounters;
import io.heddle.northbound.ClusterProblems;
import io.heddle.northbound.CommitHistory;
import io.heddle.northbound.ConfigurationNumbers;
import io.heddle.northbound.HostingChassis;
import io.heddle.northbound.OverdueCommits;
import io.heddle.northbound.ProgressReports;
import io.heddle.northbound.RollingUpgrade;
import io.heddle.northbound.SilentMembers;
import io.heddle.northbound.StoreWatch;
import io.heddle.northbound.access.AccessControl;
import io.heddle.northbound.access.AccessException;
import io.heddle.northbound.bgp.RouteLearner;
import io.heddle.northbound.bgp.Speaker;
import io.heddle.northbound.grpc.ApiLimits;
import io.heddle.northbound.grpc.GrpcServer;
import io.heddle.northbound.grpc.GrpcSettings;
import io.heddle.northbound.guard.GuardedStore;
import io.heddle.northbound.migration.follower.OvnFollower;
import io.heddle.northbound.ovsdb.OvsdbServer;
import io.heddle.northbound.ovsdb.settings.OvsdbServerSettings;
import io.heddle.northbound.raft.RaftStore;
import io.heddle.northbound.raft.settings.MemberList;
import io.heddle.northbound.raft.settings.StoreOpenException;
import io.heddle.northbound.raft.settings.StoreOpenException.Reason;
import io.heddle.northbound.raft.settings.StoreSettings;
import io.heddle.tls.ListenerTls;
import io.heddle.tls.TlsException;
import io.heddle.v1.MemberActivity;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Opens the store, registers it as a service, and starts the API servers. */
@Component(
    service = {},
    immediate = true,
    configurationPid = "io.heddle",
    configurationPolicy = ConfigurationPolicy.REQUIRE)
public final class Northbound {
  /** The settings in etc/io.heddle.cfg. */
  @interface Config {
    String data();

    String grpc_address() default "127.0.0.1";

    int grpc_port() default GrpcSettings.DEFAULT_PORT;

    boolean grpc_tls() default false;

    String northbound_address() default OvsdbServerSettings.DEFAULT_ADDRESS;

    int northbound_port() default OvsdbServerSettings.DEFAULT_PORT;

    boolean northbound_tls() default false;

    int northbound_probe() default OvsdbServerSettings.DEFAULT_PROBE;

    String southbound_address() default OvsdbServerSettings.DEFAULT_ADDRESS;

    int southbound_port() default OvsdbServerSettings.SOUTHBOUND_PORT;

    boolean southbound_tls() default false;

    int ovsdb_port() default 6640;

    boolean ovsdb_tls() default false;

    String access_file() default "";

    String cluster_member() default "";

    String cluster_members() default "";

    String cluster_address() default "";

    String cluster_port() default "";

    boolean cluster_tls() default false;

    int start_timeout() default 120;
  }

  private static final Logger LOG = LoggerFactory.getLogger(Northbound.class);

  private final AccessControl access;
  private final RaftStore store;

  /** The store for all that commit anything but facts. */
  private final GuardedStore guarded;

  private final CommitHistory history;
  private final ChassisDivider divider;
  private final RollingUpgrade upgrade;
  private final SilentMembers silent;
  private final OverdueCommits overdue;
  private final StoreWatch storeWatch;
  private final ProgressReports reports;
  private final ConfigurationNumbers numbers;
  private final ChassisNumbers chassisNumbers;
  private final HostingChassis hostingChassis;
  private final OvnFollower follower;
  private final ChassisSwitches chassisSwitches;
  private final Speaker speaker;
  private final RouteLearner learner;
  private final ClusterCounters counters;
  private final ClusterActivity activity;
  private final ClusterConnections connections;
  private final ClusterProblems clusterProblems;
  private final GrpcServer server;
  private final List<OvsdbServer> ovn;
  private final ServiceRegistration<Store> storeService;
  private final ServiceRegistration<Membership> membership;
  private final ServiceRegistration<MemberMessenger> messenger;
  private final ServiceRegistration<Cluster> cluster;
  private final ServiceRegistration<CounterReader> counterReader;
  private final ServiceRegistration<BgpState> bgpState;
  private final ServiceRegistration<ActivityReader> activityReader;
  private final ServiceRegistration<ConnectionReader> connectionReader;
  private final ServiceRegistration<AccessControl> accessService;

  @Activate
  public Northbound(
      Config config,
      BundleContext context,
      @Reference Progress progress,
      @Reference Problems problems,
      @Reference MatchCheck language,
      @Reference SwitchCounters switchCounters,
      @Reference OwnActivity ownActivity,
      @Reference Observations observations,
      @Reference Reachability reachability,
      @Reference AccessAnalysis analysis,
      @Reference Announcements announcements,
      @Reference LogLevels logLevels,
      @Reference Readiness readiness,
      @Reference ListenerTls listenerTls)
      throws CannotListenException, TlsException, AccessException {
    this.access = access(config);
    var settings =
        new GrpcSettings(
            config.grpc_address(),
            config.grpc_port(),
            listenerTls.door("grpc.tls", config.grpc_tls()),
            access,
            ApiLimits.DEFAULT,
            new GrpcSettings.Program(
                context.getBundle().getVersion().toString(),
                Optional.of(Path.of(config.data(), "log", "heddle.log")),
                config.ovsdb_port(),
                config.ovsdb_tls()));
    var northbound =
        new OvsdbServerSettings(config.northbound_address(), config.northbound_port())
            .withProbe(config.northbound_probe())
            .withTls(listenerTls.door("northbound.tls", config.northbound_tls()))
            .withAccess(access);
    var southbound =
        new OvsdbServerSettings(config.southbound_address(), config.southbound_port())
            .withProbe(config.northbound_probe())
            .withTls(listenerTls.door("southbound.tls", config.southbound_tls()))
            .withAccess(access);
    this.store = RaftStore.open(store(config, listenerTls));
    this.guarded = new GuardedStore(store, analysis, store.messenger());
    this.upgrade = new RollingUpgrade(store, store.membership(), store.cluster());
    this.speaker = new Speaker(store, store.membership(), announcements, problems);
    this.counters = new ClusterCounters(switchCounters, store.membership(), store.messenger());
    this.activity =
        new ClusterActivity(
            () -> withCertificate(ownActivity.read(), listenerTls),
            speaker,
            store.membership(),
            store.messenger());
    this.connections =
        new ClusterConnections(observations, store, store.membership(), store.messenger());
    try {
      this.history = new CommitHistory(store, CommitHistory.DEFAULT_CAPACITY);
      this.server =
          new GrpcServer(
              guarded,
              Optional.of(store.cluster()),
              progress,
              problems,
              language,
              counters,
              activity,
              connections,
              reachability,
              analysis,
              logLevels,
              history,
              readiness::lacking,
              settings);
    } catch (CannotListenException | RuntimeException e) {
      speaker.close();
      upgrade.close();
      guarded.close();
      store.close();
      throw e;
    }
    this.numbers = new ConfigurationNumbers(store, store.membership(), progress, Clock.systemUTC());
    try {
      this.ovn = ovn(northbound, southbound);
    } catch (CannotListenException | RuntimeException e) {
      numbers.close();
      server.close();
      speaker.close();
      upgrade.close();
      guarded.close();
      store.close();
      throw e;
    }
    access.watch(AccessControl.WATCH, fault -> report(fault, problems));
    this.chassisNumbers = new ChassisNumbers(store, progress, Clock.systemUTC());
    this.hostingChassis = new HostingChassis(store, store.membership());
    this.learner =
        new RouteLearner(store, store.membership(), speaker, problems, store.messenger(), activity);
    this.follower = new OvnFollower(store, store.membership(), problems);
    this.chassisSwitches = new ChassisSwitches(guarded, store.membership(), problems);
    this.divider =
        new ChassisDivider(
            store, store.membership(), progress, store.messenger(), ChassisDivider.Pace.DEFAULT);
    this.silent = new SilentMembers(store.cluster(), problems);
    this.overdue = new OverdueCommits(store, store.membership(), problems, Clock.systemUTC());
    this.storeWatch = new StoreWatch(store.membership().view().self(), store::fault, problems);
    this.clusterProblems = new ClusterProblems(problems, store.membership(), store.messenger());
    this.reports = new ProgressReports(progress, store.messenger());
    this.messenger = context.registerService(MemberMessenger.class, store.messenger(), null);
    this.counterReader = context.registerService(CounterReader.class, counters, null);
    this.bgpState = context.registerService(BgpState.class, speaker, null);
    this.activityReader = context.registerService(ActivityReader.class, activity, null);
    this.connectionReader = context.registerService(ConnectionReader.class, connections, null);
    this.accessService = context.registerService(AccessControl.class, access, null);
    this.cluster = context.registerService(Cluster.class, store.cluster(), null);
    this.membership = context.registerService(Membership.class, store.membership(), null);
    this.storeService = context.registerService(Store.class, guarded, null);
  }

  private List<OvsdbServer> ovn(OvsdbServerSettings northbound, OvsdbServerSettings southbound)
      throws CannotListenException {
    var first = OvsdbServer.of(OvnDatabase.NORTHBOUND, guarded, store.membership(), northbound);
    try {
      return List.of(
          first, OvsdbServer.of(OvnDatabase.SOUTHBOUND, guarded, store.membership(), southbound));
    } catch (CannotListenException | RuntimeException e) {
      first.close();
      throw e;
    }
  }

  private static MemberActivity withCertificate(MemberActivity own, ListenerTls listenerTls) {
    return listenerTls
        .tls()
        .map(
            tls ->
                own.toBuilder()
                    .setCertificate(tls.own().toString())
                    .setCertificateExpires(tls.expires().getEpochSecond())
                    .build())
        .orElse(own);
  }

  private static AccessControl access(Config config) throws AccessException {
    if (!config.access_file().isBlank()) {
      return AccessControl.of(Path.of(config.access_file().strip()));
    }
    if (config.grpc_tls() || config.northbound_tls() || config.southbound_tls()) {
      LOG.warn("No {} is set, so no certificate has a role", AccessControl.SETTING);
    }
    return AccessControl.withoutFile();
  }

  private static void report(Optional<String> fault, Problems problems) {
    fault.ifPresent(LOG::warn);
    problems.replace(
        "access",
        fault.stream()
            .map(f -> new Problem(Impact.DEGRADED, "Access", "file", f + "; correct the file"))
            .toList());
  }

  private static StoreSettings store(Config config, ListenerTls listenerTls) throws TlsException {
    var single =
        StoreSettings.alone(Path.of(config.data(), "store"))
            .withTls(listenerTls.door("cluster.tls", config.cluster_tls()));
    return members(config)
        .map(list -> single.clustered(list).withOpenTimeout(startTime(config)))
        .orElse(single);
  }

  private static Optional<MemberList> members(Config config) {
    try {
      return MemberList.parse(
          config.cluster_member(),
          config.cluster_members(),
          config.cluster_address(),
          config.cluster_port());
    } catch (IllegalArgumentException e) {
      throw new StoreOpenException(Reason.CONFIGURATION, e.getMessage(), e);
    }
  }

  /**
   * The store's opening timeout. It ends before {@code start_timeout}, so that the error about
   * missing members is reported first.
   */
  private static Duration startTime(Config config) {
    var patience = StoreSettings.alone(Path.of(config.data())).openTimeout();
    var start = Duration.ofSeconds(config.start_timeout()).minus(patience.dividedBy(2));
    return start.compareTo(patience) > 0 ? start : patience;
  }

  @Deactivate
  void stop() {
    learner.close();
    speaker.close();
    server.close();
    ovn.forEach(OvsdbServer::close);
    access.close();
    storeService.unregister();
    membership.unregister();
    messenger.unregister();
    counterReader.unregister();
    bgpState.unregister();
    activityReader.unregister();
    connectionReader.unregister();
    accessService.unregister();
    connections.close();
    counters.close();
    activity.close();
    reports.close();
    clusterProblems.close();
    storeWatch.close();
    silent.close();
    overdue.close();
    upgrade.close();
    divider.close();
    cluster.unregister();
    chassisSwitches.close();
    follower.close();
    hostingChassis.close();
    chassisNumbers.close();
    numbers.close();
    history.close();
    guarded.close();
    store.close();
  }
}
