package io.heddle.northbound.bgp;

import static io.heddle.model.Eventually.becomes;
import static io.heddle.model.Eventually.stays;
import static io.heddle.northbound.bgp.ScriptedPeer.PLAIN;
import static io.heddle.northbound.bgp.wire.Hex.USUAL;
import static io.heddle.northbound.bgp.wire.Hex.message;
import static io.heddle.northbound.bgp.wire.Hex.update;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.Edit;
import io.heddle.model.bgp.BgpLimits;
import io.heddle.v1.BgpPeer;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Sessions with a peer that misbehaves, or that is edited. */
class SpeakerTest extends SpeakerTestBase {
  @Test
  void aStartingMemberWaitsForItsRoutesAndKeepsThemWhenItStops() throws IOException {
    commit(Edit.put(peer.row("a").addFamilies("ipv4").build()));
    start(BgpLimits.LEARNED_ROUTES);
    announcements.replace(List.of(), store.snapshot().revision() - 1);
    stays("no session", Duration.ofMillis(300), () -> speaker.sessions().isEmpty());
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
    peer.accept(3, PLAIN);
    becomes(List.of(), this::problems);
    assertEquals(message(3, "04 00"), peer.afterUpdates());
  }

  @Test
  void aMalformedUpdateEndsAtMostItsOwnSession() throws IOException {
    try (var other = new ScriptedPeer()) {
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
    stays("both routes", Duration.ofMillis(300), () -> learned().equals(both));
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
      long lost = System.nanoTime();
      peer.hangUp();
      peer.accept(90, PLAIN);
      assertTrue(System.nanoTime() - lost >= Duration.ofSeconds(seconds).toNanos());
    }
  }
}
