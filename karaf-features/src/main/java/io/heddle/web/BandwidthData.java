package io.heddle.web;

import io.heddle.model.counter.Counted;
import io.heddle.model.counter.CounterLimits;
import io.heddle.model.counter.TrafficTotals;
import io.heddle.model.state.Snapshot;
import io.heddle.northbound.page.Page;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.TrafficCount;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** The traffic of rows, with their recent rates. */
final class BandwidthData {
  private BandwidthData() {}

  /** Parameters: "type" such as "PORT" for the busiest rows, or "kind" and "id" for one row. */
  static Page.Bandwidth of(TrafficTotals totals, Snapshot snapshot, Request request) {
    var counts =
        request.text("id").isEmpty()
            ? totals.busiest(WebLimits.BUSIEST, snapshot).stream()
                .filter(count -> List.of("", count.getType().name()).contains(request.text("type")))
                .limit(WebLimits.BUSIEST)
            : RowData.kind(request.text("kind"))
                .flatMap(Counted::typeOf)
                .map(type -> new Counted(type, UUID.fromString(request.text("id"))))
                .flatMap(
                    row ->
                        Optional.ofNullable(totals.usage().get(row))
                            .flatMap(usage -> row.describe(usage, snapshot)))
                .stream();
    return Page.Bandwidth.newBuilder()
        .addAllLines(counts.map(count -> line(count, totals)).toList())
        .setIntervalSeconds((int) CounterLimits.TRAFFIC_INTERVAL.toSeconds())
        .setCountsRouters(snapshot.values(LogicalSwitch.class).anyMatch(Counted::countsRouters))
        .build();
  }

  private static Page.BandwidthLine line(TrafficCount count, TrafficTotals totals) {
    var line = Page.BandwidthLine.newBuilder().setCount(count);
    totals
        .history(new Counted(count.getType(), UUID.fromString(count.getRow().getUuid())))
        .forEach(
            rate ->
                line.addSent((double) rate.sentBytes()).addReceived((double) rate.receivedBytes()));
    return line.build();
  }
}
