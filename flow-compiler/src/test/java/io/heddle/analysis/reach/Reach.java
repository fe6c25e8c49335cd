package io.heddle.analysis.reach;

import io.heddle.analysis.reach.ModelFrame.Protocol;
import io.heddle.analysis.reach.NetworkPlan.Link;
import io.heddle.analysis.reach.NetworkPlan.Patch;
import io.heddle.analysis.reach.NetworkPlan.Port;
import io.heddle.analysis.reach.NetworkPlan.Route;
import io.heddle.analysis.reach.NetworkPlan.Vm;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;

/**
 * A simple model of which ports can reach each other, without flows, tables or stored state. It
 * follows a packet through the plan as through real switches and routers.
 */
final class Reach {
  /** The number of routers that a packet may enter on one host, from MAX_DEPTH in Open vSwitch. */
  private static final int ROUTERS = 63;

  private static final int OWN_TTL = 255;

  private final NetworkPlan plan;
  private final Tree tree;
  private final List<String> outcomes = new ArrayList<>();
  private int entered;

  private Reach(NetworkPlan plan) {
    this.plan = plan;
    this.tree = Tree.of(plan);
  }

  /**
   * The sorted results for a packet from a VM's port. A delivery is "HOST PORT: PACKET", and a
   * packet-in is "HOST to controller REASON ADDRESS".
   */
  static List<String> of(NetworkPlan plan, Vm from, ModelFrame frame) {
    var reach = new Reach(plan);
    reach.send(from, frame);
    Collections.sort(reach.outcomes);
    return reach.outcomes;
  }

  private void send(Vm from, ModelFrame frame) {
    var host = from.host().orElseThrow();
    var network = from.network();
    if (!isGroup(frame.fromMac())) {
      cross(network, Optional.empty(), Optional.of(from), frame, host);
    }
  }

  /**
   * Forwards a frame in a network.
   *
   * @param by the link by which the frame came from another switch, if any
   * @param from the sender, which gets no copy
   */
  private void cross(
      String network, Optional<Patch> by, Optional<Vm> from, ModelFrame frame, String host) {
    var to = frame.toMac();
    var vm = vms(network).stream().filter(v -> v.known() && v.mac().equals(to)).findFirst();
    var port = portsIn(network).stream().filter(p -> p.mac().equals(to)).findFirst();
    var afar = beyond(network, Optional.empty()).stream().flatMap(n -> portsIn(n).stream());
    if (isGroup(to)) {
      all(network, by, from, frame, host, false);
    } else if (vm.isPresent()) {
      if (!vm.equals(from)) {
        deliver(host, vm.get(), frame);
      }
    } else if (port.isPresent()) {
      enter(port.get(), frame, host);
    } else if (afar.anyMatch(p -> p.mac().equals(to))) {
      tree.of(network).stream()
          .filter(patch -> by.filter(patch::equals).isEmpty())
          .filter(
              patch ->
                  beyond(tree.across(patch, network), Optional.of(patch)).stream()
                      .flatMap(n -> portsIn(n).stream())
                      .anyMatch(p -> p.mac().equals(to)))
          .forEach(
              patch -> cross(tree.across(patch, network), Optional.of(patch), from, frame, host));
    } else {
      all(network, by, from, frame, host, true);
    }
  }

  private void all(
      String network,
      Optional<Patch> by,
      Optional<Vm> from,
      ModelFrame frame,
      String host,
      boolean unknown) {
    vms(network).stream()
        .filter(vm -> from.filter(vm::equals).isEmpty() && (vm.unknown() || !unknown))
        .forEach(vm -> deliver(host, vm, frame));
    tree.of(network).stream()
        .filter(patch -> by.filter(patch::equals).isEmpty())
        .forEach(
            patch -> cross(tree.across(patch, network), Optional.of(patch), from, frame, host));
  }

  /** A network and all networks that are linked with it, except for those behind one link. */
  private List<String> beyond(String network, Optional<Patch> by) {
    var found = new ArrayList<>(List.of(network));
    tree.of(network).stream()
        .filter(patch -> by.filter(patch::equals).isEmpty())
        .forEach(patch -> found.addAll(beyond(tree.across(patch, network), Optional.of(patch))));
    return found;
  }

  private static boolean isGroup(String mac) {
    return (Integer.parseInt(mac.substring(0, 2), 16) & 1) == 1;
  }

  private void deliver(String at, Vm vm, ModelFrame frame) {
    if (vm.placed() && connected(at, vm.host().orElseThrow())) {
      outcomes.add(vm.host().get() + " " + vm.name() + ": " + frame.packet());
    }
  }

  private boolean connected(String one, String other) {
    return one.equals(other)
        || !Collections.disjoint(plan.hosts().get(one), plan.hosts().get(other));
  }

  private List<Vm> vms(String network) {
    return plan.vms().stream().filter(vm -> vm.network().equals(network)).toList();
  }

  /** The router ports that are linked with a network. */
  private List<Port> portsIn(String network) {
    return plan.ports().stream()
        .filter(port -> works(port) && port.peer().isEmpty())
        .filter(port -> link(port).filter(l -> l.network().equals(network)).isPresent())
        .toList();
  }

  private Optional<Link> link(Port port) {
    return plan.links().stream()
        .filter(link -> link.enabled() && link.port().equals(port.name()))
        .findFirst();
  }

  private boolean works(Port port) {
    return port.enabled() && plan.routers().get(port.router());
  }

  private List<Port> portsOf(String router) {
    return plan.ports().stream().filter(p -> p.router().equals(router) && works(p)).toList();
  }

  /** Disabled ports keep their routes. */
  private List<Port> workingFirst(String router) {
    return plan.ports().stream()
        .filter(p -> p.router().equals(router))
        .sorted(Comparator.comparing(p -> !p.enabled()))
        .toList();
  }

  private void enter(Port by, ModelFrame frame, String host) {
    if (++entered > ROUTERS) {
      outcomes.clear();
      return;
    }
    if (frame.protocol() == Protocol.NONE) {
      return;
    }
    if (frame.to().equals(by.linkLocal())
        || portsOf(by.router()).stream()
            .flatMap(port -> port.networks().stream())
            .anyMatch(network -> network.startsWith(frame.to() + "/"))) {
      own(by, frame, host);
    } else if (frame.ttl() <= 1) {
      error(by, frame, host, "TIME_EXCEEDED");
    } else {
      route(by, frame, host);
    }
  }

  private void own(Port by, ModelFrame frame, String host) {
    switch (frame.payload().split(" ", -1)[0]) {
      case "icmp" -> {
        if (frame.payload().equals(ModelFrame.ECHO)) {
          route(by, frame.replied(OWN_TTL), host);
        }
      }
      case "udp" -> outcomes.add(handed(host, icmp(frame) + "UNREACHABLE_PORT", frame.to()));
      case "tcp" -> outcomes.add(host + " to controller TCP_RESET");
      default -> outcomes.add(handed(host, icmp(frame) + "UNREACHABLE_PROTOCOL", frame.to()));
    }
  }

  /**
   * The source of an error about a packet in transit is the first address of the port by which the
   * packet arrived.
   */
  private void error(Port by, ModelFrame frame, String host, String reason) {
    by.ips().stream()
        .filter(ip -> ModelFrame.protocol(ip) == frame.protocol())
        .findFirst()
        .ifPresent(ip -> outcomes.add(handed(host, icmp(frame) + reason, ip)));
  }

  private static String icmp(ModelFrame frame) {
    return frame.protocol() == Protocol.IPV4 ? "ICMPV4_" : "ICMPV6_";
  }

  static String handed(String host, String reason, String ip) {
    return host + " to controller " + reason + " " + ip;
  }

  /** The way to the next hop, by a port. Without a port, the packet is dropped. */
  private record Hop(Optional<Port> port, String nexthop) {}

  private void route(Port by, ModelFrame frame, String host) {
    var best = -1;
    var hop = Optional.<Hop>empty();
    for (var port : workingFirst(by.router())) {
      for (var network : port.networks()) {
        int rank = rank(network, 2);
        if (NetworkPlan.contains(network, frame.to()) && rank > best) {
          best = rank;
          hop = Optional.of(new Hop(Optional.of(port), frame.to()));
        }
      }
    }
    int linkLocal = rank("fe80::/64", 2);
    if (NetworkPlan.contains("fe80::/64", frame.to()) && linkLocal > best) {
      best = linkLocal;
      hop = Optional.of(new Hop(Optional.of(by), frame.to()));
    }
    for (var shared : shared(by).values()) {
      var route = shared.get(0);
      var matched = route.bySource() ? frame.from() : frame.to();
      int rank = rank(route.prefix(), route.bySource() ? 0 : 1);
      if (NetworkPlan.contains(route.prefix(), matched) && rank > best) {
        var hops = shared.stream().flatMap(r -> hop(r, frame.to()).stream()).toList();
        if (!hops.isEmpty()) {
          best = rank;
          // One route that discards packets does so for all.
          hop = hops.stream().min(Comparator.comparing(h -> h.port().isPresent()));
        }
      }
    }
    if (hop.isEmpty()) {
      error(by, frame, host, "UNREACHABLE_NET");
    } else if (hop.get().port().isPresent()) {
      leave(hop.get().port().get(), hop.get().nexthop(), frame.withTtl(frame.ttl() - 1), host);
    }
  }

  /**
   * Longer prefixes win. For equal lengths, connected networks come first, then routes by
   * destination, then routes by source.
   */
  private static int rank(String prefix, int kind) {
    return 3 * Integer.parseInt(prefix.substring(prefix.indexOf('/') + 1)) + kind;
  }

  /** The routes for packets from a port, grouped by the packets that they match. */
  private Map<List<Object>, List<Route>> shared(Port by) {
    var shared = new LinkedHashMap<List<Object>, List<Route>>();
    for (var route : plan.routes()) {
      if (route.router().equals(by.router()) && route.table().equals(by.table())) {
        var key = List.<Object>of(route.bySource(), NetworkPlan.network(route.prefix()));
        shared.computeIfAbsent(key, k -> new ArrayList<>()).add(route);
      }
    }
    return shared;
  }

  private Optional<Hop> hop(Route route, String to) {
    if (route.nexthop().equals("discard")) {
      return Optional.of(new Hop(Optional.empty(), ""));
    }
    var port =
        route.port().isEmpty()
            ? towards(route)
            : workingFirst(route.router()).stream()
                .filter(p -> p.name().equals(route.port()))
                .findFirst();
    return port.map(p -> new Hop(port, route.nexthop().isEmpty() ? to : route.nexthop()));
  }

  /** Whether the port's peer, or another port in its switch, has the address. */
  private boolean hasNeighbour(Port port, String ip) {
    var neighbours =
        port.peer().isEmpty()
            ? link(port).stream().flatMap(link -> portsIn(link.network()).stream())
            : peer(port).stream();
    return neighbours.anyMatch(other -> !other.equals(port) && other.ips().contains(ip));
  }

  private Optional<Port> peer(Port port) {
    return plan.ports().stream()
        .filter(p -> p.name().equals(port.peer()) && p.peer().equals(port.name()))
        .filter(p -> works(p) && !p.equals(port))
        .findFirst();
  }

  private Optional<Port> towards(Route route) {
    if (route.nexthop().startsWith("fe80:")) {
      var ports =
          portsOf(route.router()).stream().filter(p -> hasNeighbour(p, route.nexthop())).toList();
      return ports.size() == 1 ? Optional.of(ports.get(0)) : Optional.empty();
    }
    var best = -1;
    var found = Optional.<Port>empty();
    for (var port : workingFirst(route.router())) {
      for (var network : port.networks()) {
        if ((works(port) || found.isEmpty())
            && !route.nexthop().isEmpty()
            && rank(network, 0) > best
            && NetworkPlan.contains(network, route.nexthop())) {
          best = rank(network, 0);
          found = Optional.of(port);
        }
      }
    }
    return found;
  }

  private void leave(Port port, String nexthop, ModelFrame frame, String host) {
    if (!works(port) || port.ips().contains(nexthop)) {
      return;
    }
    if (!port.peer().isEmpty()) {
      peer(port).ifPresent(peer -> enter(peer, frame, host));
      return;
    }
    var network = link(port).map(Link::network);
    network.ifPresent(n -> find(n, nexthop, frame.between(port.mac(), ""), host));
  }

  private void find(String network, String nexthop, ModelFrame frame, String host) {
    var port = portsIn(network).stream().filter(p -> p.ips().contains(nexthop)).findFirst();
    var vm = vms(network).stream().filter(v -> v.known() && v.ips().contains(nexthop)).findFirst();
    var afar =
        beyond(network, Optional.empty()).stream()
            .flatMap(n -> portsIn(n).stream())
            .filter(p -> p.ips().contains(nexthop))
            .findFirst();
    if (port.isPresent()) {
      enter(port.get(), frame.between(frame.fromMac(), port.get().mac()), host);
    } else if (vm.isPresent()) {
      deliver(host, vm.get(), frame.between(frame.fromMac(), vm.get().mac()));
    } else if (afar.isPresent()) {
      enter(afar.get(), frame.between(frame.fromMac(), afar.get().mac()), host);
    } else {
      home(network)
          .filter(home -> connected(host, home))
          .ifPresent(home -> outcomes.add(handed(home, resolve(nexthop), nexthop)));
    }
  }

  private static String resolve(String nexthop) {
    return ModelFrame.protocol(nexthop) == Protocol.IPV4 ? "RESOLVE_IPV4" : "RESOLVE_IPV6";
  }

  /**
   * The designated host of a network: the host that has more than half of the ports of the network
   * and of those linked with it, or else the oldest host that has any.
   */
  private Optional<String> home(String network) {
    var hosts =
        beyond(network, Optional.empty()).stream()
            .flatMap(n -> vms(n).stream())
            .filter(Vm::placed)
            .map(vm -> vm.host().orElseThrow())
            .toList();
    return plan.hosts().keySet().stream()
        .filter(host -> 2 * Collections.frequency(hosts, host) > hosts.size())
        .findFirst()
        .or(
            () ->
                plan.hosts().keySet().stream().filter(new TreeSet<>(hosts)::contains).findFirst());
  }
}
