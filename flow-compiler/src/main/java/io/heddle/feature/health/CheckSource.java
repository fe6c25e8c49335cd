package io.heddle.feature.health;

import io.heddle.framework.flow.Family;
import io.heddle.framework.topology.Endpoint;
import io.heddle.model.net.Address;
import io.heddle.v1.LoadBalancer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The place where a back end is checked, from {@code ip_port_mappings} of its load balancer.
 *
 * @param port name of the back end's switch port
 * @param ip the source address of the probes
 */
record CheckSource(String port, Address ip) {
  /** The mappings of a load balancer, by the address of the back end. */
  static Map<Address, CheckSource> in(LoadBalancer row, List<String> faults) {
    var sources = new HashMap<Address, CheckSource>();
    new TreeMap<>(row.getIpPortMappingsMap())
        .forEach(
            (key, text) -> {
              var backend = Endpoint.address(key);
              var source = parse(text);
              if (backend.isEmpty()) {
                faults.add("ip_port_mappings: \"" + key + "\" is not an IP address; set one");
              } else if (source.isEmpty()) {
                faults.add(
                    "ip_port_mappings: \"" + text + "\" is not PORT:IP; write it in this form");
              } else if (Family.of(source.get().ip()) != Family.of(backend.get())) {
                faults.add(
                    "ip_port_mappings: "
                        + key
                        + " and "
                        + text
                        + " differ in IP version; use the same in both");
              } else {
                sources.put(backend.get(), source.get());
              }
            });
    return sources;
  }

  private static Optional<CheckSource> parse(String text) {
    int colon = text.indexOf(':');
    return colon <= 0
        ? Optional.empty()
        : Endpoint.address(text.substring(colon + 1))
            .map(ip -> new CheckSource(text.substring(0, colon), ip));
  }
}
