package io.heddle.analysis.explain;

import io.heddle.analysis.trace.Trace;
import io.heddle.analysis.trace.Trace.Handover;
import io.heddle.analysis.trace.TracedNetwork;
import io.heddle.analysis.trace.Tracer;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Punt;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.flow.Table;
import io.heddle.framework.packet.Packet;
import java.util.Map;
import java.util.Optional;

/**
 * Does what the controller does with a packet whose next hop is unknown, if a router answers for
 * that address in the physical network. Hosts of a network with many routers find them this way.
 */
record RouterSearch(TracedNetwork network, PhysicalNetwork physical) {
  /** Returns what happens after the answer; empty if no packet waits, or no router answers. */
  Optional<Trace> carry(Trace trace) {
    return trace.handovers().stream()
        .filter(
            at -> at.why().reason() == Punt.RESOLVE_IPV4 || at.why().reason() == Punt.RESOLVE_IPV6)
        .findFirst()
        .flatMap(
            at ->
                find(at, trace)
                    .map(
                        mac ->
                            inject(
                                at,
                                Stage.FILTER,
                                at.packet().with(Field.ETH_DST, Bits.of(mac)),
                                trace)));
  }

  private Optional<Long> find(Handover at, Trace trace) {
    var family = at.why().reason() == Punt.RESOLVE_IPV4 ? Family.IPV4 : Family.IPV6;
    var source = at.packet().get(family.source());
    if (source.isEmpty()) {
      return Optional.empty();
    }
    var target = family.address(at.registers().getOrDefault(family.nexthop(), Bits.ZERO));
    long mac = at.packet().get(Field.ETH_SRC).orElseThrow().low();
    var question = NeighbourSearch.question(mac, 0, family.address(source.get()), target);
    var first = physical.holder(target).orElse(at.host().chassis());
    return inject(at, Stage.LOOKUP, question, trace).arrivals().stream()
        .filter(left -> physical.of(left).isPresent())
        .limit(1)
        .flatMap(left -> physical.onAllHosts(left, trace.learned(), first))
        .flatMap(other -> NeighbourSearch.answeredByFlows(other, target).stream())
        .findFirst();
  }

  private Trace inject(Handover at, Stage stage, Packet packet, Trace before) {
    var registers =
        Map.of(
            Field.DATAPATH, at.registers().getOrDefault(Field.DATAPATH, Bits.ZERO),
            Field.INPORT, at.registers().getOrDefault(Field.INPORT, Bits.ZERO));
    return Tracer.trace(
        network, before.learned(), at.host().chassis(), Table.first(stage), registers, packet);
  }
}
