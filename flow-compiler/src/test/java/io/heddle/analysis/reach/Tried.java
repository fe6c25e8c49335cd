package io.heddle.analysis.reach;

import io.heddle.analysis.reach.AccessPlan.Vm;
import io.heddle.analysis.reach.network.Packets;
import io.heddle.analysis.reach.sets.Header;
import io.heddle.framework.packet.Packet;
import io.heddle.model.net.Prefix;
import io.heddle.packets.TestScene;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * A packet and its fate.
 *
 * @param anyWay the ports that it reaches with some MAC address
 * @param usual those that it reaches as VMs send it
 * @param answered those of them whose replies return
 */
record Tried(
    String sender,
    String source,
    String destination,
    String service,
    boolean honest,
    Set<String> anyWay,
    Set<String> usual,
    Set<String> answered) {
  private static final List<String> SERVICES =
      List.of("tcp 4000 > 80", "udp 4000 > 53", "icmp echo id 1");

  Header header() {
    var from = Packets.subnet(Prefix.of(source)).address();
    var to = Packets.subnet(Prefix.of(destination)).address();
    boolean four = from.isIpv4();
    return switch (SERVICES.indexOf(service)) {
      case 0 -> new Header(from, to, Packets.TCP, 4000, 80);
      case 1 -> new Header(from, to, Packets.UDP, 4000, 53);
      default ->
          new Header(
              from,
              to,
              four ? Packets.ICMP : Packets.ICMPV6,
              0,
              four ? Packets.ECHO : Packets.ECHO_IPV6);
    };
  }

  static String address(AccessPlan plan, String port) {
    return TracedAccess.vm(port).map(plan::address).orElse(plan.remote());
  }

  static List<Tried> all(AccessPlan plan, TestScene scene, boolean forged) {
    var traced = new TracedAccess(scene);
    var all = new ArrayList<Tried>();
    for (var sender : TracedAccess.PORTS) {
      for (var source : forged ? plan.sources() : List.of(address(plan, sender))) {
        for (var destination : plan.destinations()) {
          if (!source.equals(destination)) {
            SERVICES.forEach(
                service -> all.add(attempt(plan, traced, sender, source, destination, service)));
          }
        }
      }
    }
    return all;
  }

  private static Tried attempt(
      AccessPlan plan,
      TracedAccess traced,
      String sender,
      String source,
      String destination,
      String service) {
    var tried =
        new Tried(
            sender,
            source,
            destination,
            service,
            source.equals(address(plan, sender)),
            new TreeSet<>(),
            new TreeSet<>(),
            new TreeSet<>());
    var macs = new ArrayList<>(traced.routerMacs(sender));
    int routers = macs.size();
    var neighbours =
        AccessPlan.VMS.stream()
            .filter(vm -> vm.network() == TracedAccess.network(sender) && !vm.name().equals(sender))
            .toList();
    neighbours.forEach(vm -> macs.add(vm.mac()));
    if (sender.equals("v92")) {
      macs.add(AccessPlan.OUTSIDE_MAC);
    }
    for (int i = 0; i < macs.size(); i++) {
      var from = TracedAccess.vm(sender).map(Vm::mac).orElse(AccessPlan.OUTSIDE_MAC);
      var packet =
          Packet.parse(
              "eth %s > %s %s %s > %s %s"
                  .formatted(
                      from, macs.get(i), plan.six ? "ip6" : "ip", source, destination, service));
      for (var at : traced.send(sender, packet)) {
        boolean near =
            TracedAccess.network(at.port()) == TracedAccess.network(sender)
                && !at.port().equals(TracedAccess.OUTSIDE)
                && destination.equals(address(plan, at.port()));
        boolean translated = !at.packet().toString().contains(" > " + destination + " ");
        // The router's answers may take a default route, and its address is not one outside.
        var router = " " + plan.address(9, 10) + " ";
        boolean ofRouter =
            destination.equals(router.strip())
                && at.port().equals(TracedAccess.OUTSIDE)
                && at.packet().toString().contains(router);
        // Its reply to a ping goes to the source, even a forged one. That is not the sent packet.
        boolean pong = at.packet().toString().contains(" icmp reply ");
        if (at.port().equals(sender)
            || ofRouter
            || pong
            || (i >= routers
                && at.port().equals(TracedAccess.OUTSIDE)
                && at.packet().toString().contains(" > " + address(plan, "v92") + " "))) {
          continue;
        }
        tried.anyWay().add(at.port());
        // A VM sends a packet for its neighbour to that neighbour, not to a router.
        boolean direct = neighbours.stream().anyMatch(vm -> plan.address(vm).equals(destination));
        if (tried.honest()
            && at.addressed()
            && traced.resolves(sender, packet)
            && (i < routers
                ? !near && (!direct || sender.equals(TracedAccess.OUTSIDE))
                : !translated)) {
          tried.usual().add(at.port());
          // A router that serves the provider network is the gateway of its VMs (guards.md).
          boolean bypasses =
              macs.get(i).equals(AccessPlan.OUTSIDE_MAC)
                  && destination.equals(plan.remote())
                  && traced.servesProviderVms();
          if (!bypasses && traced.answers(at, sender, packet)) {
            tried.answered().add(at.port());
          }
        }
      }
    }
    return tried;
  }
}
