package io.heddle.northbound.osgi;

import io.heddle.model.activity.ActivityReader;
import io.heddle.model.bgp.BgpState;
import io.heddle.model.cluster.Cluster;
import io.heddle.model.cluster.MemberMessenger;
import io.heddle.model.cluster.Membership;
import io.heddle.model.counter.CounterReader;
import io.heddle.model.observation.ConnectionReader;
import io.heddle.model.problem.Impact;
import io.heddle.model.problem.Problem;
import io.heddle.model.problem.Problems;
import io.heddle.model.store.Store;
import io.heddle.model.wiring.Boards;
import io.heddle.northbound.access.AccessControl;
import io.heddle.northbound.access.AccessException;
import io.heddle.northbound.access.CannotListenException;
import io.heddle.northbound.access.ConsoleSocket;
import io.heddle.northbound.authority.ClusterFolder;
import io.heddle.northbound.division.ChassisDivider;
import io.heddle.northbound.grpc.ApiLimits;
import io.heddle.northbound.grpc.GrpcSettings;
import io.heddle.northbound.ovsdb.settings.OvsdbServerSettings;
import io.heddle.northbound.raft.settings.MemberList;
import io.heddle.northbound.raft.settings.StoreOpenException;
import io.heddle.northbound.raft.settings.StoreOpenException.Reason;
import io.heddle.northbound.raft.settings.StoreSettings;
import io.heddle.northbound.upkeep.BackupSchedule;
import io.heddle.northbound.upkeep.Upkeep;
import io.heddle.northbound.wiring.NorthboundParts;
import io.heddle.runtime.Assembly;
import io.heddle.runtime.Scheduler;
import io.heddle.tls.ListenerTls;
import io.heddle.tls.TlsException;
import io.heddle.v1.Installation.Listener;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.osgi.framework.BundleContext;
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

    String http_address() default "127.0.0.1";

    int http_port() default 0;

    boolean http_tls() default false;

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

    boolean cluster_insecure() default false;

    int start_timeout() default 120;

    String backup_interval() default BackupSchedule.DEFAULT_INTERVAL;

    String backup_folder() default BackupSchedule.DEFAULT_FOLDER;

    String backup_keep() default BackupSchedule.DEFAULT_KEEP;

    // The endpoints of other bundles, which this one only reports.

    String ovsdb_address() default "0.0.0.0";

    String openflow_address() default "0.0.0.0";

    boolean openflow_tls() default false;

    String metrics_address() default "127.0.0.1";

    int metrics_port() default 9653;

    boolean metrics_tls() default false;

    String web_address() default "127.0.0.1";

    int web_port() default 9654;

    boolean web_tls() default false;

    String web_names() default "";
  }

  private static final Logger LOG = LoggerFactory.getLogger(Northbound.class);

  private final NorthboundParts parts;
  private final Assembly services = new Assembly();

  @Activate
  public Northbound(
      Config config,
      BundleContext context,
      @Reference Boards boards,
      @Reference ListenerTls listenerTls)
      throws CannotListenException, TlsException, AccessException {
    folder(config).ifPresent(folder -> name(folder, config.web_names(), boards.problems()));
    var access = access(config);
    var grpc =
        new GrpcSettings(
                config.grpc_address(),
                config.grpc_port(),
                listenerTls.door("grpc.tls", config.grpc_tls()),
                access,
                ApiLimits.DEFAULT)
            .withProgram(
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
    var storeSettings = store(config, listenerTls);
    var settings =
        new NorthboundParts.Settings(
            storeSettings,
            grpc,
            northbound,
            southbound,
            listenerTls.tls(),
            ChassisDivider.Pace.DEFAULT,
            new Upkeep.Setup(listeners(config, storeSettings), backups(config)),
            http(config, listenerTls),
            folder(config),
            Optional.of(ConsoleSocket.in(Path.of(config.data()))));
    this.parts =
        new NorthboundParts(boards, settings, boards.readiness()::lacking, Scheduler.system());
    var store = parts.store();
    var member = parts.member();
    offer(context, MemberMessenger.class, store.messenger());
    offer(context, CounterReader.class, member.counters());
    offer(context, BgpState.class, member.speaker());
    offer(context, ActivityReader.class, member.activity());
    offer(context, ConnectionReader.class, member.connections());
    offer(context, AccessControl.class, access);
    offer(context, Cluster.class, store.cluster());
    offer(context, Membership.class, store.membership());
    offer(context, Store.class, member.guarded());
  }

  private <T> void offer(BundleContext context, Class<T> type, T service) {
    services.onClose(context.registerService(type, service, null)::unregister);
  }

  private static List<Listener> listeners(Config config, StoreSettings store) {
    var all = new ArrayList<Listener>();
    all.add(listener("openflow", config.openflow_address(), config.openflow_tls()));
    all.add(listener("ovsdb", config.ovsdb_address(), config.ovsdb_tls()));
    all.add(listener("grpc", config.grpc_address(), config.grpc_tls()));
    all.add(listener("northbound", config.northbound_address(), config.northbound_tls()));
    all.add(listener("southbound", config.southbound_address(), config.southbound_tls()));
    if (config.http_port() != 0) {
      all.add(listener("http", config.http_address(), config.http_tls()));
    }
    if (config.metrics_port() != 0) {
      all.add(listener("metrics", config.metrics_address(), config.metrics_tls()));
    }
    if (config.web_port() != 0) {
      all.add(listener("web", config.web_address(), config.web_tls()));
    }
    store
        .listen()
        .or(store::address)
        .ifPresent(own -> all.add(listener("cluster", own.getHostString(), config.cluster_tls())));
    return all;
  }

  private static Listener listener(String name, String address, boolean tls) {
    return Listener.newBuilder().setName(name).setAddress(address).setTls(tls).build();
  }

  private static Optional<BackupSchedule> backups(Config config) {
    try {
      return BackupSchedule.parse(
          config.backup_interval(),
          config.backup_folder(),
          config.backup_keep(),
          Path.of(config.data()));
    } catch (IllegalArgumentException e) {
      throw new StoreOpenException(Reason.CONFIGURATION, e.getMessage(), e);
    }
  }

  private static Optional<NorthboundParts.Http> http(Config config, ListenerTls listenerTls)
      throws TlsException {
    return config.http_port() == 0
        ? Optional.empty()
        : Optional.of(
            new NorthboundParts.Http(
                new InetSocketAddress(config.http_address(), config.http_port()),
                listenerTls.door("http.tls", config.http_tls())));
  }

  private static Optional<ClusterFolder> folder(Config config) {
    return Optional.of(ClusterFolder.in(Path.of(config.data()))).filter(ClusterFolder::exists);
  }

  /** Networks work without these names, so a wrong one does not stop the start. */
  private static void name(ClusterFolder folder, String names, Problems problems) {
    var found = new ArrayList<Problem>();
    try {
      folder.nameAlso(names, Scheduler.system().clock().instant());
    } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
      found.add(
          new Problem(
              Impact.NOTICE,
              "Web",
              "names",
              "the certificate lacks the names of web.names: "
                  + e.getMessage()
                  + "; correct that, and restart Heddle"));
    }
    problems.replace("names", found);
  }

  private static AccessControl access(Config config) throws AccessException {
    if (!config.access_file().isBlank()) {
      return AccessControl.of(Path.of(config.access_file().strip()));
    }
    if (folder(config).isEmpty()
        && (config.grpc_tls() || config.northbound_tls() || config.southbound_tls())) {
      LOG.warn("No {} is set, so no certificate has a role", AccessControl.SETTING);
    }
    return AccessControl.withoutFile();
  }

  private static StoreSettings store(Config config, ListenerTls listenerTls) throws TlsException {
    var single =
        StoreSettings.alone(Path.of(config.data(), "store"))
            .withTls(listenerTls.door("cluster.tls", config.cluster_tls()));
    return members(config)
        .map(list -> single.clustered(list).withOpenTimeout(startTime(config)))
        .map(member -> member.withStaleAfter(Optional.of(StoreSettings.STALE_AFTER)))
        .orElse(single);
  }

  private static Optional<MemberList> members(Config config) {
    try {
      var members =
          MemberList.parse(
              config.cluster_member(),
              config.cluster_members(),
              config.cluster_address(),
              config.cluster_port());
      if (members.isPresent() && !config.cluster_tls() && !config.cluster_insecure()) {
        throw new IllegalArgumentException(
            "cluster.members needs cluster.tls (HEDDLE_CLUSTER_TLS=true), because without TLS each"
                + " machine or local user that reaches a member can change all networks. If only"
                + " the members can reach these ports, set HEDDLE_CLUSTER_INSECURE=true instead");
      }
      return members;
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
    parts.stopServing();
    services.close();
    parts.close();
  }
}
