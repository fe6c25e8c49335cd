package io.heddle.analysis.explain;

import io.heddle.analysis.explain.NeighbourSearch.Asker;
import io.heddle.analysis.explain.NeighbourSearch.Found;
import io.heddle.analysis.explain.NeighbourSearch.Lost;
import io.heddle.analysis.explain.VmRoutes.Origin;
import io.heddle.analysis.explain.VmRoutes.Way;
import io.heddle.analysis.trace.LearnedState;
import io.heddle.analysis.trace.Trace;
import io.heddle.analysis.trace.TracedNetwork;
import io.heddle.analysis.trace.Tracer;
import io.heddle.framework.flow.Punt;
import io.heddle.framework.packet.Packet;
import io.heddle.model.net.Address;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.LogicalRouter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * Does what a VM does before it sends a packet: it gets its address by DHCP, chooses a route, and
 * asks for the MAC address of the next hop.
 */
final class FirstHop {
  /**
   * The MAC address to which the VM sends.
   *
   * @param failure why a real VM does not get that far; the address is then the one in rows
   */
  record Hop(long mac, Optional<Failure> failure, List<String> assumptions) {}

  /** A packet that the VM needs first is lost. */
  record Failure(String sentence, Trace trace, List<String> assumptions) {}

  private final Snapshot snapshot;
  private final TracedNetwork network;
  private final Asker asker;
  private final PortEnd vm;
  private final Segment segment;
  private final VmRoutes routes;

  FirstHop(Snapshot snapshot, TracedNetwork network, Asker asker) {
    this.snapshot = snapshot;
    this.network = network;
    this.asker = asker;
    this.vm = asker.vm();
    this.segment = new Segment(snapshot, vm.logicalSwitch());
    this.routes = new VmRoutes(snapshot, segment, vm);
  }

  /**
   * @param received for a reply, the MAC address from which its request came
   */
  Hop towards(Address destination, Optional<Long> received) throws Obstacle {
    var way = routes.to(asker.source(), destination, received);
    if (received.isPresent()
        && way.origin() == Origin.UNKNOWN
        && segment.mac(destination).isEmpty()) {
      var assumption = "%s sends its replies back by the way of the packet".formatted(vm.name());
      return new Hop(gatewayOfNode().orElse(received.get()), Optional.empty(), List.of(assumption));
    }
    var assumptions = new ArrayList<>(way.assumption().stream().toList());
    if (destination.isIpv4() && vm.port().hasDhcpv4Options() && routes.lease().isEmpty()) {
      assumptions.add(
          "%s has its address without DHCP, because its DHCP options give it none"
              .formatted(vm.name()));
    }
    var known = segment.mac(way.via());
    var result = new NeighbourSearch(snapshot, network, asker, way.via()).run();
    if (result instanceof Found found) {
      if (found.assumed() && known.isEmpty()) {
        assumptions.add("a machine without a row has the address " + way.via().toString());
      }
      long mac = found.assumed() ? known.orElse(found.mac()) : found.mac();
      return new Hop(mac, withoutLease(way, destination), assumptions);
    }
    var lost = (Lost) result;
    if (known.isEmpty() && !segment.leadsToOthers() && !isRefused(lost.trace())) {
      throw new Obstacle(absent(way, destination));
    }
    var sentence =
        "%s does not learn the MAC address of %s: %s"
            .formatted(vm.name(), way.via().toString(), loss(lost.what(), lost.trace()));
    // A VM keeps MAC addresses for a while, and also takes them from the requests of others.
    var unheard = "%s does not know that MAC address from other packets".formatted(vm.name());
    return new Hop(
        known.orElse(NeighbourSearch.UNKNOWN),
        Optional.of(new Failure(sentence, lost.trace(), List.of(unheard))),
        assumptions);
  }

  /** A node of Kubernetes has routes to pods, so it never answers the port of an egress address. */
  private Optional<Long> gatewayOfNode() {
    return segment.routers().stream()
        .filter(any -> vm.port().getName().startsWith("k8s.node/"))
        .filter(router -> router.networks().findAny().isPresent())
        .map(Segment.Router::mac)
        .findFirst();
  }

  private boolean isRefused(Trace trace) {
    return new Refusals(snapshot, network, Question.ANY, "").by(trace).isPresent();
  }

  private String loss(String what, Trace trace) {
    return Explainer.loss(snapshot, network, trace, what);
  }

  /** ACLs apply to the requests of DHCP, but not to its answers. */
  private Optional<Failure> withoutLease(Way way, Address destination) {
    boolean six = routes.isFromDhcpv6(asker.source().ip());
    boolean leased = six || routes.lease(asker.source()).isPresent();
    if (!leased && !routes.needsLease(asker.source().ip(), way, destination)) {
      return Optional.empty();
    }
    long mac = (leased ? asker.source() : routes.leased().orElseThrow()).mac();
    var request =
        Packet.parse(
            six
                ? Probe.ethernet(mac, "33:33:00:01:00:02", vm.tag())
                    + "ip6 %s > ff02::1:2 udp 546 > 547"
                        .formatted(VmRoutes.linkLocal(mac).toString())
                : Probe.ethernet(mac, "broadcast", vm.tag())
                    + "ip 0.0.0.0 > 255.255.255.255 udp 68 > 67");
    var trace =
        Tracer.trace(network, LearnedState.NOTHING, asker.chassis(), asker.ofport(), request);
    return trace.handovers().stream().anyMatch(at -> at.why().reason() == Punt.DHCP)
        ? Optional.empty()
        : Optional.of(
            new Failure(
                "%s does not get its %s: %s"
                    .formatted(
                        vm.name(), leased ? "address" : "routes", loss("the DHCP request", trace)),
                trace,
                List.of()));
  }

  /** No port answers for the next hop. */
  private String absent(Way way, Address destination) {
    if (way.origin() == Origin.UNKNOWN) {
      return "%s has no router port whose networks contain %s, the address of %s"
          .formatted(segment, asker.source().ip().toString(), vm.name());
    }
    var absent = "no port of %s has the address %s".formatted(segment, way.via().toString());
    return way.via().equals(destination)
        ? absent + served(destination)
        : "%s, which DHCP names as the gateway of %s".formatted(absent, vm.name());
  }

  /** The remedy if a service has an address in a network of its clients. */
  private String served(Address destination) {
    var router =
        segment.routers().stream()
            .filter(one -> one.fault().isEmpty() && one.network(destination).isPresent())
            .map(one -> UUID.fromString(one.port().getLogicalRouter()))
            .flatMap(uuid -> snapshot.get(LogicalRouter.class, uuid).stream())
            .findFirst();
    return ServedAddress.find(snapshot, destination)
        .flatMap(
            service ->
                router
                    .filter(row -> !row.getLoadBalancerList().contains("" + service.loadBalancer()))
                    .map(
                        row ->
                            "; add load balancer %s to router %s, which then answers for it"
                                .formatted(service.name(), row.getName())))
        .orElse("");
  }
}
