package io.heddle.northbound.bgp;

import static io.heddle.model.Eventually.becomes;
import static io.heddle.northbound.bgp.ScriptedPeer.PLAIN;
import static io.heddle.northbound.bgp.wire.Hex.USUAL;
import static io.heddle.northbound.bgp.wire.Hex.message;
import static io.heddle.northbound.bgp.wire.Hex.update;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.model.problem.Impact;
import io.heddle.model.problem.Problem;
import io.heddle.model.store.Edit;
import io.heddle.runtime.Scheduler;
import io.heddle.runtime.StoppableTime;
import io.heddle.v1.StaticRoute;
import java.io.IOException;
import java.net.NoRouteToHostException;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The causes that problems and the list of sessions name, with real sockets. */
class SessionFaultsTest extends SpeakerTestBase {
  private static final String LIMIT =
      "the peer reported: maximum number of prefixes reached (6/1), with a limit of 10";

  @Override
  ScriptedPeer newPeer() throws IOException {
    return new TcpPeer();
  }

  @Override
  PeerSockets sockets() {
    return PeerSockets.tcp();
  }

  @Override
  Scheduler scheduler() {
    return StoppableTime.stopped();
  }

  /** TCP splits so many updates at any byte. */
  @Test
  void aMalformedUpdateBehindManyRoutesGetsItsNotification() throws IOException {
    start(peer.row("a").addLocalAddresses("127.0.0.1"));
    peer.accept(90, PLAIN);
    peer.send(
        (update("", USUAL, FIRST) + update(FIRST, "", "")).repeat(5_000)
            + update("", USUAL, SECOND)
            + END_OF_RIB);
    becomes(List.of("10.2.0.0/16"), this::learned);
    peer.send(update("", USUAL, "21 0a00000000"));
    assertEquals(message(3, "03 0a"), peer.afterUpdates());
    assertEquals("", peer.next());
  }

  @Test
  void laterAttemptsDoNotHideTheCause() throws IOException {
    start(peer.row("a"));
    peer.accept(90, PLAIN);
    assertEquals(END_OF_RIB, peer.next());
    peer.send(message(3, "06 01 0001 01 0000000a"));
    peer.acceptSilently();
    peer.send(message(3, "06 05"));
    becomes(
        LIMIT + ", and since then: the peer reported: connection rejected (6/5)", this::lastError);
    peer.close();
    var both = LIMIT + ", and since then: the peer refused the connection";
    becomes(both, this::lastError);
    becomes(
        List.of(
            "member m1 has no session: "
                + both
                + "; raise the peer's limit and clear the session there, or announce fewer routes with announce_filter"),
        this::messages);
  }

  @Test
  void aNewCauseReplacesTheOldOneAndStaysAsTheLastError() throws IOException {
    start(peer.row("a"));
    peer.accept(90, PLAIN);
    peer.send(message(3, "06 02 06 6e65771b4f53"));
    becomes(
        "the peer reported: administrative shutdown (6/2), with the message \"new OS\"",
        this::lastError);
    peer.acceptSilently();
    peer.send(message(3, "02 02"));
    becomes(
        List.of(
            "member m1 has no session: the peer reported: bad peer AS (2/2); set local_as to the AS number that the peer expects"),
        this::messages);
    peer.acceptSilently();
    peer.hangUp();
    peer.accept(90, PLAIN);
    becomes(List.of(), this::messages);
    assertEquals("the peer reported: bad peer AS (2/2)", lastError());
  }

  /** The peer closes with unread updates, so the member's next write fails. */
  @Test
  void theCauseIsReadAlsoIfAWriteFailsFirst() throws IOException {
    start(peer.row("a"));
    announcements.replace(
        IntStream.range(0, 50_000)
            .mapToObj(n -> route("10.%d.%d.0/24".formatted(n >> 8, n & 0xff), 0x01010101, n))
            .toList(),
        store.snapshot().revision());
    peer.accept(90, PLAIN);
    peer.next();
    peer.send(message(3, "06 01 0001 01 0000000a"));
    peer.close();
    becomes(LIMIT + ", and since then: the peer refused the connection", this::lastError);
  }

  @Test
  void aFaultWithoutAMessageHasAReason() {
    start(peer.row("a").setEnabled(false));
    assertEquals(
        "the peer's address is unreachable", NettySocket.reason(new NoRouteToHostException()));
  }

  @Test
  void routesThatNoRouterCanUseAreAProblem() throws IOException {
    start(peer.row("a"));
    peer.accept(90, PLAIN);
    var elsewhere = USUAL.replace("c63364fe", "c0000201");
    peer.send(update("", elsewhere, FIRST) + END_OF_RIB);
    var why = ": the next hop 192.0.2.1 is in no network where a router learns routes";
    becomes(
        List.of("no router can use any of its routes, such as 10.1.0.0/16" + why), this::problems);
    peer.send(update("", USUAL, SECOND));
    becomes(List.of(), this::problems);

    peer.send(update("", elsewhere, "00"));
    becomes(List.of("no router can use its route to 0.0.0.0/0" + why), this::problems);
    assertEquals(Impact.FAILURE, problems.list().get(0).impact());
    commit(
        Edit.put(
            StaticRoute.newBuilder()
                .setLogicalRouter("r")
                .setIpPrefix("0.0.0.0/0")
                .setNexthop("198.51.100.254")
                .build()));
    becomes(Impact.NOTICE, () -> problems.list().get(0).impact());
    commit(router("t", "192.0.2.2/24"));
    becomes(List.of(), this::problems);
  }

  private String lastError() {
    return speaker.sessions().get(0).getLastError();
  }

  private List<String> messages() {
    return problems.list().stream().map(Problem::message).toList();
  }
}
