package io.heddle.northbound.ovsdb.monitor;

import com.google.common.collect.Iterators;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.heddle.model.relation.OvsdbError;
import io.heddle.northbound.ovsdb.database.ChangedRows;
import io.heddle.northbound.ovsdb.database.Database;
import io.heddle.northbound.ovsdb.database.Database.Commit;
import io.heddle.northbound.ovsdb.database.Database.View;
import io.heddle.northbound.ovsdb.database.RecentCommits;
import io.heddle.northbound.ovsdb.json.Chunks;
import io.heddle.northbound.ovsdb.json.DatumReader;
import io.heddle.northbound.ovsdb.json.Json;
import io.heddle.northbound.ovsdb.json.JsonRpcMessage;
import io.heddle.northbound.ovsdb.json.JsonRpcMessage.Request;
import io.heddle.northbound.ovsdb.json.OvsdbErrorException;
import io.heddle.northbound.ovsdb.settings.OvsdbLimits;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;

/** The monitors of one client. Monitors of the same database are always at the same revision. */
public final class Monitors implements AutoCloseable {
  private final SharedUpdates updates;
  private final SharedContents contents;
  private final OvsdbLimits limits;
  private final Map<JsonElement, Monitor> monitors = new LinkedHashMap<>();
  private final Map<Database, RecentCommits.Reader> readers = new HashMap<>();

  /** All monitors, published for other threads. */
  private volatile List<Monitor> all = List.of();

  public Monitors(SharedUpdates updates, SharedContents contents, OvsdbLimits limits) {
    this.updates = updates;
    this.contents = contents;
    this.limits = limits;
  }

  /** Creates a monitor and returns the answer. */
  public Iterator<byte[]> add(Request request, Monitor.Version version, Database database)
      throws OvsdbErrorException {
    var params = request.params();
    boolean resumes = version == Monitor.Version.MONITOR_COND_SINCE;
    if (params.size() < 3
        || (version != Monitor.Version.MONITOR && params.size() != (resumes ? 4 : 3))) {
      throw OvsdbErrorException.syntax(params, "invalid parameters");
    }
    var id = params.get(1);
    if (monitors.containsKey(id)) {
      throw OvsdbErrorException.syntax(id, "duplicate monitor ID");
    }
    if (monitors.size() >= limits.monitors()) {
      throw OvsdbErrorException.of(
          OvsdbError.RESOURCES_EXHAUSTED, "the limit monitors of " + limits.monitors());
    }
    var spec =
        new MonitorReader(database.schema(), limits)
            .read(params.get(2), version != Monitor.Version.MONITOR);
    var since = resumes ? since(params.get(3), database) : OptionalLong.empty();
    var monitor = new Monitor(id, version, database, spec);
    var view = readers.computeIfAbsent(database, Database::follow).view();
    monitors.put(id, monitor);
    publish();
    return resumes
        ? resumed(request, monitor, view, since)
        : answer(request, "{", contents.of(monitor.database(), monitor.spec(), view), "}");
  }

  private static OptionalLong since(JsonElement last, Database database)
      throws OvsdbErrorException {
    if (!Json.isString(last)) {
      throw OvsdbErrorException.syntax(last, "last-txn-id must be string");
    }
    var id = DatumReader.uuid(last.getAsString());
    if (id.isEmpty()) {
      throw OvsdbErrorException.syntax(last, "last-txn-id must be UUID format.");
    }
    return database.revision(id.get());
  }

  private Iterator<byte[]> resumed(
      Request request, Monitor monitor, View view, OptionalLong since) {
    var missed =
        since.isPresent()
            ? updates.since(since.getAsLong(), monitor.database(), monitor.spec(), view)
            : Optional.<Iterator<byte[]>>empty();
    var head = "[" + missed.isPresent() + ",\"" + monitor.database().id(view.revision()) + "\",{";
    return answer(
        request,
        head,
        missed.orElseGet(() -> contents.of(monitor.database(), monitor.spec(), view)),
        "}]");
  }

  private static Iterator<byte[]> answer(
      Request request, String head, Iterator<byte[]> text, String tail) {
    return Iterators.concat(
        Chunks.text("{\"id\":" + Json.text(request.id()) + ",\"error\":null,\"result\":" + head),
        text,
        Chunks.text(tail + "}"));
  }

  /** Replaces the conditions of a monitor. Returns the resulting update, followed by the answer. */
  public Iterator<byte[]> change(Request request) throws OvsdbErrorException {
    var params = request.params();
    if (params.size() != 3) {
      throw OvsdbErrorException.syntax(params, "invalid parameters");
    }
    var monitor = monitors.get(params.get(0));
    if (monitor == null) {
      throw OvsdbErrorException.syntax(params.get(0), "unknown monitor session");
    }
    var newId = params.get(1);
    if (!newId.equals(monitor.id()) && monitors.containsKey(newId)) {
      throw OvsdbErrorException.syntax(newId, "duplicate monitor ID");
    }
    var database = monitor.database();
    var spec = new MonitorReader(database.schema(), limits).changed(monitor.spec(), params.get(2));
    var changed = monitor.changed(newId, spec);
    monitors.remove(monitor.id());
    monitors.put(newId, changed);
    publish();
    var view = readers.get(database).view();
    return Iterators.concat(
        update(changed, view.revision(), since(monitor.spec(), spec, view)),
        Chunks.of(JsonRpcMessage.reply(request.id(), new JsonObject())));
  }

  private static Iterator<byte[]> since(MonitorSpec before, MonitorSpec now, View view) {
    return Chunks.members(
        now.tables().values().stream()
            .filter(table -> !table.equals(before.tables().get(table.name())))
            .map(
                table ->
                    new UpdateWriter(table).since(before.tables().get(table.name()), view.tables()))
            .iterator());
  }

  /** Ends a monitor and returns the answer. */
  public Iterator<byte[]> cancel(Request request) {
    var params = request.params();
    if (params.size() != 1) {
      return Chunks.of(JsonRpcMessage.error(request.id(), new JsonPrimitive("invalid parameters")));
    }
    var monitor = monitors.remove(params.get(0));
    if (monitor == null) {
      return Chunks.of(JsonRpcMessage.error(request.id(), new JsonPrimitive("unknown monitor")));
    }
    if (monitors.values().stream().noneMatch(m -> m.database() == monitor.database())) {
      readers.remove(monitor.database()).close();
    }
    publish();
    return Chunks.of(JsonRpcMessage.reply(request.id(), new JsonObject()));
  }

  private void publish() {
    all = List.copyOf(monitors.values());
  }

  /** Whether the commit may cause an update. Any thread may call this method. */
  public boolean concerns(Database database, Commit commit) {
    for (var monitor : all) {
      if (monitor.database() == database && monitor.spec().concerns(commit)) {
        return true;
      }
    }
    return false;
  }

  /**
   * Whether the client has got the updates up to the revision, or does not monitor the database.
   */
  public boolean hasReached(Database database, long revision) {
    var reader = readers.get(database);
    return reader == null || reader.view().revision() >= revision;
  }

  /** Whether the server keeps more old rows for the client than the limit allows. */
  public boolean isFarBehind() {
    return readers.values().stream().anyMatch(reader -> reader.oldRows() > limits.oldRows());
  }

  /**
   * Moves to the next commit, or to the newest one if the next is no longer remembered. Returns the
   * updates, which may have no text; empty if there is no further commit.
   */
  public Optional<Iterator<byte[]>> next() {
    for (var entry : readers.entrySet()) {
      var commit = entry.getValue().next();
      if (commit.isPresent()) {
        return Optional.of(updates(entry.getKey(), commit.get()));
      } else if (entry.getValue().isBehind()) {
        return Optional.of(missed(entry.getKey(), entry.getValue()));
      }
    }
    return Optional.empty();
  }

  private Iterator<byte[]> updates(Database database, Commit commit) {
    return updates(
        database,
        commit.revision(),
        spec ->
            spec.concerns(commit)
                ? updates.of(database, spec, commit)
                : Collections.emptyIterator());
  }

  /** All changes that the client has missed, as if they were a single commit. */
  private Iterator<byte[]> missed(Database database, RecentCommits.Reader reader) {
    var from = reader.view();
    var to = reader.skip();
    var changes = new ChangedRows(database.between(from, to));
    return updates(database, to.revision(), spec -> text(spec, changes));
  }

  /** Text for this client only, built piece by piece while it is sent. */
  private static Iterator<byte[]> text(MonitorSpec spec, ChangedRows changes) {
    return Chunks.members(
        Iterators.transform(
            spec.tables().values().iterator(),
            table -> new UpdateWriter(table).changes(table.of(changes))));
  }

  /** Each update is built after the previous ones are sent. */
  private Iterator<byte[]> updates(
      Database database, long revision, Function<MonitorSpec, Iterator<byte[]>> text) {
    var concerned = Iterators.filter(all.iterator(), monitor -> monitor.database() == database);
    return Iterators.concat(
        Iterators.transform(
            concerned, monitor -> update(monitor, revision, text.apply(monitor.spec()))));
  }

  /** Without changes there is no update message. */
  private static Iterator<byte[]> update(Monitor monitor, long revision, Iterator<byte[]> text) {
    return text.hasNext()
        ? Iterators.concat(
            Chunks.text(monitor.head(revision) + "{"), text, Chunks.text("}" + Monitor.tail()))
        : text;
  }

  /** Releases the positions in the commits after the client has disconnected. */
  @Override
  public void close() {
    readers.values().forEach(RecentCommits.Reader::close);
    readers.clear();
  }
}
