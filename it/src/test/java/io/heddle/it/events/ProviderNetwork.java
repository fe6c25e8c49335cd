package io.heddle.it.events;

import io.heddle.it.lab.Command;
import io.heddle.it.lab.ControllerNamespace;
import io.heddle.it.lab.Host;
import io.heddle.it.lab.Lab;
import io.heddle.it.platform.Cloud;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The physical network of a lab: a Linux bridge with the upstream router and a cable to each host.
 */
final class ProviderNetwork {
  private static final String SEAT = "wires";
  private static final String BRIDGE = "br-ex";
  private static final String ROUTER_MAC = "0a:00:00:00:00:02";

  /** All MAC addresses in the rows of a {@link Cloud} begin like this. */
  private static final String LISTED = "0a:00:00:09:00:00";

  final ControllerNamespace seat;
  private final List<Host> hosts = new ArrayList<>();
  private Equipment equipment = Equipment.PLAIN;

  ProviderNetwork(Lab lab) {
    seat = lab.seat(SEAT);
    run("ip link add phys up type bridge mcast_snooping 0");
    run(
        "sysctl -qw net.ipv4.conf.all.rp_filter=0 net.ipv4.conf.default.rp_filter=0 net.ipv4.conf.phys.rp_filter=0");
  }

  void connect(Host host) {
    hosts.add(host);
    host.wire(new Host(seat.lab(), SEAT));
    host.vsctl(
        "add-br %1$s -- set Bridge %1$s datapath_type=netdev -- add-port %1$s to-%2$s -- set Open_vSwitch . external_ids:ovn-bridge-mappings=%3$s:%1$s"
            .formatted(BRIDGE, SEAT, Cloud.NETWORK)
            .split(" "));
    run("ip link set to-%s address %s".formatted(host.name(), ROUTER_MAC));
  }

  /** Replaces the equipment, which then knows no address. */
  void equip(Equipment wanted) {
    boolean routed = wanted == Equipment.PROXY_ARP;
    boolean rewired = routed != (equipment == Equipment.PROXY_ARP);
    equipment = wanted;
    int on = routed ? 1 : 0;
    var script = new ArrayList<String>();
    script.add("ip link set %s master phys".formatted(Machines.cable(Cloud.OUTSIDE)));
    script.add("nft flush ruleset; ip route flush proto static; ip address flush dev phys");
    script.add(
        "sysctl -qw net.ipv4.ip_forward=%1$d net.ipv4.conf.all.proxy_arp=%1$d net.ipv4.conf.all.send_redirects=0 net.ipv4.neigh.phys.proxy_delay=0"
            .formatted(on));
    for (var host : hosts) {
      var port = "to-" + host.name();
      script.add("sysctl -qw net.ipv4.neigh.%s.proxy_delay=0".formatted(port));
      script.add("ip link set %s %s".formatted(port, routed ? "nomaster" : "master phys"));
      if (!routed) {
        script.add(
            "bridge link set dev %s flood %s isolated %s"
                .formatted(
                    port,
                    wanted == Equipment.NO_UNKNOWN_UNICAST ? "off" : "on",
                    wanted == Equipment.ISOLATED_PORTS ? "on" : "off"));
      }
    }
    if (wanted == Equipment.LISTED_MACS) {
      script.add(
          "nft 'add table bridge macs; add chain bridge macs in { type filter hook prerouting priority 0; };"
              + " add rule bridge macs in iifname \"to-*\" ether saddr & ff:ff:ff:ff:00:00 != %s drop'"
                  .formatted(LISTED));
    }
    if (routed) {
      script.add(
          "ip address add %s dev phys"
              .formatted(Cloud.PROVIDER.withLength(false, Cloud.UPSTREAM - 1)));
      script.add(
          "ip route add %s via %s proto static"
              .formatted(Cloud.FAR.getFirst(), Cloud.PROVIDER.ip(false, Cloud.UPSTREAM)));
    }
    script.add("ip link set phys type bridge fdb_flush; ip neighbour flush dev phys");
    run(String.join("\n", script));
    if (rewired) {
      hosts.forEach(this::configure);
    }
  }

  /** Writes the flows of a host's bridge. An agent gives all IP packets to the router there. */
  void configure(Host host) {
    host.ofctl("del-flows", BRIDGE, "ip");
    if (equipment == Equipment.PROXY_ARP) {
      host.ofctl("add-flow", BRIDGE, "priority=901,ip,in_port=to-" + SEAT + ",actions=NORMAL");
      host.ofctl(
          "add-flow", BRIDGE, "priority=900,ip,actions=mod_dl_dst:" + ROUTER_MAC + ",NORMAL");
    }
  }

  /** Does the work of the agents, if the network is routed. */
  void route(Situation situation) {
    if (equipment == Equipment.PROXY_ARP) {
      var routes =
          situation.externalAddresses().entrySet().stream()
              .map(
                  one ->
                      "route replace %s dev to-%s proto static"
                          .formatted(one.getKey(), one.getValue()))
              .collect(Collectors.joining("\n"));
      run("echo '" + routes + "' | ip -batch -");
    }
  }

  void plug(Host host, boolean in) {
    run("ip link set to-%s %s".formatted(host.name(), in ? "up" : "down"));
  }

  private void run(String script) {
    var line = new ArrayList<>(seat.prefix());
    line.addAll(List.of("sh", "-ec", script));
    Command.run(line, Map.of(), Site.PATIENCE);
  }
}
