package io.heddle.feature.migration;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.analysis.trace.LearnedState;
import io.heddle.analysis.trace.Trace;
import io.heddle.analysis.trace.TracedNetwork;
import io.heddle.analysis.trace.Tracer;
import io.heddle.framework.packet.Packet;
import io.heddle.framework.punt.Injection;
import io.heddle.framework.punt.PuntedPacket;
import io.heddle.model.MemoryStore;
import io.heddle.model.host.PortClaims;
import io.heddle.model.problem.Problems;
import io.heddle.packets.TestScene;
import io.heddle.runtime.VirtualTime;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.PortBinding;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The controller gets no report of a VM's announcements here, and has to ask the hosts. */
class ArrivalsTest implements TestScene.Witness {
  private static final String NETWORK =
      """
      host hv1 geneve 192.0.2.1
      host hv2 geneve 192.0.2.2
      switch s
      port vm on s at hv1 addresses "0a:0a 10.0.0.1"
      set LogicalSwitchPort vm options.requested-chassis=hv1,hv2 options.activation-strategy=rarp
      bind vm at hv2 as next
      """;

  private static final Duration LONG = Duration.ofSeconds(5);

  private final VirtualTime time = new VirtualTime(1);
  private final MemoryStore store = new MemoryStore();
  private final TestScene scene = new TestScene(store, this);
  private final Arrivals arrivals = new Arrivals(store, new Problems(), this::ask, time.process());
  private LearnedState learned = LearnedState.NOTHING;

  /** The flows of the hosts, if these get no changes. */
  private Optional<TracedNetwork> outdated = Optional.empty();

  private int questions;

  @BeforeEach
  void build() {
    NETWORK.lines().forEach(scene::perform);
  }

  @AfterEach
  void close() {
    arrivals.close();
  }

  @Override
  public void sent(TestScene in, TracedNetwork.Host host, int ofport, Packet packet, Trace trace) {
    learned = trace.learned();
  }

  private void ask(UUID chassis, Injection question) {
    questions++;
    var flows = outdated.orElseGet(scene::fabric);
    learned = learned.in(flows);
    var trace =
        Tracer.trace(
            flows, learned, chassis, question.table(), question.registers(), question.packet());
    for (var report : trace.handovers()) {
      var packet = new PuntedPacket(report.why(), report.packet(), report.registers());
      arrivals.punted(chassis, packet, none -> {});
    }
  }

  private void announces(String at) {
    scene.perform("send " + at + " eth 0a:0a > broadcast type 0x8035 \"reverse ARP\"");
  }

  private String holder() {
    var rows = store.snapshot();
    var port = rows.byName(LogicalSwitchPort.class, "vm").orElseThrow();
    return PortClaims.of(port, rows).holder().orElseThrow().as(PortBinding.class).getInterface();
  }

  private void staysAt(String holder) {
    time.stays("the port at " + holder, LONG, () -> holder().equals(holder));
  }

  @Test
  void thePortFollowsEachLostAnnouncementOnce() {
    staysAt("vm");
    for (var at : new String[] {"next", "vm", "next"}) {
      announces(at);
      time.becomes(at, this::holder);
      staysAt(at);
    }
  }

  @Test
  void withoutAStrategyOnlyGratuitousArpCounts() {
    scene.perform("set LogicalSwitchPort vm options.requested-chassis=hv1,hv2");
    scene.perform("send next eth 0a:0a > broadcast arp request who-has 10.0.0.9 tell 10.0.0.1");
    staysAt("vm");
    scene.perform("send next eth 0a:0a > broadcast arp request who-has 10.0.0.1 tell 10.0.0.1");
    time.becomes("next", this::holder);
  }

  @Test
  void withoutRequestedChassisAnyFrameOfTheVmMovesThePortForGood() {
    scene.perform("set PortBinding interface=next silent=true");
    scene.perform("set LogicalSwitchPort vm options.requested-chassis=");
    scene.perform("send next eth 0a:77 > broadcast arp request who-has 10.0.0.9 tell 10.0.0.1");
    staysAt("vm");
    scene.perform("send next eth 0a:0a > broadcast arp request who-has 10.0.0.9 tell 10.0.0.1");
    time.becomes("next", this::holder);
    announces("vm");
    staysAt("next");
  }

  @Test
  void aFailedCommitIsRepeated() {
    announces("next");
    store.available(false);
    staysAt("vm");
    store.available(true);
    time.becomes("next", this::holder);
  }

  @Test
  void aHostWithOutdatedFlowsDoesNotTakeThePortBack() {
    announces("next");
    outdated = Optional.of(scene.fabric());
    time.becomes("next", this::holder);
    scene.perform("set PortBinding interface=vm arrival=2");
    staysAt("vm");
  }

  @Test
  void anAbortedMigrationLeavesNothingBehind() {
    announces("next");
    scene.perform("set LogicalSwitchPort vm options.requested-chassis=hv1");
    learned = learned.in(scene.fabric());
    staysAt("vm");
    assertEquals(0, questions);
    scene.perform(
        "set LogicalSwitchPort vm options.requested-chassis=hv1,hv2"
            + " options.activation-strategy=rarp");
    staysAt("vm");
  }
}
