package io.heddle.compiler;

import static io.heddle.compiler.TestNetwork.bind;
import static io.heddle.compiler.TestNetwork.logicalSwitch;

import io.heddle.model.store.Edit;
import io.heddle.v1.Acl;
import io.heddle.v1.DhcpOptions;
import io.heddle.v1.GatewayChassis;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Nat;
import io.heddle.v1.Operation;
import io.heddle.v1.PortGroup;
import io.heddle.v1.StaticRoute;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/**
 * The rows that Neutron writes for tenants on one provider network. Each tenant has a switch, a
 * router with three gateways, a floating IP and a security group.
 */
public final class Tenants {
  /** The hosts gw0, gw1… are the gateways. */
  public static final int GATEWAYS = 3;

  /** The OpenFlow port by which hosts reach the provider network. */
  public static final int UPLINK = 30_000;

  private Tenants() {}

  /** The gateways, the hosts hv0, hv1… and the provider network, which only the gateways have. */
  public static List<Operation> cloud(int hosts) {
    var rows = shared();
    for (int g = 0; g < GATEWAYS; g++) {
      rows.addAll(TestNetwork.chassis("gw" + g, g, "geneve"));
      rows.add(connect("gw" + g));
    }
    for (int h = 0; h < hosts; h++) {
      rows.addAll(TestNetwork.chassis("hv" + h, GATEWAYS + h, "geneve"));
    }
    return rows;
  }

  /** The provider network, and the group of all VMs. */
  public static List<Operation> shared() {
    var rows = new ArrayList<Operation>();
    rows.add(logicalSwitch("public"));
    rows.add(
        Edit.put(
            LogicalSwitchPort.newBuilder()
                .setName("wire")
                .setLogicalSwitch("public")
                .setType("localnet")
                .addAddresses("unknown")
                .putOptions("network_name", "phys")
                .build()));
    rows.add(Edit.put(PortGroup.newBuilder().setName("closed").build()));
    rows.add(rule("closed", "to-lport", 1001, "outport == @closed && ip", "drop"));
    rows.add(rule("closed", "from-lport", 1001, "inport == @closed && ip", "drop"));
    return rows;
  }

  /** Connects a host to the provider network. */
  public static Operation connect(String host) {
    return bind("wire", host, UPLINK);
  }

  /**
   * A tenant with the VMs pT-0, pT-1…, one on each of the hosts. The first has the floating IP.
   *
   * @param distributed whether the host of the VM translates its floating IP
   */
  public static List<Operation> tenant(int t, boolean distributed, String... hosts) {
    var rows = unbound(t, distributed, hosts.length);
    for (int vm = 0; vm < hosts.length; vm++) {
      rows.add(bind("p" + t + "-" + vm, hosts[vm], ofport(t, vm)));
    }
    return rows;
  }

  /** The same tenant before any host has its VMs. */
  public static List<Operation> unbound(int t, boolean distributed, int vms) {
    var rows = new ArrayList<>(router(t));
    var group = "g" + t;
    rows.add(Edit.put(PortGroup.newBuilder().setName(group).build()));
    var to = "outport == @" + group;
    rows.add(rule(group, "from-lport", 1002, "inport == @" + group + " && ip4", "allow-related"));
    rows.add(
        rule(group, "to-lport", 1002, to + " && ip4.src == $" + group + "_ip4", "allow-related"));
    rows.add(rule(group, "to-lport", 1002, to + " && ip4 && tcp.dst == 22", "allow-related"));
    var dhcp = new UUID(1, t);
    rows.add(
        Edit.put(
            dhcp,
            DhcpOptions.newBuilder()
                .setCidr(inside(t, 0) + "/24")
                .putOptions("server_id", inside(t, 1))
                .putOptions("server_mac", mac(t, 998))
                .putOptions("router", inside(t, 1))
                .putOptions("lease_time", "43200")
                .build()));
    for (int vm = 0; vm < vms; vm++) {
      var addresses = mac(t, vm) + " " + inside(t, 10 + vm);
      rows.add(
          Edit.put(
              LogicalSwitchPort.newBuilder()
                  .setName("p" + t + "-" + vm)
                  .setLogicalSwitch("s" + t)
                  .addAddresses(addresses)
                  .addPortSecurity(addresses)
                  .addPortGroups("closed")
                  .addPortGroups(group)
                  .setDhcpv4Options(dhcp.toString())
                  .build()));
    }
    var floating =
        nat(t, "dnat_and_snat", floatingIp(t), inside(t, 10)).setLogicalPort("p" + t + "-0");
    rows.add(Edit.put((distributed ? floating.setExternalMac(mac(t, 996)) : floating).build()));
    return rows;
  }

  /** The switch and router of a tenant. */
  public static List<Operation> router(int t) {
    var rows = new ArrayList<Operation>();
    rows.add(logicalSwitch("s" + t));
    rows.add(
        Edit.put(
            LogicalRouter.newBuilder()
                .setName("r" + t)
                .putOptions("always_learn_from_arp_request", "false")
                .putOptions("dynamic_neigh_routers", "true")
                .build()));
    rows.addAll(attached(t, "rs" + t, "s" + t, mac(t, 999), inside(t, 1) + "/24"));
    rows.addAll(attached(t, "rx" + t, "public", gatewayMac(t), routerIp(t) + "/10"));
    for (int g = 0; g < GATEWAYS; g++) {
      rows.add(
          Edit.put(
              GatewayChassis.newBuilder()
                  .setName("rx" + t + "-" + g)
                  .addRouterPorts("rx" + t)
                  .setChassisName("gw" + (t + g) % GATEWAYS)
                  .setPriority(GATEWAYS - g)
                  .build()));
    }
    rows.add(Edit.put(nat(t, "snat", routerIp(t), inside(t, 0) + "/24").build()));
    rows.add(
        Edit.put(
            StaticRoute.newBuilder()
                .setLogicalRouter("r" + t)
                .setIpPrefix("0.0.0.0/0")
                .setNexthop(outside(1))
                .build()));
    return rows;
  }

  /** The OpenFlow port of a VM. */
  public static int ofport(int t, int vm) {
    return 1 + 5 * t + vm;
  }

  public static String mac(int t, int number) {
    return "0a:00:%02x:%02x:%02x:%02x".formatted(t >> 8, t & 255, number >> 8, number & 255);
  }

  /** The MAC address of a tenant's router in the provider network. */
  public static String gatewayMac(int t) {
    return mac(t, 997);
  }

  public static String inside(int t, int host) {
    return "10." + (t >> 8) + "." + (t & 255) + "." + host;
  }

  public static String routerIp(int t) {
    return outside(4 * t + 4);
  }

  public static String floatingIp(int t) {
    return outside(4 * t + 5);
  }

  private static String outside(int number) {
    return "100." + (64 + (number >> 16)) + "." + (number >> 8 & 255) + "." + (number & 255);
  }

  private static Nat.Builder nat(int t, String type, String external, String logical) {
    return Nat.newBuilder()
        .addRouters("r" + t)
        .setType(type)
        .setExternalIp(external)
        .setLogicalIp(logical);
  }

  private static List<Operation> attached(
      int t, String name, String logicalSwitch, String mac, String network) {
    return List.of(
        Edit.put(
            LogicalRouterPort.newBuilder()
                .setName(name)
                .setLogicalRouter("r" + t)
                .setMac(mac)
                .addNetworks(network)
                .build()),
        Edit.put(
            LogicalSwitchPort.newBuilder()
                .setName("to-" + name)
                .setLogicalSwitch(logicalSwitch)
                .setType("router")
                .addAddresses("router")
                .putOptions("router-port", name)
                .build()));
  }

  /** An ACL of a port group. */
  public static Operation rule(
      String group, String direction, int priority, String match, String action) {
    return Edit.put(
        Acl.newBuilder()
            .addPortGroups(group)
            .setDirection(direction)
            .setPriority(priority)
            .setMatch(match)
            .setAction(action)
            .build());
  }
}
