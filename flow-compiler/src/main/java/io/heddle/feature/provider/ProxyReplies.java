package io.heddle.feature.provider;

import static io.heddle.framework.flow.Action.load;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.feature.gateway.Gateways.PlaceOf;
import io.heddle.feature.gateway.LocalRouting.RoutersAt;
import io.heddle.feature.neighbour.ArpProxy;
import io.heddle.feature.neighbour.ArpProxy.Proxied;
import io.heddle.feature.neighbour.ArpProxy.Proxy;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.LookupTables.ReplyBands;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Priority;
import io.heddle.framework.flow.Punt;
import io.heddle.framework.flow.ReservedPorts;
import io.heddle.framework.flow.RoutingTables.NeighbourBands;
import io.heddle.framework.flow.SwitchInTables.AdmissionBands;
import io.heddle.framework.flow.Table;
import io.heddle.framework.pipeline.SwitchNeeds;
import io.heddle.framework.plan.Coverage;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature;
import io.heddle.framework.plan.Feature.Rule;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.topology.Addressing;
import io.heddle.framework.topology.Addressing.Mac;
import io.heddle.framework.topology.BoundPorts.Site;
import io.heddle.framework.topology.Routing.RouterPort;
import io.heddle.framework.topology.Routing.RouterPortBehind;
import io.heddle.framework.topology.Topology.PortOf;
import io.heddle.framework.topology.Uplinks;
import java.util.List;

/**
 * Lets an {@link ArpProxy} serve a switch's physical network. Machines there get their replies from
 * the chassis that has the router's port, because a MAC address must not appear at several places.
 * The other routers of the switch send to the proxy without asking; in OVN their requests reach it
 * by the physical network. The proxy's own router has to find the real holder of an address.
 */
public final class ProxyReplies implements Feature {
  /** Networks that lie in more networks than this have the same priority for routers. */
  private static final int NESTING = 15;

  @Override
  public Coverage coverage() {
    return Coverage.MODELLED;
  }

  @Override
  public List<Rule<?>> rules() {
    return List.of(
        Rule.forEach(Domain.keys(ArpProxy.NETWORKS), ProxyReplies::emit),
        Rule.forEach(Domain.keys(ArpProxy.MACS), ProxyReplies::emitMac));
  }

  private static void emit(Proxied proxied, Reads network, Emission.Sink out) {
    if (!network.related(Uplinks.NETWORK_PORTS, proxied.logicalSwitch()).isEmpty()) {
      var proxy = ArpProxy.of(proxied, network);
      var router = network.ask(new RouterPortBehind(proxy.port().uuid())).orElseThrow();
      emitForMachines(proxied, proxy, router, network, out);
      emitForRouters(proxied, proxy, router, network, out);
    }
  }

  private static void emitForMachines(
      Proxied proxied, Proxy proxy, RouterPort router, Reads network, Emission.Sink out) {
    var ip = proxied.ip();
    int length = proxied.length();
    var priority = ReplyBands.PROXIED.plus(3 * length);
    var questions = proxy.reply().questions(ip, length);
    // Keeps other chassis from replying for a larger network.
    for (var uplink : network.related(Uplinks.NETWORK_PORTS, proxied.logicalSwitch())) {
      int key = network.ask(new PortOf(uplink)).orElseThrow().key();
      out.flow(
          new Layer.Datapath(proxied.logicalSwitch()),
          unanswered(priority, questions.and(Field.INPORT, key)));
    }
    for (var chassis : network.ask(new PlaceOf(router.uuid())).chassis(network)) {
      var uplink = network.first(Uplinks.UPLINKS, new Site(proxied.logicalSwitch(), chassis));
      if (uplink.isPresent()) {
        var layer = new Layer.Host(chassis);
        int key = uplink.get().key();
        for (var requests : proxy.requests()) {
          out.flow(
              layer,
              proxy
                  .reply()
                  .toNetwork(priority.plus(1), requests.and(Field.INPORT, key), ip, length));
        }
        var own = questions.and(Field.INPORT, key).and(Field.ETH_SRC, router.mac());
        out.flow(layer, unanswered(priority.plus(2), own));
      }
    }
  }

  private static Flow unanswered(Priority priority, Match requests) {
    return Flow.of(Table.SWITCH_IN_NEIGHBOURS, priority, requests).proceed();
  }

  private static void emitForRouters(
      Proxied proxied, Proxy proxy, RouterPort router, Reads network, Emission.Sink out) {
    var ip = proxied.ip();
    var in = proxied.logicalSwitch();
    int outer = ArpProxy.around(in, ip, proxied.length(), network) - 1;
    var priority = NeighbourBands.PROXIED.plus(2 * Math.min(outer, NESTING));
    var next =
        Match.of(Field.DATAPATH, proxy.port().datapath())
            .andIp(Family.of(ip).nexthop(), ip, proxied.length());
    var layer = new Layer.Datapath(in);
    out.flow(
        layer,
        Flow.of(
                Table.NEIGHBOUR,
                priority,
                next,
                load(Field.ETH_DST, proxy.reply().mac()),
                load(Field.OUTPORT, 0),
                Action.clear(Flag.FROM_TUNNEL))
            .then(SwitchNeeds.afterRouters(in, network)));
    var resolve = ip.isIpv4() ? Punt.RESOLVE_IPV4 : Punt.RESOLVE_IPV6;
    out.flow(
        layer,
        Flow.of(
                Table.NEIGHBOUR,
                priority.plus(1),
                next.and(Field.ETH_SRC, router.mac()),
                load(Field.PUNT, resolve.number()),
                load(Field.OUTPORT, ReservedPorts.NEXTHOP))
            .then(
                SwitchNeeds.Need.REDIRECTED.in(in, network)
                    ? Table.LOCATE_NETWORK
                    : Table.CONTROL));
  }

  /** The MAC address of an option has one place in the physical network, like that of the port. */
  private static void emitMac(Mac mac, Reads network, Emission.Sink out) {
    if (!network.related(Addressing.PORTS_WITH_MAC, mac).isEmpty()) {
      return;
    }
    var port = Addressing.owner(network, ArpProxy.MACS, mac).orElseThrow();
    var router = network.ask(new RouterPortBehind(port.uuid())).orElseThrow();

    for (var chassis : network.ask(new RoutersAt(router.uuid()))) {
      var uplink =
          network.first(Uplinks.UPLINKS, new Site(mac.logicalSwitch(), chassis)).orElseThrow();
      var arriving =
          Match.of(Field.DATAPATH, port.datapath())
              .and(Field.INPORT, uplink.key())
              .and(Field.ETH_DST, mac.address());
      out.flow(
          new Layer.Host(chassis),
          Flow.of(Table.SWITCH_IN_ADMISSION, AdmissionBands.FOR_CHASSIS, arriving));
    }
  }
}
