package io.heddle.model.apply;

import io.heddle.model.schema.ModelLimits;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.RowIdentity;
import io.heddle.model.schema.Violation;
import io.heddle.model.state.Change;
import io.heddle.model.state.Configuration;
import io.heddle.model.state.Snapshot;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The commits after one that is rolled back. They are read only if a row is not as that commit left
 * it, so a rollback without conflicts costs what it changes.
 */
final class LaterCommits {
  private final Snapshot snapshot;
  private final long revision;

  /** The changes of each later commit, by revision; empty until they are needed. */
  private final NavigableMap<Long, List<Change>> commits = new TreeMap<>();

  /** All later changes of each row, merged. */
  private final Map<RowIdentity, Change> merged = new HashMap<>();

  LaterCommits(Snapshot snapshot, long revision) {
    this.snapshot = snapshot;
    this.revision = revision;
  }

  private void read() {
    if (commits.isEmpty()) {
      snapshot
          .history
          .since(revision)
          .forEach(commit -> commits.put(commit.revision(), commit.changes()));
      commits.values().stream()
          .flatMap(List::stream)
          .forEach(change -> merged.merge(Rollback.place(change), change, Change::then));
    }
  }

  private boolean isComplete() {
    return revision >= snapshot.history.completeAfter();
  }

  /**
   * Returns whether it is certain that the later commits, taken together, did not change the row.
   */
  boolean leftAlone(Change change) {
    read();
    var all = merged.get(Rollback.place(change));
    return isComplete() && (all == null || Configuration.same(all.before(), all.after()));
  }

  /** Names the last commit that has rolled this one back, if there is one. */
  Optional<Violation> undoing() {
    return snapshot.history.since(revision).stream()
        .filter(commit -> commit.undoes() == revision)
        .map(commit -> commit.revision())
        .max(Long::compare)
        .map(later -> reason("revision " + later + " has rolled it back already"));
  }

  /** Returns whether the row may have got its name after the commit. */
  boolean gaveName(Row row) {
    read();
    var all = merged.get(new RowIdentity(row.kind(), row.uuid()));
    return !isComplete()
        || (all != null && !all.before().map(Row::name).equals(Optional.of(row.name())));
  }

  /**
   * Names the commits that prevent a rollback, newest first, which is the order in which they can
   * be rolled back. Never empty.
   *
   * @param undone the changes that the rollback should undo
   * @param obstacles rows that cannot get or keep the configuration that they should have
   * @param violations what is wrong with the rows after the rollback
   */
  List<Violation> conflicts(
      List<Change> undone, Set<RowIdentity> obstacles, List<Violation> violations) {
    read();
    var needs = new RollbackNeeds(snapshot, undone);
    var found =
        blame(change -> obstacles.contains(Rollback.place(change)) || needs.areDeniedBy(change));
    if (found.isEmpty()) {
      // A switch may have got another subnet, or a port another switch.
      var written = undone.stream().map(Rollback::place).collect(Collectors.toSet());
      found.addAll(
          isComplete()
              ? blame(change -> needs.dependOn(change) || written.contains(Rollback.place(change)))
              : List.of(reason("the history lacks some later commits")));
      violations.forEach(violation -> found.add(reason(violation.toString())));
      obstacles.forEach(place -> found.add(reason(describe(place) + " has changed since then")));
    }
    return found.stream().limit(ModelLimits.REPORTED_VIOLATIONS).toList();
  }

  private List<Violation> blame(Predicate<Change> conflicts) {
    var found = new ArrayList<Violation>();
    commits
        .descendingMap()
        .forEach(
            (later, changes) -> {
              var rows = changes.stream().filter(conflicts).toList();
              if (!rows.isEmpty()) {
                found.add(reason("the later revision " + later + " " + describe(rows)));
              }
            });
    return found;
  }

  private String describe(RowIdentity place) {
    return snapshot
        .row(place.kind(), place.uuid())
        .map(Configuration::describe)
        .orElseGet(() -> place.kind() + " " + place.uuid());
  }

  private static String describe(List<Change> rows) {
    var first = rows.get(0);
    var verb =
        first.before().isEmpty() ? "added " : first.after().isEmpty() ? "deleted " : "changed ";
    int others = rows.size() - 1;
    var more =
        others == 0
            ? ""
            : "; it conflicts in " + others + (others == 1 ? " more row" : " more rows");
    return verb + Configuration.describe(first.after().or(first::before).orElseThrow()) + more;
  }

  private Violation reason(String why) {
    return new Violation(-1, "", "", "revision " + revision + " cannot be rolled back: " + why);
  }
}
