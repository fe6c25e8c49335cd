package io.heddle.model.allocation;

import io.heddle.model.schema.Column;
import io.heddle.model.schema.IndexKey;
import io.heddle.model.schema.Kind;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.RowIdentity;
import io.heddle.model.schema.Schema;
import io.heddle.v1.Allocation;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Finds rows without a number because their pool was exhausted. The search runs only when a number
 * is released in such a pool.
 */
final class UnnumberedRows {
  private final PendingTransaction draft;
  private final Map<String, NumberPool> before;

  /** Numbers released in a pool within one row. */
  private static final class Returned {
    private final Allocation allocation;
    private final String scope;
    private final RowIdentity cause;
    private int numbers;

    Returned(Allocation allocation, String scope, RowIdentity cause) {
      this.allocation = allocation;
      this.scope = scope;
      this.cause = cause;
    }
  }

  /**
   * Creates an instance for one draft.
   *
   * @param before the pools before the draft
   */
  UnnumberedRows(PendingTransaction draft, Map<String, NumberPool> before) {
    this.draft = draft;
    this.before = before;
  }

  /**
   * Includes as many waiting rows in the draft as numbers were released, the oldest first. Returns
   * them.
   */
  List<RowIdentity> drawIn() {
    var drawn = new ArrayList<RowIdentity>();
    for (var returned : returned().values()) {
      Schema.rows().kinds().stream()
          .flatMap(kind -> kind.allocated().stream().flatMap(c -> waiting(kind, c, returned)))
          .sorted(ChangedPlans.OLDEST_FIRST)
          .limit(returned.numbers)
          .map(row -> new RowIdentity(row.kind(), row.uuid()))
          .forEach(
              place -> {
                draft.touch(place, returned.cause);
                drawn.add(place);
              });
    }
    return drawn;
  }

  private Map<String, Returned> returned() {
    var pools = new LinkedHashMap<String, Returned>();
    for (var place : draft.places()) {
      for (var column : place.kind().allocated()) {
        var allocation = column.allocated().orElseThrow();
        if (allocation.getCanWait() && (draft.row(place).isEmpty() || !lasts(allocation))) {
          draft
              .old(place)
              .filter(old -> !column.isDefault(old.value()))
              .ifPresent(old -> note(pools, old, allocation));
        }
      }
    }
    return pools;
  }

  private void note(Map<String, Returned> pools, Row old, Allocation allocation) {
    var name = NumberAllocation.pool(old.kind(), allocation, old.value());
    int reserved = ReservedNumbers.of(allocation, draft).count();
    if (before.get(name).used().size() + reserved > allocation.getMax() - allocation.getMin()) {
      var scope =
          isCommon(allocation) ? "" : old.kind().column(allocation.getScope()).text(old.value());
      var cause = new RowIdentity(old.kind(), old.uuid());
      pools.computeIfAbsent(name, n -> new Returned(allocation, scope, cause)).numbers++;
    }
  }

  /** Returns whether a row has one of these numbers as long as it exists. */
  private static boolean lasts(Allocation allocation) {
    return isCommon(allocation) && allocation.getNeededWith().isEmpty();
  }

  /** Returns whether the numbers are unique among all rows. */
  private static boolean isCommon(Allocation allocation) {
    return allocation.getScope().isEmpty();
  }

  private Stream<Row> waiting(Kind kind, Column column, Returned returned) {
    var allocation = column.allocated().orElseThrow();
    if (!column.isKnown(draft.rules())
        || !allocation.getPool().equals(returned.allocation.getPool())) {
      return Stream.empty();
    }
    var rows =
        isCommon(allocation)
            ? draft.rows(kind).stream()
            : draft.index(new IndexKey(kind, allocation.getScope(), returned.scope)).stream()
                .flatMap(uuid -> draft.row(kind, uuid).stream());
    return rows.filter(
        row -> NumberAllocation.isMissing(column, row) && !draft.touches(kind, row.uuid()));
  }
}
