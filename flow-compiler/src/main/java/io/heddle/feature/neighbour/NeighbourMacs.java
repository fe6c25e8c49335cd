package io.heddle.feature.neighbour;

import inet.ipaddr.IPAddressString;
import io.heddle.engine.Domain;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.topology.Addressing;
import io.heddle.framework.topology.Addressing.SwitchAddress;
import io.heddle.framework.topology.ConnectedDatapaths.DomainOf;
import io.heddle.framework.topology.ConnectedDatapaths.Home;
import io.heddle.framework.topology.Nodes;
import io.heddle.framework.topology.Routing.Attachment;
import io.heddle.framework.topology.Routing.RouterPort;
import io.heddle.framework.topology.Routing.RouterPortBehind;
import io.heddle.framework.topology.Topology;
import io.heddle.framework.topology.Topology.PortOf;
import io.heddle.framework.topology.Uplinks;
import io.heddle.model.net.Address;
import io.heddle.model.net.PortAddresses;
import io.heddle.v1.MacBinding;
import io.heddle.v1.StaticMacBinding;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.UUID;

/** Queries about the MAC addresses that a router's port has configured or learned. */
public final class NeighbourMacs {
  private NeighbourMacs() {}

  /** An address that a router's port may send to. */
  public record Neighbour(String routerPort, Address ip) {
    /** Creates a neighbour from a row's fields, which are valid. */
    public static Neighbour of(String routerPort, String ip) {
      return new Neighbour(routerPort, Address.ip(new IPAddressString(ip).getAddress().getBytes()));
    }
  }

  /**
   * Rows with the MAC address of a neighbour, normally one. There can be several, because an
   * address has several spellings.
   */
  public static final Relation<Neighbour, UUID> STATIC_BINDINGS =
      Relation.toSubjects(
          "STATIC_BINDINGS",
          Domain.rows(StaticMacBinding.class),
          (uuid, network) ->
              network
                  .get(StaticMacBinding.class, uuid)
                  .map(row -> Neighbour.of(row.getLogicalPort(), row.getIp()))
                  .stream());

  /** A learned MAC address of a neighbour; the oldest comes first. */
  public record Learned(long created, UUID row, long mac) implements Comparable<Learned> {
    @Override
    public int compareTo(Learned other) {
      int order = Long.compare(created, other.created);
      return order != 0 ? order : row.compareTo(other.row);
    }
  }

  /**
   * Learned MAC addresses of an IP address in a switch, one per router port that has learned it.
   */
  public static final Relation<SwitchAddress, Learned> LEARNED_IN =
      Relation.inOrder(
          new Relation<SwitchAddress, Learned>(
              "LEARNED_IN", MacBinding.class, NeighbourMacs::learned));

  private static List<Pair<SwitchAddress, Learned>> learned(UUID uuid, Reads network) {
    var row = network.row(MacBinding.class, uuid).orElseThrow();
    var binding = row.as(MacBinding.class);
    var learned = new Learned(row.created(), uuid, PortAddresses.macBits(binding.getMac()));
    return addressIn(Neighbour.of(binding.getLogicalPort(), binding.getIp()), network)
        .map(address -> new Pair<>(address, learned))
        .stream()
        .toList();
  }

  /** A neighbour's address in the switch that the router port is attached to, if the port works. */
  public static Optional<SwitchAddress> addressIn(Neighbour neighbour, Reads network) {
    return network
        .ask(new Attachment(neighbour.routerPort()))
        .filter(port -> network.ask(new RouterPortBehind(port)).isPresent())
        .flatMap(port -> network.ask(new PortOf(port)))
        .map(port -> new SwitchAddress(port.logicalSwitch(), neighbour.ip()));
  }

  /**
   * The MAC addresses that a neighbour has as a port, or by static and learned bindings; sorted.
   */
  public static List<Long> known(Neighbour neighbour, Reads network) {
    var macs = new TreeSet<Long>();
    addressIn(neighbour, network)
        .ifPresent(
            address -> {
              Addressing.owner(network, Addressing.PORTS_WITH_IP, address)
                  .ifPresent(port -> macs.add(Addressing.mac(network, port, address.ip())));
              network.related(LEARNED_IN, address).forEach(learned -> macs.add(learned.mac()));
            });
    for (var uuid : network.related(STATIC_BINDINGS, neighbour)) {
      macs.add(
          PortAddresses.macBits(network.get(StaticMacBinding.class, uuid).orElseThrow().getMac()));
    }
    return List.copyOf(macs);
  }

  static final List<Relation<?, ?>> RELATIONS = List.of(STATIC_BINDINGS, LEARNED_IN);

  /**
   * The switch in which a router's port finds its neighbours.
   *
   * @param datapath key of the switch
   * @param mac MAC address of the router port
   * @param layer layer of the chassis that resolve addresses in the switch
   */
  public record Segment(UUID logicalSwitch, int datapath, long mac, Layer layer) {}

  /**
   * The switch at the other end of a working router port's link, if the port's MAC address is
   * unique there.
   */
  public record SegmentOf(String routerPort) implements Query<Optional<Segment>> {
    @Override
    public Optional<Segment> answer(Reads network) {
      return network.ask(new Attachment(routerPort)).flatMap(port -> segment(port, network));
    }

    private static Optional<Segment> segment(UUID switchPort, Reads network) {
      var port = network.ask(new PortOf(switchPort)).orElseThrow();
      return network
          .ask(new RouterPortBehind(switchPort))
          .filter(behind -> Addressing.owns(port, behind.mac(), network))
          .map(
              behind ->
                  new Segment(
                      port.logicalSwitch(),
                      port.datapath(),
                      behind.mac(),
                      searching(port, behind, network)
                          .orElseGet(() -> network.ask(new ResolvingLayer(port.logicalSwitch())))));
    }
  }

  /**
   * The layer of a gateway port into a physical network, where the chassis that have the port find
   * its next hops themselves. Empty for other ports.
   */
  public static Optional<Layer> searching(Topology.Port at, RouterPort port, Reads network) {
    boolean physical = !network.related(Uplinks.NETWORK_PORTS, at.logicalSwitch()).isEmpty();
    return physical && network.ask(new Nodes.AtGateway(at.uuid()))
        ? Optional.of(new Layer.GatewayPort(port.uuid()))
        : Optional.empty();
  }

  /**
   * Layer of the chassis that resolve addresses. A switch without a designated chassis connects
   * only routers; then each chassis that sends packets between them resolves addresses itself.
   */
  private record ResolvingLayer(UUID logicalSwitch) implements Query<Layer> {
    @Override
    public Layer answer(Reads network) {
      return network.ask(new Home(logicalSwitch)).isPresent()
          ? new Layer.Datapath(logicalSwitch)
          : network.ask(new DomainOf(logicalSwitch));
    }
  }
}
