package io.heddle.northbound.bgp;

import static io.heddle.northbound.bgp.ScriptedPeer.PLAIN;
import static io.heddle.northbound.bgp.wire.Hex.USUAL;
import static io.heddle.northbound.bgp.wire.Hex.message;
import static io.heddle.northbound.bgp.wire.Hex.update;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.bgp.BgpLimits;
import io.heddle.model.cluster.Membership.View;
import io.heddle.model.store.Edit;
import io.heddle.v1.BgpPeer;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Sessions with a peer that misbehaves, or that is edited. */
class SpeakerTest extends VirtualSpeakerTestBase {
  @Test
  void aStartingMemberWaitsForItsRoutesAndKeepsThemWhenItStops() throws IOException {
    commit(Edit.put(peer.row("a").addFamilies("ipv4").build()));
    start(BgpLimits.LEARNED_ROUTES);
    announcements.replace(List.of(), store.snapshot().revision() - 1);
    time.stays("no session", Duration.ofMillis(300), () -> speaker.sessions().isEmpty());
    announcements.replace(
        List.of(
            route("203.0.113.0/24", 0x01010101, 1000), route("203.0.113.0/24", 0x02020202, 100)),
        store.snapshot().revision());

    var capabilities =
        "01 04 00010001  02 00  41 04 0000fde8  05 06 000100010002  45 04 00010103  40 06 8078 00010180  47 07 00010180 015180";
    assertEquals(
        message(1, "04 fde8 005a 7f000001 2f 02 2d " + capabilities), peer.accept(90, PLAIN));
    // Without ADD-PATH, the peer gets the better next hop.
    var best =
        update(
            "",
            "40 01 01 00  40 02 06 02 01 0000fde8  40 03 04 02020202  80 04 04 00000064",
            "18 cb0071");
    assertEquals(best, peer.next());
    assertEquals(END_OF_RIB, peer.next());
    peer.send(message(5, "0001 00 01"));
    assertEquals(best, peer.next());
    stop();
    assertEquals("", peer.next());
  }

  @Test
  void aDeletedPeerIsNotified() throws IOException {
    start(peer.row("a"));
    peer.accept(90, PLAIN);
    assertEquals(END_OF_RIB, peer.next());
    commit(Edit.delete(BgpPeer.class, "a"));
    assertEquals(message(3, "06 03"), peer.next());
  }

  @Test
  void aWrongAsAndSilenceAreProblems() throws IOException {
    start(peer.row("a").setPeerAs(65002));
    peer.accept(3, PLAIN);
    assertEquals(message(3, "02 02"), peer.next());
    becomes(
        List.of("member m1 has no session: it is in AS 65001, but peer_as is 65002"),
        this::problems);

    commit(Edit.put(peer.row("a").build()));
    peer.accept(90, PLAIN);
    assertEquals(END_OF_RIB, peer.next());
    becomes(List.of(), this::problems);
    peer.hangUp();
    peer.accept(3, PLAIN);
    assertEquals(message(3, "04 00"), peer.afterUpdates());
    // One for the OPEN message, and one each second.
    assertTrue(peer.keepalives() >= 2 && peer.keepalives() <= 10, () -> "" + peer.keepalives());
  }

  @Test
  void aMalformedUpdateEndsAtMostItsOwnSession() throws IOException {
    try (var other = newPeer()) {
      commit(Edit.put(other.row("b").build()));
      start(peer.row("a"));
      peer.accept(90, PLAIN);
      other.accept(90, PLAIN);
      // Neither peer marks the end of its routes.
      other.send(update("", USUAL, "10 0a03"));
      peer.send(update("", USUAL, FIRST + SECOND));
      becomes(List.of("10.1.0.0/16", "10.2.0.0/16", "10.3.0.0/16"), this::learned);

      peer.send(update("", USUAL + "c0 08 01 00", FIRST));
      becomes(List.of("10.2.0.0/16", "10.3.0.0/16"), this::learned);
      assertEquals(
          List.of(
              "member m1 ignored the routes of an update: the attribute COMMUNITIES is malformed"),
          problems());

      peer.send(update("", USUAL, "21 0a00000000"));
      assertEquals(message(3, "03 0a"), peer.afterUpdates());
      becomes(List.of("10.3.0.0/16"), this::learned);
      assertEquals("Established", speaker.sessions().get(1).getState());
    }
  }

  @Test
  void routesOutlastARestartOfThePeer() throws IOException {
    start(peer.row("a"));
    peer.accept(90, PLAIN + RESTART);
    peer.send(update("", USUAL, FIRST + SECOND) + END_OF_RIB);
    var both = List.of("10.1.0.0/16", "10.2.0.0/16");
    becomes(both, this::learned);
    peer.hangUp();
    peer.accept(90, PLAIN + " 40 06 8001 00010180");
    peer.send(update("", USUAL, SECOND));
    time.stays("both routes", Duration.ofMillis(300), () -> learned().equals(both));
    peer.send(END_OF_RIB);
    becomes(List.of("10.2.0.0/16"), this::learned);

    // This time it has asked for one second.
    peer.hangUp();
    becomes(List.of(), this::learned);
  }

  @Test
  void aFlappingPeerIsCalledLessAndLessOften() throws IOException {
    start(peer.row("a"));
    peer.accept(90, PLAIN);
    for (int seconds = 1; seconds <= 2; seconds++) {
      assertEquals(END_OF_RIB, peer.next());
      long lost = time.elapsed().toNanos();
      peer.hangUp();
      peer.accept(90, PLAIN);
      assertTrue(time.elapsed().toNanos() - lost >= Duration.ofSeconds(seconds).toNanos());
    }
  }

  @Test
  void newTimersWaitForTheNextSession() throws IOException {
    start(peer.row("a").addLocalAddresses("127.0.0.1"));
    peer.accept(90, PLAIN);
    assertEquals(END_OF_RIB, peer.next());
    var timers = peer.row("b").setHoldTime(30).setRestartTime(0).setStaleTime(1);
    var uuid = store.snapshot().rows(BgpPeer.class).keySet().iterator().next();
    commit(
        Edit.put(
            uuid, timers.addLocalAddresses("127.0.0.1").addLocalAddresses("127.0.0.2").build()));
    becomes("b", () -> speaker.sessions().get(0).getPeer());
    assertEquals("Established", speaker.sessions().get(0).getState());
    assertEquals(1, speaker.sessions().get(0).getEstablishments());

    peer.hangUp();
    assertTrue(peer.accept(90, PLAIN).startsWith("04fde8001e", 38));
  }

  @Test
  void membersBeginNewSessionsInTurn() throws IOException {
    var all = new TreeSet<>(Set.of("m0", "m1"));
    membership.set(new View("m1", all, all, Optional.of("m0"), 1));
    start(peer.row("a"));
    peer.accept(90, PLAIN);
    assertEquals(END_OF_RIB, peer.next());
    long edited = time.elapsed().toNanos();
    commit(Edit.put(peer.row("a").setLocalAs(65002).build()));
    // An edit during the wait does not get lost.
    commit(Edit.put(peer.row("a").setLocalAs(65003).build()));
    assertEquals("", peer.next());
    assertTrue(time.elapsed().toNanos() - edited >= BgpLimits.MEMBER_TURN.toNanos());
    assertTrue(peer.accept(90, PLAIN).startsWith("04fdeb", 38));
  }

  @Test
  void reflectedOwnRoutesDoNotCountTowardsTheLimit() throws IOException {
    start(peer.row("a").setLocalAs(65001).setMaxRoutes(2));
    var third = route("10.3.0.0/16", 0xc6336401L, 0);
    var fourth = route("10.4.0.0/16", 0xc6336401L, 0);
    announcements.replace(List.of(third), store.snapshot().revision());
    peer.accept(90, PLAIN + REFRESH);
    var reflected = "40 01 01 00  40 02 00  40 05 04 00000064  80 09 04 7f000002  40 03 04 ";
    peer.send(
        update("", reflected + "c6336401", "10 0a03")
            + update("", reflected + "c63364fe", FIRST + SECOND)
            + END_OF_RIB);
    var both = List.of("10.1.0.0/16", "10.2.0.0/16");
    becomes(both, this::learned);
    assertEquals(List.of(), problems());

    // Another member has compiled a route earlier than this one.
    peer.send(
        update(SECOND, "", "")
            + update("", reflected + "c6336401", "10 0a04")
            + update("", reflected + "c63364fe", SECOND));
    becomes(List.of("member m1 ignores routes beyond the first 2"), this::problems);
    announcements.replace(List.of(third, fourth), store.snapshot().revision());
    assertEquals(message(5, "0001 00 01"), peer.afterUpdates());
    peer.send(update("", reflected + "c63364fe", SECOND));
    becomes(both, this::learned);
  }

  @Test
  void rowsOutlastARestartWithoutGracefulRestart() throws IOException {
    var row = peer.row("a").setRestartTime(0);
    start(row);
    peer.accept(90, PLAIN);
    peer.send(update("", USUAL, FIRST + SECOND) + END_OF_RIB);
    var both = List.of("10.1.0.0/16", "10.2.0.0/16");
    becomes(both, this::learned);
    stop();
    start(row);
    time.stays("both routes", Duration.ofSeconds(1), () -> learned().equals(both));
    // Graceful restart is not agreed on, so the peer need not mark the end of its routes.
    peer.accept(90, PLAIN + RESTART);
    long begun = time.elapsed().toNanos();
    peer.send(update("", USUAL, SECOND));
    becomes(List.of("10.2.0.0/16"), this::learned);
    assertTrue(time.elapsed().toNanos() - begun < BgpLimits.FIRST_ROUTES.toNanos() / 2);
  }
}
