package io.heddle.analysis.explain;

import io.heddle.analysis.explain.FirstHop.Hop;
import io.heddle.analysis.explain.NeighbourSearch.Asker;
import io.heddle.analysis.trace.Trace;
import io.heddle.analysis.trace.Trace.Delivery;
import io.heddle.analysis.trace.TracedNetwork;
import io.heddle.framework.flow.Field;
import io.heddle.model.net.Address;
import io.heddle.model.net.AddressText;
import io.heddle.model.net.ChassisMacs;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.Chassis;
import io.heddle.v1.LogicalRouterPort;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Finds the first hop of a reply, from the VM or the physical network that has got the packet. */
record WayBack(Snapshot snapshot, TracedNetwork network, Places places, PhysicalNetwork physical) {
  /**
   * @param request the trace that ends with the delivery
   */
  Hop from(Delivery at, Trace request) throws Obstacle {
    var packet = at.packet();
    long received = packet.get(Field.ETH_SRC).orElseThrow().low();
    var address = Probe.destination(packet);
    var outside = physical.of(at);
    if (outside.isPresent()) {
      var assumption =
          "%s answers, and the physical network %s returns its replies"
              .formatted(address.toString(), outside.get());
      return new Hop(routerBehind(at, request, received), Optional.empty(), List.of(assumption));
    }
    var ends = PortEnd.behind(snapshot, at).toList();
    var vm = ends.stream().filter(end -> end.has(address)).findFirst();
    var own = new PortEnd.Held(address, packet.get(Field.ETH_DST).orElseThrow().low());
    var end = vm.or(() -> ends.stream().findFirst()).map(one -> one.with(own));
    var hop =
        end.isEmpty()
            ? new Hop(received, Optional.empty(), List.of())
            : new FirstHop(
                    snapshot, network, new Asker(end.get(), own, at.host().chassis(), at.ofport()))
                .towards(Probe.source(packet), Optional.of(received));
    var assumptions = new ArrayList<>(hop.assumptions());
    if (vm.isEmpty()) {
      assumptions.add(
          "%s has the address %s, which its row lacks"
              .formatted(at.to().logicalPort(), address.toString()));
    }
    return new Hop(hop.mac(), hop.failure(), assumptions);
  }

  /** A host that routes into a physical network sends from a MAC address that takes no replies. */
  private long routerBehind(Delivery at, Trace request, long sender) {
    var macs = ChassisMacs.of(snapshot.get(Chassis.class, at.host().chassis()).orElseThrow());
    boolean ofHost =
        macs.given().containsValue(sender)
            || macs.blocks().stream().anyMatch(block -> (sender & -block.size()) == block.first());
    return request.hops().stream()
        .filter(hop -> ofHost && hop.host().equals(at.host()))
        .flatMap(Trace.Hop::allSteps)
        .filter(Trace.Looked.class::isInstance)
        .reduce((earlier, later) -> later)
        .flatMap(last -> places.port(((Trace.Looked) last).registers(), Field.INPORT))
        .flatMap(link -> places.routerPort(link.getOptionsOrDefault("router-port", "")))
        .flatMap(row -> AddressText.mac(row.as(LogicalRouterPort.class).getMac()))
        .map(Address::low)
        .orElse(sender);
  }
}
