package io.heddle.model.apply;

import io.heddle.model.allocation.ChangedPlans;
import io.heddle.model.allocation.ChangedPorts;
import io.heddle.model.allocation.NumberAllocation;
import io.heddle.model.allocation.RequestedNumbers;
import io.heddle.model.allocation.SubnetPool;
import io.heddle.model.allocation.UsedAddresses;
import io.heddle.model.replay.OldRule;
import io.heddle.model.replay.ReplayRules;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.RowIdentity;
import io.heddle.model.state.Difference;
import io.heddle.model.state.Draft;
import io.heddle.model.state.InvalidRows;
import io.heddle.model.state.Snapshot;
import io.heddle.model.state.TransactionResult;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Receipt;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Interprets all rows again when the format version changes the meaning of their texts: when the
 * version rises, or when a backup from an older version is restored. Values that were rejected or
 * misread before take effect without being written again.
 */
final class Reinterpretation {
  private Reinterpretation() {}

  /**
   * Returns the result of a transaction, with all rows interpreted under the format version that
   * holds after it.
   */
  static TransactionResult follow(Snapshot before, TransactionResult applied) {
    var after = applied.snapshot();
    return after == before || isCurrent(after, before.rules()) ? applied : again(before, applied);
  }

  /** The same for the rows of a backup, which were interpreted under its format version. */
  static TransactionResult ofBackup(
      Snapshot before, TransactionResult applied, ReplayRules savedWith) {
    return isCurrent(applied.snapshot(), savedWith) ? applied : again(before, applied);
  }

  private static TransactionResult again(Snapshot before, TransactionResult applied) {
    var read = reread(applied.snapshot());
    return new TransactionResult(read, Difference.between(before, read), applied.outcome());
  }

  private static boolean isCurrent(Snapshot snapshot, ReplayRules readWith) {
    var rules = snapshot.rules();
    return snapshot.addresses.terms().asOvn() != rules.has(OldRule.NARROW_SPELLING)
        && (rules.equals(readWith) || rules.has(OldRule.RARE_REREADING));
  }

  private static Snapshot reread(Snapshot old) {

    var rows = new ArrayList<Row>();
    old.allRows().values().forEach(ofKind -> rows.addAll(ofKind.values()));
    var invalid = InvalidRows.of(rows, old.rules());
    var valid = old.reading(UsedAddresses.EMPTY, invalid).valid();
    var read = old.reading(UsedAddresses.of(valid), invalid);
    var draft = Draft.rereading(read);
    rows.stream()
        .filter(row -> isAffected(row, read))
        .sorted(ChangedPlans.OLDEST_FIRST)
        .forEach(row -> draft.touch(new RowIdentity(row.kind(), row.uuid())));
    if (!draft.settle().isEmpty()) {
      // Reinterpretation cannot make rows invalid. Without new addresses and keys, the network
      // works as before.
      return read;
    }
    // Subscribers are notified only of rows that were written.
    changed(old.invalid, invalid).forEach(draft::renew);
    return draft.seal(old.revision(), "", Receipt.getDefaultInstance());
  }

  /** Returns whether the row may get other numbers or addresses. */
  private static boolean isAffected(Row row, Snapshot read) {
    return RequestedNumbers.isAsked(row)
        || (row.value() instanceof LogicalSwitch network
            && SubnetPool.isNamed(network.getOtherConfigMap()))
        || row.kind().allocated().stream()
            .anyMatch(column -> NumberAllocation.isMissing(column, row))
        || (row.value() instanceof LogicalSwitchPort && ChangedPorts.mayAsk(row, read.addresses));
  }

  /** Returns the rows whose valid parts differ. */
  private static Set<RowIdentity> changed(InvalidRows before, InvalidRows after) {
    var places = new HashSet<RowIdentity>();
    for (var invalid : List.of(before, after)) {
      invalid
          .rows()
          .forEach(
              (kind, parts) ->
                  parts.keySet().forEach(uuid -> places.add(new RowIdentity(kind, uuid))));
    }
    places.removeIf(
        place ->
            before.part(place.kind(), place.uuid()).equals(after.part(place.kind(), place.uuid())));
    return places;
  }
}
