package io.heddle.model.allocation;

import com.google.protobuf.MapEntry;
import com.google.protobuf.Message;
import io.heddle.model.replay.OldRule;
import io.heddle.model.schema.Column;
import io.heddle.model.schema.Kind;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.RowIdentity;
import io.heddle.model.schema.Schema;
import io.heddle.model.schema.Uuids;
import io.heddle.v1.Allocation;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import kotlinx.collections.immutable.PersistentMap;

/**
 * Allocates numbers to rows, as a part of settling a draft. First, the numbers of deleted and moved
 * rows are released. Then rows get the numbers that they request or contain, and the remaining rows
 * get free ones.
 */
public final class NumberAllocation {
  private final PendingTransaction draft;
  private final PersistentMap<String, NumberPool> before;
  private final RequestedNumbers requested;
  private final SpareZones spare;

  /** The changed pools; a draft may allocate many numbers of the same pool. */
  private final Map<String, NumberPool.Draft> changed = new LinkedHashMap<>();

  public NumberAllocation(PendingTransaction draft, PersistentMap<String, NumberPool> pools) {
    this.draft = draft;
    this.before = pools;
    this.requested = new RequestedNumbers(draft, this);
    this.spare = new SpareZones(draft, this::isTaken);
  }

  /**
   * Returns the name of the pool; for an allocation with a scope it includes the UUID of the row to
   * which the scope refers.
   */
  public static String pool(Kind kind, Allocation allocation, Message row) {
    return allocation.getScope().isEmpty()
        ? allocation.getPool()
        : pool(allocation, kind.column(allocation.getScope()).text(row));
  }

  /** Returns the name of the pool within one row. */
  private static String pool(Allocation allocation, String scope) {
    return allocation.getPool() + "/" + scope;
  }

  /** Allocates the numbers and returns the resulting pools. */
  public PersistentMap<String, NumberPool> settle() {
    draft.places().forEach(this::release);
    new UnnumberedRows(draft, before).drawIn().forEach(this::release);
    if (!draft.rules().has(OldRule.IGNORED_KEY_REQUESTS)) {
      requested.settle();
    }
    var places = draft.places();
    places.forEach(this::take);
    places.forEach(this::give);
    return pools(places);
  }

  /**
   * Returns the pools after another member has allocated the numbers.
   *
   * @param cursors the last allocated number of each pool
   */
  public PersistentMap<String, NumberPool> follow(Map<String, Integer> cursors) {
    var places = draft.places();
    places.forEach(this::release);
    places.forEach(this::note);
    cursors.forEach((name, last) -> pool(name).continueAfter(last));
    return pools(places);
  }

  private void note(RowIdentity place) {
    for (var column : place.kind().allocated()) {
      var row = draft.row(place);
      if (row.isPresent() && number(column, row.get().value()) != 0) {
        var name = pool(place.kind(), column.allocated().orElseThrow(), row.get().value());
        pool(name).take(number(column, row.get().value()));
      }
    }
  }

  private PersistentMap<String, NumberPool> pools(List<RowIdentity> places) {
    var pools = before.builder();
    changed.forEach((name, pool) -> pools.put(name, pool.seal()));
    places.forEach(place -> removePools(place, pools));
    return pools.build();
  }

  void release(RowIdentity place) {
    var old = draft.old(place);
    if (old.isEmpty()) {
      return;
    }
    for (var column : place.kind().allocated()) {
      int number = number(column, old.get().value());
      if (number != 0) {
        var name = pool(place.kind(), column.allocated().orElseThrow(), old.get().value());
        pool(name).release(number);
      }
    }
  }

  private void take(RowIdentity place) {
    for (var column : place.kind().allocated()) {
      var row = draft.row(place);
      boolean met = canRequest(column) && requested.isMet(place);
      if (row.isPresent() && !met) {
        take(row.get(), column);
      }
    }
  }

  private static boolean canRequest(Column column) {
    return !column.allocated().orElseThrow().getRequested().isEmpty();
  }

  /** Returns whether the column is a tunnel key that a migration imports. */
  private boolean isOfOvn(Column column) {
    return canRequest(column) && draft.followsOvn();
  }

  private void take(Row row, Column column) {
    if (!isWanted(column, row)) {
      write(row, column, 0);
      return;
    }
    var place = new RowIdentity(row.kind(), row.uuid());
    var old = draft.old(place);
    if (old.isEmpty() && number(column, row.value()) == 0) {
      return;
    }
    var allocation = column.allocated().orElseThrow();
    var name = pool(row.kind(), allocation, row.value());
    boolean stays =
        old.filter(o -> pool(row.kind(), allocation, o.value()).equals(name)).isPresent();
    int kept = stays ? number(column, old.get().value()) : 0;
    int written = number(column, row.value());
    boolean carriedOver = !stays && old.map(o -> number(column, o.value())).orElse(0) == written;
    int wanted = (written == 0 || carriedOver) && !draft.restores(place) ? kept : written;
    if (wanted == 0) {
      write(row, column, 0);
      return;
    }
    boolean within =
        wanted >= allocation.getMin() && Integer.toUnsignedLong(wanted) <= allocation.getMax();
    if (!within && !(spare.areFor(allocation) && (wanted == kept || spare.offer(wanted)))) {
      draft.violation(
          row, column.name(), "must be from " + allocation.getMin() + " to " + allocation.getMax());
    } else if (pool(name).isTaken(wanted)
        && ((wanted == kept && !draft.rules().has(OldRule.IGNORED_KEY_REQUESTS))
            || isOfOvn(column))) {
      // Another row requested it.
      write(row, column, 0);
    } else if (pool(name).isTaken(wanted)) {
      draft.violation(row, column.name(), wanted + " is taken");
    } else {
      pool(name).take(wanted);
      write(row, column, wanted);
    }
  }

  private void give(RowIdentity place) {
    for (var column : place.kind().allocated()) {
      var row = draft.row(place);
      if (row.isPresent() && isMissing(column, row.get()) && column.isKnown(draft.rules())) {
        give(row.get(), column);
      }
    }
  }

  private void give(Row row, Column column) {
    var allocation = column.allocated().orElseThrow();
    var name = pool(row.kind(), allocation, row.value());
    var pool = pool(name);
    boolean reserves =
        allocation.getFreeMax() != 0 && !draft.rules().has(OldRule.IGNORED_KEY_REQUESTS);
    int max = reserves ? allocation.getFreeMax() : allocation.getMax();
    // OVN allocates from below, so a key that a row has until it gets OVN's is rarely another
    // row's.
    int min = isOfOvn(column) ? max / 2 : allocation.getMin();
    var reserved = ReservedNumbers.of(allocation, draft);
    var free =
        pool.free(
            spare.areFor(allocation) ? SpareZones.FIRST : min,
            max,
            min,
            number -> number < min ? !spare.offer(number) : reserved.contains(number));
    if (free.isEmpty() && allocation.getCanWait()) {
      return;
    }
    if (free.isEmpty()) {
      draft.violation(row, column.name(), full(row, allocation, max - min + 1));
      return;
    }
    pool.give(free.getAsInt());
    write(row, column, free.getAsInt());
  }

  /** Describes a pool that has no number left for a row. */
  private String full(Row row, Allocation allocation, int size) {
    var owner = "the network";
    if (!allocation.getScope().isEmpty()) {
      var scope = row.kind().column(allocation.getScope());
      var kind = Schema.rows().kind(scope.references().orElseThrow()).orElseThrow();
      var uuid = scope.text(row.value());
      owner =
          Uuids.parse(uuid)
              .flatMap(id -> draft.row(kind, id))
              .map(Row::name)
              .filter(name -> !name.isEmpty())
              .map(name -> kind + " " + name)
              .orElse(kind + " " + uuid);
    }
    var things =
        switch (allocation.getPool()) {
          case "datapath" -> "switches and routers";
          case "policy" -> "policies";
          case "acl" -> "ACLs";
          case "chassis" -> "chassis";
          default -> allocation.getPool().replace('_', ' ') + "s";
        };
    return owner + " has reached its limit of " + size + " " + things + "; delete some";
  }

  /** Deletes the pools within a row together with the row. */
  private void removePools(RowIdentity place, Map<String, NumberPool> pools) {
    if (draft.row(place).isEmpty()) {
      for (var allocation : Schema.rows().pools(place.kind())) {
        pools.remove(pool(allocation, place.uuid().toString()));
      }
    }
  }

  /** Unlike {@link #pool}, this does not make the pool a part of the result. */
  private boolean isTaken(String pool, int number) {
    return changed.containsKey(pool)
        ? changed.get(pool).isTaken(number)
        : before.getOrDefault(pool, NumberPool.EMPTY).used().contains(number);
  }

  NumberPool.Draft pool(String name) {
    return changed.computeIfAbsent(name, n -> before.getOrDefault(n, NumberPool.EMPTY).edit());
  }

  /** Returns whether the row lacks a number. */
  public static boolean isMissing(Column column, Row row) {
    return number(column, row.value()) == 0 && isWanted(column, row);
  }

  private static boolean isWanted(Column column, Row row) {
    var needed = column.allocated().orElseThrow().getNeededWith();
    int colon = needed.indexOf(':');
    if (colon >= 0) {
      var key = needed.substring(colon + 1);
      var map = row.kind().column(needed.substring(0, colon));
      return !map.isDefault(row.value())
          && map.elements(row.value()).stream()
              .anyMatch(entry -> ((MapEntry<?, ?>) entry).getKey().equals(key));
    }
    return needed.isEmpty() || !row.kind().column(needed).isDefault(row.value());
  }

  private static int number(Column column, Message row) {
    return (Integer) column.value(row);
  }

  void write(Row row, Column column, int number) {
    if (number(column, row.value()) != number) {
      var value = draft.edit(row);
      column.write(value, number);
      draft.write(row.kind(), row.uuid(), value.build());
    }
  }
}
