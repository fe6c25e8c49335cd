package io.heddle.northbound.ovsdb.monitor;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.collect.MapMaker;
import io.heddle.model.relation.RowChange;
import io.heddle.northbound.ovsdb.database.ChangedRows;
import io.heddle.northbound.ovsdb.database.Database;
import io.heddle.northbound.ovsdb.database.Database.Commit;
import io.heddle.northbound.ovsdb.database.Database.View;
import io.heddle.northbound.ovsdb.json.Chunks;
import io.heddle.northbound.ovsdb.settings.OvsdbLimits;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;

/**
 * Builds the monitor updates for commits. The text for a table is built once and shared by all
 * clients that monitor this table in the same way, whatever their other tables are.
 */
public final class SharedUpdates {
  /** Stands for the revision before a commit. */
  private static final long COMMIT = -1;

  /** The step from one revision to a later one. */
  private record Step(Database database, long before, long revision) {}

  private record Key(Step step, MonitoredTable table) {}

  private final Cache<Key, List<byte[]>> made;

  /**
   * Changes for clients that resume. They stay until the next garbage collection, because clients
   * usually reconnect at about the same time.
   */
  private final Map<Step, ChangedRows> missed = new MapMaker().weakValues().makeMap();

  public SharedUpdates(OvsdbLimits limits) {
    this.made =
        CacheBuilder.newBuilder()
            .maximumWeight(limits.sharedBytes())
            .weigher((Key key, List<byte[]> text) -> key.table().bytes() + bytes(text))
            .build();
  }

  private static int bytes(List<byte[]> text) {
    return text.stream().mapToInt(part -> part.length).sum();
  }

  /** The update for a commit; empty if the commit does not concern the monitor. */
  Iterator<byte[]> of(Database database, MonitorSpec spec, Commit commit) {
    return text(new Step(database, COMMIT, commit.revision()), spec, commit.changes());
  }

  /** The update for all changes since a revision; empty if they are no longer remembered. */
  Optional<Iterator<byte[]>> since(long revision, Database database, MonitorSpec spec, View view) {
    var step = new Step(database, revision, view.revision());
    var changes =
        Optional.ofNullable(missed.get(step))
            .or(() -> database.between(revision, view).map(ChangedRows::new));
    changes.ifPresent(c -> missed.put(step, c));
    return changes.map(c -> text(step, spec, c));
  }

  private Iterator<byte[]> text(Step step, MonitorSpec spec, ChangedRows changes) {
    var texts = new ArrayList<Iterator<byte[]>>();
    for (var name : changes.tables()) {
      var table = spec.tables().get(name);
      var some = table == null ? List.<RowChange>of() : table.of(changes);
      if (!some.isEmpty()) {
        texts.add(text(new Key(step, table), some).iterator());
      }
    }
    return Chunks.members(texts.iterator());
  }

  private List<byte[]> text(Key key, List<RowChange> changes) {
    try {
      return made.get(key, () -> Chunks.all(new UpdateWriter(key.table()).changes(changes)));
    } catch (ExecutionException e) {
      throw new IllegalStateException(e.getCause());
    }
  }
}
