package io.heddle.feature.neighbour;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.feature.neighbour.NeighbourAction.Ask;
import io.heddle.feature.neighbour.NeighbourAction.Forget;
import io.heddle.feature.neighbour.NeighbourAction.Forward;
import io.heddle.feature.neighbour.NeighbourAction.Held;
import io.heddle.feature.neighbour.NeighbourAction.Learn;
import io.heddle.feature.neighbour.NeighbourAction.Unreachable;
import io.heddle.feature.neighbour.NeighbourMacs.Neighbour;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Punt;
import io.heddle.framework.packet.Packet;
import io.heddle.framework.punt.PuntedPacket;
import io.heddle.model.Thorough;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Uses a clock that only the test advances. */
class NeighbourTableTest {
  private static final UUID ROUTER = new UUID(0, 1);
  private static final UUID OTHER_ROUTER = new UUID(0, 2);
  private static final UUID CHASSIS = new UUID(0, 3);
  private static final Duration AGE = Duration.ofSeconds(60);
  private static final long MAC = 0x0c_0000_0000_01L;
  private static final long OTHER_MAC = 0x0c_0000_0000_02L;
  private static final Neighbour NEIGHBOUR = Neighbour.of("port", "10.0.0.99");

  private Optional<Duration> age = Optional.of(AGE);
  private final NeighbourTable table = new NeighbourTable(n -> age);
  private long now = -Duration.ofDays(100).toNanos();

  private static Held packet(int number) {
    var packet = Packet.parse("eth 0e:01 > 0a:01 ip 10.0.1.1 > 10.0.0.99 icmp echo seq " + number);
    return new Held(
        CHASSIS, new PuntedPacket(new Action.Punt(Punt.RESOLVE_IPV4), packet, Map.of()));
  }

  private static Neighbour neighbour(String port, int number) {
    return Neighbour.of(
        port, "11.%d.%d.%d".formatted(number >> 16, number >> 8 & 255, number & 255));
  }

  private List<NeighbourAction> wanted(Neighbour neighbour, int number) {
    return table.wanted(ROUTER, neighbour, packet(number), now);
  }

  private List<NeighbourAction> after(Duration time) {
    now += time.toNanos();
    return table.tick(now);
  }

  private static Ask asked(Neighbour neighbour) {
    return new Ask(neighbour, Optional.empty(), Optional.of(CHASSIS));
  }

  @Test
  void holdsTheFirstPacketsUntilTheReply() {
    assertEquals(List.of(asked(NEIGHBOUR)), wanted(NEIGHBOUR, 0));
    for (int i = 1; i <= NeighbourLimits.PACKETS_PER_NEIGHBOUR; i++) {
      assertEquals(List.of(), wanted(NEIGHBOUR, i));
    }
    assertEquals(NeighbourLimits.PACKETS_PER_NEIGHBOUR, table.waiting());
    var expected = new ArrayList<NeighbourAction>(List.of(new Learn(NEIGHBOUR, MAC)));
    for (int i = 0; i < NeighbourLimits.PACKETS_PER_NEIGHBOUR; i++) {
      expected.add(new Forward(NEIGHBOUR, packet(i), MAC));
    }
    assertEquals(expected, table.heard(NEIGHBOUR, MAC, now));
    assertEquals(0, table.waiting());
    // Until the switch has the neighbour's address too, the controller forwards packets at once.
    assertEquals(List.of(new Forward(NEIGHBOUR, packet(9), MAC)), wanted(NEIGHBOUR, 9));
  }

  @Test
  void repeatsRequestsAndGivesUp() {
    wanted(NEIGHBOUR, 0);
    wanted(NEIGHBOUR, 1);
    var wait = NeighbourLimits.FIRST_WAIT;
    for (int i = 1; i < NeighbourLimits.QUESTIONS; i++) {
      assertEquals(List.of(), after(wait.minusNanos(1)));
      assertEquals(List.of(asked(NEIGHBOUR)), after(Duration.ofNanos(1)));
      wait = wait.multipliedBy(2);
    }
    assertEquals(List.of(), after(wait.minusNanos(1)));
    assertEquals(
        List.of(new Unreachable(NEIGHBOUR, packet(0)), new Unreachable(NEIGHBOUR, packet(1))),
        after(Duration.ofNanos(1)));
    assertEquals(0, table.waiting());
    assertEquals(List.of(), wanted(NEIGHBOUR, 2));
    assertEquals(List.of(), after(NeighbourLimits.HOLD_DOWN));
    assertEquals(List.of(asked(NEIGHBOUR)), wanted(NEIGHBOUR, 3));
  }

  @Test
  void acceptsLateReplies() {
    wanted(NEIGHBOUR, 0);
    for (int i = 0; i < NeighbourLimits.QUESTIONS; i++) {
      after(NeighbourLimits.FIRST_WAIT.multipliedBy(1L << i));
    }
    assertEquals(List.of(new Learn(NEIGHBOUR, MAC)), table.heard(NEIGHBOUR, MAC, now));
  }

  @Test
  void ignoresUnsolicitedRepliesOfUnknownNeighbours() {
    for (int i = 0; i < 100_000; i++) {
      assertEquals(List.of(), table.heard(neighbour("port", i), MAC, now));
    }
    assertEquals(List.of(asked(NEIGHBOUR)), wanted(NEIGHBOUR, 0));
  }

  private void learn() {
    wanted(NEIGHBOUR, 0);
    table.heard(NEIGHBOUR, MAC, now);
  }

  @Test
  void verifiesANeighbourBeforeItExpires() {
    learn();
    assertEquals(List.of(), after(AGE.minusNanos(1)));
    var again = new Ask(NEIGHBOUR, Optional.of(MAC), Optional.empty());
    assertEquals(List.of(again), after(Duration.ofNanos(1)));
    // The reply resets the entry's age.
    assertEquals(List.of(), table.heard(NEIGHBOUR, MAC, now));
    assertEquals(List.of(), after(AGE.minusNanos(1)));
    assertEquals(List.of(again), after(Duration.ofNanos(1)));
    assertEquals(List.of(again), after(NeighbourLimits.FIRST_WAIT));
    assertEquals(
        List.of(new Ask(NEIGHBOUR, Optional.empty(), Optional.empty())),
        after(NeighbourLimits.FIRST_WAIT.multipliedBy(2)));
    assertEquals(List.of(new Forget(NEIGHBOUR)), after(NeighbourLimits.FIRST_WAIT.multipliedBy(4)));
    assertEquals(List.of(asked(NEIGHBOUR)), wanted(NEIGHBOUR, 1));
  }

  @Test
  void keepsNeighboursThatCannotBeVerified() {
    learn();
    for (int i = 0; i < 10; i++) {
      var again = new Ask(NEIGHBOUR, Optional.of(MAC), Optional.empty());
      assertEquals(List.of(again), after(AGE));
      table.couldNotAsk(NEIGHBOUR, now);
    }
    assertEquals(1, wanted(NEIGHBOUR, 1).size());
  }

  @Test
  void keepsAnAddressThatMayHaveMovedWithoutAReply() {
    for (var ages : List.of(Optional.of(AGE), Optional.<Duration>empty())) {
      age = ages;
      learn();
      now += NeighbourLimits.MAC_HOLDS.toNanos();
      table.verify(NEIGHBOUR, now);
      var again = new Ask(NEIGHBOUR, Optional.of(MAC), Optional.empty());
      assertEquals(List.of(again), table.tick(now));
      table.verify(NEIGHBOUR, now);
      assertEquals(List.of(), table.tick(now));
      assertEquals(List.of(again), after(NeighbourLimits.FIRST_WAIT));
      assertEquals(
          List.of(new Ask(NEIGHBOUR, Optional.empty(), Optional.empty())),
          after(NeighbourLimits.FIRST_WAIT.multipliedBy(2)));
      assertEquals(List.of(), after(NeighbourLimits.FIRST_WAIT.multipliedBy(4)));
      assertEquals(List.of(), after(NeighbourLimits.FIRST_WAIT));
      assertEquals(List.of(new Forward(NEIGHBOUR, packet(1), MAC)), wanted(NEIGHBOUR, 1));
      assertEquals(ages.isPresent() ? List.of(again) : List.of(), after(AGE));
      table.deleted(NEIGHBOUR);
    }
  }

  @Test
  void limitsChangesOfAMacAddress() {
    learn();
    assertEquals(List.of(), table.heard(NEIGHBOUR, OTHER_MAC, now));
    now += NeighbourLimits.MAC_HOLDS.toNanos();
    assertEquals(List.of(new Learn(NEIGHBOUR, OTHER_MAC)), table.heard(NEIGHBOUR, OTHER_MAC, now));
    int learned = 0;
    for (int i = 0; i < 10_000; i++) {
      now += Duration.ofMillis(1).toNanos();
      learned += table.heard(NEIGHBOUR, i % 2 == 0 ? MAC : OTHER_MAC, now).size();
    }
    assertTrue(learned <= 10, "ten seconds of quarrel are " + learned + " writes");
  }

  @Test
  void theLastAnnouncementWins() {
    learn();
    assertEquals(List.of(), table.heard(NEIGHBOUR, OTHER_MAC, now));
    assertEquals(List.of(), after(NeighbourLimits.MAC_HOLDS.minusNanos(1)));
    assertEquals(List.of(new Learn(NEIGHBOUR, OTHER_MAC)), after(Duration.ofNanos(1)));
    assertEquals(List.of(), after(NeighbourLimits.MAC_HOLDS));
    // If an address moves away and back at once, nothing changes.
    table.heard(NEIGHBOUR, MAC, now);
    table.heard(NEIGHBOUR, OTHER_MAC, now);
    table.heard(NEIGHBOUR, MAC, now);
    assertEquals(List.of(), after(NeighbourLimits.MAC_HOLDS));
    assertEquals(List.of(), after(AGE.minusNanos(1).minus(NeighbourLimits.MAC_HOLDS)));
  }

  @Test
  void appliesDifferentMaximumAges() {
    age = Optional.empty();
    learn();
    assertEquals(List.of(), after(Duration.ofDays(365)));
    age = Optional.of(AGE);
    table.ageChanged(NEIGHBOUR);
    assertEquals(List.of(new Ask(NEIGHBOUR, Optional.of(MAC), Optional.empty())), table.tick(now));
  }

  @Test
  @Thorough
  void aScanningRouterDoesNotAffectOthers() {
    for (int i = 0; i < 100; i++) {
      table.wanted(OTHER_ROUTER, neighbour("other", i), packet(i), now);
    }
    int scanned = 10 * NeighbourLimits.PACKETS;
    for (int i = 0; i < scanned; i++) {
      assertEquals(1, table.wanted(ROUTER, neighbour("port", i), packet(i), now).size());
      assertTrue(table.waiting() <= 100 + NeighbourLimits.PACKETS_PER_ROUTER);
    }
    for (int i = 0; i < 100; i++) {
      assertEquals(2, table.heard(neighbour("other", i), MAC, now).size());
    }
    // A router that scans keeps only its latest requests.
    assertEquals(2, table.heard(neighbour("port", scanned - 1), MAC, now).size());
    assertEquals(0, table.heard(neighbour("port", 0), MAC, now).size());
  }

  @Test
  void manyScanningRoutersLoseTheirOwnEntries() {
    for (int i = 0; i < 10; i++) {
      table.wanted(OTHER_ROUTER, neighbour("other", i), packet(i), now);
    }
    for (int router = 0;
        router < 2 * NeighbourLimits.PACKETS / NeighbourLimits.PACKETS_PER_ROUTER;
        router++) {
      for (int i = 0; i < NeighbourLimits.PACKETS_PER_ROUTER; i++) {
        table.wanted(new UUID(1, router), neighbour("port" + router, i), packet(i), now);
        assertTrue(table.waiting() <= NeighbourLimits.PACKETS);
      }
    }
    for (int i = 0; i < 10; i++) {
      assertEquals(2, table.heard(neighbour("other", i), MAC, now).size());
    }
  }

  @Test
  void limitsTheNeighboursOfARouter() {
    for (int i = 0; i < NeighbourLimits.BINDINGS_PER_ROUTER; i++) {
      wanted(neighbour("port", i), i);
      assertEquals(2, table.heard(neighbour("port", i), MAC, now).size());
    }
    assertEquals(Set.of(), table.full());
    wanted(NEIGHBOUR, 1);
    var sent = List.<NeighbourAction>of(new Forward(NEIGHBOUR, packet(1), MAC));
    assertEquals(sent, table.heard(NEIGHBOUR, MAC, now));
    assertEquals(Set.of(ROUTER), table.full());
    table.deleted(neighbour("port", 0));
    assertEquals(Set.of(), table.full());
    wanted(NEIGHBOUR, 2);
    assertEquals(2, table.heard(NEIGHBOUR, MAC, now).size());
  }

  @Test
  void limitsSimultaneousVerifications() {
    int known = 10 * NeighbourLimits.QUESTIONS_PER_TICK;
    for (int i = 0; i < known; i++) {
      assertEquals(List.of(), table.written(ROUTER, neighbour("port", i), MAC, now));
    }
    now += AGE.toNanos();
    for (int i = 0; i < 10; i++) {
      assertEquals(NeighbourLimits.QUESTIONS_PER_TICK, table.tick(now).size());
    }
    assertEquals(List.of(), table.tick(now));
  }

  @Test
  void aScanningRouterDoesNotDelayVerificationsOfOthers() {
    for (int i = 0; i < NeighbourLimits.PACKETS_PER_ROUTER; i++) {
      wanted(neighbour("port", i), i);
    }
    var other = neighbour("other", 0);
    table.wanted(OTHER_ROUTER, other, packet(0), now);
    assertTrue(after(NeighbourLimits.FIRST_WAIT).contains(asked(other)));
  }

  @Test
  void knowsWrittenNeighbours() {
    wanted(NEIGHBOUR, 0);
    var sent = List.<NeighbourAction>of(new Forward(NEIGHBOUR, packet(0), MAC));
    assertEquals(sent, table.written(ROUTER, NEIGHBOUR, MAC, now));
    table.deleted(NEIGHBOUR);
    assertEquals(List.of(asked(NEIGHBOUR)), wanted(NEIGHBOUR, 1));
  }
}
