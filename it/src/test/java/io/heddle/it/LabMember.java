package io.heddle.it;

import com.amazon.corretto.crypto.provider.AmazonCorrettoCryptoProvider;
import io.heddle.compiler.CompileLoop;
import io.heddle.compiler.wiring.CompilerParts;
import io.heddle.model.FreePort;
import io.heddle.model.cluster.Generation;
import io.heddle.model.host.Admission;
import io.heddle.model.problem.Problems;
import io.heddle.model.progress.Progress;
import io.heddle.model.wiring.Boards;
import io.heddle.northbound.access.AccessControl;
import io.heddle.northbound.bgp.Speaker;
import io.heddle.northbound.division.ChassisDivider.Pace;
import io.heddle.northbound.grpc.ApiLimits;
import io.heddle.northbound.grpc.GrpcSettings;
import io.heddle.northbound.ovsdb.settings.OvsdbServerSettings;
import io.heddle.northbound.raft.RaftStore;
import io.heddle.northbound.raft.settings.StoreSettings;
import io.heddle.northbound.wiring.NorthboundParts;
import io.heddle.openflow.OpenflowParts;
import io.heddle.openflow.OpenflowSettings;
import io.heddle.openflow.OpenflowSouthbound;
import io.heddle.openflow.wire.SwitchSockets;
import io.heddle.ovsdb.OvsdbSettings;
import io.heddle.ovsdb.OvsdbSouthbound;
import io.heddle.ovsdb.wire.HostSockets;
import io.heddle.runtime.Scheduler;
import io.heddle.tls.Tls;
import io.heddle.tls.TlsFiles;
import io.heddle.v1.Controller;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Calls the wiring of each bundle with the settings of a test, without the OSGi container. */
public final class LabMember implements AutoCloseable {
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

  /** System property: milliseconds after which a returning member gets its share of the chassis. */
  public static final String SETTLING = "heddle.it.settling";

  /** System property: milliseconds without progress after which a starting member gives up. */
  public static final String STANDSTILL = "heddle.it.standstill";

  /** System property: size in bytes of a log file of the store. */
  public static final String LOG_FILE = "heddle.it.log.file";

  /** System property: "true" gives TLS the native cryptography that the distribution has. */
  public static final String NATIVE_CRYPTOGRAPHY = "heddle.it.native.crypto";

  private final Scheduler scheduler = Scheduler.system();
  private final MemberBundles parts = new MemberBundles();
  private final Boards boards = Boards.empty(parts, scheduler);
  private final NorthboundParts northbound;
  private final CompilerParts compiler;
  private final OpenflowParts openflow;

  public LabMember(Path data, Ports ports) throws Exception {
    this(data, ports, Optional.empty(), AccessControl.withoutFile(), Optional.empty());
  }

  /**
   * @param tls TLS on all listeners; empty for plain TCP
   * @param access the roles of callers; closed with this controller
   * @param member its place in a cluster; empty for a single controller
   */
  public LabMember(
      Path data, Ports ports, Optional<Tls> tls, AccessControl access, Optional<Member> member)
      throws Exception {
    try {
      tls.map(parts::add).ifPresent(files -> boards.watch(files, scheduler.clock()));
      var settings =
          new NorthboundParts.Settings(
              member.map(m -> m.settings(data, tls)).orElseGet(() -> StoreSettings.alone(data)),
              new GrpcSettings(
                  member.map(Member::host).orElse(GrpcSettings.DEFAULT.host()),
                  ports.grpc(),
                  tls,
                  access,
                  ApiLimits.DEFAULT),
              new OvsdbServerSettings("127.0.0.1", ports.northbound())
                  .withTls(tls)
                  .withAccess(access),
              new OvsdbServerSettings("127.0.0.1", ports.southbound())
                  .withTls(tls)
                  .withAccess(access),
              tls,
              pace());
      northbound = parts.add(new NorthboundParts(boards, settings, List::of, scheduler));
      var store = northbound.member().guarded();
      var membership = store().membership();
      compiler =
          parts.add(new CompilerParts(boards, store, membership, store().messenger(), scheduler));
      Generation.begin(
          store,
          member
              .map(m -> m.row(ports, tls))
              .orElseGet(() -> Controller.newBuilder().setName(membership.view().self()).build()),
          scheduler);
      var switches =
          OpenflowSettings.defaults()
              .withAdmission(Admission.of("0.0.0.0/0 ::/0"))
              .withListen(new InetSocketAddress("0.0.0.0", ports.openflow()))
              .withTls(tls);
      openflow =
          parts.add(
              new OpenflowParts(
                  boards,
                  store,
                  membership,
                  compiler.loop(),
                  compiler.packetIns(),
                  switches,
                  SwitchSockets.tcp(),
                  scheduler));
      var hosts =
          OvsdbSettings.defaults()
              .withAdmission(Admission.of("0.0.0.0/0 ::/0"))
              .withListen(new InetSocketAddress("0.0.0.0", ports.ovsdb()))
              .with(s -> s.openFlowPort(ports.openflow()).tls(tls).openFlowTls(tls.isPresent()));
      parts.add(
          new OvsdbSouthbound(boards, store, membership, hosts, HostSockets.tcp(), scheduler));
      parts.<AutoCloseable>add(northbound::stopServing);
    } catch (Exception e) {
      close();
      throw e;
    }
  }

  private static Pace pace() {
    return Optional.ofNullable(Long.getLong(SETTLING))
        .map(Duration::ofMillis)
        .map(settling -> new Pace(settling, settling, Duration.ZERO, Pace.DEFAULT.arrival()))
        .orElse(Pace.DEFAULT);
  }

  public RaftStore store() {
    return northbound.store();
  }

  public CompileLoop compiler() {
    return compiler.loop();
  }

  public Speaker speaker() {
    return northbound.member().speaker();
  }

  public Progress progress() {
    return boards.progress();
  }

  public Problems problems() {
    return boards.problems();
  }

  public OpenflowSouthbound openflow() {
    return openflow.southbound();
  }

  /** Closes the parts in reverse order of their creation. */
  @Override
  public void close() throws Exception {
    parts.close();
  }

  /**
   * Arguments: data folder and the ports in the order of {@link Ports}. Optional, in this order:
   * "tls" and the files of the certificate, its key and the authorities; "access" and the file that
   * grants roles; "member" and the arguments of {@link Member#of}. Prints "ready" and runs until it
   * is stopped.
   */
  public static void main(String[] args) throws Exception {
    if (Boolean.getBoolean(NATIVE_CRYPTOGRAPHY)) {
      AmazonCorrettoCryptoProvider.install();
    }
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
        new LabMember(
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

  private static void end(LabMember controller) {
    try {
      controller.close();
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }
}
