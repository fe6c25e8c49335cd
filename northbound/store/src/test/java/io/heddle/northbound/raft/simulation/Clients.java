package io.heddle.northbound.raft.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.schema.Row;
import io.heddle.model.state.Outcome;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Edit;
import io.heddle.model.store.Store.UnavailableException;
import io.heddle.northbound.raft.RaftStore;
import io.heddle.v1.LogicalSwitch;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Commits and reads, and the proof that their history is linearizable. Each commit adds a row with
 * a new number, and has no request ID. So revisions give the one possible order. It remains to
 * check that all members have this order, that each commit is in it once, and that no operation
 * precedes one that had ended before it began.
 */
final class Clients {
  private static final String RULE = "Linearizability";

  private final SimulatedCluster cluster;

  /** The number that each revision has added. */
  private final NavigableMap<Long, Integer> added = new TreeMap<>();

  private final Map<Integer, Long> revisions = new HashMap<>();
  private final Set<Integer> untouched = new HashSet<>();

  /**
   * The processes that have given up a commit of several entries. A late one of these entries can
   * displace those of a later commit, which is then refused.
   */
  private final Set<MemberProcess> withLateParts = new HashSet<>();

  private long newestAnswer;
  private int numbers;
  private int acknowledged;

  Clients(SimulatedCluster cluster) {
    this.cluster = cluster;
  }

  int acknowledged() {
    return acknowledged;
  }

  void watch(MemberProcess member) {
    var seen = new AtomicLong(member.store().snapshot().revision());
    member
        .store()
        .subscribe(
            (after, changes) -> {
              if (member.isAlive()) {
                cluster.check(
                    seen.getAndSet(after.revision()) < after.revision(),
                    RULE,
                    () -> member.name + " went back");
                changes.forEach(change -> change.after().ifPresent(this::note));
                assertPrefix(after);
              }
            });
  }

  /** Some commits need several entries. */
  CompletableFuture<Outcome> commit(MemberProcess member) {
    int number = ++numbers;
    long before = newestAnswer;
    var row = LogicalSwitch.newBuilder().putExternalIds("n", String.valueOf(number));
    boolean hasParts = number % 11 == 0;
    if (hasParts) {
      row.putExternalIds("a", "a".repeat(250)).putExternalIds("b", "b".repeat(250));
    }
    return member
        .ask(store -> store.commit(Edit.transaction(Edit.put(row.build()))))
        .whenComplete(
            (outcome, failure) -> {
              if (outcome instanceof Outcome.Committed committed) {
                long revision = committed.receipt().getRevision();
                cluster.check(
                    revision > before && Objects.equals(added.get(revision), number),
                    RULE,
                    () -> "commit " + number + " got revision " + revision);
                newestAnswer = Math.max(newestAnswer, revision);
                acknowledged++;
              } else if (failure != null
                  && failure.getCause() instanceof UnavailableException unavailable) {
                if (unavailable.untouched()) {
                  untouched.add(number);
                } else if (hasParts) {
                  withLateParts.add(member);
                }
              } else if (outcome instanceof Outcome.Refused refused
                  && refused.reason() == Outcome.Reason.LIMIT
                  && hasParts
                  && withLateParts.contains(member)) {
                untouched.add(number);
              } else {
                cluster.check(
                    false, RULE, () -> "commit " + number + " got " + outcome + ", " + failure);
              }
            });
  }

  CompletableFuture<Snapshot> read(MemberProcess member) {
    long before = newestAnswer;
    return member
        .ask(RaftStore::fresh)
        .thenApply(
            rows -> {
              cluster.check(
                  rows.revision() >= before,
                  RULE,
                  () -> member.name + " read revision " + rows.revision() + " after " + before);
              assertPrefix(rows);
              newestAnswer = Math.max(newestAnswer, rows.revision());
              return rows;
            });
  }

  /** Checks each row of a member's last read. */
  void assertComplete(Snapshot rows) {
    var found = new TreeMap<Long, Integer>();
    rows.rows(LogicalSwitch.class).values().forEach(row -> found.put(row.version(), number(row)));
    assertEquals(added.headMap(rows.revision(), true), found, RULE);
    assertTrue(Collections.disjoint(untouched, found.values()), "a refused commit took effect");
  }

  private void note(Row row) {
    if (row.value() instanceof LogicalSwitch) {
      int number = number(row);
      cluster.check(
          added.computeIfAbsent(row.version(), first -> number) == number,
          Safety.STATE_MACHINE,
          () -> "revision " + row.version() + " differs");
      cluster.check(
          revisions.computeIfAbsent(number, first -> row.version()) == row.version(),
          RULE,
          () -> "commit " + number + " took effect twice");
    }
  }

  private void assertPrefix(Snapshot rows) {
    cluster.check(
        rows.rows(LogicalSwitch.class).size() == added.headMap(rows.revision(), true).size(),
        Safety.STATE_MACHINE,
        () -> "revision " + rows.revision() + " lacks rows");
  }

  private static int number(Row row) {
    return Integer.parseInt(row.as(LogicalSwitch.class).getExternalIdsOrThrow("n"));
  }
}
