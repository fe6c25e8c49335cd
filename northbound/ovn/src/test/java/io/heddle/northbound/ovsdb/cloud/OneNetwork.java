package io.heddle.northbound.ovsdb.cloud;

import static io.heddle.northbound.ovsdb.cloud.OvnRows.acl;
import static io.heddle.northbound.ovsdb.cloud.OvnRows.id;
import static io.heddle.northbound.ovsdb.cloud.OvnRows.insert;
import static io.heddle.northbound.ovsdb.cloud.OvnRows.link;
import static io.heddle.northbound.ovsdb.cloud.OvnRows.mac;
import static io.heddle.northbound.ovsdb.cloud.OvnRows.mutate;
import static io.heddle.northbound.ovsdb.cloud.OvnRows.named;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Lists;
import com.google.gson.JsonObject;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * One large network with a router, DHCP and a security group whose VMs may reach each other. Its
 * VMs are on all hosts but the gateways, so each new port concerns all of these.
 *
 * @param number tells several such networks apart; from 0 to 15
 * @param vms at most 60,000
 * @param batch the ports of one transaction
 */
public record OneNetwork(int number, int hosts, int vms, int batch) implements Shape {
  @Override
  public Stream<List<JsonObject>> network() {
    var group = key("g");
    var to = "outport==@" + group;
    var dhcp =
        Map.of("server_id", ip(1), "server_mac", macOf(1), "router", ip(1), "lease_time", "43200");
    var acls = List.of("drop-to", "drop-from", "out", "own");
    var shared =
        List.of(
            insert("DHCP_Options", key("dhcp"), "cidr", ip(0) + "/16", "options", dhcp),
            link(key("sr"), key("rs")),
            named("Logical_Switch", key("s"), "ports", id(key("sr"))),
            named("Logical_Router_Port", key("rs"), "mac", macOf(2), "networks", ip(1) + "/16"),
            named("Logical_Router", key("r"), "ports", id(key("rs"))),
            acl(key("drop-to"), "to-lport", 1001, to + " && ip", "drop"),
            acl(key("drop-from"), "from-lport", 1001, "inport==@" + group + " && ip", "drop"),
            acl(key("out"), "from-lport", 1002, "inport==@" + group + " && ip4", "allow-related"),
            acl(
                key("own"),
                "to-lport",
                1002,
                to + " && ip4.src==$" + group + "_ip4",
                "allow-related"),
            named("Port_Group", group, "acls", acls.stream().map(acl -> id(key(acl))).toList()));
    return Stream.concat(
        Stream.of(shared),
        Lists.partition(IntStream.range(0, vms).boxed().toList(), batch).stream().map(this::add));
  }

  @Override
  public ListMultimap<Integer, String> ports() {
    return placed(0, vms);
  }

  @Override
  public ListMultimap<Integer, String> newPorts(int repetitions) {
    return placed(vms, vms + repetitions);
  }

  @Override
  public Map<String, IntFunction<List<JsonObject>>> changes() {
    var changes = new LinkedHashMap<String, IntFunction<List<JsonObject>>>();
    changes.put(NEW_PORT, n -> add(List.of(vms + n)));
    changes.put(
        DELETED_PORT,
        n ->
            List.of(
                mutate("Logical_Switch", key("s"), "ports", "delete", List.of(id(port(vms + n))))));
    return changes;
  }

  private ListMultimap<Integer, String> placed(int from, int to) {
    var ports = ArrayListMultimap.<Integer, String>create();
    IntStream.range(from, to)
        .forEach(vm -> ports.put(GATEWAYS + 1 + vm % (hosts - GATEWAYS), port(vm)));
    return ports;
  }

  private List<JsonObject> add(List<Integer> some) {
    var rows = new ArrayList<JsonObject>();
    for (int vm : some) {
      // Scattered addresses, as Neutron allocates them.
      var addresses = macOf(10 + vm) + " " + ip(10 + (int) (vm * 7_919L % 65_000));
      rows.add(
          named(
              "Logical_Switch_Port",
              port(vm),
              "addresses",
              addresses,
              "port_security",
              addresses,
              "dhcpv4_options",
              id(key("dhcp"))));
    }
    var ports = some.stream().map(vm -> id(port(vm))).toList();
    rows.add(mutate("Logical_Switch", key("s"), "ports", "insert", ports));
    rows.add(mutate("Port_Group", key("g"), "ports", "insert", ports));
    return rows;
  }

  private String key(String name) {
    return "large" + number + "_" + name;
  }

  private String port(int vm) {
    return key("p" + vm);
  }

  private String macOf(int host) {
    return mac(0xff00 + number, host);
  }

  private String ip(int host) {
    return "172.%d.%d.%d".formatted(16 + number, host >> 8, host & 255);
  }
}
