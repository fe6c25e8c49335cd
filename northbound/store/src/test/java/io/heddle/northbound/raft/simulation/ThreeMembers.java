package io.heddle.northbound.raft.simulation;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.atomix.protocols.raft.RaftServer;
import io.atomix.protocols.raft.cluster.RaftMember;
import io.atomix.protocols.raft.protocol.AppendRequest;
import io.atomix.protocols.raft.protocol.AppendResponse;
import io.atomix.protocols.raft.protocol.VoteRequest;
import io.atomix.protocols.raft.protocol.VoteResponse;
import io.atomix.protocols.raft.storage.log.entry.InitializeEntry;
import io.atomix.protocols.raft.storage.log.entry.RaftLogEntry;
import io.heddle.model.store.Store.UnavailableException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.extension.ExtendWith;

/** The set-up of tests that play one story: a leader and two followers, with two commits. */
@ExtendWith(InSimulation.class)
abstract class ThreeMembers {
  SimulatedCluster cluster;
  MemberProcess leader;
  MemberProcess one;
  MemberProcess other;

  final void begin() {
    begin(new SimulatedCluster(1, 3));
  }

  final void begin(SimulatedCluster prepared) {
    cluster = prepared;
    leader = cluster.found().leader();
    one = cluster.follower(0);
    other = cluster.follower(1);
    cluster.commit(leader, 2);
    cluster.pass(300);
  }

  /** Drops all of Raft's messages, so that only the test sends any. */
  final void silence() {
    cluster.network.cut(Network.Message::isRaft);
  }

  /** Restarts a member after a power failure. */
  final MemberProcess restart(MemberProcess member) {
    cluster.crash(member.name, Disk.Crash.LOST);
    var again = cluster.start(member.name);
    cluster.until("it takes part", () -> again.has(RaftServer.Role.FOLLOWER));
    return again;
  }

  final void elect(MemberProcess member) {
    member.campaign();
    cluster.until(member.name + " leads", () -> member.has(RaftServer.Role.LEADER));
  }

  final boolean votes(
      MemberProcess voter, long term, String candidate, long lastEntry, long lastTerm) {
    return cluster
        .await(
            voter.request(
                "vote", new VoteRequest(term, candidate, lastEntry, lastTerm), VoteResponse.class))
        .voted();
  }

  /** Sends {@link #one} entries of these terms. */
  final AppendResponse append(
      long term, long previous, long previousTerm, long commit, long... terms) {
    var entries = new ArrayList<RaftLogEntry>();
    Arrays.stream(terms).forEach(each -> entries.add(new InitializeEntry(each, 1)));
    return cluster.await(
        one.request(
            "append",
            new AppendRequest(term, leader.name, previous, previousTerm, entries, commit),
            AppendResponse.class));
  }

  final UnavailableException unavailable(CompletableFuture<?> operation) {
    return assertInstanceOf(
        UnavailableException.class,
        assertThrows(CompletionException.class, () -> cluster.await(operation)).getCause());
  }

  static long term(MemberProcess member) {
    return member.raft().getTerm();
  }

  static long last(MemberProcess member) {
    return member.log().lastIndex();
  }

  static long committed(MemberProcess member) {
    return member.raft().getCommitIndex();
  }

  static long revision(MemberProcess member) {
    return member.store().snapshot().revision();
  }

  /** The number of voters in the list that a member uses. */
  static long voters(MemberProcess member) {
    return member.raft().getCluster().getMembers().stream()
        .filter(each -> each.getType() == RaftMember.Type.ACTIVE)
        .count();
  }
}
