package io.heddle.analysis.reach.network;

import com.google.common.collect.Sets;
import io.heddle.analysis.reach.network.Walk.Mode;
import io.heddle.analysis.reach.sets.Estimate;
import io.heddle.analysis.reach.sets.HeaderField;
import io.heddle.analysis.reach.sets.PacketSet;
import io.heddle.analysis.reach.sets.PacketSpace;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.framework.topology.Addressing;
import io.heddle.framework.topology.Routing;
import io.heddle.model.analysis.KubernetesMarks;
import io.heddle.model.net.Address;
import io.heddle.model.net.Prefix;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.PortGroup;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;

/**
 * The packets that some ports send or receive, by their address at this end.
 *
 * @param own those with an address that belongs to the ports
 * @param passing those that the ports let pass
 */
public record PartAddresses(PacketSet own, Estimate passing) {
  /**
   * @param forges whether the ports send from all addresses that port security permits
   */
  public record Sent(Part part, Mode mode, boolean forges) implements Query<PartAddresses> {
    @Override
    public PartAddresses answer(Reads network) {
      var packets = Packets.of(network);
      var field = HeaderField.SOURCE;
      var all = new Collected(part, field, mode, network);
      for (var port : part.ports(network)) {
        all.addListed(port);
        if (forges) {
          all.add(port, port.permitted());
        } else if (part.of().type().isOutside()) {
          var linkLocal =
              packets.space.subnets(field, mode == Mode.ANY_WAY ? Packets.LINK_LOCALS : List.of());
          all.addOthers(port, Estimate.exactly(network.ask(new Outside(field)).or(linkLocal)));
        } else if (port.ips().isEmpty()) {
          all.addOthers(port, Estimate.exactly(all.unowned()));
        } else if (mode == Mode.ANY_WAY) {
          all.addRandom(port);
        }
      }
      return all.addresses();
    }
  }

  /**
   * @param routed whether a router has to find the MAC address of the packets' destination
   */
  public record Received(Part part, Mode mode, boolean routed) implements Query<PartAddresses> {
    @Override
    public PartAddresses answer(Reads network) {
      var all = new Collected(part, HeaderField.DESTINATION, mode, network);
      boolean outside = part.of().type().isOutside();
      for (var port : part.ports(network)) {
        all.addListed(port);
        if (mode == Mode.ANY_WAY && !outside) {
          if (!routed && (port.open() || !port.held().isEmpty())) {
            // The sender chooses the MAC address, whatever the destination is.
            all.add(port, port.permitted());
            all.possible.addAll(port.broadcasts());
          } else if (routed) {
            all.addClaimable(port);
          }
        } else if (port.open() && (outside || port.ips().isEmpty())) {
          all.addOthers(port, others(all.unowned(), network));
        }
      }
      if (mode == Mode.CONVERSATION && !routed) {
        all.others.add(Estimate.exactly(relayed(part.of(), network)));
      }
      return all.addresses();
    }

    /** The packets that a port gets because no other port has their address. */
    private Estimate others(PacketSet unowned, Reads network) {
      var field = HeaderField.DESTINATION;
      var others = Estimate.exactly(unowned);
      if (!routed && mode == Mode.ANY_WAY) {
        return others;
      }
      var neighbours = network.ask(new Neighbours.Of(part.of().logicalSwitch(), field));
      others = others.minus(neighbours.routers()).doubting(neighbours.unclear());
      if (part.of().type().isOutside()) {
        return others.minus(PhysicalSegment.taken(part.of(), field, network).addresses());
      }
      // A sender may give such packets to its router instead.
      return routed
              || (mode == Mode.CONVERSATION
                  && !SwitchModel.of(part.of(), network).links().isEmpty())
          ? others.doubted()
          : others;
    }
  }

  /** The packets that the nodes of Kubernetes pass on to the outside; none for other ports. */
  static PacketSet relayed(PortClass ports, Reads network) {
    return Collections.disjoint(
            network.index(PortGroup.class, "name", KubernetesMarks.NODES),
            ports.identity().groups())
        ? Packets.space(network).none()
        : network.ask(new Outside(HeaderField.DESTINATION));
  }

  /** Collects addresses, because one set of many is far cheaper than a union of many sets. */
  private static final class Collected {
    private final UUID logicalSwitch;
    private final HeaderField field;
    private final Mode mode;
    private final Reads network;
    private final PacketSpace space;
    private final List<Prefix> further = new ArrayList<>();
    private final List<Prefix> sureFurther = new ArrayList<>();
    private final Set<Prefix> possibleFurther = new LinkedHashSet<>();
    private final Set<Prefix> claimable = new LinkedHashSet<>();
    private final List<Prefix> own = new ArrayList<>();
    private final List<Prefix> sure = new ArrayList<>();
    private final List<Prefix> possible = new ArrayList<>();
    private final List<PacketSet> otherOwn = new ArrayList<>();
    private final List<Estimate> others = new ArrayList<>();

    Collected(Part part, HeaderField field, Mode mode, Reads network) {
      this.logicalSwitch = part.of().logicalSwitch();
      this.field = field;
      this.mode = mode;
      this.network = network;
      this.space = Packets.space(network);
    }

    PacketSet unowned() {
      return network.ask(new Unowned(logicalSwitch, field));
    }

    void addListed(PortEnd port) {
      var ips = new ArrayList<>(port.ips());
      if (mode == Mode.ANY_WAY) {
        ips.addAll(port.linkLocals());
      }
      ips.forEach(ip -> own.add(Prefix.host(ip)));
      add(port, ips.stream().filter(port::permits).map(Prefix::host).toList());
      port.shared().stream().filter(port::permits).map(Prefix::host).forEach(possible::add);
      if (!port.permitted().isEmpty()) {
        possibleFurther.addAll(port.further());
      }
      // A port is not certain to use these addresses, so no conversation relies on them.
      if (mode != Mode.CONVERSATION) {
        further.addAll(port.further());
        if (port.doubt().isEmpty() && !port.permitted().isEmpty()) {
          sureFurther.addAll(port.further());
        }
      }
    }

    /** Adds the addresses that a VM may choose at random in advertised prefixes (RFC 8981). */
    void addRandom(PortEnd port) {
      for (var prefix : network.ask(new SwitchModel.Autonomous(logicalSwitch))) {
        if (port.permitted().stream()
            .anyMatch(
                some -> some.length() <= prefix.length() && some.contains(prefix.address()))) {
          possibleFurther.add(prefix);
        }
      }
    }

    /** Adds the addresses for which a VM may answer when a router asks. */
    void addClaimable(PortEnd port) {
      if (port.contested()) {
        possible.addAll(port.permitted());
      } else {
        port.permitted().stream()
            .filter(
                some ->
                    !some.equals(Prefix.host(some.address()))
                        || !port.has(some.address())
                        || !port.further().isEmpty())
            .forEach(claimable::add);
      }
    }

    void add(PortEnd port, List<Prefix> subnets) {
      possible.addAll(subnets);
      if (port.doubt().isEmpty()) {
        sure.addAll(subnets);
      }
    }

    /** Adds addresses that are not in the port's row. */
    void addOthers(PortEnd port, Estimate packets) {
      otherOwn.add(packets.possible());
      var permitted = packets.and(space.subnets(field, port.permitted()));
      others.add(port.doubt().isEmpty() ? permitted : permitted.doubted());
    }

    PartAddresses addresses() {
      if (!further.isEmpty() || !possibleFurther.isEmpty()) {
        otherOwn.add(space.subnets(field, further).and(unowned()));
        others.add(
            new Estimate(space.subnets(field, sureFurther), space.subnets(field, possibleFurther))
                .and(unowned()));
      }
      if (!claimable.isEmpty()) {
        var neighbours = network.ask(new Neighbours.Of(logicalSwitch, field));
        var free = unowned().minus(neighbours.routers().sure()).or(neighbours.unclear());
        others.add(Estimate.atMost(space.subnets(field, claimable).and(free)));
      }
      var certain = space.subnets(field, sure);
      others.add(
          new Estimate(
              certain, possible.size() == sure.size() ? certain : space.subnets(field, possible)));
      otherOwn.add(own.equals(sure) ? certain : space.subnets(field, own));
      return new PartAddresses(space.union(otherOwn), Estimate.union(others, space));
    }
  }

  /** Whether one of some ports accepts frames, but has no IP address in its row. */
  record Unlisted(Part part) implements Query<Boolean> {
    @Override
    public Boolean answer(Reads network) {
      return part.ports(network).stream().anyMatch(port -> port.open() && port.ips().isEmpty());
    }
  }

  /** The packets with a valid address that no port of a switch has. */
  record Unowned(UUID logicalSwitch, HeaderField field) implements Query<PacketSet> {
    @Override
    public PacketSet answer(Reads network) {
      var packets = Packets.of(network);
      var ips = new ArrayList<Address>();
      for (var ports :
          Sets.union(
              network.related(PortClass.ENDS, logicalSwitch),
              network.related(PortClass.SPECIAL, logicalSwitch))) {
        for (var port : network.related(PortClass.PORTS, ports)) {
          network
              .ask(new Addressing.AddressesOf(port))
              .held()
              .forEach(held -> ips.addAll(held.ips()));
        }
      }
      return packets
          .space
          .ip()
          .minus(packets.space.addresses(field, ips))
          .minus(packets.martians(field));
    }
  }

  /**
   * The packets with an address that can be outside: one that is neither in a router's network
   * without a physical network, nor that of a port or router in a switch with one.
   */
  public record Outside(HeaderField field) implements Query<PacketSet> {
    @Override
    public PacketSet answer(Reads network) {
      var packets = Packets.of(network);
      var switches = new Party.Outside().switches(network);
      var inside = new ArrayList<>(Packets.LINK_LOCALS);
      for (var router : network.all(LogicalRouter.class)) {
        network
            .ask(new RouterAddresses.Of(router))
            .held(any -> true)
            .forEach(ip -> inside.add(Prefix.host(ip)));
        for (var port : network.ask(new RouterModel.PortsOf(router))) {
          if (Routing.switchBehind(port.uuid(), network).filter(switches::contains).isEmpty()) {
            port.networks().forEach(prefix -> inside.add(Packets.subnet(prefix)));
            Routing.switchBehind(port.uuid(), network)
                .ifPresent(
                    in ->
                        network
                            .ask(new HostRoutes.Leases(in))
                            .forEach(lease -> inside.add(lease.subnet())));
          }
        }
      }
      for (var in : switches) {
        network
            .ask(new SwitchModel.Of(in))
            .links()
            .forEach(link -> inside.addAll(link.proxied(network)));
      }
      var outside =
          packets
              .space
              .ip()
              .minus(packets.space.subnets(field, inside))
              .minus(packets.martians(field));
      for (var in : switches) {
        outside = outside.and(network.ask(new Unowned(in, field)));
      }
      return outside;
    }
  }

  /** Explains why a port does not let a packet pass. */
  Condition condition(Part part, HeaderField field, Reads network) {
    return new Condition(
        passing,
        packet -> {
          var role =
              Cause.role(
                  passing,
                  packet,
                  field == HeaderField.SOURCE ? Cause.Role.CARRIES : Cause.Role.RECEIVES);
          var header = packet.first();
          var ip = field == HeaderField.SOURCE ? header.source() : header.destination();
          var port =
              part.ports(network).stream()
                  .max(
                      Comparator.<PortEnd, Boolean>comparing(one -> one.has(ip))
                          .thenComparing(one -> one.permits(ip))
                          .thenComparing(PortEnd::open)
                          .thenComparing(one -> one.doubt().isEmpty()))
                  .orElseThrow();
          var verb =
              switch (role) {
                case DROPS ->
                    port.permitted().isEmpty()
                        ? "is disabled or permits no address"
                        : "does not permit the address " + ip.toString();
                case DOUBTS ->
                    port.doubt().orElse("may or may not have the address " + ip.toString());
                default -> "passes it";
              };
          return Cause.of(role, Cause.row(LogicalSwitchPort.class, port.uuid()), verb, network);
        });
  }
}
