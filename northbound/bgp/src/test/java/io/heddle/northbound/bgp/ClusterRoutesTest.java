package io.heddle.northbound.bgp;

import static io.heddle.northbound.bgp.ScriptedPeer.PLAIN;
import static io.heddle.northbound.bgp.SpeakerTestBase.END_OF_RIB;
import static io.heddle.northbound.bgp.SpeakerTestBase.FIRST;
import static io.heddle.northbound.bgp.SpeakerTestBase.RESTART;
import static io.heddle.northbound.bgp.SpeakerTestBase.SECOND;
import static io.heddle.northbound.bgp.wire.Hex.USUAL;
import static io.heddle.northbound.bgp.wire.Hex.message;
import static io.heddle.northbound.bgp.wire.Hex.update;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.model.LocalMessenger;
import io.heddle.model.MemoryStore;
import io.heddle.model.SettableMembership;
import io.heddle.model.Thorough;
import io.heddle.model.bgp.Announcements;
import io.heddle.model.bgp.BgpLimits;
import io.heddle.model.cluster.MemberMessenger;
import io.heddle.model.cluster.Membership.View;
import io.heddle.model.problem.Problems;
import io.heddle.model.store.Edit;
import io.heddle.runtime.VirtualTime;
import io.heddle.v1.LearnedRoute;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Members with one store and one peer, of which m1 leads at first. */
class ClusterRoutesTest {
  private static final List<String> BOTH = List.of("10.1.0.0/16", "10.2.0.0/16");
  private static final Duration A_WHILE = Duration.ofMillis(600);

  private final MemoryStore store = new MemoryStore();
  private final LocalMessenger messages = new LocalMessenger();
  private final Map<String, Member> members = new TreeMap<>();

  private final VirtualTime time = new VirtualTime(1);
  private final VirtualPeers peers = new VirtualPeers(time);

  /** Each message with a multiple of this number is lost. */
  private volatile int losing = Integer.MAX_VALUE;

  private ScriptedPeer listener;
  private String leader = "m1";
  private long term = 1;

  private final class Member {
    final SettableMembership membership;
    final Problems problems = new Problems();
    final Speaker speaker;
    final RouteLearner learner;
    final ScriptedPeer peer;

    /** While this is false, the member's messages are lost. */
    boolean heard;

    Member(String name, boolean heard) throws IOException {
      this.heard = heard;
      var scheduler = time.process();
      var announcements = new Announcements();
      membership = new SettableMembership(view(name));
      speaker = new Speaker(store, membership, announcements, problems, peers::sockets, scheduler);
      learner =
          new RouteLearner(store, membership, speaker, problems, lossy(messages.of(name), this));
      announcements.replace(List.of(), store.snapshot().revision());
      peer = peers.another(listener);
      peer.accept(600, PLAIN + RESTART);
    }

    List<String> problems() {
      return problems.list().stream()
          .map(one -> one.impact().text() + ": " + one.message().replaceFirst(":.*", ""))
          .toList();
    }

    int received() {
      return speaker.paths(true, Optional.empty(), 1).getDestinations();
    }

    /** Ends the session with a notification, so that the member drops the routes. */
    void losePeer() throws IOException {
      peer.send(message(3, "06 02"));
      becomes(Set.of(), speaker.own()::destinations);
    }

    void close() {
      learner.close();
      speaker.close();
    }
  }

  @BeforeEach
  void build() throws IOException {
    listener = peers.add();
    store.commit(Edit.transaction(SpeakerTestBase.router("r", "198.51.100.1/24"))).join();
    store.commit(Edit.transaction(Edit.put(listener.row("a").setHoldTime(600).build()))).join();
  }

  @AfterEach
  void end() throws IOException {
    members.values().forEach(Member::close);
    listener.close();
  }

  @Test
  void aRouteStaysWhileAnyMemberHasIt() throws IOException {
    var one = start("m1", FIRST);
    var two = start("m2", FIRST + SECOND);
    var three = start("m3", FIRST + SECOND);
    becomes(BOTH, this::learned);
    long revision = store.snapshot().revision();

    one.losePeer();
    becomes(List.of("degraded: member m1 has no session"), three::problems);
    two.losePeer();
    becomes(List.of("degraded: members m1, m2 have no session"), one::problems);
    elect("m2");
    time.stays("the same rows", A_WHILE, () -> store.snapshot().revision() == revision);
    assertEquals(2, one.received());

    three.peer.send(update(FIRST, "", ""));
    becomes(List.of("10.2.0.0/16"), this::learned);
    three.losePeer();
    becomes(List.of(), this::learned);
    becomes(List.of("outage: members m1, m2, m3 have no session"), two::problems);
  }

  @Test
  void aMemberWithoutASessionNeitherDelaysNorUndoesAWithdrawal() throws IOException {
    var one = start("m1", FIRST + SECOND);
    var two = start("m2", FIRST + SECOND);
    becomes(BOTH, this::learned);
    one.peer.hangUp();
    two.peer.send(update(FIRST, "", ""));
    becomes(List.of("10.2.0.0/16"), this::learned);
    assertEquals(2, one.speaker.own().destinations().size(), "for a graceful restart");

    two.peer.hangUp();
    becomes(List.of("outage: members m1, m2 have no session"), one::problems);
    time.stays("the last routes", A_WHILE, () -> learned().equals(List.of("10.2.0.0/16")));
  }

  @Test
  void theRoutesOfALostMemberOutlastItsRestartButNotItsEnd() throws IOException {
    var one = start("m1", FIRST);
    start("m2", FIRST + SECOND);
    becomes(BOTH, this::learned);
    one.losePeer();
    one.peer.acceptSilently();
    stop("m2");
    time.runFor(BgpLimits.SILENCE);
    var two = start("m2", true);
    time.stays("the routes", A_WHILE, () -> learned().equals(BOTH));
    two.peer.send(update("", USUAL, SECOND) + END_OF_RIB);
    becomes(List.of("10.2.0.0/16"), this::learned);

    stop("m2");
    time.stays("the route", A_WHILE, () -> learned().size() == 1);
    time.runFor(BgpLimits.LOST_MEMBER);
    becomes(true, () -> learned().isEmpty());
  }

  @Test
  void aLeaderThatRestartsWithoutThePeerChangesOnlyWhatThePeerChanges() throws IOException {
    start("m1", FIRST + SECOND);
    var two = start("m2", FIRST + SECOND);
    becomes(BOTH, this::learned);
    long revision = store.snapshot().revision();
    stop("m1");
    var one = start("m1", true);
    one.losePeer();
    becomes(true, one.speaker.received()::isComplete);
    time.stays("the same rows", A_WHILE, () -> store.snapshot().revision() == revision);
    two.peer.send(update(FIRST, "", ""));
    becomes(List.of("10.2.0.0/16"), this::learned);
  }

  @Test
  void aNewLeaderKeepsTheRoutesOfANewPeerWhileItLoadsThem() throws IOException {
    start("m2", "");
    try (var loading = peers.add();
        var loaded = peers.another(loading)) {
      store.commit(Edit.transaction(Edit.put(loading.row("b").setHoldTime(600).build()))).join();
      loading.accept(600, PLAIN + RESTART);
      // The leader writes the routes, but none of its messages arrives.
      start("m1", false);
      loaded.accept(600, PLAIN + RESTART);
      loaded.send(update("", USUAL, FIRST + SECOND) + END_OF_RIB);
      becomes(BOTH, this::learned);

      leader = "m2";
      stop("m1");
      time.stays("the routes", A_WHILE, () -> learned().equals(BOTH));
      loading.send(update("", USUAL, SECOND) + END_OF_RIB);
      becomes(List.of("10.2.0.0/16"), this::learned);
    }
  }

  @Test
  void aMemberThatStaysUnheardDelaysRemovalsOnlyForAWhile() throws IOException {
    var one = start("m1", FIRST + SECOND);
    becomes(true, one.speaker.received()::isComplete);
    start("m2", false);
    becomes(BOTH, this::learned);
    one.losePeer();
    time.stays("the routes", BgpLimits.LOST_MEMBER.dividedBy(2), () -> learned().equals(BOTH));
    time.becomes(List.of(), this::learned, BgpLimits.LOST_MEMBER);
  }

  @Test
  void aMemberThatWasAloneAwaitsItsVotersBeforeItRemovesRoutes() throws IOException {
    var one = start("m1", FIRST + SECOND);
    var unheard = start("m2", false);
    unheard.peer.send(update("", USUAL, FIRST + SECOND) + END_OF_RIB);
    becomes(2, unheard::received);
    becomes(BOTH, this::learned);
    var alone = new TreeSet<>(Set.of("m1"));
    one.membership.set(new View("m1", view("m1").members(), alone, Optional.empty(), term));
    one.losePeer();
    time.stays("the routes without a leader", A_WHILE, () -> learned().equals(BOTH));
    elect("m1");
    time.stays("the routes", A_WHILE, () -> learned().equals(BOTH));
    unheard.heard = true;
    becomes(true, one.speaker.received()::isComplete);
    time.stays("the other member's routes", A_WHILE, () -> learned().equals(BOTH));
    unheard.losePeer();
    becomes(List.of(), this::learned);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aLeaderThatWasCutOffGivesSessionsTimeToReturn(boolean returns) throws IOException {
    var one = start("m1", FIRST + SECOND);
    becomes(BOTH, this::learned);
    var alone = new TreeSet<>(Set.of("m1"));
    one.membership.set(new View("m1", view("m1").members(), alone, Optional.empty(), term));
    one.losePeer();
    time.runFor(BgpLimits.SILENCE.plus(A_WHILE));
    elect("m1");
    time.stays("the routes", A_WHILE, () -> learned().equals(BOTH));
    if (returns) {
      one.peer.accept(600, PLAIN + RESTART);
      one.peer.send(update("", USUAL, SECOND) + END_OF_RIB);
      time.becomes(List.of("10.2.0.0/16"), this::learned, A_WHILE);
    } else {
      becomes(List.of(), this::learned);
    }
  }

  @Test
  @Thorough
  void aFullTableArrivesAlthoughMessagesAreLost() throws IOException {
    leader = "m3";
    losing = 40;
    var one = start("m1", "");
    var two = start("m2", "");
    for (int block = 0; block < BgpLimits.PEER_ROUTES / 500; block++) {
      var networks =
          IntStream.range(block * 500, block * 500 + 500)
              .mapToObj(n -> "18 %06x".formatted(0x0a_0000 + n))
              .collect(Collectors.joining());
      two.peer.send(update("", USUAL, networks));
    }
    becomes(BgpLimits.PEER_ROUTES, () -> one.speaker.received().destinations().size());
    two.losePeer();
    becomes(true, () -> one.speaker.received().destinations().isEmpty());
  }

  private Member start(String name, String routes) throws IOException {
    var member = start(name, true);
    member.peer.send((routes.isEmpty() ? "" : update("", USUAL, routes)) + END_OF_RIB);
    becomes(true, member.speaker.received()::isComplete);
    return member;
  }

  private Member start(String name, boolean heard) throws IOException {
    var member = new Member(name, heard);
    members.put(name, member);
    elect(leader);
    return member;
  }

  private void stop(String name) {
    members.remove(name).close();
    elect(leader);
  }

  private void elect(String name) {
    leader = name;
    term++;
    members.forEach((self, member) -> member.membership.set(view(self)));
  }

  private View view(String self) {
    var live = new TreeSet<>(members.keySet());
    live.add(self);
    return new View(self, new TreeSet<>(Set.of("m1", "m2", "m3")), live, Optional.of(leader), term);
  }

  private MemberMessenger lossy(MemberMessenger messenger, Member sender) {
    var sent = new AtomicInteger();
    return new MemberMessenger() {
      @Override
      public void send(String subject, byte[] message) {
        if (sender.heard && sent.incrementAndGet() % losing != 0) {
          messenger.send(subject, message);
        }
      }

      @Override
      public Listening listen(String subject, BiConsumer<String, byte[]> receiver) {
        return messenger.listen(subject, receiver);
      }
    };
  }

  private List<String> learned() {
    return store.snapshot().rows(LearnedRoute.class).values().stream()
        .map(row -> row.as(LearnedRoute.class).getIpPrefix())
        .sorted()
        .toList();
  }

  /** The limit is below the hold time and the stale times, which would also remove routes. */
  private <T> void becomes(T expected, Supplier<T> actual) {
    time.becomes(expected, actual, Duration.ofSeconds(30));
  }
}
