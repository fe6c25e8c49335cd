package io.heddle.northbound.wiring;

import io.heddle.model.ovn.OvnDatabase;
import io.heddle.model.problem.Impact;
import io.heddle.model.problem.Problem;
import io.heddle.model.problem.Problems;
import io.heddle.model.store.RestorePoints;
import io.heddle.model.wiring.Boards;
import io.heddle.model.wiring.Replication;
import io.heddle.northbound.access.AccessControl;
import io.heddle.northbound.access.CannotListenException;
import io.heddle.northbound.authority.AuthorityUpkeep;
import io.heddle.northbound.authority.ClusterFolder;
import io.heddle.northbound.authority.Enrolment;
import io.heddle.northbound.authority.EnrolmentUpkeep;
import io.heddle.northbound.bgp.PeerSockets;
import io.heddle.northbound.division.ChassisDivider;
import io.heddle.northbound.grpc.CommitHistory;
import io.heddle.northbound.grpc.GrpcServer;
import io.heddle.northbound.grpc.GrpcSettings;
import io.heddle.northbound.migration.follower.OvnFollower;
import io.heddle.northbound.ovsdb.OvsdbServer;
import io.heddle.northbound.ovsdb.settings.OvsdbServerSettings;
import io.heddle.northbound.raft.RaftStore;
import io.heddle.northbound.raft.settings.StoreOpenException;
import io.heddle.northbound.raft.settings.StoreSettings;
import io.heddle.northbound.recovery.StoreSeed;
import io.heddle.northbound.upkeep.SafetyBackups;
import io.heddle.northbound.upkeep.Upkeep;
import io.heddle.runtime.Assembly;
import io.heddle.runtime.Scheduler;
import io.heddle.tls.Tls;
import io.heddle.v1.MemberActivity;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The whole bundle: the Raft store, the {@link MemberParts}, the follower of OVN and the servers.
 */
public final class NorthboundParts implements AutoCloseable {
  /**
   * The settings of the store and of the servers.
   *
   * @param grpc its roles are watched, and closed with the parts
   * @param certificate the one that this member reports as its own
   * @param http empty if the API is not served as HTTP
   * @param folder empty unless the cluster has an authority of its own
   * @param console the socket for the console
   */
  public record Settings(
      StoreSettings store,
      GrpcSettings grpc,
      OvsdbServerSettings northbound,
      OvsdbServerSettings southbound,
      Optional<Tls> certificate,
      ChassisDivider.Pace pace,
      Upkeep.Setup upkeep,
      Optional<Http> http,
      Optional<ClusterFolder> folder,
      Optional<Path> console) {
    /** Settings without backups, HTTP, a console and an own authority. */
    public Settings(
        StoreSettings store,
        GrpcSettings grpc,
        OvsdbServerSettings northbound,
        OvsdbServerSettings southbound,
        Optional<Tls> certificate,
        ChassisDivider.Pace pace) {
      this(
          store,
          grpc,
          northbound,
          southbound,
          certificate,
          pace,
          Upkeep.Setup.NONE,
          Optional.empty(),
          Optional.empty(),
          Optional.empty());
    }
  }

  /** The endpoint of the API as HTTP. */
  public record Http(InetSocketAddress address, Optional<Tls> tls) {}

  private static final Logger LOG = LoggerFactory.getLogger(NorthboundParts.class);

  private final Assembly parts = new Assembly();
  private final Assembly servers = new Assembly();
  private final RaftStore store;
  private final MemberParts member;

  /**
   * Returns when the store is ready and the servers listen. After a failure, nothing is left
   * running.
   *
   * @param lacking returns what keeps the whole member from being ready
   */
  public NorthboundParts(
      Boards boards, Settings settings, Supplier<List<String>> lacking, Scheduler scheduler)
      throws CannotListenException {
    try {
      var access = parts.add(settings.grpc().access());
      var restorePoints = restorePoints(settings, boards.problems(), scheduler);
      store = open(settings.store().withRestorePoints(restorePoints), scheduler);
      var log =
          new Replication(
              store, store.membership(), store.messenger(), store.cluster(), store::fault);
      var version = settings.grpc().program().version();
      var upkeep =
          parts.add(
              new Upkeep(
                  settings.upkeep(),
                  version,
                  settings.store().data(),
                  log,
                  boards.problems(),
                  scheduler));
      Supplier<MemberActivity> own =
          () -> boards.activity().read().toBuilder().setInstallation(upkeep.describe()).build();
      member =
          parts.add(
              new MemberParts(
                  boards,
                  log,
                  restorePoints,
                  settings.pace(),
                  () -> withCertificate(own.get(), settings.certificate()),
                  PeerSockets::tcp,
                  scheduler));
      var enrolment =
          settings
              .folder()
              .map(folder -> enrol(folder, settings, log, boards.problems(), scheduler));
      serve(boards, settings, enrolment, lacking);
      access.watch(AccessControl.WATCH, fault -> report(fault, boards.problems()));
      parts.add(new OvnFollower(store, store.membership(), boards.problems()));
    } catch (CannotListenException | RuntimeException fault) {
      close();
      throw fault;
    }
  }

  public RaftStore store() {
    return store;
  }

  public MemberParts member() {
    return member;
  }

  /** Closes the servers, so that clients go to other members before the other bundles stop. */
  public void stopServing() {
    servers.close();
  }

  @Override
  public void close() {
    stopServing();
    parts.close();
  }

  private RestorePoints restorePoints(Settings settings, Problems problems, Scheduler scheduler) {
    var name = settings.store().member();
    return settings
        .upkeep()
        .backups()
        .<RestorePoints>map(
            schedule -> parts.add(new SafetyBackups(schedule, name, problems, scheduler)))
        .orElse(RestorePoints.NONE);
  }

  private RaftStore open(StoreSettings settings, Scheduler scheduler) {
    var seed = new StoreSeed(settings.data());
    try {
      seed.settle();
      if (seed.exists() && !settings.peers().isEmpty()) {
        throw new StoreOpenException(
            StoreOpenException.Reason.CONFIGURATION,
            "After \"heddle recover\", cluster.members must list only this member.");
      }
      var opened = parts.add(RaftStore.open(settings));
      if (seed.exists()) {
        seed.commitTo(opened, scheduler);
      }
      return opened;
    } catch (IOException e) {
      throw new StoreOpenException(
          StoreOpenException.Reason.DAMAGED,
          "The recovered rows in " + settings.data() + " cannot be used: " + e,
          e);
    }
  }

  private Enrolment enrol(
      ClusterFolder folder,
      Settings settings,
      Replication log,
      Problems problems,
      Scheduler scheduler) {
    var grpc = settings.grpc();
    var tls =
        settings
            .certificate()
            .orElseThrow(
                () ->
                    new IllegalStateException(
                        "the authority in " + folder.path() + " needs tls.certificate"));
    int http =
        settings
            .http()
            .filter(own -> own.tls().isPresent())
            .map(own -> own.address().getPort())
            .orElse(0);
    var ports = new Enrolment.Ports(http, grpc.port(), grpc.program().managerPort());
    try {
      parts.add(new EnrolmentUpkeep(folder, log, grpc.access(), tls, problems, scheduler));
      folder.noteApiPort(grpc.port());
      var enrolment = new Enrolment(folder, store, store.membership(), ports, scheduler.clock());
      parts.add(new AuthorityUpkeep(enrolment, log, tls, problems, scheduler));
      return enrolment;
    } catch (IOException | GeneralSecurityException e) {
      throw new IllegalStateException(
          "the authority in " + folder.path() + " cannot be used: " + e, e);
    }
  }

  private void serve(
      Boards boards,
      Settings settings,
      Optional<Enrolment> enrolment,
      Supplier<List<String>> lacking)
      throws CannotListenException {
    var history = parts.add(new CommitHistory(store, CommitHistory.DEFAULT_CAPACITY));
    var guarded = member.guarded();
    var api =
        servers.add(
            new GrpcServer(
                guarded,
                Optional.of(store.cluster()),
                boards.progress(),
                boards.problems(),
                boards.language(),
                member.counters(),
                member.activity(),
                member.connections(),
                boards.reachability(),
                boards.analysis(),
                boards.logLevels(),
                history,
                lacking,
                settings.grpc().withEnrolment(enrolment)));
    settings.console().ifPresent(socket -> serveConsole(api, socket, boards.problems()));
    if (settings.http().isPresent()) {
      servers.add(api.serveHttp(settings.http().get().address(), settings.http().get().tls()));
    }
    servers.add(
        OvsdbServer.of(OvnDatabase.NORTHBOUND, guarded, store.membership(), settings.northbound()));
    servers.add(
        OvsdbServer.of(OvnDatabase.SOUTHBOUND, guarded, store.membership(), settings.southbound()));
  }

  /** Networks work without the console, so this does not stop the start. */
  private void serveConsole(GrpcServer api, Path socket, Problems problems) {
    try {
      servers.onClose(api.serveConsole(socket));
    } catch (IOException e) {
      var message =
          "the console cannot use the socket %s (%s); keep the data on a file system with Unix sockets"
              .formatted(socket, e.getMessage());
      problems.replace(
          "console", List.of(new Problem(Impact.DEGRADED, "Access", "console", message)));
    }
  }

  private static MemberActivity withCertificate(MemberActivity own, Optional<Tls> certificate) {
    return certificate
        .map(
            tls ->
                own.toBuilder()
                    .setCertificate(tls.own().toString())
                    .setCertificateExpires(tls.expires().getEpochSecond())
                    .build())
        .orElse(own);
  }

  private static void report(Optional<String> fault, Problems problems) {
    fault.ifPresent(LOG::warn);
    problems.replace(
        "access",
        fault.stream()
            .map(f -> new Problem(Impact.DEGRADED, "Access", "file", f + "; correct the file"))
            .toList());
  }
}
