package io.heddle.northbound.ovsdb.database;

import io.heddle.model.cluster.Membership;
import io.heddle.model.relation.Atom;
import io.heddle.model.relation.DatabaseSchema;
import io.heddle.model.relation.Datum;
import io.heddle.model.relation.Interpreter;
import io.heddle.model.relation.Operation;
import io.heddle.model.relation.OperationResult;
import io.heddle.model.relation.OvsdbError;
import io.heddle.model.relation.OvsdbRow;
import io.heddle.model.relation.RowChange;
import io.heddle.model.relation.RowChange.ColumnChange;
import io.heddle.model.relation.TableSchema;
import io.heddle.model.relation.Tables;
import io.heddle.northbound.ovsdb.json.Json;
import io.heddle.northbound.ovsdb.settings.OvsdbLimits;
import io.heddle.v1.Origin;
import io.vavr.Tuple;
import io.vavr.collection.HashMap;
import io.vavr.collection.LinkedHashMap;
import io.vavr.collection.Map;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

/**
 * The database {@code _Server}, which describes the databases of this member (ovsdb-server(5)) and
 * by which clients find the leader. A store with one member is reported as {@code standalone}.
 */
public final class ServerDatabase implements Database, AutoCloseable {
  /**
   * One of the databases.
   *
   * @param schema its constant schema as JSON
   */
  private record Served(Database database, Atom schema) {}

  /**
   * How long the cluster may be without a leader before this member reports that it is not
   * connected. The time covers several elections, during which clients that do not need the leader
   * would gain nothing from another member.
   */
  static final Duration LEADERLESS = Duration.ofSeconds(5);

  private static final TableSchema TABLE =
      ServerSchema.DATABASE.table(ServerSchema.TABLE).orElseThrow();

  private final Interpreter interpreter = new Interpreter(ServerSchema.DATABASE);
  private final Map<UUID, Served> databases;
  private final List<Database> others;
  private final Membership membership;
  private final RecentCommits commits;
  private final Membership.Subscription subscription;
  private final LongSupplier clock;

  /** When the cluster last had a leader. */
  private long led;

  /** All that the rows depend on. */
  private record Basis(UUID cluster, Membership.View view, boolean connected, List<Long> indexes) {}

  private Optional<Basis> published = Optional.empty();

  public ServerDatabase(List<Database> others, Membership membership, OvsdbLimits limits) {
    this(others, membership, limits, System::nanoTime);
  }

  /**
   * @param others the server's other databases, which exist on all members
   * @param clock a clock like {@link System#nanoTime}
   */
  ServerDatabase(
      List<Database> others, Membership membership, OvsdbLimits limits, LongSupplier clock) {
    this.clock = clock;
    this.led = clock.getAsLong() - LEADERLESS.toNanos();
    Map<UUID, Served> served = LinkedHashMap.empty();
    for (var database : io.vavr.collection.List.ofAll(others).append(this)) {
      var schema = Atom.of(Json.text(SchemaJson.of(database)));
      served = served.put(UUID.randomUUID(), new Served(database, schema));
    }
    this.databases = served;
    this.others = List.copyOf(others);
    this.membership = membership;
    var rows = databases.map((uuid, s) -> Tuple.of(uuid, row(uuid, s, membership.view())));
    this.commits = new RecentCommits(limits.commits(), new View(0, new Rows(rows)));
    this.subscription = membership.subscribe(view -> update());
    update();
  }

  /**
   * Publishes the rows that changed. Runs after each membership change. A new {@code index} is
   * published only when this method is called, not with every commit.
   */
  public synchronized void update() {
    var seen = membership.view();
    if (seen.leader().isPresent()) {
      led = clock.getAsLong();
    }
    var indexes = new ArrayList<Long>();
    for (var database : others) {
      indexes.add(database.view().revision());
    }
    var basis = Optional.of(new Basis(membership.cluster(), seen, isConnected(seen), indexes));
    if (!basis.equals(published)) {
      published = basis;
      publish(seen);
    }
  }

  private void publish(Membership.View seen) {
    var rows = ((Rows) commits.newest().tables()).all();
    var changes = new ArrayList<RowChange>();
    for (var entry : databases) {
      var now = row(entry._1, entry._2, seen);
      var change = change(rows.get(entry._1).get(), now);
      if (change.isPresent()) {
        changes.add(change.get());
        rows = rows.put(entry._1, now);
      }
    }
    if (!changes.isEmpty()) {
      var newest = commits.newest();
      var changed = Set.of(TABLE.name());
      var view = newest.then(newest.revision() + 1, new Rows(rows), changed);
      commits.append(Commit.of(view, changes.size(), changed, () -> List.copyOf(changes)));
    }
  }

  private static Optional<RowChange> change(OvsdbRow before, OvsdbRow now) {
    var columns =
        TABLE
            .columns()
            .keySet()
            .toJavaStream()
            .flatMap(c -> ColumnChange.of(c, before.get(c), now.get(c)).stream())
            .toList();
    return columns.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new RowChange(
                TABLE.name(), now.uuid(), Optional.of(before), Optional.of(now), columns));
  }

  private OvsdbRow row(UUID uuid, Served served, Membership.View seen) {
    var database = served.database();
    boolean clustered = database != this && seen.members().size() > 1;
    Map<String, Datum> columns =
        HashMap.of(
            "name", Datum.of(Atom.of(database.schema().name())),
            "model", Datum.of(clustered ? ServerSchema.CLUSTERED : ServerSchema.STANDALONE),
            "connected", Datum.of(Atom.of(!clustered || isConnected(seen))),
            "leader", Datum.of(Atom.of(!clustered || seen.leads())),
            "schema", Datum.of(served.schema()),
            "cid", clustered ? Datum.of(Atom.of(membership.cluster())) : Datum.Ids.EMPTY,
            "sid", clustered ? Datum.of(Atom.of(member(seen.self()))) : Datum.Ids.EMPTY,
            "index", clustered ? Datum.of(Atom.of(database.view().revision())) : Datum.Atoms.EMPTY);
    return OvsdbRow.of(uuid, UUID.randomUUID(), columns);
  }

  /** Stays true during an election, as with ovsdb-server. */
  private boolean isConnected(Membership.View seen) {
    return seen.majority() && clock.getAsLong() - led < LEADERLESS.toNanos();
  }

  /** The member's ID, derived from its name, which is unique in the cluster and never changes. */
  private static UUID member(String name) {
    return UUID.nameUUIDFromBytes(("heddle member " + name).getBytes(StandardCharsets.UTF_8));
  }

  @Override
  public DatabaseSchema schema() {
    return ServerSchema.DATABASE;
  }

  @Override
  public Optional<String> checksum() {
    return Optional.of(ServerSchema.CHECKSUM);
  }

  /**
   * Updates the rows first, so that a new client sees the current {@code index} and can detect a
   * member that lags behind.
   */
  @Override
  public View view() {
    update();
    return commits.newest();
  }

  @Override
  public RecentCommits.Reader follow() {
    update();
    return commits.follow();
  }

  @Override
  public RecentCommits commits() {
    return commits;
  }

  @Override
  public Optional<List<RowChange>> between(long revision, View to) {
    return Optional.empty();
  }

  @Override
  public List<RowChange> between(View from, View to) {
    var before = ((Rows) from.tables()).all();
    var after = ((Rows) to.tables()).all();
    return after
        .toJavaStream()
        .flatMap(row -> change(before.get(row._1).get(), row._2).stream())
        .toList();
  }

  @Override
  public UUID id(long revision) {
    return new UUID(0, 0);
  }

  @Override
  public OptionalLong revision(UUID id) {
    return OptionalLong.empty();
  }

  @Override
  public CompletableFuture<Answer> transact(
      List<Operation> operations, Origin origin, Executor answering) {
    var view = view();
    return CompletableFuture.completedFuture(
        new Answer(view.revision(), attempt(view, operations)));
  }

  @Override
  public List<OperationResult> attempt(List<Operation> operations) {
    return attempt(commits.newest(), operations);
  }

  private List<OperationResult> attempt(View view, List<Operation> operations) {
    return interpreter
        .execute(view.tables(), operations.stream().map(ServerDatabase::reading).toList())
        .results();
  }

  /** Replaces writing operations by operations that fail, because this database is read-only. */
  private static Operation reading(Operation operation) {
    if (operation instanceof Operation.Insert) {
      return refused("insert");
    } else if (operation instanceof Operation.Update) {
      return refused("update");
    } else if (operation instanceof Operation.Mutate) {
      return refused("mutate");
    } else if (operation instanceof Operation.Delete) {
      return refused("delete");
    }
    return operation;
  }

  private static Operation refused(String operation) {
    return Operation.Faulty.of(
        OvsdbError.of(
            "not allowed",
            operation + " operation not allowed on table in reserved database _Server"));
  }

  @Override
  public void close() {
    subscription.close();
  }

  /** The rows of a single table without references. */
  private record Rows(Map<UUID, OvsdbRow> all) implements Tables {
    @Override
    public Optional<OvsdbRow> row(String table, UUID uuid) {
      return all.get(uuid).toJavaOptional();
    }

    @Override
    public Iterable<OvsdbRow> rows(String table) {
      return all.values();
    }

    @Override
    public long count(String table) {
      return all.size();
    }

    @Override
    public Optional<Iterable<OvsdbRow>> find(String table, String column, Atom key) {
      return Optional.empty();
    }

    @Override
    public Iterable<UUID> referrers(String table, String column, UUID row) {
      return List.of();
    }
  }
}
