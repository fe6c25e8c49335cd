package io.heddle.it.packets;

import io.heddle.analysis.trace.LearnedState;
import io.heddle.analysis.trace.Trace;
import io.heddle.analysis.trace.TracedNetwork;
import io.heddle.analysis.trace.Tracer;
import io.heddle.compiler.CompileLoop;
import io.heddle.compiler.Network;
import io.heddle.feature.Features;
import io.heddle.framework.flow.Table;
import io.heddle.framework.packet.Packet;
import io.heddle.model.MemoryStore;
import io.heddle.model.bgp.Announcements;
import io.heddle.model.cluster.Ownership;
import io.heddle.model.counter.TrafficTotals;
import io.heddle.model.problem.Problem;
import io.heddle.model.problem.Problems;
import io.heddle.model.progress.Progress;
import io.heddle.model.schema.Schema;
import io.heddle.model.state.Outcome;
import io.heddle.model.store.Edit;
import io.heddle.openflow.OpenflowSettings;
import io.heddle.openflow.OpenflowSouthbound;
import io.heddle.openflow.wire.ListenException;
import io.heddle.openflow.wire.SwitchSockets;
import io.heddle.runtime.Scheduler;
import io.heddle.v1.Chassis;
import io.heddle.v1.Operation;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A network whose chassis hv0 is a real switch; all other chassis exist only as rows. */
final class SingleSwitchNetwork implements AutoCloseable {
  private static final Duration PATIENCE = Duration.ofSeconds(120);
  private static final String DATAPATH_ID = "00000000000000f0";

  private final SwitchPool pool;
  private final MemoryStore store = new MemoryStore();
  private final Progress progress = new Progress();
  private final CompileLoop compiler;
  private final OpenflowSouthbound openflow;
  private final DummySwitch real;
  private final UUID chassis;
  private final Network network;

  /**
   * @param ports the real ports of hv0 by OpenFlow port number
   */
  SingleSwitchNetwork(SwitchPool pool, List<Operation> rows, Map<Integer, String> ports)
      throws ListenException {
    this(pool, List.of(), rows, ports);
  }

  /**
   * @param first committed before the rows, such as the format version that they need
   */
  SingleSwitchNetwork(
      SwitchPool pool, List<Operation> first, List<Operation> rows, Map<Integer, String> ports)
      throws ListenException {
    first.forEach(operation -> store.commit(Edit.observation(operation)).join());
    this.pool = pool;
    var problems = new Problems();
    this.compiler =
        new CompileLoop(
            store, Features.ALL, progress, problems, new Announcements(), Scheduler.system());
    var loopback = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    this.openflow =
        new OpenflowSouthbound(
            store,
            compiler,
            Features.replies(store, Scheduler.system()),
            progress,
            problems,
            new TrafficTotals(System::nanoTime),
            snapshot -> Ownership.sole("m1", 1),
            OpenflowSettings.defaults().withListen(loopback),
            SwitchSockets.tcp(),
            Scheduler.system());
    this.real = pool.take();
    real.begin(DATAPATH_ID, openflow.port());
    var wanted = new TreeMap<String, List<String>>();
    ports.forEach((n, name) -> wanted.put(name, List.of("type=dummy", "ofport_request=" + n)));
    real.ports(wanted);
    var all = new ArrayList<>(rows);
    all.add(Edit.put(Chassis.newBuilder().setName("hv0").setDatapathId(DATAPATH_ID).build()));
    if (store.commit(Edit.observation(all)).join() instanceof Outcome.Refused refused) {
      throw new IllegalArgumentException("refused: " + refused);
    }
    this.chassis =
        store.snapshot().named(Schema.rows().kind(Chassis.class), "hv0").iterator().next();
    this.network = Network.of(Features.ALL, store.snapshot());
    awaitInstalled();
  }

  private void awaitInstalled() {
    long deadline = System.nanoTime() + PATIENCE.toNanos();
    while (progress.installed(chassis).orElse(-1) < store.snapshot().revision()) {
      if (System.nanoTime() > deadline) {
        throw new AssertionError("hv0 has not confirmed its flows: " + openflow.switches());
      }
      try {
        TimeUnit.MILLISECONDS.sleep(20);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new IllegalStateException(e);
      }
    }
  }

  Collection<Problem> problems() {
    return network.problems();
  }

  /** The tracer's result for a packet. */
  Trace trace(int ofport, Packet packet) {
    var fabric = TracedNetwork.of(store.snapshot(), c -> network.plan(c).toList());
    return Tracer.trace(fabric, LearnedState.NOTHING, chassis, ofport, packet);
  }

  /** The switch's own trace of a packet. */
  Explained explain(int ofport, Packet packet) {
    return new Explained(real.explain(ofport, packet));
  }

  /** Sends a packet into a port, and returns the packets that leave by each port. */
  Map<String, List<Packet>> send(String port, Packet packet) {
    real.sent();
    real.receive(port, packet);
    return real.sent();
  }

  /** The switch of hv0. */
  DummySwitch host() {
    return real;
  }

  @Override
  public void close() {
    openflow.close();
    compiler.close();
    pool.give(real);
  }

  /** The output of ofproto/trace for one packet (see ovs-vswitchd(8)). */
  record Explained(String text) {
    private static final Pattern LOOKUP = Pattern.compile("(?m)^ *\\d+\\. ");
    private static final Pattern UNDERLAY = Pattern.compile("bridge\\(\"br-phys\"\\)");

    /**
     * The number of look-ups after the first one, without those in the underlay's bridge, of which
     * tunnels need one each.
     */
    int lookUps() {
      return (int) (count(LOOKUP) - count(UNDERLAY) - 1);
    }

    /** A trace also follows the further pass that only a packet too long for its tunnel has. */
    private long count(Pattern pattern) {
      return Stream.of(text.split("(?m)^recirc\\(", -1))
          .filter(pass -> !pass.contains("Resuming from table " + Table.TUNNEL_OUT.number()))
          .flatMap(pass -> pattern.matcher(pass).results())
          .count();
    }
  }
}
