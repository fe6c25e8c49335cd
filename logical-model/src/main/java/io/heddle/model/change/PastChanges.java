package io.heddle.model.change;

import io.heddle.model.apply.Confirmations;
import io.heddle.model.schema.RowIdentity;
import io.heddle.model.state.Change;
import io.heddle.model.state.PastCommit;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.Difference;
import io.heddle.v1.HistoryEntry;
import java.util.LinkedHashMap;
import java.util.List;

/** Answers questions about the history of a snapshot. */
public record PastChanges(Snapshot snapshot) {
  /** The history does not have a revision. */
  public static final class UnknownRevisionException extends IllegalArgumentException {
    UnknownRevisionException(String message) {
      super(message);
    }
  }

  /**
   * Lists commits, newest first.
   *
   * @param before exclusive upper bound of their revisions; 0 for none
   */
  public List<HistoryEntry> list(long before, int limit) {
    return snapshot
        .history
        .newestFirst()
        .filter(commit -> before <= 0 || commit.revision() < before)
        .limit(limit)
        .map(this::entry)
        .toList();
  }

  private HistoryEntry entry(PastCommit commit) {
    var entry =
        HistoryEntry.newBuilder()
            .setRevision(commit.revision())
            .setUndoes(commit.undoes())
            .setDifference(new Differences(snapshot, commit.changes()).summary());
    commit.origin().ifPresent(entry::setOrigin);
    Confirmations.deadline(snapshot, commit.revision())
        .map(Confirmations::timestamp)
        .ifPresent(entry::setConfirmBy);
    return entry.build();
  }

  /**
   * Returns the changes of one commit.
   *
   * @throws UnknownRevisionException if the history does not have it
   */
  public Difference of(long revision) {
    return whole(snapshot.history.commit(revision).orElseThrow(() -> unknown(revision)).changes());
  }

  /**
   * Returns the changes that lead from the configuration at one revision to that at another one,
   * which may be earlier. Any revision will do, also one that only recorded facts.
   *
   * @throws UnknownRevisionException if the history does not reach one of them
   */
  public Difference between(long from, long to) {
    for (long revision : List.of(from, to)) {
      if (revision < snapshot.history.completeAfter() || revision > snapshot.revision()) {
        throw unknown(revision);
      }
    }
    var merged = new LinkedHashMap<RowIdentity, Change>();
    snapshot.history.since(Math.min(from, to)).stream()
        .filter(commit -> commit.revision() <= Math.max(from, to))
        .flatMap(commit -> commit.changes().stream())
        .forEach(
            change ->
                merged.merge(new RowIdentity(change.kind(), change.uuid()), change, Change::then));
    return whole(
        merged.values().stream().map(change -> from < to ? change : change.inverse()).toList());
  }

  private Difference whole(List<Change> changes) {
    return new Differences(snapshot, changes).whole(change -> false);
  }

  private UnknownRevisionException unknown(long revision) {
    return new UnknownRevisionException(snapshot.history.absence(revision, snapshot.revision()));
  }

  /** Removes the client's name and address, which need the role for the audit log. */
  public static HistoryEntry anonymous(HistoryEntry entry) {
    var origin = entry.getOrigin().toBuilder().clearProof().clearWho().clearAddress();
    return entry.hasOrigin() ? entry.toBuilder().setOrigin(origin).build() : entry;
  }
}
