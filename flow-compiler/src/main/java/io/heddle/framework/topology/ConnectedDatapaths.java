package io.heddle.framework.topology;

import io.heddle.engine.Domain;
import io.heddle.engine.Partition;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.topology.Nodes.Node;
import io.heddle.framework.topology.Nodes.RouterNode;
import io.heddle.framework.topology.Nodes.SwitchNode;
import io.heddle.framework.topology.Routing.Attachment;
import io.heddle.framework.topology.Routing.RouterPortOf;
import io.heddle.framework.topology.Segments.Members;
import io.heddle.framework.topology.Topology.Port;
import io.heddle.v1.LogicalSwitch;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * Queries about switches and routers that are connected with each other, shared by several
 * features.
 */
public final class ConnectedDatapaths {
  private ConnectedDatapaths() {}

  /** Switches and routers connected by links of any type; identified by their first node. */
  public static final Partition<Node> CONNECTED =
      new Partition<>(
          "CONNECTED", List.of(Nodes.SWITCH_LINKS, Nodes.ROUTER_LINKS, Segments.LINKED));

  /**
   * The same without the links at gateways, so the switches and routers that a packet may pass
   * before it has to leave its chassis. Tenants on one provider network have separate domains.
   */
  static final Partition<Node> DOMAINS =
      new Partition<>(
          "DOMAINS", List.of(Nodes.DISTRIBUTED_LINKS, Nodes.ROUTER_LINKS, Segments.LINKED));

  /** Layer of a switch's domain. */
  public record DomainOf(UUID logicalSwitch) implements Query<Layer> {
    @Override
    public Layer answer(Reads network) {
      var node = network.ask(new SwitchNode(logicalSwitch));
      return new Layer.Domain(network.part(DOMAINS, node).uuid());
    }
  }

  /** Layer of a router's domain. */
  public record RouterDomain(UUID router) implements Query<Layer> {
    @Override
    public Layer answer(Reads network) {
      var node = network.ask(new RouterNode(router));
      return new Layer.Domain(network.part(DOMAINS, node).uuid());
    }
  }

  /** Layer for flows that only affect packets entering through a router's port. */
  public record EntryLayer(UUID routerPort) implements Query.Inline<Layer> {
    @Override
    public Layer answer(Reads network) {
      var port = network.ask(new RouterPortOf(routerPort)).orElseThrow();
      return port.peer().isEmpty()
          ? network
              .ask(new Attachment(port.name()))
              .map(
                  at ->
                      network.ask(new Nodes.AtGateway(at))
                          ? new Layer.GatewayPort(routerPort)
                          : layer(network, network.ask(new Topology.PortOf(at)).orElseThrow()))
              .orElseGet(() -> network.ask(new RouterDomain(port.router())))
          : network.ask(new RouterDomain(port.router()));
    }
  }

  /** Whether packets cross a switch, or the switches linked with it, from one router to another. */
  public record Transit(UUID logicalSwitch) implements Query<Boolean> {
    @Override
    public Boolean answer(Reads network) {
      return network.ask(new Members(logicalSwitch)).stream()
              .flatMap(member -> network.related(Nodes.ROUTER_COUNT, member).stream())
              .mapToInt(count -> count)
              .sum()
          > 1;
    }
  }

  /** Whether a switch receives packets from routers. */
  public record Routed(UUID logicalSwitch) implements Query<Boolean> {
    @Override
    public Boolean answer(Reads network) {
      return !network.related(Nodes.ROUTER_COUNT, logicalSwitch).isEmpty();
    }
  }

  /**
   * The designated chassis of a switch, which receives packets from routers for addresses that are
   * not known yet. It is the chassis with more than half of the ports of the switch and the
   * switches linked with it, or else the first of their chassis. So a single added or removed port
   * rarely changes it.
   */
  public record Home(UUID logicalSwitch) implements Query<Optional<UUID>> {
    @Override
    public Optional<UUID> answer(Reads network) {
      return network.related(HOMES, Segments.first(logicalSwitch, network).uuid()).stream()
          .findFirst();
    }
  }

  /**
   * The designated chassis by the first of the linked switches. Each new port runs the choice
   * again. As a query, it would make the engine check the flows of all other ports, which read it.
   */
  static final Relation<UUID, UUID> HOMES =
      Relation.ofSubjects(
          "HOMES",
          Domain.rows(LogicalSwitch.class),
          (logicalSwitch, network) -> chooseHome(logicalSwitch, network).stream());

  private static Optional<UUID> chooseHome(UUID logicalSwitch, Reads network) {
    if (!Segments.first(logicalSwitch, network).uuid().equals(logicalSwitch)) {
      return Optional.empty();
    }
    var ports = new HashMap<UUID, Integer>();
    for (var member : network.ask(new Members(logicalSwitch))) {
      network
          .counts(BoundPorts.CHASSIS_OF, member)
          .forEach((chassis, count) -> ports.merge(chassis, count, Integer::sum));
    }
    int all = ports.values().stream().mapToInt(n -> n).sum();
    return ports.entrySet().stream()
        .filter(e -> 2 * e.getValue() > all)
        .map(Map.Entry::getKey)
        .findFirst()
        .or(
            () ->
                ports.keySet().stream()
                    .min(Comparator.comparingInt(c -> network.ask(new Topology.ChassisKey(c)))));
  }

  /**
   * Whether a chassis is the designated chassis of a switch. When that changes, this answer changes
   * for only two chassis.
   */
  public record AtHome(BoundPorts.Site site) implements Query<Boolean> {
    @Override
    public Boolean answer(Reads network) {
      return network.ask(new Home(site.logicalSwitch())).equals(Optional.of(site.chassis()));
    }
  }

  /**
   * Layer of the flows that lead to a port's addresses: that of the switch, or, for packets from
   * one router to another, that of its domain.
   */
  public static Layer layer(Reads network, Port owner) {
    return owner.router() && network.ask(new Transit(owner.logicalSwitch()))
        ? network.ask(new DomainOf(owner.logicalSwitch()))
        : new Layer.Datapath(owner.logicalSwitch());
  }

  /**
   * The layer of flows that all frames of a switch pass. Frames between routers pass on any chassis
   * of the routers' domain.
   */
  public static Layer ofFrames(UUID logicalSwitch, Reads network) {
    return network.ask(new Transit(logicalSwitch))
        ? network.ask(new DomainOf(logicalSwitch))
        : new Layer.Datapath(logicalSwitch);
  }
}
