package io.heddle.it.simulation;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import com.google.protobuf.Message;
import io.heddle.model.FirstRows;
import io.heddle.model.MemoryStore;
import io.heddle.model.apply.StateMachine;
import io.heddle.model.schema.FormatVersion;
import io.heddle.model.state.Change;
import io.heddle.model.state.Outcome;
import io.heddle.model.state.Snapshot;
import io.heddle.model.state.TransactionResult;
import io.heddle.model.store.Store;
import io.heddle.northbound.recovery.StoreSeed;
import io.heddle.runtime.Scheduler;
import io.heddle.v1.Division;
import io.heddle.v1.Receipt;
import io.heddle.v1.Transaction;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * The one log that Raft would agree on, with the real state machine. {@link SimulatedReplica}s
 * learn of it only by messages. It decides what Raft's terms and votes decide: only the newest
 * leader commits, and a new one commits the entries that have reached it.
 */
final class SimulatedLog {
  /** A transaction on its way into the log. */
  static final class Proposal {
    final String member;
    final Transaction transaction;

    /** The members that have it on disk. */
    final Set<String> holders = new HashSet<>();

    Proposal(String member, Transaction transaction) {
      this.member = member;
      this.transaction = transaction;
    }
  }

  record Entry(Proposal proposal, Snapshot before, TransactionResult result) {}

  /** A store opens at this format at least. The leader then raises it, if all members agree. */
  private static final Snapshot FIRST = FirstRows.ofFormat(FormatVersion.OLDEST);

  private final SortedSet<String> members;
  private final Story story;
  private final List<Entry> entries = new ArrayList<>();
  private final List<Proposal> uncommitted = new ArrayList<>();
  private final List<Consumer<Entry>> observers = new ArrayList<>();
  private final Map<Class<? extends Message>, Transaction> overtaking = new HashMap<>();
  private long term;
  private boolean jumps = true;
  private UnaryOperator<Store.Listener> defect = listener -> listener;

  SimulatedLog(Collection<String> members, Story story) {
    this.members = new TreeSet<>(members);
    this.story = story;
  }

  SortedSet<String> members() {
    return members;
  }

  int size() {
    return entries.size();
  }

  Entry entry(int index) {
    return entries.get(index);
  }

  /** The state after so many entries. */
  Snapshot state(int size) {
    return size == 0 ? FIRST : entries.get(size - 1).result().snapshot();
  }

  Snapshot newest() {
    return state(size());
  }

  /** Calls the observer with each committed entry. */
  void observe(Consumer<Entry> observer) {
    observers.add(observer);
  }

  /** Hides the changes of one kind of row from the subscriptions that a class makes. */
  void hide(Class<? extends Message> kind, String from) {
    disturb(
        from,
        listener ->
            (after, changes) ->
                listener.committed(
                    after,
                    changes.stream().filter(change -> change.kind().type() != kind).toList()));
  }

  /** Hides all commits from the subscriptions that a class makes. */
  void mute(String from) {
    disturb(from, listener -> (after, changes) -> {});
  }

  private void disturb(String from, UnaryOperator<Store.Listener> wrong) {
    defect =
        listener ->
            StackWalker.getInstance()
                    .walk(
                        frames ->
                            frames.noneMatch(frame -> frame.getClassName().endsWith("." + from)))
                ? listener
                : wrong.apply(listener);
  }

  /** Lets a recovery continue at the revision of its rows, as release 0.4.0 does. */
  void forgetTheJump() {
    jumps = false;
  }

  /** Continues as the log of a new cluster, which begins with the rows of a backup. */
  void recover(Snapshot backup, Scheduler scheduler) {
    var store = new MemoryStore(FirstRows.ofFormat(FormatVersion.of(backup)));
    assertDoesNotThrow(() -> StoreSeed.commit(backup, store, scheduler));
    var rows = jumps ? store.snapshot() : store.snapshot().at(backup.revision() + 1);
    term++;
    uncommitted.clear();
    // The entry only holds the state. No member applies it, and no invariant judges it.
    var outcome = new Outcome.Committed(Receipt.getDefaultInstance());
    entries.add(
        new Entry(
            new Proposal("a recovery", Transaction.getDefaultInstance()),
            rows,
            new TransactionResult(rows, List.of(), outcome)));
  }

  Store.Listener listening(Store.Listener listener) {
    return defect.apply(listener);
  }

  /** Makes a member the leader, and returns its term. */
  long elect(String member) {
    story.tell(member + " leads in term " + ++term);
    var inherited = uncommitted.stream().takeWhile(one -> one.holders.contains(member)).toList();
    uncommitted.clear();
    inherited.forEach(this::commit);
    return term;
  }

  /** Lets a client's transaction arrive just before the next one that writes a row of this kind. */
  void overtake(Class<? extends Message> kind, Transaction transaction) {
    overtaking.put(kind, transaction);
  }

  /** Adds an entry, unless its leader has been replaced. */
  void append(long inTerm, String leader, Proposal proposal) {
    if (inTerm == term) {
      for (var kind : List.copyOf(overtaking.keySet())) {
        if (proposal.transaction.getOperationsList().stream()
            .anyMatch(one -> one.getPut().getRow().is(kind))) {
          append(inTerm, leader, new Proposal("a client", overtaking.remove(kind)));
        }
      }
      proposal.holders.add(leader);
      uncommitted.add(proposal);
    }
  }

  /** The entries that the leader of a term sends to its followers. */
  List<Proposal> uncommitted(long inTerm) {
    return inTerm == term ? List.copyOf(uncommitted) : List.of();
  }

  /** Commits the entries that a majority has. */
  void advance(long inTerm) {
    while (inTerm == term
        && !uncommitted.isEmpty()
        && 2 * uncommitted.get(0).holders.size() > members.size()) {
      commit(uncommitted.remove(0));
    }
  }

  private void commit(Proposal proposal) {
    var before = newest();
    var entry = new Entry(proposal, before, StateMachine.apply(before, proposal.transaction));
    entries.add(entry);
    if (!entry.result().changes().isEmpty()) {
      story.tell(
          "revision "
              + newest().revision()
              + " by "
              + proposal.member
              + ": "
              + describe(entry.result().changes()));
    }
    observers.forEach(observer -> observer.accept(entry));
  }

  private static String describe(List<Change> changes) {
    return changes.stream().map(SimulatedLog::describe).sorted().collect(Collectors.joining(", "));
  }

  private static String describe(Change change) {
    var row = change.after().or(change::before).orElseThrow();
    var sign = change.after().isEmpty() ? "-" : change.before().isEmpty() ? "+" : "";
    var detail =
        row.value() instanceof Division division
            ? new TreeMap<>(division.getSharesMap()).keySet()
                + " "
                + new TreeMap<>(division.getOwnersMap())
            : row.name();
    return (sign + change.kind().name() + " " + detail).strip();
  }
}
