package io.heddle.northbound.migration;

import com.google.common.base.Splitter;
import io.heddle.model.net.AddressText;
import io.heddle.model.net.Prefix;
import io.heddle.northbound.migration.follower.OvnNetwork;
import io.heddle.northbound.ovsdb.client.DatabaseRow;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds services of a distributed router that have back ends beyond a gateway port, but whose
 * replies might take another way. Clients behind the router get its address for these.
 *
 * @param gatewayPorts the router's ports with a gateway
 * @param innerPorts its other ports
 */
record UncertainServices(
    OvnNetwork network,
    DatabaseRow router,
    List<DatabaseRow> gatewayPorts,
    List<DatabaseRow> innerPorts) {

  private record Service(Prefix vip, boolean tcp, List<Prefix> backends) {}

  boolean exist() {
    var balancers =
        Stream.concat(
                Stream.of(router), referenced(router, "load_balancer_group", "Load_Balancer_Group"))
            .flatMap(row -> referenced(row, "load_balancer", "Load_Balancer"))
            .toList();
    if (gatewayPorts.isEmpty() || balancers.isEmpty()) {
      return false;
    }
    var inner = innerNetworks();
    var shared =
        Stream.concat(
                networks(gatewayPorts).stream(),
                referenced(router, "nat", "NAT").flatMap(nat -> parse(nat.text("external_ip"))))
            .map(Prefix::address)
            .collect(Collectors.toSet());
    var services = balancers.stream().flatMap(UncertainServices::services).toList();
    var mixed =
        services.stream()
            .filter(service -> service.backends.stream().anyMatch(ip -> isIn(ip, inner)))
            .map(Service::vip)
            .collect(Collectors.toSet());
    boolean otherWays = hasOtherWays();
    return balancers.stream().anyMatch(row -> CaveatConditions.isOn(row, "options", "template"))
        || services.stream()
            .filter(service -> service.backends.stream().anyMatch(ip -> !isIn(ip, inner)))
            .anyMatch(
                service ->
                    otherWays
                        || mixed.contains(service.vip)
                        || (!service.tcp && shared.contains(service.vip.address())));
  }

  private boolean hasOtherWays() {
    var inner = networks(innerPorts);
    var rerouted =
        referenced(router, "policies", "Logical_Router_Policy")
            .flatMap(
                row ->
                    Stream.concat(row.texts("nexthop").stream(), row.texts("nexthops").stream()));
    return gatewayPorts.size() > 1
        || referenced(router, "policies", "Logical_Router_Policy")
            .anyMatch(
                row ->
                    gatewayPorts.stream()
                        .anyMatch(
                            port -> row.text("match").contains('"' + port.text("name") + '"')))
        || CaveatConditions.isOn(router, "options", "dynamic-routing")
        || rerouted.flatMap(UncertainServices::parse).anyMatch(ip -> isIn(ip, inner))
        || innerRoutes(true).findAny().isPresent();
  }

  private List<Prefix> innerNetworks() {
    return Stream.concat(networks(innerPorts).stream(), innerRoutes(false)).toList();
  }

  private Stream<Prefix> innerRoutes(boolean bySource) {
    var inner = networks(innerPorts);
    return referenced(router, "static_routes", "Logical_Router_Static_Route")
        .filter(route -> route.text("policy").equals("src-ip") == bySource)
        .filter(route -> parse(route.text("nexthop")).anyMatch(ip -> isIn(ip, inner)))
        .flatMap(route -> parse(route.text("ip_prefix")));
  }

  private static Stream<Service> services(DatabaseRow balancer) {
    boolean tcp = !balancer.text("protocol").equals("udp");
    var all = new ArrayList<Service>();
    balancer
        .map("vips")
        .forEach(
            (vip, list) -> {
              var backends =
                  Splitter.on(',')
                      .trimResults()
                      .splitToStream(list)
                      .flatMap(text -> parse(AddressText.withoutPort(text)))
                      .toList();
              var address = AddressText.withoutPort(vip);
              parse(address)
                  .forEach(ip -> all.add(new Service(ip, tcp && !address.equals(vip), backends)));
            });
    return all.stream();
  }

  private static List<Prefix> networks(List<DatabaseRow> ports) {
    return ports.stream()
        .flatMap(port -> port.texts("networks").stream())
        .flatMap(UncertainServices::parse)
        .toList();
  }

  private static boolean isIn(Prefix ip, List<Prefix> networks) {
    return networks.stream().anyMatch(one -> one.contains(ip.address()));
  }

  private static Stream<Prefix> parse(String text) {
    return text.isEmpty() ? Stream.of() : Prefix.parse(text).stream();
  }

  private Stream<DatabaseRow> referenced(DatabaseRow row, String column, String table) {
    return row.references(column).stream()
        .flatMap(uuid -> network.northbound().row(table, uuid).stream());
  }
}
