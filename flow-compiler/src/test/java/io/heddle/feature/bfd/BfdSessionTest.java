package io.heddle.feature.bfd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.Seeds;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests single sessions and pairs of them, with a clock that the test sets. */
class BfdSessionTest {
  private static final long MILLI = 1_000_000;
  private static final long SECOND = 1_000 * MILLI;
  private static final BfdTiming FAST = new BfdTiming(200_000, 100_000, 3);

  private final SplittableRandom random = new SplittableRandom(5880);

  private BfdSession begin(int discriminator, BfdTiming timing) {
    return BfdSession.begin(discriminator, timing, random, 0);
  }

  /** A packet from the peer with discriminator 7 to session 1. */
  private static ControlPacket from(BfdState state) {
    return new ControlPacket(0, state, false, false, false, 3, 7, 1, 400_000, 300_000);
  }

  private static ControlPacket with(ControlPacket packet, boolean poll, boolean last) {
    return new ControlPacket(
        packet.diagnostic(),
        packet.state(),
        poll,
        last,
        packet.demand(),
        packet.multiplier(),
        packet.mine(),
        packet.yours(),
        packet.minTx(),
        packet.minRx());
  }

  private BfdSession up() {
    var session = begin(1, FAST);
    session.received(from(BfdState.DOWN), 0);
    session.received(from(BfdState.INIT), 0);
    assertEquals(BfdState.UP, session.state());
    return session;
  }

  /** RFC 5880 section 6.2. */
  @ParameterizedTest
  @CsvSource({
    "DOWN, DOWN, INIT",
    "DOWN, INIT, UP",
    "DOWN, UP, DOWN",
    "DOWN, ADMIN_DOWN, DOWN",
    "INIT, DOWN, INIT",
    "INIT, INIT, UP",
    "INIT, UP, UP",
    "INIT, ADMIN_DOWN, DOWN",
    "UP, DOWN, DOWN",
    "UP, INIT, UP",
    "UP, UP, UP",
    "UP, ADMIN_DOWN, DOWN",
  })
  void statesFollowOneAnother(BfdState own, BfdState remote, BfdState next) {
    var session = own == BfdState.UP ? up() : begin(1, FAST);
    if (own == BfdState.INIT) {
      session.received(from(BfdState.DOWN), 0);
    }
    assertEquals(own, session.state());
    session.received(from(remote), 1);
    assertEquals(next, session.state());
  }

  @Test
  void ignoresPacketsOfOtherSessions() {
    var session = begin(2, FAST);
    assertEquals(Optional.empty(), session.received(with(from(BfdState.DOWN), true, false), 0));
    assertEquals(BfdState.DOWN, session.state());
  }

  @Test
  void goesDownWithThePeer() {
    var session = up();
    session.received(from(BfdState.DOWN), 1);
    var said = session.tick(1).orElseThrow();
    assertEquals(BfdState.DOWN, said.state());
    assertEquals(3, said.diagnostic());
    assertEquals(7, said.yours());
  }

  /**
   * The detection time is the peer's multiplier times the longer of its transmit interval and this
   * end's receive interval.
   */
  @Test
  void goesDownAfterTheDetectionTime() {
    var session = up();
    long detection = 3 * 400 * MILLI;
    session.tick(detection - 1);
    assertEquals(BfdState.UP, session.state());
    var said = session.tick(detection).orElseThrow();
    assertEquals(BfdState.DOWN, session.state());
    assertEquals(1, said.diagnostic());
    assertEquals(0, said.yours());
    assertEquals(BfdSession.SLOW, said.minTx());
  }

  @Test
  void aDelayOfThisEndExtendsTheDetectionTime() {
    var session = up();
    session.extendDetection(SECOND);
    session.tick(3 * 400 * MILLI);
    assertEquals(BfdState.UP, session.state());
    session.tick(3 * 400 * MILLI + SECOND);
    assertEquals(BfdState.DOWN, session.state());
  }

  /**
   * The interval is a second until the session is up, and then the negotiated one; both have
   * jitter.
   */
  @Test
  void sendsAtTheNegotiatedInterval() {
    var session = begin(1, FAST);
    assertSpaced(session, 1_000);
    session.received(from(BfdState.INIT), 0);
    session.received(with(from(BfdState.UP), false, true), 0);
    assertSpaced(session, 300);
  }

  /** Checks that packets are between 75 and 100 % of the interval apart. */
  private static void assertSpaced(BfdSession session, long millis) {
    long last = session.due().orElseThrow();
    session.tick(last);
    for (int i = 0; i < 2; i++) {
      long at = session.due().orElseThrow();
      assertTrue(at - last >= millis * MILLI * 3 / 4, (at - last) + " ns");
      assertTrue(at - last <= millis * MILLI, (at - last) + " ns");
      assertTrue(session.tick(at).isPresent());
      last = at;
    }
  }

  @Test
  void sendsNothingIfThePeerWantsNoPackets() {
    var session = begin(1, FAST);
    session.received(
        new ControlPacket(0, BfdState.DOWN, false, false, false, 3, 7, 1, 400_000, 0), 0);
    assertEquals(Optional.empty(), session.tick(SECOND));
    // A poll is answered nevertheless.
    var poll = new ControlPacket(0, BfdState.INIT, true, false, false, 3, 7, 1, 400_000, 0);
    assertTrue(session.received(poll, SECOND).orElseThrow().last());
  }

  @Test
  void sendsNothingInDemandMode() {
    var session = up();
    session.tick(0);
    session.received(
        new ControlPacket(0, BfdState.UP, false, true, true, 3, 7, 1, 400_000, 300_000), 0);
    assertEquals(Optional.empty(), session.tick(SECOND));
    session.received(from(BfdState.DOWN), SECOND);
    assertTrue(session.tick(SECOND).isPresent());
  }

  @Test
  void answersPollsAtOnce() {
    var answer = up().received(with(from(BfdState.UP), true, false), 0).orElseThrow();
    assertTrue(answer.last());
    assertFalse(answer.poll());
  }

  /**
   * RFC 5880 section 6.8.3: a longer transmit interval or a shorter detection time takes effect
   * only when the peer has answered a poll.
   */
  @Test
  void negotiatesNewIntervals() {
    var session = up();
    assertTrue(session.tick(0).orElseThrow().poll());
    session.received(with(from(BfdState.UP), false, true), 0);
    assertFalse(session.tick(SECOND).orElseThrow().poll());

    session.configure(new BfdTiming(2_000_000, 50_000, 3), SECOND);
    var said = session.tick(SECOND).orElseThrow();
    assertTrue(said.poll());
    assertEquals(2_000_000, said.minTx());
    assertTrue(session.due().orElseThrow() - SECOND <= 300 * MILLI);
    // The timing changes again during the poll. The reply is for the first change, so another poll
    // follows.
    session.configure(new BfdTiming(3_000_000, 50_000, 3), SECOND);
    session.received(with(from(BfdState.UP), false, true), SECOND);
    assertTrue(session.tick(SECOND).orElseThrow().poll());
    session.received(with(from(BfdState.UP), false, true), SECOND);
    // The packet that is already due is sent. From then on, packets are rare in both directions.
    long due = session.due().orElseThrow();
    assertTrue(session.tick(due).isPresent());
    for (long later = 0; later < 3_000 * MILLI * 3 / 4; later += 100 * MILLI) {
      session.received(from(BfdState.UP), due + later);
      assertEquals(Optional.empty(), session.tick(due + later));
    }
  }

  @Test
  void aNewOwnerContinuesUnnoticed() {
    var session = BfdSession.resume(1, FAST, random, 0, 10 * SECOND);
    assertEquals(Optional.empty(), session.tick(SECOND));
    assertEquals(BfdState.UP, session.state());
    session.received(from(BfdState.UP), SECOND);
    assertEquals(BfdState.UP, session.state());
    var said = session.tick(2 * SECOND).orElseThrow();
    assertEquals(BfdState.UP, said.state());
    assertEquals(7, said.yours());
  }

  @Test
  void aNewOwnerDetectsALostPeer() {
    var silent = BfdSession.resume(1, FAST, random, 0, 10 * SECOND);
    silent.tick(10 * SECOND - 1);
    assertEquals(BfdState.UP, silent.state());
    silent.tick(10 * SECOND);
    assertEquals(BfdState.DOWN, silent.state());

    var connected = BfdSession.resume(1, FAST, random, 0, 10 * SECOND);
    connected.reachable(SECOND);
    connected.tick(SECOND + 3 * 200 * MILLI);
    assertEquals(BfdState.DOWN, connected.state());

    var tolerant =
        BfdSession.resume(1, new BfdTiming(400_000, 200_000, 250), random, 0, 10 * SECOND);
    tolerant.reachable(SECOND);
    tolerant.tick(11 * SECOND - 1);
    assertEquals(BfdState.UP, tolerant.state());
    tolerant.tick(11 * SECOND);
    assertEquals(BfdState.DOWN, tolerant.state());

    var beganAnew = BfdSession.resume(1, FAST, random, 0, 10 * SECOND);
    beganAnew.received(
        new ControlPacket(0, BfdState.DOWN, false, false, false, 3, 9, 0, 400_000, 300_000), 0);
    assertEquals(BfdState.DOWN, beganAnew.state());
  }

  @Test
  void endingASessionNotifiesThePeer() {
    var said = up().end();
    assertEquals(BfdState.ADMIN_DOWN, said.state());
    assertEquals(7, said.diagnostic());
    assertEquals(7, said.yours());
  }

  private record Letter(long at, boolean toFirst, ControlPacket packet) {}

  /**
   * After packets were lost, delayed and reordered, two ends come up and stay up. When one of them
   * falls silent, the other detects it.
   */
  @ParameterizedTest
  @Seeds(6)
  void bothEndsAgreeAfterRandomFaults(long seed) {
    var random = new SplittableRandom(seed);
    for (int round = 0; round < 50; round++) {
      new Trial(random.split()).run("round " + round);
    }
  }

  private static final class Trial {
    private final SplittableRandom chance;
    private final List<BfdSession> ends;
    private final PriorityQueue<Letter> mail =
        new PriorityQueue<>(Comparator.comparingLong(Letter::at));
    private long now;

    Trial(SplittableRandom chance) {
      this.chance = chance;
      this.ends =
          new ArrayList<>(
              List.of(
                  BfdSession.begin(1, timing(), chance, 0),
                  BfdSession.begin(2, timing(), chance, 0)));
    }

    private BfdTiming timing() {
      return new BfdTiming(
          chance.nextLong(100_000, 3_000_000),
          chance.nextLong(100_000, 3_000_000),
          chance.nextInt(2, 6));
    }

    void run(String what) {
      for (int i = 0; i < 100; i++) {
        if (chance.nextInt(20) == 0) {
          int end = chance.nextInt(2);
          var timing = timing();
          if (chance.nextBoolean()) {
            ends.get(end).configure(timing, now);
          } else {
            ends.set(end, BfdSession.begin(end + 1, timing, chance, now));
          }
        }
        pass(0.5, 2 * SECOND, chance.nextLong(3 * SECOND));
      }
      pass(0, MILLI, 120 * SECOND);
      for (int i = 0; i < 50; i++) {
        assertEquals(BfdState.UP, ends.get(0).state(), what);
        assertEquals(BfdState.UP, ends.get(1).state(), what);
        pass(0, MILLI, SECOND);
      }
      pass(1, MILLI, 120 * SECOND);
      assertEquals(BfdState.DOWN, ends.get(0).state(), what);
      assertEquals(BfdState.DOWN, ends.get(1).state(), what);
    }

    /**
     * Advances the clock by {@code nanos}. A fraction {@code lost} of the packets is lost, and the
     * others are delayed by up to {@code late}.
     */
    private void pass(double lost, long late, long nanos) {
      long until = now + nanos;
      while (now < until) {
        long next = until;
        for (var end : ends) {
          next = Math.min(next, end.due().orElse(until));
        }
        if (!mail.isEmpty()) {
          next = Math.min(next, mail.peek().at());
        }
        now = Math.max(now, next);
        while (!mail.isEmpty() && mail.peek().at() <= now) {
          var letter = mail.remove();
          var to = ends.get(letter.toFirst() ? 0 : 1);
          var read = ControlPacket.read(letter.packet().bytes()).orElseThrow();
          to.received(read, now).ifPresent(a -> post(!letter.toFirst(), a, lost, late));
        }
        for (int i = 0; i < 2; i++) {
          boolean toFirst = i == 1;
          ends.get(i).tick(now).ifPresent(p -> post(toFirst, p, lost, late));
        }
      }
    }

    private void post(boolean toFirst, ControlPacket packet, double lost, long late) {
      if (chance.nextDouble() >= lost) {
        mail.add(new Letter(now + 1 + chance.nextLong(late), toFirst, packet));
      }
    }
  }
}
