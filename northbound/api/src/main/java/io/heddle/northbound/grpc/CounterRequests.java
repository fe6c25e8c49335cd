package io.heddle.northbound.grpc;

import io.heddle.model.counter.Counted;
import io.heddle.model.counter.CounterReader;
import io.heddle.model.counter.CounterReport;
import io.heddle.model.counter.TrafficTotals;
import io.heddle.model.counter.Usage;
import io.heddle.model.host.RemoteChassis;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Store;
import io.heddle.v1.TrafficCount;
import io.heddle.v1.api.CountedRow;
import io.heddle.v1.api.GetRequest;
import io.heddle.v1.api.ListCountersRequest;
import io.heddle.v1.api.ListCountersResponse;
import io.heddle.v1.api.ListRequest;
import io.heddle.v1.api.ListResponse;
import io.heddle.v1.api.RowMessage;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** Lists rows with the counters of the switches, page by page. */
final class CounterRequests {
  private final Store store;
  private final CounterReader counters;
  private final TrafficTotals traffic;
  private final ReadRequests reads;
  private final ListRequests lists;
  private final GrpcErrors refusals;

  CounterRequests(
      Store store,
      CounterReader counters,
      TrafficTotals traffic,
      ReadRequests reads,
      ListRequests lists,
      GrpcErrors refusals) {
    this.store = store;
    this.counters = counters;
    this.traffic = traffic;
    this.reads = reads;
    this.lists = lists;
    this.refusals = refusals;
  }

  CompletableFuture<ListCountersResponse> list(ListCountersRequest request) {
    var kind = RowFilter.kind("kind", request.getKind(), refusals);
    var type = Counted.typeOf(kind);
    if (type.isEmpty() && !CounterReader.KINDS.contains(kind.type())) {
      throw refusals.invalid("kind", "rows of kind " + kind + " have no counters");
    }
    var snapshot = store.snapshot();
    var page = page(snapshot, request);
    if (type.isPresent()) {
      return CompletableFuture.completedFuture(traffic(type.get(), snapshot, page));
    }
    var uuids =
        page.getRowsList().stream()
            .map(row -> UUID.fromString(row.getUuid()))
            .collect(Collectors.toUnmodifiableSet());
    return counters.read(uuids).thenApply(report -> response(snapshot, page, report));
  }

  private ListCountersResponse traffic(
      TrafficCount.Type type, Snapshot snapshot, ListResponse page) {
    var usage = traffic.usage();
    var response =
        ListCountersResponse.newBuilder()
            .setNextPageToken(page.getNextPageToken())
            .setRevision(page.getRevision());
    for (var row : page.getRowsList()) {
      var counted = new Counted(type, UUID.fromString(row.getUuid()));
      var shown = response.addRowsBuilder().setRow(row);
      counted
          .describe(usage.getOrDefault(counted, Usage.NONE), snapshot)
          .ifPresent(shown::setTraffic);
    }
    return response.build();
  }

  private ListResponse page(Snapshot snapshot, ListCountersRequest request) {
    if (!request.getUuid().isEmpty()) {
      if (request.getFiltersCount() > 0) {
        throw refusals.invalid("filters", "must be empty if there is a uuid");
      }
      var one = GetRequest.newBuilder().setKind(request.getKind()).setUuid(request.getUuid());
      return ListResponse.newBuilder()
          .addRows(reads.get(snapshot, one.build()))
          .setRevision(snapshot.revision())
          .build();
    }
    var rows =
        ListRequest.newBuilder()
            .setKind(request.getKind())
            .addAllFilters(request.getFiltersList())
            .setPageSize(request.getPageSize())
            .setPageToken(request.getPageToken())
            .build();
    return rows.getPageToken().isEmpty() ? lists.first(snapshot, rows) : lists.page(rows);
  }

  private static ListCountersResponse response(
      Snapshot snapshot, ListResponse page, CounterReport report) {
    var response =
        ListCountersResponse.newBuilder()
            .setNextPageToken(page.getNextPageToken())
            .setRevision(page.getRevision())
            .addAllSilentChassis(report.silent(RemoteChassis.others(snapshot)));
    page.getRowsList().forEach(row -> response.addRows(counted(row, report)));
    return response.build();
  }

  private static CountedRow counted(RowMessage row, CounterReport report) {
    var count = report.of(UUID.fromString(row.getUuid()));
    return CountedRow.newBuilder()
        .setRow(row)
        .setPackets(count.packets())
        .setBytes(count.bytes())
        .setReplyPackets(count.replyPackets())
        .setReplyBytes(count.replyBytes())
        .build();
  }
}
