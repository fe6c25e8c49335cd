package io.heddle.feature.domain;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.heddle.engine.LiveQuery;
import io.heddle.framework.punt.PacketInServices;
import io.heddle.model.problem.Problem;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Outcome;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Edit;
import io.heddle.model.store.FairChanges;
import io.heddle.model.store.Store;
import io.heddle.runtime.BackgroundTasks;
import io.heddle.runtime.Loop;
import io.heddle.runtime.Timings;
import io.heddle.v1.DomainSet;
import io.heddle.v1.Operation;
import io.heddle.v1.Transaction;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes, renews and deletes the ResolvedAddress or the ResolvedAlias rows. Each member measures
 * the age of a row from the moment at which it saw the row's version, so no row ends too early. All
 * methods but {@link #close} run on the loop.
 */
final class ExpiringRows implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ExpiringRows.class);
  private static final int DEFAULT_GRACE_SECONDS = 60;
  private static final int EDITS_PER_COMMIT = 500;

  /** A row that ends within this time may be deleted before its renewal is committed. */
  private static final Duration MARGIN = Duration.ofSeconds(2);

  /**
   * The end of a row's version, in nanoseconds.
   *
   * @param exact whether this member has written the row since its start; otherwise the version may
   *     be much older
   * @param since when this member first saw the row
   */
  private record Expiry(long version, long at, boolean exact, long since) {}

  private record Key(UUID set, UUID row) {}

  /** A row without its seconds and renewals. The name is unique in the set. */
  record Wanted(Row set, String name, Message row, long ttl) {}

  private final Class<? extends Message> type;
  private final String plural;
  private final FieldDescriptor secondsField;
  private final FieldDescriptor renewalsField;
  private final FieldDescriptor setField;

  private final PacketInServices services;
  private final Loop loop;
  private final Store.Subscription subscription;
  private final Map<UUID, Expiry> expiries = new HashMap<>();
  private final FairChanges<Key, Message> waiting = new FairChanges<>(Key::set);

  /** The rows that wait or are being written. */
  private final Set<UUID> unwritten = new HashSet<>();

  private boolean committing;
  private boolean deleting;
  private List<Problem> reported = List.of();

  ExpiringRows(Message kind, String plural, PacketInServices services, Loop loop) {
    this.type = kind.getClass();
    this.plural = plural;
    this.secondsField = kind.getDescriptorForType().findFieldByName("seconds");
    this.renewalsField = kind.getDescriptorForType().findFieldByName("renewals");
    this.setField = kind.getDescriptorForType().findFieldByName("domain_set");
    this.services = services;
    this.loop = loop;
    this.subscription =
        LiveQuery.rows(type)
            .subscribe(
                services.store(),
                services.problems(),
                loop.delayed(Timings.GATHERING),
                (rows, changes) -> changes.forEach(one -> follow(one.key())));
  }

  /**
   * Writes rows unless they last long enough. Returns the UUIDs of those that their set has room
   * for.
   */
  List<UUID> keep(Stream<Wanted> rows) {
    var kept = rows.flatMap(row -> queue(row).stream()).toList();
    flush();
    return kept;
  }

  private Optional<UUID> queue(Wanted found) {
    var set = found.set();
    var uuid =
        UUID.nameUUIDFromBytes((set.uuid() + " " + found.name()).getBytes(StandardCharsets.UTF_8));
    var names = set.as(DomainSet.class);
    int grace = names.hasGraceSeconds() ? names.getGraceSeconds() : DEFAULT_GRACE_SECONDS;
    follow(uuid);
    var expiry = expiries.get(uuid);
    if (expiry != null && expiry.exact() && left(uuid).toSeconds() >= found.ttl() + grace / 2) {
      return Optional.of(uuid);
    }
    var key = new Key(set.uuid(), uuid);
    if (expiry == null && !waiting.hasRoom(key, room(set.uuid()))) {
      return Optional.empty();
    }
    long seconds = Math.max(found.ttl() + grace, waiting.get(key).map(this::seconds).orElse(1));
    waiting.put(key, found.row().toBuilder().setField(secondsField, (int) seconds).build());
    unwritten.add(uuid);
    return Optional.of(uuid);
  }

  /** Whether a row may be missing until a queued change is committed. */
  boolean awaits(UUID row) {
    return unwritten.contains(row) && left(row).compareTo(MARGIN) < 0;
  }

  /** Whether a row has existed for {@link DomainLimits#TAKEOVER}. */
  boolean isOld(UUID row) {
    var expiry = expiries.get(row);
    return expiry != null
        && services.scheduler().nanos() - expiry.since() > DomainLimits.TAKEOVER.toNanos();
  }

  /** Commits queued rows. A row that fails is queued again by the next answer. */
  private void flush() {
    if (committing || waiting.isEmpty()) {
      return;
    }
    var snapshot = services.store().snapshot();
    var batch = waiting.take(EDITS_PER_COMMIT);
    var puts =
        batch.entrySet().stream()
            .filter(one -> snapshot.row(DomainSet.class, one.getKey().set()).isPresent())
            .map(one -> put(one.getKey().row(), one.getValue(), snapshot))
            .toList();
    commit(
        Edit.observation(puts), committed -> batch.keySet().forEach(key -> finish(key, committed)));
  }

  /**
   * Deletes expired rows, and reports full sets. Sets are divided among the members as chassis are.
   */
  void sweep() {
    var snapshot = services.store().snapshot();
    var sets = snapshot.rows(DomainSet.class).values();
    if (sets.isEmpty() && reported.isEmpty()) {
      return;
    }
    var ownership = services.ownership().apply(snapshot);
    report(
        sets.stream()
            .filter(set -> room(set.uuid()) <= 0 && ownership.owns(set.uuid().toString())));
    var deletion = Edit.observation(List.of()).toBuilder();
    expiries.keySet().stream()
        .filter(uuid -> left(uuid).isNegative() && !unwritten.contains(uuid))
        .filter(
            uuid ->
                snapshot
                    .get(type, uuid)
                    .filter(row -> ownership.owns((String) row.getField(setField)))
                    .isPresent())
        .limit(EDITS_PER_COMMIT)
        .forEach(
            uuid ->
                deletion
                    .addPreconditions(Edit.unchanged(type, uuid, expiries.get(uuid).version()))
                    .addOperations(Edit.delete(type, uuid)));
    if (deletion.getOperationsCount() > 0 && !deleting) {
      deleting = true;
      BackgroundTasks.whenComplete(
          services.store().commit(deletion.build()),
          (outcome, failure) -> loop.execute(() -> deleting = false));
    }
  }

  @Override
  public void close() {
    subscription.close();
  }

  /** Another client may have an answer with a longer TTL, so a renewal never shortens the time. */
  private Operation put(UUID uuid, Message wanted, Snapshot snapshot) {
    follow(uuid);
    long renewals =
        snapshot.get(type, uuid).map(old -> (long) old.getField(renewalsField) + 1).orElse(0L);
    int seconds = (int) Math.max(seconds(wanted), left(uuid).toSeconds());
    return Edit.put(
        uuid,
        wanted.toBuilder()
            .setField(secondsField, seconds)
            .setField(renewalsField, renewals)
            .build());
  }

  private int seconds(Message row) {
    return (int) row.getField(secondsField);
  }

  private void commit(Transaction transaction, Consumer<Boolean> then) {
    committing = true;
    BackgroundTasks.whenComplete(
        services.store().commit(transaction),
        (outcome, failure) ->
            loop.execute(
                () -> {
                  committing = false;
                  boolean committed = outcome instanceof Outcome.Committed;
                  if (!committed) {
                    LOG.debug("{} from DNS were not stored: {}", plural, outcome, failure);
                  }
                  then.accept(committed);
                  flush();
                }));
  }

  private void finish(Key key, boolean committed) {
    if (waiting.get(key).isEmpty()) {
      unwritten.remove(key.row());
    }
    if (committed) {
      follow(key.row());
      expiries.computeIfPresent(
          key.row(), (uuid, seen) -> new Expiry(seen.version(), seen.at(), true, seen.since()));
    }
  }

  private void follow(UUID uuid) {
    var row = services.store().snapshot().row(type, uuid);
    var known = expiries.get(uuid);
    if (row.isEmpty()) {
      expiries.remove(uuid);
    } else if (known == null || known.version() != row.get().version()) {
      long life = TimeUnit.SECONDS.toNanos(seconds(row.get().value()));
      boolean exact = known != null && known.exact();
      long since = known == null ? services.scheduler().nanos() : known.since();
      expiries.put(
          uuid, new Expiry(row.get().version(), services.scheduler().nanos() + life, exact, since));
    }
  }

  private Duration left(UUID row) {
    var expiry = expiries.get(row);
    return Duration.ofNanos(expiry == null ? 0 : expiry.at() - services.scheduler().nanos());
  }

  private int room(UUID set) {
    return DomainLimits.ADDRESSES
        - services.store().snapshot().index(type, "domain_set", set.toString()).size();
  }

  private void report(Stream<Row> full) {
    var message =
        "has "
            + DomainLimits.ADDRESSES
            + " "
            + plural
            + " and gets no others; use narrower wildcards";
    var problems = full.map(set -> new Problem("DomainSet", set.name(), message)).toList();
    if (!problems.equals(reported)) {
      reported = problems;
      services.problems().replace(plural + " of domain sets", problems);
    }
  }
}
