package io.heddle.it;

import io.heddle.compiler.CheckedPacketIns;
import io.heddle.compiler.CompileLoop;
import io.heddle.compiler.EncapsulationChange;
import io.heddle.compiler.PortStatus;
import io.heddle.compiler.Reach;
import io.heddle.expression.Expression;
import io.heddle.feature.Features;
import io.heddle.model.AccessAnalysis;
import io.heddle.model.FreePort;
import io.heddle.model.Generation;
import io.heddle.model.LogLevels;
import io.heddle.model.Ownership;
import io.heddle.model.Progress;
import io.heddle.model.Reachability;
import io.heddle.model.activity.LossyTunnels;
import io.heddle.model.bgp.Announcements;
import io.heddle.model.observation.Observations;
import io.heddle.model.ovn.OvnDatabase;
import io.heddle.model.problem.MatchCheck;
import io.heddle.model.problem.Problem;
import io.heddle.model.problem.Problems;
import io.heddle.model.state.Snapshot;
import io.heddle.northbound.CannotListenException;
import io.heddle.northbound.ChassisDivider;
import io.heddle.northbound.ChassisDivider.Pace;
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
import io.heddle.northbound.raft.settings.StoreSettings;
import io.heddle.openflow.OpenflowSettings;
import io.heddle.openflow.OpenflowSouthbound;
import io.heddle.ovsdb.OvsdbSettings;
import io.heddle.ovsdb.OvsdbSouthbound;
import io.heddle.reach.Analyzer;
import io.heddle.reach.GuardWatch;
import io.heddle.tls.Tls;
import io.heddle.tls.TlsFiles;
import io.heddle.v1.Controller;
import io.heddle.v1.MemberActivity;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;

/** A complete controller, assembled without the OSGi container. */
public final class PlainController implements AutoCloseable {
  /** The ports of its listeners. */
  public record Ports(int openflow, int ovsdb, int grpc, int northbound, int southbound) {
    /** Returns ports that are free at the moment. */
    public static Ports free() {
      return new Ports(
          FreePort.next(), FreePort.next(), FreePort.next(), FreePort.next(), FreePort.next());
    }
  }

  /**
   * A member of a cluster.
   *
   * @param advertised the IP address at which hosts reach it
   * @param members the addresses at which members reach each other, by name, including this one
   */
  public record Member(String self, String advertised, Map<String, InetSocketAddress> members) {
    /**
     * Arguments: self, advertised, then for each member "NAME=PORT" (on loopback) or
     * "NAME=HOST:PORT".
     */
    public static Member of(List<String> arguments) {
      var members = new TreeMap<String, InetSocketAddress>();
      for (var argument : arguments.subList(2, arguments.size())) {
        var parts = argument.split("[=:]", -1);
        members.put(
            parts[0],
            new InetSocketAddress(
                parts.length > 2 ? parts[1] : "127.0.0.1",
                Integer.parseInt(parts[parts.length - 1])));
      }
      return new Member(arguments.get(0), arguments.get(1), members);
    }

    /** Settings for the store in that folder. */
    public StoreSettings settings(Path data) {
      return settings(data, Optional.empty());
    }

    private StoreSettings settings(Path data, Optional<Tls> tls) {
      var others = new TreeMap<>(members);
      var own = others.remove(self);
      var alone = StoreSettings.alone(data);
      return alone
          .withSegmentBytes(Integer.getInteger(LOG_FILE, alone.segmentBytes()))
          .withOpenTimeout(
              Duration.ofMillis(Long.getLong(STANDSTILL, alone.openTimeout().toMillis())))
          .withTls(tls)
          .clustered(self, own, others);
    }

    private Controller row(Ports ports, Optional<Tls> tls) {
      var target = (tls.isPresent() ? "ssl:" : "tcp:") + advertised + ":";
      return Controller.newBuilder()
          .setName(self)
          .setOpenflow(target + ports.openflow())
          .setOvsdb(target + ports.ovsdb())
          .build();
    }

    /** The address at which clients reach this member. */
    private String host() {
      return members.get(self).getHostString();
    }
  }

  private static final int HISTORY = 10_000;

  /** System property: milliseconds after which a returning member gets its share of the chassis. */
  public static final String SETTLING = "heddle.it.settling";

  /** System property: milliseconds without progress after which a starting member gives up. */
  public static final String STANDSTILL = "heddle.it.standstill";

  /** System property: size in bytes of a log file of the store. */
  public static final String LOG_FILE = "heddle.it.log.file";

  private final Deque<AutoCloseable> parts = new ArrayDeque<>();
  private final Problems problems = new Problems();
  private final Progress progress = new Progress();
  private final RaftStore store;
  private final GuardedStore guarded;
  private final CompileLoop compiler;
  private final Speaker speaker;
  private final OpenflowSouthbound openflow;

  public PlainController(Path data, Ports ports) throws Exception {
    this(data, ports, Optional.empty(), AccessControl.withoutFile(), Optional.empty());
  }

  /**
   * @param tls TLS on all listeners; empty for plain TCP
   * @param access the roles of callers; closed with this controller
   * @param member its place in a cluster; empty for a single controller
   */
  public PlainController(
      Path data, Ports ports, Optional<Tls> tls, AccessControl access, Optional<Member> member)
      throws Exception {
    try {
      part(access);
      tls.map(this::part).ifPresent(this::watch);
      store =
          part(
              RaftStore.open(
                  member
                      .map(m -> m.settings(data, tls))
                      .orElseGet(() -> StoreSettings.alone(data))));
      var analyzer = part(new Analyzer());
      var analysis = new AccessAnalysis();
      analysis.answerBy(analyzer);
      guarded = part(new GuardedStore(store, analysis, store.messenger()));
      part(new GuardWatch(store, analyzer, problems));
      var history = part(new CommitHistory(store, HISTORY));
      var announcements = new Announcements();
      compiler = part(new CompileLoop(store, Features.ALL, progress, problems, announcements));
      var reachability = new Reachability();
      reachability.answerBy(new Reach(compiler));
      var membership = store.membership();
      Function<Snapshot, Ownership> ownership =
          snapshot -> Ownership.of(snapshot, membership.view());
      var packetIns =
          part(
              Features.packetIns(
                  store, problems, new LossyTunnels(), store.messenger(), ownership));
      part(new PortStatus(store, progress, ownership, packetIns.trials()::first));
      part(new EncapsulationChange(store, progress, ownership, packetIns.trials()::start));
      Generation.begin(
          store,
          member
              .map(m -> m.row(ports, tls))
              .orElseGet(() -> Controller.newBuilder().setName(membership.view().self()).build()));
      part(new ChassisDivider(store, membership, progress, store.messenger(), pace()));
      part(new RollingUpgrade(store, membership, store.cluster()));
      part(new HostingChassis(store, membership));
      speaker = part(new Speaker(store, membership, announcements, problems));
      var activity =
          part(
              new ClusterActivity(
                  MemberActivity::getDefaultInstance, speaker, membership, store.messenger()));
      part(new RouteLearner(store, membership, speaker, problems, store.messenger(), activity));
      part(new ChassisSwitches(guarded, membership, problems));
      part(new SilentMembers(store.cluster(), problems));
      part(new OverdueCommits(store, membership, problems, Clock.systemUTC()));
      part(new StoreWatch(membership.view().self(), store::fault, problems));
      part(new ProgressReports(progress, store.messenger()));
      part(new ClusterProblems(problems, membership, store.messenger()));
      openflow =
          part(
              new OpenflowSouthbound(
                  store,
                  compiler,
                  new CheckedPacketIns(compiler, packetIns),
                  progress,
                  problems,
                  ownership,
                  OpenflowSettings.defaults()
                      .withListen(new InetSocketAddress("0.0.0.0", ports.openflow()))
                      .withTls(tls)));
      openflow.start();
      var observations = new Observations();
      observations.overRateBy(openflow::unsampled);
      var connections =
          part(new ClusterConnections(observations, store, membership, store.messenger()));
      var ovsdb =
          part(
              new OvsdbSouthbound(
                  store,
                  progress,
                  problems,
                  ownership,
                  OvsdbSettings.defaults()
                      .withListen(new InetSocketAddress("0.0.0.0", ports.ovsdb()))
                      .with(
                          s ->
                              s.openFlowPort(ports.openflow())
                                  .tls(tls)
                                  .openFlowTls(tls.isPresent())),
                  observations));
      ovsdb.start();
      part(new OvnFollower(store, store.membership(), problems));
      part(
          new GrpcServer(
              guarded,
              Optional.of(store.cluster()),
              progress,
              problems,
              language(),
              part(new ClusterCounters(openflow, store.membership(), store.messenger())),
              activity,
              connections,
              reachability,
              analysis,
              new LogLevels(),
              history,
              List::of,
              new GrpcSettings(
                  member.map(Member::host).orElse(GrpcSettings.DEFAULT.host()),
                  ports.grpc(),
                  tls,
                  access,
                  ApiLimits.DEFAULT)));
      part(new ConfigurationNumbers(store, store.membership(), progress, Clock.systemUTC()));
      part(new ChassisNumbers(store, progress, Clock.systemUTC()));
      ovn(OvnDatabase.NORTHBOUND, ports.northbound(), tls, access);
      ovn(OvnDatabase.SOUTHBOUND, ports.southbound(), tls, access);
    } catch (Exception e) {
      close();
      throw e;
    }
  }

  private void ovn(OvnDatabase database, int port, Optional<Tls> tls, AccessControl access)
      throws CannotListenException {
    var settings = new OvsdbServerSettings("127.0.0.1", port).withTls(tls).withAccess(access);
    part(OvsdbServer.of(database, guarded, store.membership(), settings));
  }

  private static MatchCheck language() {
    var language = new MatchCheck();
    language.readBy(Expression::fault);
    return language;
  }

  private static Pace pace() {
    return Optional.ofNullable(Long.getLong(SETTLING))
        .map(Duration::ofMillis)
        .map(settling -> new Pace(settling, settling, Duration.ZERO, Pace.DEFAULT.arrival()))
        .orElse(Pace.DEFAULT);
  }

  private void watch(Tls tls) {
    tls.watch(
        Tls.WATCH,
        System.out::println,
        fault ->
            problems.replace(
                "tls", fault.stream().map(f -> new Problem("TLS", "files", f)).toList()));
  }

  private <T extends AutoCloseable> T part(T part) {
    parts.push(part);
    return part;
  }

  public RaftStore store() {
    return store;
  }

  public CompileLoop compiler() {
    return compiler;
  }

  public Speaker speaker() {
    return speaker;
  }

  public Progress progress() {
    return progress;
  }

  public Problems problems() {
    return problems;
  }

  public OpenflowSouthbound openflow() {
    return openflow;
  }

  /** Closes the parts in reverse order of their creation. */
  @Override
  public void close() throws Exception {
    while (!parts.isEmpty()) {
      parts.pop().close();
    }
  }

  /**
   * Arguments: data folder and the ports in the order of {@link Ports}. Optional, in this order:
   * "tls" and the files of the certificate, its key and the authorities; "access" and the file that
   * grants roles; "member" and the arguments of {@link Member#of}. Prints "ready" and runs until it
   * is stopped.
   */
  public static void main(String[] args) throws Exception {
    var more = new ArrayDeque<>(List.of(args).subList(6, args.length));
    var tls = Optional.<Tls>empty();
    if ("tls".equals(more.peek())) {
      more.pop();
      tls = Optional.of(new Tls(TlsFiles.of(file(more), file(more), file(more))));
    }
    var access = AccessControl.withoutFile();
    if ("access".equals(more.peek())) {
      more.pop();
      access = AccessControl.of(file(more));
    }
    var member = Optional.<Member>empty();
    if ("member".equals(more.peek())) {
      more.pop();
      member = Optional.of(Member.of(List.copyOf(more)));
    }
    var controller =
        new PlainController(
            Path.of(args[0]),
            new Ports(
                Integer.parseInt(args[1]),
                Integer.parseInt(args[2]),
                Integer.parseInt(args[3]),
                Integer.parseInt(args[4]),
                Integer.parseInt(args[5])),
            tls,
            access,
            member);
    Runtime.getRuntime().addShutdownHook(new Thread(() -> end(controller), "end"));
    System.out.println("ready");
    Thread.currentThread().join();
  }

  private static Path file(Deque<String> words) {
    return Path.of(words.pop());
  }

  private static void end(PlainController controller) {
    try {
      controller.close();
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }
}
