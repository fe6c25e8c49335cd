package io.heddle.northbound.grpc;

import io.heddle.model.schema.Kind;
import io.heddle.model.state.Snapshot;
import io.heddle.northbound.grpc.CommitHistory.Commit;
import io.heddle.v1.api.RowChange;
import io.heddle.v1.api.WatchEvent;
import java.util.Collections;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.Set;

/**
 * Splits snapshots and commits into events of limited size. Each event is built when it is sent.
 */
record EventSplitter(Set<Kind> kinds, ApiLimits limits) {
  Iterator<WatchEvent> of(Snapshot snapshot) {
    var rows =
        kinds.stream()
            .sorted((a, b) -> a.name().compareTo(b.name()))
            .flatMap(kind -> snapshot.rows(kind).values().stream())
            .map(RowMessages::present)
            .iterator();
    return new Cut(snapshot.revision(), WatchEvent.Type.SNAPSHOT, rows);
  }

  /** Returns no event if the commit changes nothing that is watched. */
  Iterator<WatchEvent> of(Commit commit) {
    var changes =
        commit.changes().stream()
            .filter(change -> kinds.contains(change.kind()))
            .map(RowMessages::of)
            .iterator();
    return changes.hasNext()
        ? new Cut(commit.revision(), WatchEvent.Type.CHANGES, changes)
        : Collections.emptyIterator();
  }

  /** An event without changes, which reports that the client is up to date with this revision. */
  WatchEvent nothing(long revision) {
    return WatchEvent.newBuilder().setRevision(revision).setComplete(true).build();
  }

  private final class Cut implements Iterator<WatchEvent> {
    private final long revision;
    private final WatchEvent.Type type;
    private final Iterator<RowChange> changes;
    private boolean complete;

    Cut(long revision, WatchEvent.Type type, Iterator<RowChange> changes) {
      this.revision = revision;
      this.type = type;
      this.changes = changes;
    }

    @Override
    public boolean hasNext() {
      return !complete;
    }

    @Override
    public WatchEvent next() {
      if (complete) {
        throw new NoSuchElementException();
      }
      var event = WatchEvent.newBuilder().setRevision(revision).setType(type);
      int bytes = 0;
      while (changes.hasNext() && bytes < limits.eventBytes()) {
        var change = changes.next();
        bytes += change.getSerializedSize();
        event.addChanges(change);
      }
      complete = !changes.hasNext();
      return event.setComplete(complete).build();
    }
  }
}
