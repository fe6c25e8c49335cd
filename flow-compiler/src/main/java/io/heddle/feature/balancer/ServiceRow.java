package io.heddle.feature.balancer;

import io.heddle.feature.balancer.Services.Frontend;
import io.heddle.framework.flow.Family;
import io.heddle.framework.rule.Templates;
import io.heddle.framework.topology.Endpoint;
import io.heddle.model.net.Address;
import io.heddle.v1.LoadBalancer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;

/** Reads the texts in the row of a load balancer. */
public final class ServiceRow {
  private static final String HAIRPIN = "hairpin_snat_ip";

  /**
   * The maximum number of back ends of a service; more are ignored. An OpenFlow message has room
   * for a group of 1,100.
   */
  static final int BACKENDS_OF_SERVICE = 1_000;

  private ServiceRow() {}

  /**
   * Reads the services and their back ends.
   *
   * @param vips the services as text, without variables
   */
  public static Map<Frontend, List<Endpoint>> services(
      LoadBalancer row, Map<String, String> vips, List<String> faults) {
    var services = new LinkedHashMap<Frontend, List<Endpoint>>();
    vips.entrySet().stream()
        .sorted(Map.Entry.comparingByKey())
        .forEach(
            vip -> {
              var parsed = Endpoint.parse(vip.getKey());
              if (parsed.isEmpty()) {
                faults.add(
                    "vips: \""
                        + vip.getKey()
                        + "\" is not IP or IP:PORT; write it in one of these forms");
                return;
              }
              if (Templates.is(row) && !Templates.allows(row, parsed.get(), faults)) {
                return;
              }
              int protocol = parsed.get().port() == 0 ? 0 : protocol(row.getProtocol());
              var frontend = new Frontend(parsed.get(), protocol);
              var backends = backends(frontend, vip.getValue(), faults);
              if (services.putIfAbsent(frontend, backends) != null) {
                faults.add("vips contain " + frontend.endpoint() + " twice; remove one");
              }
            });
    return services;
  }

  /** Reads the source addresses of connections from a back end to itself. */
  static List<Address> hairpins(LoadBalancer row, List<String> faults) {
    var text = row.getOptionsOrDefault(HAIRPIN, "");
    var hairpins = new ArrayList<Address>();
    for (var word : text.isBlank() ? new String[0] : text.strip().split("[\\s,]+", -1)) {
      var ip = Endpoint.parse(word).filter(endpoint -> endpoint.port() == 0);
      if (ip.isEmpty()) {
        faults.add(
            "options:"
                + HAIRPIN
                + " is not one IPv4 address, one IPv6 address or both; set such addresses");
        return List.of();
      }
      hairpins.add(ip.get().ip());
    }
    return List.copyOf(hairpins);
  }

  private static int protocol(String name) {
    return switch (name) {
      case "udp" -> Services.UDP;
      case "sctp" -> Services.SCTP;
      default -> Services.TCP;
    };
  }

  private static List<Endpoint> backends(Frontend frontend, String text, List<String> faults) {
    var service = frontend.endpoint();
    var backends = new LinkedHashSet<Endpoint>();
    for (var word : text.split(",", -1)) {
      if (word.isBlank()) {
        continue;
      }
      var backend = Endpoint.parse(word);
      if (backend.isEmpty()) {
        faults.add(
            "vips: back end \""
                + word.strip()
                + "\" is not IP or IP:PORT; write it in one of these forms");
      } else if (Family.of(backend.get().ip()) != Family.of(service.ip())) {
        faults.add(
            service
                + " and its back end "
                + backend.get()
                + " differ in their IP version; use the same in both");
      } else if (service.port() == 0 && backend.get().port() != 0) {
        faults.add(
            service
                + " has no port, but its back end "
                + backend.get()
                + " has; give both a port or none");
      } else {
        backends.add(backend.get());
      }
    }
    if (backends.size() > BACKENDS_OF_SERVICE) {
      faults.add(
          service + " uses only its first " + BACKENDS_OF_SERVICE + " back ends; remove some");
    }
    return backends.stream().limit(BACKENDS_OF_SERVICE).toList();
  }
}
