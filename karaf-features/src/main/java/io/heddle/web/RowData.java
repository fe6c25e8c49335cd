package io.heddle.web;

import com.google.protobuf.MapEntry;
import io.heddle.model.host.RemoteChassis;
import io.heddle.model.net.AddressText;
import io.heddle.model.net.PortAddresses;
import io.heddle.model.observation.RowNames;
import io.heddle.model.schema.Column;
import io.heddle.model.schema.Kind;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.Schema;
import io.heddle.model.schema.Uuids;
import io.heddle.model.state.Snapshot;
import io.heddle.northbound.page.Page;
import io.heddle.v1.Acl;
import io.heddle.v1.DomainSet;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Nat;
import io.heddle.v1.PortBinding;
import io.heddle.v1.RowRef;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** One row with all that belongs to it. */
final class RowData {
  private RowData() {}

  /** Parameters: "kind", and "id" with a UUID or a name. */
  static Page.Row of(WebSources sources, Request request) {
    var snapshot = sources.store().snapshot();
    var row =
        kind(request.text("kind"))
            .flatMap(kind -> named(kind, request.text("id"), snapshot))
            .orElseThrow(
                () -> new Refusal(404, "There is no such row, or several have this name."));
    var port = Optional.of(row).filter(found -> found.value() instanceof LogicalSwitchPort);
    var shown =
        Page.Row.newBuilder()
            .setRow(RowNames.of(row))
            .setCreated(row.created())
            .setVersion(row.version())
            .addAllFields(port.map(found -> PortData.podFields(found, snapshot)).orElse(List.of()))
            .addAllFields(
                row.kind().columns().stream()
                    .map(column -> field(column, row, snapshot))
                    .filter(field -> field.getTotal() > 0)
                    .toList())
            .addAllRelated(
                Stream.concat(
                        port.stream()
                            .flatMap(
                                found ->
                                    Stream.of(
                                        floatingIps(found, snapshot),
                                        acls(found, snapshot),
                                        domainSets(found, snapshot))),
                        referring(row, snapshot))
                    .filter(related -> related.getTotal() > 0)
                    .toList())
            .addAllProblems(
                sources.problems().byRow().stream()
                    .filter(problem -> problem.kind().equals(row.kind().name()))
                    .map(problem -> SystemData.shown(problem, snapshot))
                    .filter(problem -> problem.getRow().equals(RowNames.of(row)))
                    .toList());
    port.map(found -> PortData.of(found, snapshot)).ifPresent(shown::setPort);
    return shown.build();
  }

  /** Parameter: "id" with the UUID of an ACL. */
  static CompletableFuture<Page.Counter> counter(WebSources sources, Request request) {
    var uuid = UUID.fromString(request.text("id"));
    return sources
        .counters()
        .read(Set.of(uuid))
        .thenApply(
            report ->
                Page.Counter.newBuilder()
                    .setPackets(report.of(uuid).packets())
                    .setReplies(report.of(uuid).replyPackets())
                    .addAllSilent(report.silent(RemoteChassis.others(sources.store().snapshot())))
                    .build());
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

  private static Page.Field field(Column column, Row row, Snapshot snapshot) {
    var all = values(column, row).toList();
    var shown = all.subList(0, Math.min(all.size(), WebLimits.VALUES));
    var target = column.references().flatMap(RowData::kind);
    var field = Page.Field.newBuilder().setName(column.name()).setTotal(all.size());
    if (target.isEmpty()) {
      return field.addAllTexts(shown).build();
    }
    shown.stream()
        .flatMap(uuid -> named(target.get(), uuid, snapshot).stream())
        .map(RowNames::of)
        .forEach(field::addRows);
    return field.build();
  }

  private static Stream<Page.Related> referring(Row row, Snapshot snapshot) {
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

  /** The NAT rules that lead to a port's addresses, in the routers of its switch. */
  private static Page.Related floatingIps(Row row, Snapshot snapshot) {
    var port = row.as(LogicalSwitchPort.class);
    var own = PortAddresses.known(port).flatMap(known -> known.ips().stream()).toList();
    var rules =
        snapshot
            .values(LogicalSwitchPort.class, "logical_switch", port.getLogicalSwitch())
            .flatMap(
                link ->
                    Stream.ofNullable(link.getOptionsMap().get("router-port"))
                        .flatMap(name -> snapshot.byName(LogicalRouterPort.class, name).stream()))
            .flatMap(link -> snapshot.streamRows(Nat.class, "routers", link.getLogicalRouter()))
            .filter(rule -> !rule.as(Nat.class).getType().equals("snat"))
            .filter(
                rule ->
                    AddressText.address(rule.as(Nat.class).getLogicalIp())
                        .filter(own::contains)
                        .isPresent())
            .map(Row::uuid)
            .collect(Collectors.toSet());
    return related(Schema.rows().kind(Nat.class), "logical_ip", rules, snapshot);
  }

  /** A binding stands for its port, if that exists. */
  private static Page.Hit hit(Row row, Snapshot snapshot) {
    if (row.value() instanceof PortBinding binding) {
      var port =
          named(Schema.rows().kind(LogicalSwitchPort.class), binding.getLogicalPort(), snapshot);
      return Search.hit(port.orElse(row)).toBuilder().setDetail(binding.getInterface()).build();
    }
    return Search.hit(row);
  }

  /** The ACLs of a port's switch and groups. */
  private static Page.Related acls(Row row, Snapshot snapshot) {
    var port = row.as(LogicalSwitchPort.class);
    var acls = new HashSet<>(snapshot.index(Acl.class, "switches", port.getLogicalSwitch()));
    port.getPortGroupsList()
        .forEach(group -> acls.addAll(snapshot.index(Acl.class, "port_groups", group)));
    return related(Schema.rows().kind(Acl.class), "", acls, snapshot);
  }

  /** The domain sets that a port's DNS answers fill. */
  private static Page.Related domainSets(Row port, Snapshot snapshot) {
    var sets = new HashSet<UUID>();
    port.as(LogicalSwitchPort.class)
        .getPortGroupsList()
        .forEach(group -> sets.addAll(snapshot.index(DomainSet.class, "clients", group)));
    return related(Schema.rows().kind(DomainSet.class), "clients", sets, snapshot);
  }

  private static Page.Related related(Kind kind, String field, Set<UUID> uuids, Snapshot snapshot) {
    var order =
        Comparator.<Row>comparingInt(row -> row.value() instanceof Acl acl ? -acl.getPriority() : 0)
            .thenComparing(RowNames::name);
    var hits =
        uuids.stream()
            .flatMap(uuid -> snapshot.row(kind, uuid).stream())
            .sorted(order)
            .limit(WebLimits.PAGE)
            .map(row -> hit(row, snapshot))
            .toList();
    return Page.Related.newBuilder()
        .setKind(kind.name())
        .setField(field)
        .setTotal(uuids.size())
        .addAllHits(hits)
        .build();
  }
}
