package io.heddle.analysis.reach.network;

import com.google.common.base.Splitter;
import io.heddle.analysis.reach.sets.Estimate;
import io.heddle.analysis.reach.sets.HeaderField;
import io.heddle.analysis.reach.sets.PacketSet;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.feature.balancer.ServiceOptions;
import io.heddle.framework.topology.Routing;
import io.heddle.model.net.Address;
import io.heddle.model.net.Prefix;
import io.heddle.v1.LoadBalancer;
import io.heddle.v1.LogicalRouter;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The addresses of a router.
 *
 * @param own those of its ports
 * @param held those of its NAT rules and services
 */
public record RouterAddresses(List<Address> own, List<Held> held) {
  /**
   * @param at the gateway port that is certain to get the packets of its neighbours for the address
   * @param droppedAt the gateway port that is certain to drop packets that it does not translate
   * @param routed whether neighbouring routers get a route to it
   * @param detour whether packets from inside may take a special way to the gateway port
   */
  record Held(
      Address ip,
      boolean ofService,
      Optional<UUID> at,
      Optional<UUID> droppedAt,
      boolean routed,
      boolean detour) {}

  List<Address> held(Predicate<Held> which) {
    return held.stream().filter(which).map(Held::ip).toList();
  }

  /**
   * Whether packets from inside reach a service by the route into the network of a gateway port.
   */
  boolean isNearService(Held one) {
    return one.ofService() && one.at().isPresent();
  }

  /**
   * Whether this is an address of a gateway port that connections share with the router. Packets
   * from inside take the route to that port, and enter there again. Only pings end at the router.
   */
  boolean isShared(Held one) {
    return own.contains(one.ip())
        && one.at().isPresent()
        && one.at().equals(one.droppedAt())
        && (one.ofService() || !one.detour());
  }

  /** The addresses that a router's options name as sources of translated connections. */
  static List<Address> forced(Map<String, String> options) {
    return Stream.of("dnat_force_snat_ip", "lb_force_snat_ip")
        .flatMap(
            option -> Splitter.onPattern("[\\s,]+").splitToStream(options.getOrDefault(option, "")))
        .flatMap(word -> Prefix.parse(word).stream())
        .map(prefix -> Packets.subnet(prefix).address())
        .distinct()
        .toList();
  }

  record Of(UUID router) implements Query<RouterAddresses> {
    @Override
    public RouterAddresses answer(Reads network) {
      var model = network.ask(new RouterModel.Of(router));
      var own =
          network.ask(new RouterModel.PortsOf(router)).stream()
              .flatMap(port -> port.networks().stream())
              .map(prefix -> Packets.subnet(prefix).address())
              .toList();
      var held = new LinkedHashSet<Held>();
      var rules = network.ask(new NatRewrites.RulesOf(router));
      var split = NatRewrites.splitAddresses(rules);
      for (var nat : rules) {
        var rule = nat.rule();
        var gate =
            Optional.of(nat.port())
                .filter(
                    port -> model.zoned() && model.gates().contains(port) && !rule.keepsAddress());
        var near =
            gate.filter(port -> towards(rule.external(), network).equals(gate))
                .filter(any -> !split.contains(rule.external()));
        boolean routed = nat.row().getOptionsOrDefault("add_route", "").equalsIgnoreCase("true");
        boolean plain = !model.central() && !nat.distributed() && !rule.stateless();
        boolean special =
            !rule.keepsAddress() && (near.isEmpty() || (own.contains(rule.external()) && !plain));
        held.add(
            new Held(
                rule.external(),
                false,
                near,
                gate.filter(any -> !nat.distributed()),
                routed && rule.ofDestinations(),
                special && rule.ofDestinations()));
      }
      for (var uuid : model.services().loadBalancers(network)) {
        var row = network.get(LoadBalancer.class, uuid).orElseThrow();
        for (var service : network.ask(new ServiceRewrites.ServicesOf(uuid))) {
          var ip = service.frontend().endpoint().ip();
          boolean replies =
              model.zoned()
                  && service.everywhere()
                  && !ServiceOptions.responder(row).equals("none");
          var gate = towards(ip, network).filter(port -> replies && model.gates().contains(port));
          held.add(new Held(ip, true, gate, gate, ServiceRewrites.isTrue(row, "add_route"), true));
        }
      }
      for (var ip :
          forced(network.get(LogicalRouter.class, router).orElseThrow().getOptionsMap())) {
        held.add(new Held(ip, false, Optional.empty(), Optional.empty(), false, false));
      }
      return new RouterAddresses(own, List.copyOf(held));
    }

    private Optional<UUID> towards(Address ip, Reads network) {
      return network.ask(new Routing.PortTowards(router, ip));
    }
  }

  /** The packets for the external addresses of a router's NAT rules at a gateway port. */
  record Externals(UUID router, UUID gate) implements Query<PacketSet> {
    @Override
    public PacketSet answer(Reads network) {
      var ips =
          network.ask(new NatRewrites.RulesOf(router)).stream()
              .filter(nat -> nat.port().equals(gate) && !nat.rule().keepsAddress())
              .map(nat -> nat.rule().external())
              .toList();
      return Packets.space(network).addresses(HeaderField.DESTINATION, ips);
    }
  }

  /**
   * The packets that a router passes on to its routes, because they are not for itself.
   *
   * @param gate the gateway port by which they have entered
   */
  public record Forwarded(UUID router, Optional<UUID> gate, Direction direction)
      implements Query<Estimate> {
    @Override
    public Estimate answer(Reads network) {
      var packets = Packets.of(network);
      var addresses = network.ask(new Of(router));
      boolean central = network.ask(new RouterModel.Of(router)).central();
      boolean inside = gate.isEmpty() && !central && direction == Direction.REQUEST;
      var shared = addresses.held(one -> inside && addresses.isShared(one));
      var dropped = new ArrayList<>(addresses.own());
      dropped.removeAll(shared);
      dropped.addAll(
          addresses.held(
              one ->
                  one.droppedAt().isPresent()
                      && (one.droppedAt().equals(gate) || (central && !one.ofService()))));
      var field = direction.destination();
      // Packets from inside leave for the external address of a NAT rule, and return by its port.
      var doubtful =
          addresses.held(
              one ->
                  direction == Direction.REPLY
                      || (one.detour() && !addresses.isNearService(one))
                      || one.at().isEmpty()
                      || gate.isPresent()
                      || central);
      var pings = packets.space.addresses(field, shared).and(packets.pings);
      var ended = packets.space.addresses(field, dropped).or(pings).or(packets.martian);
      return Estimate.exactly(ended.not()).doubting(packets.space.addresses(field, doubtful));
    }
  }

  /**
   * The packets from addresses that a gateway port gives to clients inside. Replies from inside are
   * routed to that port.
   */
  record Masqueraded(UUID router, UUID gate) implements Query<PacketSet> {
    @Override
    public PacketSet answer(Reads network) {
      var addresses = network.ask(new Of(router));
      var at = Optional.of(gate);
      var sources =
          new ArrayList<>(addresses.held(one -> one.at().equals(at) && one.droppedAt().equals(at)));
      if (!addresses.held(one -> one.ofService() && one.at().equals(at)).isEmpty()) {
        network
            .ask(new Routing.RouterPortOf(gate))
            .orElseThrow()
            .networks()
            .forEach(prefix -> sources.add(Packets.subnet(prefix).address()));
      }
      sources.removeAll(addresses.held(one -> one.detour() && !addresses.isShared(one)));
      return Packets.space(network).addresses(HeaderField.SOURCE, sources);
    }
  }

  /** All addresses of a router, or only those with a detour. */
  public record AsSet(UUID router, HeaderField field, boolean detours) implements Query<PacketSet> {
    @Override
    public PacketSet answer(Reads network) {
      var addresses = network.ask(new Of(router));
      var all = new ArrayList<>(addresses.held(one -> !detours || one.detour()));
      all.addAll(detours ? List.of() : addresses.own());
      return Packets.space(network).addresses(field, all);
    }
  }
}
