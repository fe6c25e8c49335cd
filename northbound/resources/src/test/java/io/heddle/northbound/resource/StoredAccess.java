package io.heddle.northbound.resource;

import com.google.common.base.Splitter;
import io.heddle.model.net.Address;
import io.heddle.model.net.Prefix;
import io.heddle.model.schema.SelectedRows;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.Acl;
import io.heddle.v1.AddressSet;
import io.heddle.v1.LogicalRouterPolicy;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.PortGroup;
import io.heddle.v1.StaticRoute;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads the access between ports from stored rows, by the meaning that OVN gives to ACLs. */
record StoredAccess(Snapshot rows, Map<String, LogicalSwitchPort> ports) {
  StoredAccess(Snapshot rows) {
    this(
        rows,
        rows.values(LogicalSwitchPort.class)
            .collect(
                Collectors.toMap(
                    port -> port.getExternalIdsOrDefault("heddle-port", port.getName()),
                    port -> port)));
  }

  List<Address> addresses(String port) {
    return SelectedRows.addresses(ports.get(port)).filter(one -> !one.isMac()).toList();
  }

  String verdict(RandomFile.Probe probe) {
    var from = ports.get(probe.from());
    var to = ports.get(probe.to());
    if (!router(from).equals(router(to))
        && !(crosses(from, to, probe.destination()) && crosses(to, from, probe.source()))) {
      return "apart";
    }
    var leaving = decide(from, "from-lport", probe);
    return leaving.equals("allow") ? decide(to, "to-lport", probe) : leaving;
  }

  private String router(LogicalSwitchPort port) {
    return rows.values(LogicalSwitchPort.class, "logical_switch", port.getLogicalSwitch())
        .filter(link -> link.getType().equals("router"))
        .map(link -> rows.byName(LogicalRouterPort.class, link.getOptionsOrThrow("router-port")))
        .map(gateway -> gateway.orElseThrow().getLogicalRouter())
        .findFirst()
        .orElse(port.getLogicalSwitch());
  }

  /** Whether a route leads to the other port's router, and the deciding policy allows that. */
  private boolean crosses(LogicalSwitchPort from, LogicalSwitchPort to, Address destination) {
    var inport = "inport == \"" + from.getExternalIdsOrThrow("heddle-network") + "-gateway\"";
    return rows.values(StaticRoute.class, "logical_router", router(from))
            .filter(
                route ->
                    route.hasOutputPort() && Prefix.of(route.getIpPrefix()).contains(destination))
            .flatMap(route -> rows.byName(LogicalRouterPort.class, route.getOutputPort()).stream())
            .flatMap(link -> rows.byName(LogicalRouterPort.class, link.getPeer()).stream())
            .anyMatch(far -> far.getLogicalRouter().equals(router(to)))
        && rows.values(LogicalRouterPolicy.class, "logical_router", router(from))
            .filter(
                policy ->
                    !policy.getMatch().startsWith("inport") || policy.getMatch().startsWith(inport))
            .filter(
                policy ->
                    Prefix.of(policy.getMatch().replaceFirst(".* ", "")).contains(destination))
            .max(Comparator.comparing(LogicalRouterPolicy::getPriority))
            .filter(policy -> policy.getAction().equals("drop"))
            .isEmpty();
  }

  private String decide(LogicalSwitchPort port, String direction, RandomFile.Probe probe) {
    return Stream.concat(
            rows.values(Acl.class, "switches", port.getLogicalSwitch()),
            port.getPortGroupsList().stream()
                .flatMap(group -> rows.values(Acl.class, "port_groups", group)))
        .filter(acl -> acl.getDirection().equals(direction) && !acl.getName().equals("dhcp"))
        .filter(
            acl ->
                Splitter.on(" && ")
                    .splitToStream(acl.getMatch())
                    .allMatch(term -> holds(term, port, probe)))
        .max(Comparator.comparing(Acl::getPriority))
        .filter(acl -> !acl.getAction().equals("pass"))
        .map(acl -> acl.getAction().replace("-related", "").replace("drop", "deny"))
        .orElse("allow");
  }

  private boolean holds(String term, LogicalSwitchPort port, RandomFile.Probe probe) {
    if (term.startsWith("(")) {
      return Splitter.on(" || ")
          .splitToStream(term.substring(1, term.length() - 1))
          .anyMatch(part -> holds(part, port, probe));
    }
    var words = Splitter.on(' ').splitToList(term);
    var field = words.get(0);
    var value = words.get(words.size() - 1);
    if (words.size() == 1) {
      return field.equals("ip") || field.equals(probe.protocol());
    } else if (words.size() == 5) {
      return words.get(2).equals(probe.protocol() + ".dst")
          && Integer.parseInt(field) <= probe.number()
          && probe.number() <= Integer.parseInt(value);
    } else if (field.endsWith("port")) {
      return value.startsWith("@")
          ? members(value.substring(1)).anyMatch(port::equals)
          : value.equals('"' + port.getName() + '"');
    } else if (field.equals("ip.proto")) {
      return value.equals("47") && probe.protocol().equals("gre");
    } else if (field.endsWith(".type")) {
      return probe.protocol().equals("icmp")
          && term.equals(probe.source().isIpv6() ? "icmp6.type == 128" : "icmp4.type == 8");
    } else if (!field.startsWith("ip")) {
      return field.equals(probe.protocol() + ".dst") && value.equals("" + probe.number());
    }
    var address = field.endsWith("src") ? probe.source() : probe.destination();
    if (address.isIpv6() != field.startsWith("ip6")) {
      return false;
    }
    var set = rows.byName(AddressSet.class, value.substring(1));
    if (set.isPresent()) {
      return set.get().getAddressesList().stream()
          .anyMatch(text -> Prefix.of(text).contains(address));
    }
    return value.startsWith("$")
        ? value.endsWith(field.substring(0, 3))
            && members(value.substring(1, value.length() - 4))
                .flatMap(SelectedRows::addresses)
                .anyMatch(address::equals)
        : Stream.of(value.replaceAll("[{}]", "").split(",", -1))
            .anyMatch(text -> Prefix.of(text).contains(address));
  }

  private Stream<LogicalSwitchPort> members(String group) {
    var uuid = rows.rowByName(PortGroup.class, group).orElseThrow().uuid();
    return rows.values(LogicalSwitchPort.class, "port_groups", uuid.toString());
  }
}
