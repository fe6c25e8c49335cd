package io.heddle.northbound.ovsdb.cloud;

import static io.heddle.northbound.ovsdb.cloud.OvnRows.acl;
import static io.heddle.northbound.ovsdb.cloud.OvnRows.address;
import static io.heddle.northbound.ovsdb.cloud.OvnRows.id;
import static io.heddle.northbound.ovsdb.cloud.OvnRows.include;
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
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A cluster as ovn-kubernetes writes it: one router, a switch for each host, 100 services on every
 * switch, and one port group with seven rules.
 *
 * @param pods per host; together with those that changes add, at most 245
 */
public record Pods(int hosts, int pods) implements Shape {
  private static final int SERVICES = 100;

  private static final List<String> ALLOWED =
      List.of(
          "inport==@all && ip4",
          "outport==@all && ip4.src==$all_ip4",
          "outport==@all && tcp.dst=={22,80,443}",
          "outport==@all && icmp4",
          "outport==@all && udp.dst==53");

  @Override
  public Stream<List<JsonObject>> network() {
    var shared = new ArrayList<JsonObject>();
    shared.add(acl("drop-to", "to-lport", 1000, "outport==@all && ip", "drop"));
    shared.add(acl("drop-from", "from-lport", 1000, "inport==@all && ip", "drop"));
    for (var match : ALLOWED) {
      shared.add(
          acl(
              match,
              match.startsWith("in") ? "from-lport" : "to-lport",
              1001,
              match,
              "allow-related"));
    }
    var rules =
        Stream.concat(Stream.of("drop-to", "drop-from"), ALLOWED.stream())
            .map(OvnRows::id)
            .toList();
    shared.add(named("Port_Group", "all", "acls", rules));
    shared.add(named("Logical_Router", "r"));
    IntStream.range(0, SERVICES).mapToObj(this::service).forEach(shared::add);
    var services = IntStream.range(0, SERVICES).mapToObj(n -> id("lb" + n)).toList();
    shared.add(named("Load_Balancer_Group", "services", "load_balancer", services));
    return Stream.concat(Stream.of(shared), IntStream.rangeClosed(1, hosts).mapToObj(this::node));
  }

  @Override
  public ListMultimap<Integer, String> ports() {
    var ports = ArrayListMultimap.<Integer, String>create();
    for (int host = 1; host <= hosts; host++) {
      for (int pod = 0; pod < pods; pod++) {
        ports.put(host, port(host, pod));
      }
    }
    return ports;
  }

  @Override
  public ListMultimap<Integer, String> newPorts(int repetitions) {
    var ports = ArrayListMultimap.<Integer, String>create();
    IntStream.range(0, repetitions).forEach(n -> ports.put(host(n), newPort(n)));
    return ports;
  }

  @Override
  public Map<String, IntFunction<List<JsonObject>>> changes() {
    var changes = new LinkedHashMap<String, IntFunction<List<JsonObject>>>();
    changes.put("no change", n -> List.of());
    changes.put(
        NEW_PORT,
        n ->
            List.of(
                vm(host(n), pods + n / hosts, List.of()),
                include("Logical_Switch", "s" + host(n), "ports", newPort(n)),
                include("Port_Group", "all", "ports", newPort(n))));
    changes.put(
        "add a rule",
        n ->
            List.of(
                acl(
                    "rule" + n,
                    "to-lport",
                    1003,
                    "outport==@all && tcp.dst==" + (5000 + n),
                    "allow-related"),
                include("Port_Group", "all", "acls", "rule" + n)));
    changes.put(
        "add a service",
        n ->
            List.of(
                service(SERVICES + n),
                include(
                    "Load_Balancer_Group", "services", "load_balancer", "lb" + (SERVICES + n))));
    changes.put(
        DELETED_PORT,
        n ->
            List.of(
                mutate(
                    "Logical_Switch", "s" + host(n), "ports", "delete", List.of(id(newPort(n))))));
    return changes;
  }

  private int host(int n) {
    return n % hosts + 1;
  }

  private String newPort(int n) {
    return port(host(n), pods + n / hosts);
  }

  private JsonObject service(int n) {
    var backends =
        IntStream.range(0, 3)
            .mapToObj(i -> address(host(3 * n + i), n % pods) + ":8080")
            .collect(Collectors.joining(","));
    var vip = "10.96.%d.%d:80".formatted(n >> 8, n & 255);
    return named("Load_Balancer", "lb" + n, "protocol", "tcp", "vips", Map.of(vip, backends));
  }

  private List<JsonObject> node(int host) {
    var rows = new ArrayList<JsonObject>();
    var ports = IntStream.range(0, pods).mapToObj(pod -> id(port(host, pod))).toList();
    IntStream.range(0, pods).forEach(pod -> rows.add(vm(host, pod, List.of())));
    rows.add(link("sr" + host, "rs" + host));
    rows.add(
        named(
            "Logical_Router_Port",
            "rs" + host,
            "mac",
            mac(host, 999),
            "networks",
            subnet(host) + "1/24"));
    var all = Stream.concat(ports.stream(), Stream.of(id("sr" + host))).toList();
    rows.add(
        named("Logical_Switch", "s" + host, "ports", all, "load_balancer_group", id("services")));
    rows.add(include("Logical_Router", "r", "ports", "rs" + host));
    rows.add(mutate("Port_Group", "all", "ports", "insert", ports));
    return rows;
  }
}
