package io.heddle.openflow.traffic;

import io.heddle.model.counter.Amount;
import io.heddle.model.counter.Counted;
import io.heddle.model.counter.CounterLimits;
import io.heddle.model.counter.HostTotals.Reading;
import io.heddle.model.counter.HostTotals.Start;
import io.heddle.openflow.message.Multipart;
import io.heddle.openflow.message.Protocol;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * One reading of a switch's traffic: the statistics of its ports and of its counting flows
 * (OpenFlow 1.3 sections 7.3.5.6 and 7.3.5.2), with the rows that they had when it began.
 */
final class Poll {
  private static final int PORT_STATS = 112;
  private static final int PORT_RX_PACKETS = 8;
  private static final int PORT_TX_PACKETS = 16;
  private static final int PORT_RX_BYTES = 24;
  private static final int PORT_TX_BYTES = 32;
  private static final int PORT_AGE = 104;

  private static final int FLOW_STATS = 48;
  private static final int FLOW_AGE = 4;
  private static final int FLOW_COOKIE = 24;
  private static final int FLOW_PACKETS = 32;
  private static final int FLOW_BYTES = 40;

  /** What is read, and why. */
  enum Scope {
    /** All counters, after the interval. This gives the rates. */
    REGULAR,
    /** Some counters, which have just come or may soon be gone. */
    EXTRA
  }

  /**
   * The interface of a VM.
   *
   * @param id changes if another interface takes its number
   */
  record Plugged(long id, Counted port) {}

  record CountingFlow(List<Counted> rows, boolean sent) {}

  final Scope scope;

  /** Transaction IDs of the requests without a complete reply. */
  final Set<Integer> awaited = new HashSet<>();

  final List<Reading> readings = new ArrayList<>();

  private final Map<Integer, Plugged> ports;
  private final Map<Long, CountingFlow> flows;
  private final boolean first;

  /**
   * @param ports by OpenFlow port
   * @param flows by cookie
   * @param first whether no member has read the host before, so that old flows have a baseline
   */
  Poll(Scope scope, Map<Integer, Plugged> ports, Map<Long, CountingFlow> flows, boolean first) {
    this.scope = scope;
    this.ports = ports;
    this.flows = flows;
    this.first = first;
  }

  /**
   * Takes a multipart reply.
   *
   * @param ages the seconds for which each OpenFlow port had existed at its last reading
   */
  void read(int xid, ByteBuffer reply, Map<Integer, Integer> ages) {
    int type = reply.getShort();
    int flags = reply.getShort();
    reply.getInt();
    switch (type) {
      case Protocol.MULTIPART_PORT -> readPorts(reply.slice(), ages);
      case Protocol.MULTIPART_FLOW -> readFlows(reply.slice());
      default ->
          throw new IllegalArgumentException(
              "a reply of type " + type + " to a request for traffic");
    }
    if ((flags & Protocol.REPLY_MORE) == 0) {
      awaited.remove(xid);
    }
  }

  /** The switch receives what the VM sends. */
  private void readPorts(ByteBuffer all, Map<Integer, Integer> ages) {
    if (all.remaining() % PORT_STATS != 0) {
      throw new IllegalArgumentException("statistics of ports in " + all.remaining() + " bytes");
    }
    for (int at = 0; at < all.limit(); at += PORT_STATS) {
      var plugged = ports.get(all.getInt(at));
      // A device that is gone has no counts, which must not look like a restart.
      if (plugged != null && all.getLong(at + PORT_RX_BYTES) >= 0) {
        var value =
            new Amount(
                known(all.getLong(at + PORT_RX_PACKETS)),
                known(all.getLong(at + PORT_RX_BYTES)),
                known(all.getLong(at + PORT_TX_PACKETS)),
                known(all.getLong(at + PORT_TX_BYTES)));
        int age = all.getInt(at + PORT_AGE);
        var before = ages.put(all.getInt(at), age);
        boolean replaced = before != null && age < before;
        var rows = replaced ? List.<Counted>of() : List.of(plugged.port());
        readings.add(new Reading(plugged.id(), value, rows, Start.BASELINE, false));
      }
    }
  }

  /** A flow that the plan lacks keeps its value too, so that it cannot count again later. */
  private void readFlows(ByteBuffer all) {
    while (all.hasRemaining()) {
      int at = all.position();
      all.position(at + Multipart.entry(all, FLOW_STATS));
      long cookie = all.getLong(at + FLOW_COOKIE);
      long packets = known(all.getLong(at + FLOW_PACKETS));
      long bytes = known(all.getLong(at + FLOW_BYTES));
      var flow = flows.get(cookie);
      boolean old = all.getInt(at + FLOW_AGE) > 2 * CounterLimits.TRAFFIC_INTERVAL.toSeconds();
      readings.add(
          new Reading(
              cookie,
              new Amount(packets, bytes, 0, 0),
              flow == null ? List.of() : flow.rows(),
              first && old ? Start.BASELINE : Start.ZERO,
              flow != null && !flow.sent()));
    }
  }

  /** A counter that the switch does not have is -1. */
  private static long known(long counter) {
    return Math.max(0, counter);
  }
}
