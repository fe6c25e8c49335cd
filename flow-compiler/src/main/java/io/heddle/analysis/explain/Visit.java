package io.heddle.analysis.explain;

import io.heddle.analysis.trace.Trace;
import io.heddle.analysis.trace.Trace.Hop;
import io.heddle.analysis.trace.Trace.Looked;
import io.heddle.analysis.trace.Trace.Tunnelled;
import io.heddle.analysis.trace.TracedNetwork;
import io.heddle.framework.flow.Table;
import io.heddle.model.counter.CounterReport;
import io.heddle.model.counter.RowCount;
import io.heddle.model.counter.SingleFlow;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * The flows that a packet uses on one host of its way.
 *
 * @param tunnel how the packet came, unless it came from a VM or a physical network
 */
record Visit(boolean reply, TracedNetwork.Host host, Optional<Tunnelled> tunnel, List<Used> flows) {
  /**
   * A flow on the way.
   *
   * @param name its table, and the feature and row that it belongs to
   * @param text its table, priority and match
   * @param steady whether later packets of the connection use it too
   */
  record Used(long cookie, String name, String text, boolean steady) {}

  /**
   * Tables in which all packets of a connection use the same flow. In others, later packets pass
   * flows for known connections.
   */
  private static final Set<Table> STEADY =
      Set.of(
          Table.PHYSICAL_IN,
          Table.TUNNEL_IN,
          Table.ROUTER_IN_ROUTING,
          Table.NEIGHBOUR,
          Table.SWITCH_IN_LOOKUP,
          Table.LOCATE,
          Table.TUNNEL_OUT,
          Table.DIRECT_OUT,
          Table.PHYSICAL_OUT,
          Table.PORT_OUT);

  /** The hosts on the way of a connection in order, without those that only get copies. */
  static List<Visit> of(TracedNetwork network, List<Explanation.Leg> legs) {
    var visits = new ArrayList<Visit>();
    for (var leg : legs) {
      for (var hop : way(leg.trace())) {
        visits.add(new Visit(leg.reply(), hop.host(), hop.tunnel(), used(network, hop)));
      }
    }
    return visits;
  }

  /** The hosts from the first one to the one where the packet arrived or was lost. */
  static List<Hop> way(Trace trace) {
    var hops = trace.hops();
    var end =
        trace.arrivals().stream()
            .findFirst()
            .flatMap(at -> hops.stream().filter(hop -> hop.host().equals(at.host())).findFirst())
            .orElse(hops.get(hops.size() - 1));
    var way = new ArrayList<>(List.of(end));
    for (int i = hops.indexOf(end) - 1; i >= 0; i--) {
      var hop = hops.get(i);
      if (way.get(0).tunnel().filter(by -> by.from().equals(hop.host().chassis())).isPresent()) {
        way.add(0, hop);
      }
    }
    return way;
  }

  private static List<Used> used(TracedNetwork network, Hop hop) {
    var flows = new LinkedHashMap<Long, Used>();
    hop.allSteps()
        .filter(Looked.class::isInstance)
        .map(Looked.class::cast)
        .filter(looked -> !looked.table().learned())
        .forEach(
            looked ->
                looked
                    .hit()
                    .ifPresent(
                        hit ->
                            flows.put(
                                hit.cookie(),
                                new Used(
                                    hit.cookie(),
                                    looked.table() + " " + network.describe(hit.origin()),
                                    "%s %d %s"
                                        .formatted(
                                            looked.table(),
                                            hit.key().priority(),
                                            hit.key().match()),
                                    STEADY.contains(looked.table())))));
    return List.copyOf(flows.values());
  }

  UUID chassis() {
    return host.chassis();
  }

  UUID id(Used flow) {
    return SingleFlow.of(chassis(), flow.cookie());
  }

  List<Used> missing(CounterReport report) {
    return flows.stream().filter(flow -> !report.rows().containsKey(id(flow))).toList();
  }

  /** Packets that a flow counted between two reports; all if the switch got the flow meanwhile. */
  long recent(Used flow, CounterReport first, CounterReport last) {
    long before = first.rows().getOrDefault(id(flow), RowCount.NONE).packets();
    long after = last.rows().getOrDefault(id(flow), RowCount.NONE).packets();
    return after < before ? after : after - before;
  }

  /** The most packets that can have passed all flows between two reports. */
  long passed(CounterReport first, CounterReport last) {
    return flows.stream()
        .filter(Used::steady)
        .mapToLong(flow -> recent(flow, first, last))
        .min()
        .orElse(0);
  }
}
