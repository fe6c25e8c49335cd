package io.heddle.it.packets;

import io.heddle.analysis.trace.Failures;
import io.heddle.analysis.trace.LearnedState;
import io.heddle.analysis.trace.Trace;
import io.heddle.analysis.trace.TraceText;
import io.heddle.analysis.trace.TracedNetwork;
import io.heddle.compiler.CompileLoop;
import io.heddle.feature.Features;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Table;
import io.heddle.framework.packet.Packet;
import io.heddle.framework.punt.Injection;
import io.heddle.framework.punt.Injector;
import io.heddle.framework.punt.PacketInReceiver;
import io.heddle.framework.punt.PuntedPacket;
import io.heddle.framework.topology.UserspaceDatapath;
import io.heddle.model.MemoryStore;
import io.heddle.model.bgp.Announcements;
import io.heddle.model.bgp.EvpnHost;
import io.heddle.model.cluster.Ownership;
import io.heddle.model.counter.TrafficTotals;
import io.heddle.model.net.Address;
import io.heddle.model.problem.Problems;
import io.heddle.model.progress.Progress;
import io.heddle.model.store.Store;
import io.heddle.openflow.OpenflowSettings;
import io.heddle.openflow.OpenflowSouthbound;
import io.heddle.openflow.wire.ListenException;
import io.heddle.openflow.wire.SwitchSockets;
import io.heddle.packets.Script;
import io.heddle.packets.TestScene;
import io.heddle.runtime.Scheduler;
import io.heddle.v1.Chassis;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The hosts of one scene on real switches, which get their flows in the usual way: from the store
 * through the compiler and OpenFlow. Each packet that the tracer has followed is also sent to the
 * switches: the same packets must leave by the same ports, and the switches must learn the same
 * flows. No packet may get actions with {@link Hazards}.
 */
final class RealHosts implements TestScene.Witness, AutoCloseable {
  private static final Duration PATIENCE = Duration.ofSeconds(120);
  private static final Duration REPLY = Duration.ofSeconds(20);

  private final ConnectedSwitches<?> switches;

  private final MemoryStore store = new MemoryStore();
  private final GatheredCommits commits = new GatheredCommits(store);
  private final Progress progress = new Progress();
  private final CompileLoop compiler;
  private final OpenflowSouthbound openflow;
  private final PacketInReceiver replies = Features.replies(store, Scheduler.system());
  private final Queue<Function<TestScene, String>> handovers = new ConcurrentLinkedQueue<>();
  private final Map<UUID, List<LearnedState.Entry>> learned = new HashMap<>();
  private final Map<UUID, Injector> injectors = new ConcurrentHashMap<>();
  private final ChosenPorts ports = new ChosenPorts();
  private long settled = -1;
  private Failures failures = Failures.NONE;

  RealHosts(TestSwitch.Pool<?> pool) throws ListenException {
    this(new ConnectedSwitches<>(pool));
  }

  RealHosts(ConnectedSwitches<?> switches) throws ListenException {
    this.switches = switches;
    var problems = new Problems();
    this.compiler =
        new CompileLoop(
            commits, Features.ALL, progress, problems, new Announcements(), Scheduler.system());
    var loopback = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    this.openflow =
        new OpenflowSouthbound(
            store,
            compiler,
            new Receiver(),
            progress,
            problems,
            new TrafficTotals(System::nanoTime),
            snapshot -> Ownership.sole("m1", 1),
            OpenflowSettings.defaults().withListen(loopback),
            SwitchSockets.tcp(),
            Scheduler.system());
  }

  /**
   * Plays a data file on real switches, and returns it with its results.
   *
   * @param atEnd gets each switch after the last line
   */
  static <S extends TestSwitch> Script play(
      Script script, TestSwitch.Pool<S> pool, Consumer<S> atEnd) throws ListenException {
    var switches = new ConnectedSwitches<>(pool);
    try (var hosts = new RealHosts(switches)) {
      var played = script.play(new TestScene(hosts.store(), hosts));
      switches.all().forEach(atEnd);
      return played;
    }
  }

  /** The store for the scene's rows, from which the switches get their flows. */
  Store store() {
    return store;
  }

  /** Returns the switches to the pool. */
  @Override
  public void close() {
    openflow.close();
    compiler.close();
    switches.close();
  }

  @Override
  public void sent(
      TestScene scene, TracedNetwork.Host from, int ofport, Packet packet, Trace trace) {
    stopClocks(trace);
    var wire = (TracedNetwork.Wire.Interface) from.wires().get(ofport);
    var delivered = switches.send(scene, from.chassis(), wire.name(), ports.toReal(packet));
    compare(scene, from, ofport, packet, trace, delivered);
  }

  /** Learned flows never expire in the tracer, but gateways learn some for only a few seconds. */
  private void stopClocks(Trace trace) {
    for (var hop : trace.hops()) {
      if (hop.allSteps().anyMatch(RealHosts::learnsBriefly)) {
        switches.at(hop.host().chassis()).stopClock();
      }
    }
  }

  private static boolean learnsBriefly(Trace.Step step) {
    return step instanceof Trace.Looked looked
        && looked.hit().stream()
            .flatMap(hit -> hit.actions().stream())
            .anyMatch(
                action ->
                    action instanceof Action.Learn learn
                        && learn.ageSeconds() > 0
                        && learn.ageSeconds() < REPLY.toSeconds());
  }

  @Override
  public void sentByVtep(
      TestScene scene, TracedNetwork.Host to, Address vtep, int vni, Packet packet, Trace trace) {
    var outer =
        VtepPackets.wrap(scene, to, switches.at(to.chassis()), vtep, vni, ports.toReal(packet));
    var delivered = switches.send(scene, to.chassis(), TestSwitch.NIC, outer);
    compare(scene, to, EvpnHost.OFPORT, packet, trace, delivered);
  }

  @Override
  public void injected(TestScene scene, TracedNetwork.Host host, Injection sent, Trace trace) {
    switches.at(host.chassis()).expectPacketOuts();
    injectors.get(host.chassis()).inject(sent);
    compare(scene, host, /* ofport= */ 0, sent.packet(), trace, new ArrayList<>());
  }

  /**
   * @param ofport 0 for a packet of the controller
   */
  private void compare(
      TestScene scene,
      TracedNetwork.Host from,
      int ofport,
      Packet packet,
      Trace trace,
      List<String> delivered) {
    for (var hop : trace.hops()) {
      hop.allSteps()
          .filter(Trace.Clashed.class::isInstance)
          .forEach(any -> switches.at(hop.host().chassis()).expectClash());
    }
    var expected =
        Stream.concat(
                trace.deliveries().stream().map(TestScene::text),
                TrialCopies.and(trace).map(TestScene::text))
            .sorted()
            .toList();
    boolean controller =
        ofport == 0 || expected.stream().anyMatch(e -> e.contains(" to controller "));
    var came =
        ports.asTraced(packet, withReplies(scene, delivered, expected, controller), expected);
    if (!came.equals(expected)) {
      throw new AssertionError(
          "the tracer and Open vSwitch differ"
              + ("\ntracer:       " + expected)
              + ("\nOpen vSwitch: " + came)
              + ("\n\n" + TraceText.of(scene.fabric(), trace))
              + ("\n" + switches.at(from.chassis()).explain(ofport, packet)));
    }
    for (var host : scene.fabric().hosts()) {
      var now = trace.learned().of(host.chassis());
      var before = learned.put(host.chassis(), now);
      if (!now.equals(before == null ? List.of() : before)) {
        switches.at(host.chassis()).purge();
      }
    }
  }

  @Override
  public void learned(TestScene scene, LearnedState learned) {
    for (var host : scene.fabric().hosts()) {
      var expected =
          learned.of(host.chassis()).stream()
              .filter(entry -> entry.key().table() == Table.LEARNED)
              .map(InstalledFlows::text)
              .collect(Collectors.toCollection(TreeSet::new));
      var has = new InstalledFlows(switches.at(host.chassis())).learned();
      if (!has.equals(expected)) {
        throw new AssertionError(
            host.name()
                + " has learned something else than the tracer"
                + ("\ntracer:       " + expected)
                + ("\nOpen vSwitch: " + has));
      }
    }
  }

  /** Gives the real hosts the scene's ports, tunnels, underlay and flows. */
  @Override
  public void settled(TestScene scene) {
    if (scene.snapshot().revision() == settled && scene.failures().equals(failures)) {
      return;
    }
    settled = scene.snapshot().revision();
    failures = scene.failures();
    commits.passDuring(() -> install(scene));
  }

  private void install(TestScene scene) {
    switches.release(scene, gone -> {});
    switches.take(scene, host -> begin(scene, host.chassis()));
    scene.fabric().hosts().forEach(host -> wire(scene, host));
    scene.fabric().hosts().forEach(host -> awaitInstalled(host, settled));
    for (var host : scene.fabric().hosts()) {
      var plan = scene.network().plan(host.chassis()).flatMap(unit -> unit.flows().stream());
      switches.at(host.chassis()).installed(plan.toList());
    }
  }

  private void begin(TestScene scene, UUID chassis) {
    var row = scene.snapshot().get(Chassis.class, chassis).orElseThrow();
    switches.at(chassis).begin(row.getDatapathId(), openflow.port());
    row.getDatapathCapabilitiesMap().forEach(switches.at(chassis)::capable);
    switches.at(chassis).watch(flow -> requireHarmless(scene, chassis, flow));
  }

  private static void requireHarmless(TestScene scene, UUID chassis, DatapathFlow flow) {
    var row = scene.snapshot().get(Chassis.class, chassis);
    var hazards = Hazards.of(flow, row.filter(UserspaceDatapath::isUsedBy).isPresent());
    if (!hazards.isEmpty()) {
      throw new AssertionError(String.join("; ", hazards) + ":\n" + flow);
    }
  }

  private void awaitInstalled(TracedNetwork.Host host, long revision) {
    long deadline = System.nanoTime() + PATIENCE.toNanos();
    while (progress.installed(host.chassis()).orElse(-1) < revision) {
      if (System.nanoTime() > deadline) {
        throw new AssertionError(
            host.name() + " has not confirmed revision " + revision + ": " + openflow.switches());
      }
      LockSupport.parkNanos(1_000_000);
    }
  }

  private void wire(TestScene scene, TracedNetwork.Host host) {
    switches.address(scene, host);
    switches.at(host.chassis()).ports(ports(scene, host));
  }

  private static Map<String, List<String>> ports(TestScene scene, TracedNetwork.Host host) {
    var ports = new HashMap<String, List<String>>();
    host.wires()
        .forEach(
            (ofport, wire) -> {
              var number = "ofport_request=" + ofport;
              if (wire instanceof TracedNetwork.Wire.Interface i) {
                ports.put(i.name(), List.of("type=dummy", number));
              } else if (wire instanceof TracedNetwork.Wire.Watch) {
                ports.put("w" + ofport, List.of("type=dummy", number));
              } else if (wire instanceof TracedNetwork.Wire.Vteps vteps) {
                ports.put("t" + ofport, VtepPackets.columns(vteps, number));
              } else if (wire instanceof TracedNetwork.Wire.Tunnel tunnel) {
                var ip = ConnectedSwitches.addresses(scene, tunnel.chassis()).get(tunnel.type());
                ports.put(
                    "t" + ofport,
                    List.of(
                        "type=" + tunnel.type(),
                        number,
                        "options:key=flow",
                        "options:remote_ip=\"" + ip + "\""));
              } else if (wire instanceof TracedNetwork.Wire.SharedTunnel shared) {
                var columns = new ArrayList<String>();
                boolean ipv6 = shared.own().isIpv6();
                columns.add("type=" + shared.protocol().interfaceType(ipv6));
                columns.add(number);
                columns.add("options:key=flow");
                columns.add("options:remote_ip=flow");
                shared
                    .protocol()
                    .options()
                    .forEach((k, v) -> columns.add("options:" + k + "=" + v));
                ports.put("t" + ofport, columns);
              }
            });
    return ports;
  }

  private final class Receiver implements PacketInReceiver {
    @Override
    public void punted(UUID chassis, PuntedPacket packet, Injector back) {
      handedOver(chassis, packet, back);
    }

    @Override
    public void connected(UUID chassis, Injector back) {
      injectors.put(chassis, back);
    }
  }

  /**
   * Handles a packet-in from a real switch: sends the reply and records the packet for the test.
   */
  private void handedOver(UUID chassis, PuntedPacket packet, Injector back) {
    handovers.add(
        scene ->
            TestScene.text(
                new Trace.Handover(
                    scene.fabric().host(chassis),
                    packet.why(),
                    packet.packet(),
                    packet.registers())));
    switches.at(chassis).expectPacketOuts();
    replies.punted(chassis, packet, back);
  }

  /**
   * Adds packet-ins and what results from the controller's replies. The controller needs time, so
   * this waits while an expected packet from it is missing.
   */
  private List<String> withReplies(
      TestScene scene, List<String> delivered, List<String> expected, boolean controller) {
    long deadline = System.nanoTime() + REPLY.toNanos();
    boolean waiting = true;
    while (waiting) {
      if (controller) {
        delivered.addAll(switches.collect(scene));
      }
      for (var told = handovers.poll(); told != null; told = handovers.poll()) {
        delivered.add(told.apply(scene));
      }
      waiting = controller && delivered.size() < expected.size() && System.nanoTime() < deadline;
      LockSupport.parkNanos(waiting ? 200_000 : 0);
    }
    delivered.sort(null);
    return delivered;
  }
}
