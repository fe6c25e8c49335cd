package io.heddle.northbound.bgp;

import static io.heddle.northbound.bgp.ScriptedPeer.PLAIN;
import static io.heddle.northbound.bgp.wire.Hex.USUAL;
import static io.heddle.northbound.bgp.wire.Hex.message;
import static io.heddle.northbound.bgp.wire.Hex.update;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.store.Edit;
import io.heddle.v1.LearnedNextHops;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Routes of peers that are in maintenance (RFC 8326) or restart for long (RFC 9494). */
class StaleRoutesTest extends VirtualSpeakerTestBase {
  private static final String SHUTDOWN = " c0 08 04 ffff0000";
  private static final String STALE = " c0 08 04 ffff0006";

  /** The next hop 198.51.100.253, with a longer AS path than the usual one. */
  private static final String WORSE =
      "40 01 01 00  40 02 0a 02 02 0000fde9 0000fde9  40 03 04 c63364fd";

  /** No restart time, and then a stale time of an hour. */
  private static final String LONG_LIVED = " 40 06 0000 00010180  47 07 00010180 000e10";

  @Test
  void markedRoutesAreTheLastResort() throws IOException {
    try (var other = newPeer()) {
      commit(Edit.put(other.row("b").build()));
      start(peer.row("a"));
      peer.accept(90, PLAIN);
      other.accept(90, PLAIN);
      other.send(update("", WORSE, FIRST) + END_OF_RIB);
      for (var mark : List.of(SHUTDOWN, STALE)) {
        peer.send(update("", USUAL, FIRST) + END_OF_RIB);
        becomes(Set.of("198.51.100.254"), this::nextHops);
        peer.send(update("", USUAL + mark, FIRST));
        becomes(Set.of("198.51.100.253"), this::nextHops);
      }
      other.send(update(FIRST, "", ""));
      becomes(Set.of("198.51.100.254"), this::nextHops);
      // A switch in maintenance still forwards, which is not known of a stale route.
      other.send(update("", WORSE + SHUTDOWN, FIRST));
      becomes(Set.of("198.51.100.253"), this::nextHops);
    }
  }

  @Test
  void routesStayForThePeersStaleTimeAsTheLastResort() throws IOException {
    try (var other = newPeer()) {
      commit(Edit.put(other.row("b").build()));
      start(peer.row("a"));
      other.accept(90, PLAIN);
      other.send(update("", WORSE, FIRST) + END_OF_RIB);
      peer.accept(90, PLAIN + LONG_LIVED);
      peer.send(
          update("", USUAL, FIRST) + update("", USUAL + " c0 08 04 ffff0007", SECOND) + END_OF_RIB);
      becomes(List.of("10.1.0.0/16", "10.2.0.0/16"), this::learned);
      peer.hangUp();
      becomes(List.of("10.1.0.0/16"), this::learned);
      becomes(Set.of("198.51.100.253"), this::nextHops);
      other.send(update(FIRST, "", ""));
      becomes(Set.of("198.51.100.254"), this::nextHops);

      // Neither a session that ends early nor an unfinished one removes it.
      peer.accept(90, PLAIN + LONG_LIVED);
      assertEquals(END_OF_RIB, peer.next());
      peer.hangUp();
      peer.accept(90, PLAIN + LONG_LIVED);
      time.stays("the stale route", Duration.ofMillis(300), () -> learned().size() == 1);
      peer.send(END_OF_RIB);
      becomes(List.of(), this::learned);
    }
  }

  @Test
  void theRowLimitsTheStaleTime() throws IOException {
    start(peer.row("a").setStaleTime(1));
    peer.accept(90, PLAIN + LONG_LIVED);
    peer.send(update("", USUAL, FIRST) + END_OF_RIB);
    becomes(List.of("10.1.0.0/16"), this::learned);
    peer.hangUp();
    becomes(List.of(), this::learned);
  }

  @Test
  void aNotificationOrALostForwardingStateEndsStaleRoutes() throws IOException {
    start(peer.row("a"));
    peer.accept(90, PLAIN + LONG_LIVED);
    peer.send(update("", USUAL, FIRST) + END_OF_RIB);
    becomes(List.of("10.1.0.0/16"), this::learned);
    peer.hangUp();
    peer.accept(90, PLAIN + LONG_LIVED.replace("80 000e10", "00 000e10"));
    becomes(0, () -> speaker.received().destinations().size());
    peer.send(update("", USUAL, SECOND) + END_OF_RIB);
    becomes(List.of("10.2.0.0/16"), this::learned);
    peer.send(message(3, "06 02"));
    becomes(List.of(), this::learned);
  }

  @Test
  void ownRoutesInMaintenanceHaveTheLowestPreference() throws IOException {
    start(peer.row("a").setLocalAs(65001).addCommunities("65535:0"));
    announcements.replace(
        List.of(route("10.1.0.0/16", 0x01010101, 100)), store.snapshot().revision());
    peer.accept(90, PLAIN);
    var sent = peer.next();
    assertTrue(sent.contains("40050400000000") && sent.contains("c00804ffff0000"), sent);
  }

  private Set<String> nextHops() {
    return store.snapshot().rows(LearnedNextHops.class).values().stream()
        .flatMap(row -> row.as(LearnedNextHops.class).getPortsMap().keySet().stream())
        .collect(Collectors.toSet());
  }
}
