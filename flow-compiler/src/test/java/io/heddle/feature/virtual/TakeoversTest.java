package io.heddle.feature.virtual;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Meter;
import io.heddle.framework.flow.Punt;
import io.heddle.framework.packet.Packet;
import io.heddle.framework.punt.Injection;
import io.heddle.framework.punt.PuntedPacket;
import io.heddle.model.MemoryStore;
import io.heddle.model.problem.Problems;
import io.heddle.model.state.Outcome;
import io.heddle.model.store.Edit;
import io.heddle.runtime.Scheduler;
import io.heddle.runtime.VirtualTime;
import io.heddle.v1.Chassis;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Operation;
import io.heddle.v1.PortBinding;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class TakeoversTest {
  private static final Packet ANNOUNCEMENT =
      Packet.parse("eth 0a:0a > broadcast arp request who-has 10.0.0.9 tell 10.0.0.9");

  private final VirtualTime time = new VirtualTime(1);
  private final Scheduler scheduler = time.process();
  private final MemoryStore store = new MemoryStore();
  private final List<Injection> questions = new CopyOnWriteArrayList<>();
  private final Takeovers takeovers =
      new Takeovers(
          store, new Problems(), (chassis, question) -> questions.add(question), scheduler);

  @BeforeEach
  void fill() {
    commit(Edit.put(LogicalSwitch.newBuilder().setName("s").build()));
    for (var name : List.of("a", "b", "c")) {
      commit(Edit.put(port(name).build()));
      var claim = PortBinding.newBuilder().setLogicalPort(name).setChassis("hv-" + name);
      commit(
          Edit.put(Chassis.newBuilder().setName("hv-" + name).build()),
          Edit.put(claim.setInterface("tap").setOfport(1).build()));
    }
    commit(
        Edit.put(
            port("v")
                .setType("virtual")
                .putOptions("virtual-ip", "10.0.0.9")
                .putOptions("virtual-parents", "a,b")
                .build()));
  }

  @AfterEach
  void close() {
    takeovers.close();
  }

  private static LogicalSwitchPort.Builder port(String name) {
    return LogicalSwitchPort.newBuilder().setName(name).setLogicalSwitch("s");
  }

  private void commit(Operation... operations) {
    var outcome = store.commit(Edit.observation(operations)).join();
    assertTrue(outcome instanceof Outcome.Committed, outcome::toString);
  }

  private LogicalSwitchPort row(String name) {
    var uuid = store.snapshot().index(LogicalSwitchPort.class, "name", name).iterator().next();
    return store.snapshot().get(LogicalSwitchPort.class, uuid).orElseThrow();
  }

  private void announces(String parent) {
    announces(parent, "hv-" + parent);
  }

  private void announces(String parent, String host) {
    var chassis = store.snapshot().index(Chassis.class, "name", host).iterator().next();
    int subject = row("v").getTunnelKey();
    var why = new Action.Punt(Punt.SHARED_ADDRESS, Meter.SHARED_ADDRESSES.limit(1), subject);
    int datapath =
        store
            .snapshot()
            .get(LogicalSwitch.class, UUID.fromString(row("v").getLogicalSwitch()))
            .orElseThrow()
            .getTunnelKey();
    var registers =
        Map.of(
            Field.DATAPATH, Bits.of(datapath),
            Field.INPORT, Bits.of(row(parent).getTunnelKey()));
    takeovers.punted(chassis, new PuntedPacket(why, ANNOUNCEMENT, registers), injection -> {});
  }

  private void awaitHolder(String parent) {
    time.becomes(parent, () -> row("v").getVirtualParent());
  }

  @Test
  void aHostCannotSpeakForTheVmsOfOthers() {
    var holders = new CopyOnWriteArrayList<String>();
    try (var changes = store.subscribe((after, all) -> holders.add(row("v").getVirtualParent()))) {
      announces("a", "hv-c");
      announces("b");
      awaitHolder("b");
      assertFalse(holders.contains("a"), holders::toString);
    }
  }

  /** The keys of the ports that were asked since the last call. */
  private List<Integer> asked() {
    time.runFor(Duration.ofMinutes(1));
    var ports = questions.stream().map(one -> (int) one.registers().get(Field.OUTPORT).low());
    var keys = ports.toList();
    questions.clear();
    return keys;
  }

  private void connects(String host) {
    var chassis = store.snapshot().index(Chassis.class, "name", host).iterator().next();
    takeovers.connected(chassis, injection -> {});
  }

  @Test
  void theOtherParentsAreAskedWhenTheirHostsConnect() {
    announces("a");
    awaitHolder("a");
    List.of("hv-a", "hv-c").forEach(this::connects);
    assertEquals(List.of(), asked());
    connects("hv-b");
    int b = row("b").getTunnelKey();
    assertEquals(List.of(b, b, b), asked());
  }

  @Test
  void aParentIsAskedAgainAfterAFailedCommit() {
    store.available(false);
    announces("b");
    assertTrue(asked().contains(row("b").getTunnelKey()));
  }

  @Test
  void theLastAnnouncementCounts() {
    announces("a");
    awaitHolder("a");
    long before = store.snapshot().revision();
    for (int i = 0; i < 50; i++) {
      announces(i % 2 == 0 ? "a" : "b");
    }
    awaitHolder("b");
    assertEquals(before + 1, store.snapshot().revision(), "it moved once");
    announces("c");
    announces("a");
    awaitHolder("a");
    assertEquals(before + 2, store.snapshot().revision(), "c is no parent of it");
  }
}
