package io.heddle.openflow;

import io.heddle.framework.flow.Match;
import io.heddle.framework.plan.Decisions;
import io.heddle.framework.plan.Unit;
import io.heddle.model.counter.CounterLimits;
import io.heddle.model.counter.RowCount;
import io.heddle.model.counter.SingleFlow;
import io.heddle.openflow.message.MeterCount;
import io.heddle.openflow.message.Multipart;
import io.heddle.openflow.message.Protocol;
import io.heddle.openflow.message.Requests;
import io.heddle.openflow.message.SwitchError;
import io.heddle.openflow.wire.OpenflowMessage;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntSupplier;

/**
 * Reads from one switch how many packets passed the flows that decide for rows (OpenFlow 1.3
 * section 7.3.5.2). There is one reading at a time, so that many clients do not load the switch.
 */
final class FlowCounters {
  /** Size of a flow's statistics before its match, in bytes. */
  private static final int FLOW_STATS = 48;

  private static final int COOKIE_AT = 24;
  private static final int PACKETS_AT = 32;
  private static final int BYTES_AT = 40;

  /** Value of a counter that the switch does not have (section 7.3.5.2). */
  private static final long UNKNOWN = -1;

  /** Compares all bits of a cookie. */
  private static final long WHOLE = -1;

  private final Outbox outbox;
  private final IntSupplier xids;
  private final Queue<Reading> waiting = new ArrayDeque<>();
  private Reading current = nothing();

  private static final class Reading {
    /** Flows of the plan by cookie. */
    final Map<Long, Planned> flows;

    final CompletableFuture<Map<UUID, RowCount>> result;

    /** Transaction IDs of the requests without a complete reply. */
    final Set<Integer> awaited = new HashSet<>();

    final Map<UUID, RowCount> counts = new HashMap<>();

    /** What stands for the wanted meters, by their IDs. */
    final Map<Integer, UUID> meters = new HashMap<>();

    /** Whether to ask for each flow, however many there are. */
    final boolean singly;

    Reading(
        Map<Long, Planned> flows, boolean singly, CompletableFuture<Map<UUID, RowCount>> result) {
      this.flows = flows;
      this.singly = singly;
      this.result = result;
    }
  }

  /**
   * A flow of the plan.
   *
   * @param table the number of its table
   * @param row the row for which it decides, or the flow's own {@link SingleFlow}
   * @param replies whether it decides about replies
   */
  private record Planned(int table, Match match, UUID row, boolean replies) {}

  private static Reading nothing() {
    return new Reading(Map.of(), false, CompletableFuture.completedFuture(Map.of()));
  }

  /**
   * @param xids returns a new transaction ID at each call
   */
  FlowCounters(Outbox outbox, IntSupplier xids) {
    this.outbox = outbox;
    this.xids = xids;
  }

  /**
   * Reads the counts of rows and of {@link SingleFlow}s, or else those of meters.
   *
   * @param plan the switch's flows
   * @param result completed with the counts; if it is completed by others first, the reading ends
   */
  void read(
      UUID chassis,
      Iterable<Unit> plan,
      Set<UUID> rows,
      CompletableFuture<Map<UUID, RowCount>> result) {
    var flows = new HashMap<Long, Planned>();
    var single = SingleFlow.cookies(chassis, rows);
    boolean meters = !single.isEmpty() && single.stream().allMatch(SingleFlow::isMeter);
    for (var unit : meters ? List.<Unit>of() : plan) {
      if (!unit.decisions().equals(Decisions.NONE)) {
        add(unit, rows, flows);
      }
      if (!single.isEmpty()) {
        add(unit, chassis, single, flows);
      }
    }
    var reading = new Reading(flows, !single.isEmpty(), result);
    if (meters) {
      single.forEach(id -> reading.meters.put(id.intValue(), SingleFlow.of(chassis, id)));
    }
    if (rows.contains(SingleFlow.state(chassis))) {
      reading.counts.put(SingleFlow.state(chassis), SingleFlow.count(true));
    }
    waiting.add(reading);
    proceed();
  }

  private static void add(Unit unit, UUID chassis, Set<Long> single, Map<Long, Planned> flows) {
    for (var flow : unit.flows()) {
      if (single.contains(flow.cookie())) {
        var row = SingleFlow.of(chassis, flow.cookie());
        flows.put(flow.cookie(), new Planned(flow.table().number(), flow.match(), row, false));
      }
    }
  }

  private static void add(Unit unit, Set<UUID> rows, Map<Long, Planned> flows) {
    for (var flow : unit.flows()) {
      unit.decision(flow)
          .ifPresent(
              decision ->
                  decision
                      .row()
                      .filter(rows::contains)
                      .ifPresent(
                          row ->
                              flows.putIfAbsent(
                                  flow.cookie(),
                                  new Planned(
                                      flow.table().number(),
                                      flow.match(),
                                      row,
                                      decision.answer()))));
    }
  }

  /** Begins the next reading unless one is in progress. Keeps nothing when all are done. */
  private void proceed() {
    while (current.result.isDone() && !waiting.isEmpty()) {
      current = waiting.remove();
      if (!current.result.isDone()) {
        ask(current);
      }
    }
    if (current.result.isDone()) {
      current = nothing();
    }
  }

  private void ask(Reading reading) {
    if (!reading.meters.isEmpty()) {
      int xid = xids.getAsInt();
      outbox.send(Requests.meterStatistics(xid));
      reading.awaited.add(xid);
    } else if (reading.singly || reading.flows.size() <= CounterLimits.SINGLE_FLOWS) {
      reading.flows.forEach(
          (cookie, flow) -> reading.awaited.add(ask(flow.table(), cookie, WHOLE, flow.match())));
    } else {
      reading.flows.values().stream()
          .map(Planned::table)
          .distinct()
          .forEach(table -> reading.awaited.add(ask(table, 0, 0, Match.ALL)));
    }
    if (reading.awaited.isEmpty()) {
      reading.result.complete(Map.copyOf(reading.counts));
    }
  }

  private int ask(int table, long cookie, long mask, Match match) {
    int xid = xids.getAsInt();
    outbox.send(Requests.flows(xid, table, cookie, mask, match));
    return xid;
  }

  /** Takes a multipart reply, unless it belongs to another request. */
  void received(OpenflowMessage message) {
    if (!current.awaited.contains(message.xid())) {
      return;
    }
    if (current.result.isDone()) {
      // It took too long.
      proceed();
      return;
    }
    var reply = message.body();
    int type = reply.getShort();
    int flags = reply.getShort();
    reply.getInt();
    switch (type) {
      case Protocol.MULTIPART_FLOW -> count(reply.slice());
      case Protocol.MULTIPART_METER -> MeterCount.all(reply.slice()).forEach(this::count);
      default ->
          throw new IllegalArgumentException(
              "a reply of type " + type + " to a request for counters");
    }
    if ((flags & Protocol.REPLY_MORE) == 0) {
      current.awaited.remove(message.xid());
      if (current.awaited.isEmpty()) {
        current.result.complete(Map.copyOf(current.counts));
        proceed();
      }
    }
  }

  private void count(ByteBuffer flows) {
    while (flows.hasRemaining()) {
      int at = flows.position();
      int length = Multipart.entry(flows, FLOW_STATS);
      var flow = current.flows.get(flows.getLong(at + COOKIE_AT));
      if (flow != null) {
        long packets = known(flows.getLong(at + PACKETS_AT));
        long bytes = known(flows.getLong(at + BYTES_AT));
        current.counts.merge(
            flow.row(),
            flow.replies()
                ? new RowCount(0, 0, packets, bytes)
                : new RowCount(packets, bytes, 0, 0),
            RowCount::plus);
      }
      flows.position(at + length);
    }
  }

  private void count(MeterCount meter) {
    var wanted = current.meters.get(meter.id());
    if (wanted != null) {
      current.counts.put(wanted, new RowCount(known(meter.packets()), known(meter.bytes()), 0, 0));
    }
  }

  private static long known(long counter) {
    return counter == UNKNOWN ? 0 : counter;
  }

  /** Ends the reading to which the switch answered with an error; returns whether there is one. */
  boolean handles(SwitchError error) {
    if (!current.awaited.contains(error.xid())) {
      return false;
    }
    current.result.completeExceptionally(new IllegalStateException("it answered " + error));
    proceed();
    return true;
  }

  /** Ends all readings, because the switch is gone or has another master. */
  void end() {
    var gone = new IllegalStateException("this member no longer controls the switch");
    current.result.completeExceptionally(gone);
    waiting.forEach(reading -> reading.result.completeExceptionally(gone));
    waiting.clear();
  }
}
