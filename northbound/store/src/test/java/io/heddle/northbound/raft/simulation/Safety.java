package io.heddle.northbound.raft.simulation;

import io.atomix.protocols.raft.RaftServer;
import io.atomix.protocols.raft.cluster.RaftMember;
import io.atomix.protocols.raft.impl.RaftContext;
import io.atomix.protocols.raft.partition.impl.RaftNamespaces;
import io.atomix.protocols.raft.protocol.VoteRequest;
import io.atomix.protocols.raft.protocol.VoteResponse;
import io.atomix.protocols.raft.storage.log.entry.ConfigurationEntry;
import io.atomix.protocols.raft.storage.log.entry.RaftLogEntry;
import io.heddle.northbound.raft.cluster.ClusterIdentity;
import io.heddle.northbound.raft.log.DurableLog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * The five properties of figure 3 of the Raft paper, checked after each task of a member. They
 * break only if several rare events meet, so this also checks the rules that their proof rests on.
 */
final class Safety {
  static final String ELECTION = "Election Safety";
  static final String APPEND_ONLY = "Leader Append-Only";
  static final String MATCHING = "Log Matching";
  static final String COMPLETENESS = "Leader Completeness";
  static final String STATE_MACHINE = "State Machine Safety";
  static final String VOTES = "Votes";
  static final String DURABILITY = "Durability";
  static final String MEMBERS = "Members";
  static final String COMMITMENT = "Commitment";

  /** Longer than the way of a heartbeat's reply through a slow member. */
  private static final Duration COMMIT_DELAY = Duration.ofSeconds(1);

  private record Position(long index, long term) {}

  /**
   * @param in the term in which the entry was first seen as committed
   */
  private record Committed(long term, long in) {}

  /** What a member must remember across restarts. */
  private static final class Promises {
    final Map<Long, String> votes = new HashMap<>();
    long term;

    /** The last committed entry that it has had on disk. */
    long held;
  }

  private final SimulatedCluster cluster;
  private final Map<Long, String> leaders = new HashMap<>();
  private final Map<Position, Integer> contents = new HashMap<>();
  private final Map<Position, Long> termsBefore = new HashMap<>();
  private final NavigableMap<Long, Committed> committed = new TreeMap<>();
  private final NavigableMap<Long, Map<String, RaftMember.Type>> committedMembers = new TreeMap<>();
  private final Map<String, Promises> promises = new HashMap<>();

  Safety(SimulatedCluster cluster) {
    this.cluster = cluster;
  }

  /** Returns the check of a log that has just been opened. */
  Runnable watch(MemberProcess member) {
    return new Watch(member)::check;
  }

  void forget(String member) {
    promises.remove(member);
  }

  /** Whether the newest committed list of members lacks this one. */
  boolean isRemoved(String member) {
    return !committedMembers.isEmpty()
        && !committedMembers.lastEntry().getValue().containsKey(member);
  }

  /**
   * Lets a member meet two candidates that it must refuse: a rival in the term of its last vote,
   * and one that lacks a committed entry that it has acknowledged.
   */
  CompletableFuture<Void> tempt(MemberProcess member) {
    var promised = promises.get(member.name);
    var rival =
        cluster.names.stream()
            .filter(
                name ->
                    !name.equals(member.name) && !name.equals(promised.votes.get(promised.term)))
            .findFirst()
            .orElse("m9");
    var requests = new ArrayList<VoteRequest>();
    if (promised.votes.containsKey(promised.term)) {
      requests.add(new VoteRequest(promised.term, rival, Integer.MAX_VALUE, promised.term));
    }
    if (committed.containsKey(promised.held - 1)) {
      requests.add(
          new VoteRequest(
              member.raft().getTerm() + 1,
              rival,
              promised.held - 1,
              committed.get(promised.held - 1).term()));
    }
    return CompletableFuture.allOf(
        requests.stream()
            .map(
                request ->
                    member
                        .request("vote", request, VoteResponse.class)
                        .thenAccept(
                            reply ->
                                cluster.check(
                                    !reply.voted(),
                                    VOTES,
                                    () -> member.name + " granted " + request)))
            .toArray(CompletableFuture<?>[]::new));
  }

  private static Map<String, RaftMember.Type> types(Collection<RaftMember> members) {
    var types = new TreeMap<String, RaftMember.Type>();
    members.forEach(member -> types.put(member.memberId().id(), member.getType()));
    return types;
  }

  private static <K, V> boolean agrees(Map<K, V> known, K key, V value) {
    return known.computeIfAbsent(key, first -> value).equals(value);
  }

  private final class Watch {
    private final String name;
    private final RaftContext raft;
    private final DurableLog log;
    private final Promises promised;

    /** The terms of the entries at the last check, and the lists of members among them. */
    private final NavigableMap<Long, Long> terms = new TreeMap<>();

    private final NavigableMap<Long, Map<String, RaftMember.Type>> lists = new TreeMap<>();
    private List<Object> lastState = List.of();
    private long commit;
    private long ledTerm;
    private Duration committedAllAt = Duration.ZERO;

    Watch(MemberProcess member) {
      this.name = member.name;
      this.raft = member.raft();
      this.log = member.log();
      // A joining member has promised nothing, and begins anew at each start.
      if (log.lastIndex() == 0 && raft.getTerm() == 0 && isJoining()) {
        forget(name);
      }
      this.promised = promises.computeIfAbsent(name, first -> new Promises());
    }

    private boolean isJoining() {
      try {
        return !ClusterIdentity.read(Path.of("/store")).orElseThrow().founded();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    void check() {
      boolean leads = raft.getRole() == RaftServer.Role.LEADER;
      var state =
          Arrays.<Object>asList(
              raft.getRole(),
              raft.getTerm(),
              raft.getLastVotedFor(),
              raft.getCommitIndex(),
              log.entry(log.lastIndex())
                  .map(last -> new Position(last.index(), last.entry().term())),
              raft.getCluster().getConfiguration(),
              raft.getSnapshotStore().getCurrentSnapshot());
      if (!state.equals(lastState)) {
        lastState = state;
        checkTerm();
        checkLog(leads && ledTerm == raft.getTerm());
        checkCommitted(leads);
        checkMembers();
        if (leads && ledTerm != raft.getTerm()) {
          checkNewLeader();
        }
      }
      checkCommitment(leads);
    }

    private void require(boolean holds, String rule, String fault, Object about) {
      cluster.check(holds, rule, () -> name + " " + fault + " " + about);
    }

    private void checkTerm() {
      require(raft.getTerm() >= promised.term, DURABILITY, "forgot term", promised.term);
      promised.term = raft.getTerm();
      var vote = raft.getLastVotedFor();
      // After a start, a member only pretends a vote for itself.
      if (vote != null
          && (!vote.id().equals(name) || raft.getRole() == RaftServer.Role.CANDIDATE)) {
        require(
            agrees(promised.votes, promised.term, vote.id()),
            VOTES,
            "voted twice in term",
            promised.term);
      }
    }

    private void checkLog(boolean stillLeads) {
      long same = log.lastIndex();
      while (same >= log.firstIndex() && !Objects.equals(terms.get(same), entry(same).term())) {
        same--;
      }
      if (terms.higherKey(same) != null) {
        require(!stillLeads, APPEND_ONLY, "removed its entries after", same);
        require(
            same < log.lastIndex(), DURABILITY, "removed entries without a conflict after", same);
      }
      if (same < log.firstIndex()) {
        terms.clear();
        lists.clear();
      }
      terms.tailMap(same, false).clear();
      lists.tailMap(same, false).clear();
      for (long index = same + 1; index <= log.lastIndex(); index++) {
        var entry = entry(index);
        var position = new Position(index, entry.term());
        require(
            agrees(
                contents, position, Arrays.hashCode(RaftNamespaces.RAFT_STORAGE.serialize(entry))),
            MATCHING,
            "has another entry at",
            position);
        require(
            !terms.containsKey(index - 1) || agrees(termsBefore, position, terms.get(index - 1)),
            MATCHING,
            "has another entry before",
            position);
        terms.put(index, entry.term());
        if (entry instanceof ConfigurationEntry change) {
          lists.put(index, types(change.members()));
        }
      }
    }

    private RaftLogEntry entry(long index) {
      return log.entry(index).orElseThrow().entry();
    }

    private void checkCommitted(boolean leads) {
      terms
          .subMap(commit, false, raft.getCommitIndex(), true)
          .forEach(
              (index, term) -> {
                require(
                    committed
                            .computeIfAbsent(index, first -> new Committed(term, raft.getTerm()))
                            .term()
                        == term,
                    STATE_MACHINE,
                    "commits another entry",
                    index);
                if (lists.containsKey(index)) {
                  committedMembers.put(index, lists.get(index));
                }
              });
      if (leads && commit < raft.getCommitIndex()) {
        require(
            terms.get(raft.getCommitIndex()) == raft.getTerm(),
            COMMITMENT,
            "counted the copies of the earlier term's entry",
            raft.getCommitIndex());
      }
      commit = raft.getCommitIndex();
      require(holds(promised.held), DURABILITY, "lost the committed entry", promised.held);
      // A leader's last entry may be unflushed.
      var flushed = committed.floorKey(leads ? commit : log.lastIndex());
      if (flushed != null && flushed >= log.firstIndex() && holds(flushed)) {
        promised.held = Math.max(promised.held, flushed);
      }
    }

    private boolean holds(long index) {
      return index < log.firstIndex()
          || Objects.equals(terms.get(index), committed.get(index).term());
    }

    private void checkNewLeader() {
      ledTerm = raft.getTerm();
      require(agrees(leaders, ledTerm, name), ELECTION, "is the second leader of term", ledTerm);
      committed.forEach(
          (index, entry) ->
              require(
                  entry.in() >= ledTerm || holds(index),
                  COMPLETENESS,
                  "leads without entry",
                  index));
    }

    /**
     * Ongaro, section 4.1: the last list in the log is in force. Section 5.1: a snapshot includes
     * its list.
     */
    private void checkMembers() {
      var stored = raft.getMetaStore().loadConfiguration();
      if (stored == null) {
        return;
      }
      var base = types(stored.members());
      require(
          !committed.containsKey(stored.index())
              || base.equals(committedMembers.get(stored.index())),
          MEMBERS,
          "stored the uncommitted list",
          base);
      var snapshot = raft.getSnapshotStore().getCurrentSnapshot();
      var needed =
          committedMembers.floorKey(Math.max(commit, snapshot == null ? 0 : snapshot.index()));
      require(
          needed == null || stored.index() >= needed,
          MEMBERS,
          "has not stored the list of entry",
          needed);
      var later = lists.tailMap(stored.index(), false);
      var expected = later.isEmpty() ? base : later.lastEntry().getValue();
      require(
          types(raft.getCluster().getMembers()).equals(expected),
          MEMBERS,
          "does not use the list",
          expected);
      require(
          later.values().size() < 2 || !Objects.equals(terms.get(later.lastKey()), ledTerm),
          MEMBERS,
          "makes two changes at once:",
          later);
    }

    /** A leader commits an entry of its term once it knows that a majority has it. */
    private void checkCommitment(boolean leads) {
      long copies =
          !leads || commit == log.lastIndex()
              ? 0
              : 1
                  + raft.getCluster().getActiveMemberStates().stream()
                      .filter(voter -> voter.getMatchIndex() == log.lastIndex())
                      .count();
      if (copies < Math.max(2, raft.getCluster().getQuorum())) {
        committedAllAt = cluster.time.elapsed();
      }
      require(
          cluster.time.elapsed().minus(committedAllAt).compareTo(COMMIT_DELAY) < 0,
          COMMITMENT,
          "does not commit entry",
          log.lastIndex());
    }
  }
}
