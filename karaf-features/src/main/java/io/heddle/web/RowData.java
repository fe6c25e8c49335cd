package io.heddle.web;

import com.google.protobuf.MapEntry;
import io.heddle.model.host.RemoteChassis;
import io.heddle.model.observation.RowNames;
import io.heddle.model.schema.Column;
import io.heddle.model.schema.Kind;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.Schema;
import io.heddle.model.schema.Uuids;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.Acl;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.NamedRow;
import io.heddle.v1.RowRef;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * One row with all that belongs to it.
 *
 * @param port the state of a switch's port
 * @param related the rows that refer to it, and the ACLs of a port
 */
record RowData(
    NamedRow row,
    long created,
    long version,
    List<Field> fields,
    Optional<PortData> port,
    List<Related> related,
    List<SystemData.ShownProblem> problems) {

  /**
   * A field that is set. It has either texts or rows.
   *
   * @param total the number of values, also of those that are left out
   */
  record Field(String name, int total, List<String> texts, List<NamedRow> rows) {}

  /**
   * @param field the field by which the rows refer to this one; empty for the ACLs of a port
   */
  record Related(String kind, String field, int total, List<Search.Hit> hits) {}

  /** Packets about which an ACL has decided, and the hosts that did not answer. */
  record Counter(long packets, long replies, List<String> silent) {}

  /** Parameters: "kind", and "id" with a UUID or a name. */
  static RowData of(WebSources sources, Request request) {
    var snapshot = sources.store().snapshot();
    var row =
        kind(request.text("kind"))
            .flatMap(kind -> named(kind, request.text("id"), snapshot))
            .orElseThrow(
                () -> new Refusal(404, "There is no such row, or several have this name."));
    var port = Optional.of(row).filter(found -> found.value() instanceof LogicalSwitchPort);
    return new RowData(
        RowNames.of(row),
        row.created(),
        row.version(),
        row.kind().columns().stream()
            .map(column -> field(column, row, snapshot))
            .filter(field -> field.total() > 0)
            .toList(),
        port.map(found -> PortData.of(found, snapshot)),
        Stream.concat(port.map(found -> acls(found, snapshot)).stream(), referring(row, snapshot))
            .filter(related -> related.total() > 0)
            .toList(),
        sources.problems().byRow().stream()
            .filter(problem -> problem.kind().equals(row.kind().name()))
            .map(problem -> SystemData.shown(problem, snapshot))
            .filter(problem -> problem.row().equals(Optional.of(RowNames.of(row))))
            .toList());
  }

  /** Parameter: "id" with the UUID of an ACL. */
  static CompletableFuture<Counter> counter(WebSources sources, Request request) {
    var uuid = UUID.fromString(request.text("id"));
    return sources
        .counters()
        .read(Set.of(uuid))
        .thenApply(
            report ->
                new Counter(
                    report.of(uuid).packets(),
                    report.of(uuid).replyPackets(),
                    report.silent(RemoteChassis.others(sources.store().snapshot()))));
  }

  static Optional<Kind> kind(String name) {
    return Schema.rows().kinds().stream().filter(kind -> kind.name().equals(name)).findFirst();
  }

  /** The row with this UUID, or else the only one with this name. */
  static Optional<Row> named(Kind kind, String id, Snapshot snapshot) {
    return Uuids.parse(id)
        .flatMap(uuid -> snapshot.row(kind, uuid))
        .or(() -> snapshot.find(kind, RowRef.newBuilder().setName(id).build()));
  }

  /** The values of a field as text, without secrets; a map's entries as "key=value", sorted. */
  static Stream<String> values(Column column, Row row) {
    return texts(column, row).map(value -> Secrets.shown(column, value));
  }

  private static Stream<String> texts(Column column, Row row) {
    if (column.isMap()) {
      return column.elements(row.value()).stream()
          .map(MapEntry.class::cast)
          .map(entry -> entry.getKey() + "=" + entry.getValue())
          .sorted();
    }
    return column.isDefault(row.value()) ? Stream.of() : column.texts(row.value()).stream();
  }

  private static Field field(Column column, Row row, Snapshot snapshot) {
    var all = values(column, row).toList();
    var shown = all.subList(0, Math.min(all.size(), WebLimits.VALUES));
    var target = column.references().flatMap(RowData::kind);
    return target.isEmpty()
        ? new Field(column.name(), all.size(), shown, List.of())
        : new Field(
            column.name(),
            all.size(),
            List.of(),
            shown.stream()
                .flatMap(uuid -> named(target.get(), uuid, snapshot).stream())
                .map(RowNames::of)
                .toList());
  }

  private static Stream<Related> referring(Row row, Snapshot snapshot) {
    return Schema.rows().kinds().stream()
        .flatMap(
            kind ->
                kind.references().stream()
                    .filter(column -> column.refersTo(row.kind()))
                    .map(
                        column ->
                            related(
                                kind,
                                column.name(),
                                snapshot.index(kind.type(), column.name(), "" + row.uuid()),
                                snapshot)));
  }

  /** The ACLs of a port's switch and groups. */
  private static Related acls(Row row, Snapshot snapshot) {
    var port = row.as(LogicalSwitchPort.class);
    var acls = new HashSet<>(snapshot.index(Acl.class, "switches", port.getLogicalSwitch()));
    port.getPortGroupsList()
        .forEach(group -> acls.addAll(snapshot.index(Acl.class, "port_groups", group)));
    return related(Schema.rows().kind(Acl.class), "", acls, snapshot);
  }

  private static Related related(Kind kind, String field, Set<UUID> uuids, Snapshot snapshot) {
    var order =
        Comparator.<Row>comparingInt(row -> row.value() instanceof Acl acl ? -acl.getPriority() : 0)
            .thenComparing(RowNames::name);
    var hits =
        uuids.stream()
            .flatMap(uuid -> snapshot.row(kind, uuid).stream())
            .sorted(order)
            .limit(WebLimits.PAGE)
            .map(row -> new Search.Hit(RowNames.of(row), Search.detail(row)))
            .toList();
    return new Related(kind.name(), field, uuids.size(), hits);
  }
}
