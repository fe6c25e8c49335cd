package io.heddle.model.state;

import com.google.protobuf.Message;
import io.heddle.model.allocation.NumberPool;
import io.heddle.model.allocation.UsedAddresses;
import io.heddle.model.schema.AllRows;
import io.heddle.model.schema.IndexKey;
import io.heddle.model.schema.Kind;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.Schema;
import io.heddle.model.schema.Uuids;
import io.heddle.v1.RowRef;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import kotlinx.collections.immutable.ExtensionsKt;
import kotlinx.collections.immutable.PersistentMap;

/** All rows at one revision. Immutable; the next snapshot shares all unchanged parts. */
public final class Snapshot implements AllRows {
  private static final Snapshot EMPTY =
      new Snapshot(
          0,
          ExtensionsKt.persistentHashMapOf(),
          ExtensionsKt.persistentHashMapOf(),
          ExtensionsKt.persistentHashMapOf(),
          UsedAddresses.EMPTY,
          Receipts.NONE,
          InvalidRows.NONE);

  private final long revision;
  private final PersistentMap<Kind, PersistentMap<UUID, Row>> rows;
  private final PersistentMap<IndexKey, Set<UUID>> indexes;
  public final PersistentMap<String, NumberPool> pools;
  public final UsedAddresses addresses;
  public final Receipts receipts;
  public final InvalidRows invalid;
  public final History history;

  /** Whether this is the view without invalid values. */
  private final boolean onlyValid;

  private static final Function<Snapshot, Snapshot> VALID_VIEW = Snapshot::validView;

  private final Map<Function<Snapshot, ?>, Object> derived = new ConcurrentHashMap<>();

  /** 0 until it is read. Each commit asks many times, and racing threads store the same. */
  private int formatVersion;

  /** Creates a snapshot with an empty history; see {@link #with}. */
  Snapshot(
      long revision,
      PersistentMap<Kind, PersistentMap<UUID, Row>> rows,
      PersistentMap<IndexKey, Set<UUID>> indexes,
      PersistentMap<String, NumberPool> pools,
      UsedAddresses addresses,
      Receipts receipts,
      InvalidRows invalid) {
    this(
        revision,
        rows,
        indexes,
        pools,
        addresses,
        receipts,
        invalid,
        History.after(revision),
        false);
  }

  private Snapshot(
      long revision,
      PersistentMap<Kind, PersistentMap<UUID, Row>> rows,
      PersistentMap<IndexKey, Set<UUID>> indexes,
      PersistentMap<String, NumberPool> pools,
      UsedAddresses addresses,
      Receipts receipts,
      InvalidRows invalid,
      History history,
      boolean valid) {
    this.revision = revision;
    this.rows = rows;
    this.indexes = indexes;
    this.pools = pools;
    this.addresses = addresses;
    this.receipts = receipts;
    this.invalid = invalid;
    this.history = history;
    this.onlyValid = valid;
  }

  /**
   * Returns a view without the values that Heddle cannot use, although OVSDB clients may write
   * them, such as malformed addresses or names that are too long. The code that implements the rows
   * uses this view and need not validate them again.
   */
  public Snapshot valid() {
    return onlyValid || invalid.isEmpty() ? this : derived(VALID_VIEW);
  }

  private Snapshot validView() {
    return new Snapshot(
        revision, rows, indexes, pools, addresses, receipts, invalid, history, true);
  }

  /**
   * Computes a value once for this snapshot. This is for a search of all hosts whose result each
   * host needs.
   *
   * @param function a constant, pure function with an immutable result; it must not call this
   *     method or {@link #valid}
   */
  @SuppressWarnings("unchecked") // Each value is the result of its key.
  public <T> T derived(Function<Snapshot, T> function) {
    return (T) derived.computeIfAbsent(function, first -> first.apply(this));
  }

  @Override
  public int formatVersion() {
    int known = formatVersion;
    if (known == 0) {
      known = AllRows.super.formatVersion();
      formatVersion = known;
    }
    return known;
  }

  /** Returns the same rows with another revision. */
  public Snapshot at(long other) {
    return new Snapshot(other, rows, indexes, pools, addresses, receipts, invalid, history, false);
  }

  /** Returns the same rows with another history. */
  public Snapshot with(History other) {
    return new Snapshot(
        revision, rows, indexes, pools, addresses, receipts, invalid, other, onlyValid);
  }

  /** Returns the same rows with another interpretation. */
  public Snapshot reading(UsedAddresses otherAddresses, InvalidRows otherInvalid) {
    return new Snapshot(
        revision, rows, indexes, pools, otherAddresses, receipts, otherInvalid, history, false);
  }

  public static Snapshot empty() {
    return EMPTY;
  }

  /**
   * Returns the changes in the view of {@link #onlyValid}.
   *
   * @param changes all differences between this snapshot and the later one, over any number of
   *     commits
   */
  public List<Change> validChanges(Snapshot after, List<Change> changes) {
    if (invalid.isEmpty() && after.invalid.isEmpty()) {
      return changes;
    }
    var seen = new ArrayList<Change>(changes.size());
    for (var change : changes) {
      var kind = change.kind();
      var uuid = change.uuid();
      if (invalid.part(kind, uuid).isEmpty() && after.invalid.part(kind, uuid).isEmpty()) {
        seen.add(change);
        continue;
      }
      var was = valid().row(kind, uuid);
      var is = after.valid().row(kind, uuid);
      if (!was.equals(is)) {
        seen.add(new Change(kind, uuid, was, is));
      }
    }
    return seen;
  }

  public long revision() {
    return revision;
  }

  /**
   * Returns the rows of an earlier revision, for reading only: the numbers and addresses in use are
   * still those of this revision.
   *
   * @param changes the changes since the earlier revision, at most one per row
   */
  public Snapshot undo(long earlier, List<Change> changes) {
    return StoredSnapshots.undo(this, earlier, changes);
  }

  /** Returns all rows of a kind as an unmodifiable map without a defined order. */
  @Override
  public Map<UUID, Row> rows(Kind kind) {
    var all = allRows(kind);
    return onlyValid ? invalid.rows(kind, all) : all;
  }

  @Override
  public Optional<Row> row(Kind kind, UUID uuid) {
    if (onlyValid) {
      var part = invalid.part(kind, uuid);
      if (part.isPresent()) {
        return part.get().valid();
      }
    }
    var ofKind = rows.get(kind);
    return Optional.ofNullable(ofKind == null ? null : ofKind.get(uuid));
  }

  @Override
  public Optional<Row> row(Class<? extends Message> type, UUID uuid) {
    return row(Schema.rows().kind(type), uuid);
  }

  @Override
  public <T extends Message> Optional<T> get(Class<T> type, UUID uuid) {
    if (!onlyValid) {
      // Most reads of the compiler take this way, which needs only one Optional.
      var ofKind = rows.get(Schema.rows().kind(type));
      var found = ofKind == null ? null : ofKind.get(uuid);
      return found == null ? Optional.empty() : Optional.of(found.as(type));
    }
    return row(Schema.rows().kind(type), uuid).map(r -> r.as(type));
  }

  /**
   * Returns the rows whose index columns have that value, as an unmodifiable set without a defined
   * order. See {@link Kind#indexes}.
   */
  public Set<UUID> index(IndexKey key) {
    var all = indexes.getOrDefault(key, Set.of());
    return onlyValid ? invalid.index(key, all) : all;
  }

  @Override
  public Set<UUID> index(Class<? extends Message> type, String index, String value) {
    return index(new IndexKey(Schema.rows().kind(type), index, value));
  }

  /** Returns the row that a client refers to by UUID or, if it is unique, by name. */
  public Optional<Row> find(Kind kind, RowRef ref) {
    if (!ref.getUuid().isEmpty()) {
      return Uuids.parse(ref.getUuid()).flatMap(uuid -> row(kind, uuid));
    }
    var named = named(kind, ref.getName());
    return named.size() == 1 ? row(kind, named.iterator().next()) : Optional.empty();
  }

  public PersistentMap<Kind, PersistentMap<UUID, Row>> allRows() {
    return rows;
  }

  PersistentMap<UUID, Row> allRows(Kind kind) {
    var ofKind = rows.get(kind);
    return ofKind == null ? ExtensionsKt.persistentHashMapOf() : ofKind;
  }

  public PersistentMap<IndexKey, Set<UUID>> allIndexes() {
    return indexes;
  }
}
