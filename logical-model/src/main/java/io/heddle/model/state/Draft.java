package io.heddle.model.state;

import com.google.protobuf.Message;
import io.heddle.model.allocation.AddressAllocation;
import io.heddle.model.allocation.AddressClaims;
import io.heddle.model.allocation.GatewayNetworks;
import io.heddle.model.allocation.NumberAllocation;
import io.heddle.model.allocation.NumberPool;
import io.heddle.model.allocation.PendingTransaction;
import io.heddle.model.allocation.SubnetAllocation;
import io.heddle.model.allocation.TagAllocation;
import io.heddle.model.allocation.UsedAddresses;
import io.heddle.model.replay.OldRule;
import io.heddle.model.replay.ReplayRules;
import io.heddle.model.schema.IndexKey;
import io.heddle.model.schema.Kind;
import io.heddle.model.schema.ModelLimits;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.RowIdentity;
import io.heddle.model.schema.Uuids;
import io.heddle.model.schema.Violation;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Migration;
import io.heddle.v1.Receipt;
import io.heddle.v1.RowRef;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import kotlinx.collections.immutable.PersistentMap;

/**
 * The next snapshot while a transaction is applied. Operations are only recorded; {@link #settle}
 * then resolves references, cascades deletes, allocates numbers and addresses, and checks all rules
 * at once. So the order of operations within a transaction does not matter.
 */
public final class Draft implements PendingTransaction {
  /** Author of a transaction, which determines what it may contain. */
  public enum Writer {
    CLIENT,
    /** Heddle itself, which may also write observed rows and columns. */
    OBSERVER,
    /**
     * An OVSDB client, which may write everything that OVN accepts, even if Heddle cannot use it.
     */
    OVN,
    /** Like {@link #OVN}, for copies of OVN's own rows, with the addresses that OVN allocated. */
    IMPORT
  }

  private final Snapshot before;
  private final Writer writer;
  private final long revision;
  private final ReplayRules rules;
  private final Map<RowIdentity, Integer> touched = new LinkedHashMap<>();

  private List<RowIdentity> places = List.of();
  private final Set<RowIdentity> restored = new HashSet<>();
  private final List<Violation> violations = new ArrayList<>();
  private final PendingRows rows;
  private final RowCheck rowCheck;
  private PersistentMap<String, NumberPool> pools;
  private UsedAddresses addresses;

  public Draft(Snapshot before, Writer writer) {
    this(before, writer, before.revision() + 1);
  }

  private Draft(Snapshot before, Writer writer, long revision) {
    this.before = before;
    this.writer = writer;
    this.revision = revision;
    this.rules = before.rules();
    this.rows = new PendingRows(before);
    this.rowCheck = new RowCheck(this, rows, before.invalid, rules);
    this.pools = before.pools;
    this.addresses = before.addresses;
  }

  /**
   * Returns a draft that settles rows again within the revision that changes their interpretation.
   */
  public static Draft rereading(Snapshot read) {
    return new Draft(read, Writer.OVN, read.revision());
  }

  public Optional<Row> find(Kind kind, RowRef ref) {
    if (!ref.getUuid().isEmpty()) {
      return Uuids.parse(ref.getUuid()).flatMap(uuid -> row(kind, uuid));
    }
    var named = named(kind, ref.getName());
    return named.size() == 1 ? row(kind, named.iterator().next()) : Optional.empty();
  }

  public Set<UUID> named(Kind kind, String name) {
    if (kind.nameColumn().isEmpty() || name.isEmpty()) {
      return Set.of();
    }
    return index(new IndexKey(kind, kind.nameColumn().get().name(), name));
  }

  @Override
  public Optional<Row> row(Kind kind, UUID uuid) {
    return row(new RowIdentity(kind, uuid));
  }

  @Override
  public Optional<Row> validOld(RowIdentity place) {
    return before.valid().row(place.kind(), place.uuid());
  }

  @Override
  public Optional<Row> valid(RowIdentity place) {
    return rowCheck.valid(place);
  }

  @Override
  public Collection<Row> validOld(Kind kind) {
    return before.valid().rows(kind).values();
  }

  @Override
  public Optional<Row> old(RowIdentity place) {
    return rows.before(place);
  }

  @Override
  public Optional<Row> validOld(Kind kind, String name) {
    return before.valid().named(kind, name).stream()
        .findFirst()
        .flatMap(uuid -> validOld(new RowIdentity(kind, uuid)));
  }

  @Override
  public Optional<Row> valid(Kind kind, String name) {
    return named(kind, name).stream()
        .findFirst()
        .flatMap(uuid -> valid(new RowIdentity(kind, uuid)));
  }

  @Override
  public Optional<Row> row(RowIdentity place) {
    return rows.row(place);
  }

  @Override
  public List<RowIdentity> places() {
    // Places are only added.
    if (places.size() != touched.size()) {
      places = List.copyOf(touched.keySet());
    }
    return places;
  }

  @Override
  public boolean rereads() {
    return revision == before.revision();
  }

  @Override
  public boolean isTolerant() {
    return writer == Writer.OVN || writer == Writer.IMPORT;
  }

  @Override
  public boolean followsOvn() {
    return !before.rows(Migration.class).isEmpty();
  }

  @Override
  public ReplayRules rules() {
    return rules;
  }

  @Override
  public List<Row> rows(Kind kind) {
    var uuids = new LinkedHashSet<>(before.rows(kind).keySet());
    places().stream().filter(p -> p.kind().equals(kind)).forEach(p -> uuids.add(p.uuid()));
    return uuids.stream().flatMap(uuid -> row(kind, uuid).stream()).toList();
  }

  @Override
  public void touch(RowIdentity place) {
    touched.putIfAbsent(place, 0);
  }

  /** Gives an unchanged row the revision of the draft as its version. */
  public void renew(RowIdentity place) {
    row(place).ifPresent(row -> replay(place.kind(), place.uuid(), row.value()));
    rowCheck.repeat(place);
  }

  @Override
  public void touch(RowIdentity place, RowIdentity cause) {
    touched.putIfAbsent(place, touched.get(cause));
  }

  @Override
  public Set<UUID> index(IndexKey key) {
    return rows.index(key);
  }

  @Override
  public boolean touches(Kind kind, UUID uuid) {
    return touched.containsKey(new RowIdentity(kind, uuid));
  }

  public void put(int operation, Kind kind, UUID uuid, Message value) {
    var place = new RowIdentity(kind, uuid);
    touched.put(place, operation);
    write(kind, uuid, ProtectedColumns.apply(kind, old(place), value, writer, rules));
  }

  /**
   * Writes a row like {@link #put(int, Kind, UUID, Message)}. The builder is reused for further
   * changes of the row.
   */
  public void put(int operation, Kind kind, UUID uuid, Message.Builder row) {
    var value = row.build();
    put(operation, kind, uuid, value);
    rows.keep(new RowIdentity(kind, uuid), value, row);
  }

  @Override
  public Message.Builder edit(Row row) {
    return rows.builder(row).orElseGet(() -> row.kind().edit(row.value()));
  }

  public void delete(int operation, Kind kind, UUID uuid) {
    touched.put(new RowIdentity(kind, uuid), operation);
    row(kind, uuid).ifPresent(rows::remove);
  }

  /**
   * Writes a row as it was at an earlier revision, with its numbers and addresses. A deleted row
   * also gets its age back, because the oldest row wins a conflict.
   */
  public void restore(Row earlier) {
    var place = new RowIdentity(earlier.kind(), earlier.uuid());
    touched.put(place, 0);
    restored.add(place);
    long created = old(place).orElse(earlier).created();
    rows.put(new Row(earlier.uuid(), earlier.value(), created, revision));
  }

  @Override
  public boolean restores(RowIdentity place) {
    return restored.contains(place);
  }

  /** Writes a row from a state delta, exactly as the member wrote it that created the delta. */
  public void replay(Kind kind, UUID uuid, Message value) {
    var place = new RowIdentity(kind, uuid);
    touched.put(place, 0);
    long created = old(place).map(Row::created).orElse(revision);
    rows.put(new Row(uuid, value, created, revision));
  }

  /**
   * Returns the result of a replayed state delta.
   *
   * @param cursors the last allocated number of each pool
   */
  public TransactionResult replayed(
      Map<String, Integer> cursors, String requestId, Receipt receipt) {
    pools = new NumberAllocation(this, before.pools).follow(cursors);
    addresses = new AddressAllocation(this, before.addresses).follow();
    var after = seal(revision, requestId, receipt);
    return new TransactionResult(after, changes(), new Outcome.Committed(receipt));
  }

  @Override
  public void write(Kind kind, UUID uuid, Message value) {
    var place = new RowIdentity(kind, uuid);
    var old = old(place);
    if (old.isEmpty()) {
      long created = restores(place) ? row(place).orElseThrow().created() : revision;
      rows.put(new Row(uuid, value, created, revision));
    } else if (old.get().value().equals(value)) {
      rows.put(old.get());
    } else {
      rows.put(new Row(uuid, value, old.get().created(), revision));
    }
  }

  void remove(Row row) {
    rows.remove(row);
  }

  /** Completes and checks the draft, and returns its violations. */
  public List<Violation> settle() {
    new CascadingDelete(this).settle();
    new NameResolution(this).settle();
    pools = new NumberAllocation(this, before.pools).settle();
    new TagAllocation(this).settle();
    new AddressClaims(this, before, revision).settle();
    if (!rules.has(OldRule.NO_SUBNET_POOLS)) {
      new SubnetAllocation(this, before.addresses).settle();
      new GatewayNetworks(this, before.addresses).settle();
    }
    touched.keySet().forEach(rowCheck::check);
    if (violations.isEmpty()) {
      addresses = new AddressAllocation(this, before.addresses).settle();
    }
    return violations;
  }

  @Override
  public void assign(UUID port, String text) {
    var row = row(UsedAddresses.PORTS, port).orElseThrow();
    var value = (LogicalSwitchPort.Builder) edit(row);
    if (text.isEmpty()) {
      value.clearDynamicAddresses();
    } else {
      value.setDynamicAddresses(text);
    }
    write(row.kind(), port, value.build());
    rowCheck.repeat(new RowIdentity(row.kind(), port));
  }

  @Override
  public void fault(Row row, String field, String message) {
    if (!isTolerant()) {
      violation(row, field, message);
    }
  }

  @Override
  public void violation(Row row, String field, String message) {
    if (violations.size() >= ModelLimits.REPORTED_VIOLATIONS) {
      return;
    }
    int operation = touched.getOrDefault(new RowIdentity(row.kind(), row.uuid()), -1);
    violations.add(new Violation(operation, row.kind() + " " + row.name(), field, message));
  }

  public List<Change> changes() {
    var changes = new ArrayList<Change>();
    for (var place : touched.keySet()) {
      var old = old(place);
      var now = row(place);
      if (!old.equals(now)) {
        changes.add(new Change(place.kind(), place.uuid(), old, now));
      }
    }
    return changes;
  }

  public Snapshot seal(long sealedRevision, String requestId, Receipt receipt) {
    var receipts = requestId.isEmpty() ? before.receipts : before.receipts.with(requestId, receipt);
    return new Snapshot(
        sealedRevision,
        rows.allRows(),
        rows.allIndexes(),
        pools,
        addresses,
        receipts,
        rowCheck.invalid());
  }
}
