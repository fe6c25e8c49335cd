package io.heddle.northbound.ovsdb.cloud;

import static io.heddle.northbound.ovsdb.cloud.OvnRows.acl;
import static io.heddle.northbound.ovsdb.cloud.OvnRows.address;
import static io.heddle.northbound.ovsdb.cloud.OvnRows.id;
import static io.heddle.northbound.ovsdb.cloud.OvnRows.include;
import static io.heddle.northbound.ovsdb.cloud.OvnRows.insert;
import static io.heddle.northbound.ovsdb.cloud.OvnRows.link;
import static io.heddle.northbound.ovsdb.cloud.OvnRows.mac;
import static io.heddle.northbound.ovsdb.cloud.OvnRows.mutate;
import static io.heddle.northbound.ovsdb.cloud.OvnRows.named;
import static io.heddle.northbound.ovsdb.cloud.OvnRows.port;
import static io.heddle.northbound.ovsdb.cloud.OvnRows.subnet;
import static io.heddle.northbound.ovsdb.cloud.OvnRows.vm;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import com.google.gson.JsonObject;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Tenants as Neutron writes them: each has a switch with DHCP, a security group, and a router with
 * SNAT and one floating IP. All routers share one provider network, and all ports one port group.
 *
 * @param hosts more than {@link #GATEWAYS}; VMs are spread at random over the others
 * @param vms per tenant, from 2 to 100
 */
public record Tenants(int hosts, int tenants, int vms) implements Shape {
  public static final String NEW_RULE = "add a rule";
  public static final String NEW_TENANT = "add a tenant";

  @Override
  public Stream<List<JsonObject>> network() {
    var shared =
        List.of(
            named(
                "Logical_Switch_Port",
                "wire",
                "type",
                "localnet",
                "addresses",
                "unknown",
                "options",
                Map.of("network_name", "phys")),
            named("Logical_Switch", "public", "ports", id("wire")),
            acl("drop-to", "to-lport", 1001, "outport==@closed && ip", "drop"),
            acl("drop-from", "from-lport", 1001, "inport==@closed && ip", "drop"),
            named("Port_Group", "closed", "acls", List.of(id("drop-to"), id("drop-from"))));
    return Stream.concat(
        Stream.of(shared), IntStream.rangeClosed(1, tenants).mapToObj(this::tenant));
  }

  @Override
  public ListMultimap<Integer, String> ports() {
    var ports = ArrayListMultimap.<Integer, String>create();
    for (int t = 1; t <= tenants; t++) {
      for (int vm = 0; vm < vms; vm++) {
        ports.put(host(t, vm), port(t, vm));
      }
    }
    return ports;
  }

  /** Each is on a host that has a VM of its tenant already. */
  @Override
  public ListMultimap<Integer, String> newPorts(int repetitions) {
    var ports = ArrayListMultimap.<Integer, String>create();
    for (int n = 0; n < repetitions; n++) {
      ports.put(host(owner(n), 0), port(owner(n), spare(n)));
    }
    return ports;
  }

  @Override
  public Map<String, IntFunction<List<JsonObject>>> changes() {
    var changes = new LinkedHashMap<String, IntFunction<List<JsonObject>>>();
    changes.put("no change", n -> List.of());
    changes.put(NEW_PORT, this::newPort);
    changes.put(
        NEW_RULE,
        n ->
            List.of(
                acl(
                    "rule" + n,
                    "to-lport",
                    1003,
                    "outport==@g%d && tcp.dst==%d".formatted(owner(n), 5000 + n),
                    "allow-related"),
                include("Port_Group", "g" + owner(n), "acls", "rule" + n)));
    changes.put(
        "add a floating IP",
        n ->
            List.of(
                floatingIp("floating" + n, (1 << 21) + n, owner(n), spare(n)),
                include("Logical_Router", "r" + owner(n), "nat", "floating" + n)));
    changes.put(NEW_TENANT, n -> tenant(tenants + 1 + n));
    changes.put(
        DELETED_PORT,
        n ->
            List.of(
                mutate(
                    "Logical_Switch",
                    "s" + owner(n),
                    "ports",
                    "delete",
                    List.of(id(port(owner(n), spare(n)))))));
    return changes;
  }

  private int host(int tenant, int vm) {
    return GATEWAYS + 1 + Math.floorMod(id(port(tenant, vm)).hashCode(), hosts - GATEWAYS);
  }

  /** The tenant that a repetition of a change concerns. */
  private int owner(int n) {
    return n % tenants + 1;
  }

  /** The number of the VM that a repetition adds. */
  private int spare(int n) {
    return vms + n / tenants;
  }

  private List<JsonObject> newPort(int n) {
    int t = owner(n);
    var port = port(t, spare(n));
    return List.of(
        vm(t, spare(n), List.of(id("dhcp" + t))),
        include("Logical_Switch", "s" + t, "ports", port),
        include("Port_Group", "g" + t, "ports", port),
        include("Port_Group", "closed", "ports", port));
  }

  private List<JsonObject> tenant(int t) {
    var rows = new ArrayList<JsonObject>();
    var router = subnet(t) + 1;
    var dhcp =
        Map.of(
            "server_id",
            router,
            "server_mac",
            mac(t, 998),
            "router",
            router,
            "lease_time",
            "43200");
    rows.add(insert("DHCP_Options", "dhcp" + t, "cidr", subnet(t) + "0/24", "options", dhcp));
    var ports = IntStream.range(0, vms).mapToObj(vm -> id(port(t, vm))).toList();
    IntStream.range(0, vms).forEach(vm -> rows.add(vm(t, vm, List.of(id("dhcp" + t)))));
    rows.add(link("sr" + t, "rs" + t));
    rows.add(
        named(
            "Logical_Switch",
            "s" + t,
            "ports",
            Stream.concat(ports.stream(), Stream.of(id("sr" + t))).toList()));
    rows.addAll(router(t));
    rows.add(acl("out" + t, "from-lport", 1002, "inport==@g" + t + " && ip4", "allow-related"));
    rows.add(
        acl(
            "own" + t,
            "to-lport",
            1002,
            "outport==@g%d && ip4.src==$g%d_ip4".formatted(t, t),
            "allow-related"));
    rows.add(
        acl(
            "ssh" + t,
            "to-lport",
            1002,
            "outport==@g" + t + " && ip4 && tcp.dst==22",
            "allow-related"));
    rows.add(
        named(
            "Port_Group",
            "g" + t,
            "ports",
            ports,
            "acls",
            List.of(id("out" + t), id("own" + t), id("ssh" + t))));
    rows.add(mutate("Port_Group", "closed", "ports", "insert", ports));
    return rows;
  }

  private static List<JsonObject> router(int t) {
    var rows = new ArrayList<JsonObject>();
    var gateways = new ArrayList<UUID>();
    for (int i = 0; i < GATEWAYS; i++) {
      var name = "rx" + t + "_" + i;
      rows.add(
          named(
              "Gateway_Chassis",
              name,
              "chassis_name",
              "c" + ((t + i) % GATEWAYS + 1),
              "priority",
              GATEWAYS - i));
      gateways.add(id(name));
    }
    rows.add(
        named("Logical_Router_Port", "rs" + t, "mac", mac(t, 999), "networks", subnet(t) + "1/24"));
    rows.add(
        named(
            "Logical_Router_Port",
            "rx" + t,
            "mac",
            mac(t, 997),
            "networks",
            outside(2 * t) + "/10",
            "gateway_chassis",
            gateways));
    rows.add(link("xr" + t, "rx" + t));
    rows.add(include("Logical_Switch", "public", "ports", "xr" + t));
    rows.add(
        insert(
            "NAT",
            "snat" + t,
            "type",
            "snat",
            "external_ip",
            outside(2 * t),
            "logical_ip",
            subnet(t) + "0/24"));
    rows.add(floatingIp("first" + t, 2 * t + 1, t, 0));
    rows.add(
        insert(
            "Logical_Router_Static_Route",
            "route" + t,
            "ip_prefix",
            "0.0.0.0/0",
            "nexthop",
            outside(1)));
    rows.add(
        named(
            "Logical_Router",
            "r" + t,
            "ports",
            List.of(id("rs" + t), id("rx" + t)),
            "nat",
            List.of(id("snat" + t), id("first" + t)),
            "static_routes",
            id("route" + t),
            "options",
            Map.of("always_learn_from_arp_request", "false", "dynamic_neigh_routers", "true")));
    return rows;
  }

  private static JsonObject floatingIp(String key, int number, int t, int vm) {
    return insert(
        "NAT",
        key,
        "type",
        "dnat_and_snat",
        "external_ip",
        outside(number),
        "logical_ip",
        address(t, vm),
        "logical_port",
        port(t, vm));
  }

  /** An address in 100.64.0.0/10. */
  private static String outside(int number) {
    return "100.%d.%d.%d".formatted(64 + (number >> 16), number >> 8 & 255, number & 255);
  }
}
