package io.heddle.feature.balancer;

import com.google.common.collect.Ordering;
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
import java.util.Optional;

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
    return Vips.NONE.with(row, vips).services(faults);
  }

  /**
   * One entry of {@code vips}.
   *
   * @param frontend empty if the entry is ignored
   */
  private record Vip(
      String text, Optional<Frontend> frontend, List<Endpoint> backends, List<String> faults) {
    static Vip parse(LoadBalancer row, String key, String text) {
      var faults = new ArrayList<String>();
      int protocol = protocol(row.getProtocol());
      var parsed =
          SetServices.parse(key, protocol)
              .or(
                  () ->
                      Endpoint.parse(key)
                          .map(at -> new Frontend(at, at.port() == 0 ? 0 : protocol)));
      if (parsed.filter(Frontend::isAtSet).isPresent() && !row.containsOptions(HAIRPIN)) {
        faults.add(
            key
                + " has no address for the connections of a back end to itself; set options:"
                + HAIRPIN);
      }
      if (parsed.isEmpty()) {
        faults.add("vips: \"" + key + "\" is not IP or IP:PORT; write it in one of these forms");
      }
      var frontend =
          parsed.filter(at -> !Templates.is(row) || Templates.allows(row, at.endpoint(), faults));
      var backends = frontend.map(one -> ServiceRow.backends(one, text, faults)).orElse(List.of());
      return new Vip(text, frontend, backends, List.copyOf(faults));
    }
  }

  /** The parsed entries of one version of a row. */
  public static final class Vips {
    static final Vips NONE = new Vips(List.of(), Map.of());

    /** Up to so many entries are parsed again, because keeping them takes memory. */
    private static final int FEW = 16;

    /** The other columns that the meaning of an entry depends on. */
    private final List<Object> context;

    /** In the order of their keys. */
    private final Map<String, Vip> entries;

    private Vips(List<Object> context, Map<String, Vip> entries) {
      this.context = context;
      this.entries = entries;
    }

    /** Parses another version, as far as it differs. */
    Vips with(LoadBalancer row, Map<String, String> vips) {
      var now = List.<Object>of(row.getProtocol(), row.getOptionsMap());
      var known = now.equals(context) ? entries : Map.<String, Vip>of();
      var next = LinkedHashMap.<String, Vip>newLinkedHashMap(vips.size());
      for (var key : Ordering.natural().sortedCopy(vips.keySet())) {
        var text = vips.get(key);
        var same = known.get(key);
        next.put(key, same != null && same.text().equals(text) ? same : Vip.parse(row, key, text));
      }
      return new Vips(now, next);
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof Vips vips
          && context.equals(vips.context)
          && entries.equals(vips.entries);
    }

    @Override
    public int hashCode() {
      return entries.hashCode();
    }

    Vips ifMany() {
      return entries.size() > FEW ? this : NONE;
    }

    Map<Frontend, List<Endpoint>> services(List<String> faults) {
      var services = LinkedHashMap.<Frontend, List<Endpoint>>newLinkedHashMap(entries.size());
      for (var vip : entries.values()) {
        faults.addAll(vip.faults());
        vip.frontend()
            .filter(frontend -> services.putIfAbsent(frontend, vip.backends()) != null)
            .ifPresent(twice -> faults.add("vips contain " + twice.text() + " twice; remove one"));
      }
      return services;
    }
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
