package io.heddle.analysis.reach.network;

import com.google.common.collect.Maps;
import io.heddle.analysis.reach.network.SwitchModel.Link;
import io.heddle.analysis.reach.sets.Estimate;
import io.heddle.analysis.reach.sets.HeaderField;
import io.heddle.analysis.reach.sets.PacketSet;
import io.heddle.engine.Domain;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.framework.topology.PortVlans;
import io.heddle.framework.topology.Topology;
import io.heddle.model.bgp.RouteKind;
import io.heddle.model.bgp.RoutingOptions;
import io.heddle.model.host.ProviderPort;
import io.heddle.model.net.Prefix;
import io.heddle.v1.BgpPeer;
import io.heddle.v1.BgpRoute;
import io.heddle.v1.LoadBalancer;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitchPort;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Function;

/**
 * A VLAN of a physical network, or its frames without a tag. Each switch on it hears the others.
 */
public record PhysicalSegment(String name, int tag) {
  /**
   * A port of a switch that gets frames from another one.
   *
   * @param plain whether they arrive as they were sent. Otherwise that depends on their tags
   */
  record Joined(PortClass port, boolean plain) {}

  /**
   * The addresses of the ports and routers of all switches on a segment.
   *
   * @param contested those that several switches may have
   */
  record Taken(Estimate addresses, PacketSet contested) {}

  /** The segment of a {@code localnet} or {@code l2gateway} port. */
  public static PhysicalSegment of(PortClass port, Reads network) {
    var row = row(port, network);
    return new PhysicalSegment(row.getOptionsOrDefault("network_name", ""), row.getTag());
  }

  private static LogicalSwitchPort row(PortClass port, Reads network) {
    return network.get(LogicalSwitchPort.class, port.port(network)).orElseThrow();
  }

  /** The enabled ports of each physical network. */
  static final Relation<String, PortClass> PORTS =
      new Relation<>(
          "PORTS_OF_PHYSICAL_NETWORKS",
          Domain.keys(PortClass.OF_TYPE),
          (type, network) ->
              network.related(PortClass.OF_TYPE, type).stream()
                  .filter(
                      port ->
                          type.isOutside()
                              && network
                                  .ask(new Topology.PortOf(port.port(network)))
                                  .orElseThrow()
                                  .enabled())
                  .map(port -> new Pair<>(of(port, network).name(), port))
                  .toList());

  /** The ports that exchange frames with a port. It is among them itself. */
  static List<Joined> joined(PortClass port, Reads network) {
    return network.ask(network.ask(new AttachmentOf(port)));
  }

  /**
   * @param trunk whether the switch has no tag and passes those of its VMs, so it is in all VLANs
   */
  private record Attachment(PhysicalSegment segment, Optional<String> tagType, boolean trunk)
      implements Query<List<Joined>> {
    @Override
    public List<Joined> answer(Reads network) {
      var joined = new ArrayList<Joined>();
      for (var port :
          network.related(PORTS, segment.name()).stream().sorted(PortClass.ORDER).toList()) {
        var other = network.ask(new AttachmentOf(port));
        if (other.segment.equals(segment)) {
          joined.add(new Joined(port, segment.tag() == 0 || other.tagType.equals(tagType)));
        } else if (trunk || other.trunk) {
          joined.add(new Joined(port, false));
        }
      }
      return joined;
    }
  }

  private record AttachmentOf(PortClass port) implements Query<Attachment> {
    @Override
    public Attachment answer(Reads network) {
      var segment = of(port, network);
      return new Attachment(
          segment,
          ProviderPort.tagType(row(port, network)),
          segment.tag() == 0 && network.ask(new PortVlans.Passes(port.logicalSwitch())));
    }
  }

  /** Whether another switch gets the frames of a port. */
  record IsShared(PortClass port) implements Query<Boolean> {
    @Override
    public Boolean answer(Reads network) {
      return joined(port, network).stream()
          .anyMatch(other -> !other.port().logicalSwitch().equals(port.logicalSwitch()));
    }
  }

  /** The addresses that stay inside, although their packets leave a switch by this port. */
  static Taken taken(PortClass port, HeaderField field, Reads network) {
    var none = Packets.space(network).none();
    return network.ask(new IsShared(port))
        ? network.ask(new TakenOn(of(port, network), field))
        : new Taken(Estimate.exactly(none), none);
  }

  private record TakenOn(PhysicalSegment segment, HeaderField field) implements Query<Taken> {
    @Override
    public Taken answer(Reads network) {
      var space = Packets.space(network);
      var bySwitch = new TreeMap<UUID, Estimate>();
      for (var port : network.related(PORTS, segment.name())) {
        if (network.ask(new AttachmentOf(port)).segment().equals(segment)) {
          bySwitch.put(port.logicalSwitch(), network.ask(new TakenIn(port.logicalSwitch(), field)));
        }
      }
      var contested =
          new FirstMatch<>(Maps.transformValues(bySwitch, Estimate::possible), space.none())
              .ambiguous();
      return new Taken(Estimate.union(List.copyOf(bySwitch.values()), space), contested);
    }
  }

  /** The addresses of the ports and routers of one switch. */
  record TakenIn(UUID logicalSwitch, HeaderField field) implements Query<Estimate> {
    @Override
    public Estimate answer(Reads network) {
      var packets = Packets.of(network);
      var owned =
          packets
              .space
              .ip()
              .minus(packets.martians(field))
              .minus(network.ask(new PartAddresses.Unowned(logicalSwitch, field)));
      return network
          .ask(new Neighbours.Of(logicalSwitch, field))
          .routers()
          .or(Estimate.exactly(owned));
    }
  }

  /**
   * The addresses for which machines in a physical network are known to send packets to a router:
   * it answers ARP and neighbour discovery for them, or announces them by BGP. For all others, the
   * physical routers need a route that no row shows.
   */
  public record KnownOutside(Link link, HeaderField field) implements Query<PacketSet> {
    @Override
    public PacketSet answer(Reads network) {
      var space = Packets.space(network);
      var answered =
          network
              .ask(new Neighbours.Of(link.port().logicalSwitch(), field))
              .byLink()
              .get(link.port())
              .sure();
      return answered
          .or(space.subnets(field, link.proxied(network)))
          .or(space.subnets(field, announced(network)));
    }

    private List<Prefix> announced(Reads network) {
      var router = link.router().router();
      var all = new ArrayList<Prefix>();
      var options =
          network
              .get(LogicalRouter.class, router)
              .flatMap(RoutingOptions::of)
              .filter(some -> hasPeer(some.vrf(), network));
      if (options.isEmpty()) {
        return all;
      }
      Function<UUID, RoutingOptions> at =
          port -> options.get().at(network.get(LogicalRouterPort.class, port).orElseThrow());
      for (var port : network.ask(new RouterModel.PortsOf(router))) {
        var here = at.apply(port.uuid());
        if (!port.equals(link.router())
            && (here.announces(RouteKind.CONNECTED)
                || here.announces(RouteKind.CONNECTED_AS_HOST))) {
          port.networks().forEach(prefix -> all.add(Packets.subnet(prefix)));
        }
      }
      var exit = at.apply(link.router().uuid());
      for (var nat : network.ask(new NatRewrites.RulesOf(router))) {
        if (exit.announces(RouteKind.NAT) && RoutingOptions.advertises(nat.row().getOptionsMap())) {
          all.add(Prefix.host(nat.rule().external()));
        }
      }
      for (var uuid : network.ask(new RouterModel.Of(router)).services().loadBalancers(network)) {
        if (exit.announces(RouteKind.LB)
            && RoutingOptions.advertises(
                network.get(LoadBalancer.class, uuid).orElseThrow().getOptionsMap())) {
          network
              .ask(new ServiceRewrites.ServicesOf(uuid))
              .forEach(service -> all.add(Prefix.host(service.frontend().endpoint().ip())));
        }
      }
      for (var uuid : network.index(BgpRoute.class, "logical_router", router.toString())) {
        var row = network.get(BgpRoute.class, uuid).orElseThrow();
        if (row.getNexthopsCount() == 0) {
          all.add(Packets.subnet(Prefix.of(row.getIpPrefix())));
        }
      }
      return all;
    }

    private static boolean hasPeer(String vrf, Reads network) {
      return network
          .values(BgpPeer.class)
          .anyMatch(peer -> (!peer.hasEnabled() || peer.getEnabled()) && peer.getVrf().equals(vrf));
    }

    Condition condition(Reads network) {
      var end = field == HeaderField.SOURCE ? "source" : "destination";
      return Condition.of(
          new Estimate(network.ask(this), Packets.space(network).all()),
          Cause.row(LogicalRouterPort.class, link.router().uuid()),
          "",
          "has neither NAT nor BGP for its "
              + end
              + ", so the physical network may have no route there",
          network);
    }

    /** Whether packets from outside for some destinations may have to enter this switch. */
    public static boolean leadsInto(UUID logicalSwitch, PacketSet destinations, Reads network) {
      var field = HeaderField.DESTINATION;
      return destinations.overlaps(
              network.ask(new PhysicalSegment.TakenIn(logicalSwitch, field)).possible())
          || network.ask(new SwitchModel.Of(logicalSwitch)).links().stream()
              .anyMatch(link -> destinations.overlaps(network.ask(new KnownOutside(link, field))));
    }
  }
}
