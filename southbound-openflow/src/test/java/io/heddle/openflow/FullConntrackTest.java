package io.heddle.openflow;

import static io.heddle.model.Eventually.becomes;
import static io.heddle.model.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.model.Needs;
import io.heddle.model.problem.Problem;
import io.heddle.openflow.message.Protocol;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A full conntrack table or zone is a problem for as long as it is full. */
class FullConntrackTest {
  private static final int[] ZONES = {5, 6, 7, 8, 9, 10};

  private OvsSwitch host;
  private OpenflowSide controller;
  private ChangingRelay relay;
  private final AtomicInteger deletions = new AtomicInteger();

  /** Selects the packet-ins that the controller does not recognise, by their text. */
  private volatile Predicate<String> lost = message -> false;

  @BeforeEach
  void start() {
    Needs.openVswitch();
    host = OvsSwitch.start(0x2a02);
    controller = new OpenflowSide(OpenflowSide.QUICK.withKeepalive(Duration.ofMillis(250)));
    relay = new ChangingRelay(controller.port(), this::count, this::lose);
    var chassis = controller.chassis("hv1", host);
    host.keepConnections(ZONES);
    host.dummyPort("p1", 1);
    host.connect(relay.port());
    controller.install(chassis, ZoneReuseTest.tracking(1, 7, ZONES));
    ZoneReuseTest.track(host);
  }

  @AfterEach
  void stop() {
    relay.close();
    controller.close();
    host.close();
  }

  private void count(ByteBuffer message) {
    if (message.get(1) == Protocol.EXPERIMENTER && message.getInt(12) == Protocol.NX_CT_FLUSH) {
      deletions.incrementAndGet();
    }
  }

  private void lose(ByteBuffer message) {
    var text = StandardCharsets.ISO_8859_1.decode(message.duplicate().clear()).toString();
    int note = text.indexOf("CONNTRACK_");
    if (note >= 0 && lost.test(text)) {
      message.put(note, (byte) 'X');
    }
  }

  private List<String> problems() {
    return controller.problems.list().stream().map(Problem::message).toList();
  }

  private void assertNoProblemDuring(int probedZones) {
    int enough = deletions.get() + probedZones;
    eventually(
        "more probes",
        () -> {
          assertEquals(List.of(), problems());
          return deletions.get() >= enough;
        });
  }

  @Test
  void probesLeaveNoConnectionSoOneFreeEntryIsEnough() {
    host.appctl("dpctl/ct-set-maxconns", String.valueOf(ZONES.length + 1));
    host.appctl("dpctl/ct-set-limits", "zone=5,limit=1");
    assertNoProblemDuring(30);
    becomes(Set.of(5, 6, 7, 8, 9, 10), () -> ZoneReuseTest.zones(host));
  }

  @Test
  void aFullTableIsOneProblem() {
    host.appctl("dpctl/ct-set-maxconns", String.valueOf(ZONES.length));
    eventually("the problem", () -> controller.hasProblem("hv1", "conntrack table is full"));
    assertEquals(1, problems().size());
    host.appctl("dpctl/flush-conntrack");
    becomes(List.of(), this::problems);
    assertNoProblemDuring(15);
  }

  private void fillAZone() {
    host.appctl("dpctl/ct-set-limits", "zone=10,limit=1");
    host.appctl("dpctl/flush-conntrack");
    ZoneReuseTest.track(host);
    eventually("the problem", () -> controller.hasProblem("hv1", "zone 10 on chassis hv1 is full"));
    assertEquals(1, problems().size());
  }

  @Test
  void aFullZoneIsAProblemUntilItsLimitIsRaised() {
    fillAZone();
    host.appctl("dpctl/ct-set-limits", "zone=10,limit=2");
    becomes(List.of(), this::problems);
  }

  /** The kernel returns no probe that it has not translated to 240.0.0.3. */
  @Test
  void refusedProbesNeedNotReturn() {
    lost = text -> text.contains("CONNTRACK_AFTER") && !text.contains("\u00f0\0\0\3");
    fillAZone();
  }

  @Test
  void lostPacketInsAreNoProblem() {
    lost = text -> true;
    assertNoProblemDuring(20);
    var count = new AtomicInteger();
    lost = text -> count.incrementAndGet() % 3 != 0;
    assertNoProblemDuring(40);
  }
}
