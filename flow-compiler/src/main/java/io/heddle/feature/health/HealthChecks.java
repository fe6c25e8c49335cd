package io.heddle.feature.health;

import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.framework.flow.Family;
import io.heddle.framework.rule.Templates;
import io.heddle.framework.topology.BoundPorts;
import io.heddle.framework.topology.Endpoint;
import io.heddle.model.host.ServiceMonitors;
import io.heddle.model.net.Address;
import io.heddle.model.schema.RowSource;
import io.heddle.v1.ChassisTemplateVar;
import io.heddle.v1.LoadBalancer;
import io.heddle.v1.LoadBalancerHealthCheck;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.ServiceMonitor;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The back ends of load balancers that are checked, and whether they can be used. */
public final class HealthChecks {
  private static final String KEY = "logical_port,ip,port,protocol";

  /** Types of ports whose machines have no interface on any host. */
  private static final Set<String> UNPROBED_TYPES =
      Set.of("external", "localnet", "l2gateway", "vtep", "router", "switch");

  private HealthChecks() {}

  /** Whether a port is enabled, but no probe can reach its machines. */
  static boolean isUnprobed(LogicalSwitchPort port) {
    return UNPROBED_TYPES.contains(port.getType()) && (!port.hasEnabled() || port.getEnabled());
  }

  /**
   * A service of a VM. Load balancers that have the same back end share its check.
   *
   * @param port name of the VM's switch port
   * @param backend has port 0 for ICMP
   * @param protocol "tcp", "udp" or "icmp"
   */
  public record Target(String port, Endpoint backend, String protocol) {
    /** The UUID that the controller gives the target's {@link ServiceMonitor} row. */
    public UUID row() {
      return ServiceMonitors.uuid(key());
    }

    /** The key of the row in the index {@link #KEY}. */
    private String key() {
      return String.join(",", port, backend.ip().toString(), "" + backend.port(), protocol);
    }
  }

  /**
   * How a back end is checked.
   *
   * @param source the source address of the probes
   */
  public record Check(Target target, Address source, CheckTiming timing) {}

  /**
   * The health checks of a load balancer.
   *
   * @param all those of a template are for all chassis
   */
  public record Checks(Set<Check> all, Set<String> faults) {}

  /**
   * The health checks of a load balancer in one place.
   *
   * @param services the services with health checks, and the check of each back end; back ends that
   *     cannot be checked are missing
   */
  private record Local(Map<Endpoint, Map<Endpoint, Check>> services, List<String> faults) {
    private static final Local NONE = new Local(Map.of(), List.of());

    Stream<Check> all() {
      return services.values().stream().flatMap(backends -> backends.values().stream());
    }
  }

  /**
   * Reads the health checks of a load balancer from its rows.
   *
   * @param variables returns all {@link ChassisTemplateVar} rows; asked only for templates
   */
  public static Checks of(UUID loadBalancer, Supplier<Set<UUID>> variables, RowSource rows) {
    var row = rows.row(LoadBalancer.class, loadBalancer).orElseThrow().as(LoadBalancer.class);
    // Services without variables are on all chassis.
    var values = Stream.of(Map.<String, String>of());
    if (Templates.is(row) && !checks(loadBalancer, rows).isEmpty()) {
      var defined =
          variables.get().stream()
              .sorted()
              .flatMap(uuid -> rows.row(ChassisTemplateVar.class, uuid).stream())
              .map(found -> found.as(ChassisTemplateVar.class).getVariablesMap());
      values = Stream.concat(values, defined).distinct();
    }
    var all = new LinkedHashSet<Check>();
    var faults = new LinkedHashSet<String>();
    values
        .map(here -> local(loadBalancer, here, rows))
        .forEach(
            local -> {
              local.all().forEach(all::add);
              faults.addAll(local.faults());
            });
    return new Checks(all, faults);
  }

  private static Set<UUID> checks(UUID loadBalancer, RowSource rows) {
    return rows.index(LoadBalancerHealthCheck.class, "load_balancers", "" + loadBalancer);
  }

  /**
   * @param variables the values of a template's variables on a chassis
   */
  private static Local local(UUID loadBalancer, Map<String, String> variables, RowSource rows) {
    var found = checks(loadBalancer, rows);
    if (found.isEmpty()) {
      return Local.NONE;
    }
    var row = rows.row(LoadBalancer.class, loadBalancer).orElseThrow().as(LoadBalancer.class);
    if (row.getProtocol().equals("sctp")) {
      return new Local(Map.of(), List.of("health checks support only TCP and UDP; remove them"));
    }
    var faults = new ArrayList<String>();
    var vips =
        Templates.is(row)
            // Their faults are reported elsewhere.
            ? Templates.vips(row, Optional.of(variables), new ArrayList<>())
            : row.getVipsMap();
    var services = new LinkedHashMap<Endpoint, Map<Endpoint, Check>>();
    var sources = CheckSource.in(row, faults);
    found.stream()
        .sorted()
        .flatMap(uuid -> rows.row(LoadBalancerHealthCheck.class, uuid).stream())
        .map(check -> check.as(LoadBalancerHealthCheck.class))
        .forEach(
            check ->
                Templates.value(row, check.getVip(), variables)
                    .ifPresent(
                        vip ->
                            add(check, vip, vips, row.getProtocol(), sources, services, faults)));
    return new Local(services, List.copyOf(faults));
  }

  private static void add(
      LoadBalancerHealthCheck check,
      String vip,
      Map<String, String> vips,
      String protocol,
      Map<Address, CheckSource> sources,
      Map<Endpoint, Map<Endpoint, Check>> services,
      List<String> faults) {
    var checked = services(vip, vips);
    // Octavia creates the check of a pool before the pool has a listener or members.
    if (checked.isEmpty() && !check.containsExternalIds("octavia:healthmonitor")) {
      faults.add(
          "health check of \""
              + check.getVip()
              + "\": vips do not contain this address; set vip to one of them");
    }
    var timing =
        CheckTiming.of(check.getOptionsMap(), "health check of " + check.getVip() + " ", faults);
    checked.forEach(
        (service, backends) -> {
          if (service.port() == 0) {
            faults.add(
                "health check of "
                    + service
                    + " has no effect: the service has no port; add the port to vips");
          } else {
            services.putIfAbsent(
                service, checks(service, backends, protocol, sources, timing, faults));
          }
        });
  }

  /** The services with this address; with any port if the text contains none. */
  private static Map<Endpoint, String> services(String vip, Map<String, String> vips) {
    var all = new HashMap<Endpoint, String>();
    vips.forEach(
        (service, backends) ->
            Endpoint.parse(service).ifPresent(found -> all.putIfAbsent(found, backends)));
    var wanted = Endpoint.parse(vip);
    if (wanted.isEmpty()) {
      return Map.of();
    }
    if (wanted.get().port() != 0 || all.containsKey(wanted.get())) {
      all.keySet().retainAll(List.of(wanted.get()));
    } else {
      all.keySet().removeIf(service -> !service.ip().equals(wanted.get().ip()));
    }
    return all;
  }

  private static Map<Endpoint, Check> checks(
      Endpoint service,
      String backends,
      String protocol,
      Map<Address, CheckSource> sources,
      CheckTiming timing,
      List<String> faults) {
    var checks = new LinkedHashMap<Endpoint, Check>();
    for (var word : backends.split(",", -1)) {
      var backend = Endpoint.parse(word).filter(b -> Family.of(b.ip()) == Family.of(service.ip()));
      if (backend.isEmpty()) {
        continue;
      }
      var ip = backend.get().ip();
      var source = sources.get(ip);
      if (source == null) {
        faults.add(
            "back end "
                + backend.get()
                + " gets no connections: ip_port_mappings do not contain "
                + ip.toString()
                + ", which the health check needs; add it");
        continue;
      }
      int port = backend.get().port() == 0 ? service.port() : backend.get().port();
      var target =
          new Target(source.port(), new Endpoint(ip, port), protocol.isEmpty() ? "tcp" : protocol);
      checks.put(backend.get(), new Check(target, source.ip(), timing));
    }
    return checks;
  }

  private record LocalOf(UUID loadBalancer, Optional<UUID> chassis) implements Query<Local> {
    @Override
    public Local answer(Reads network) {
      var variables = chassis.map(here -> network.ask(new Templates.VariablesOf(here)));
      return local(loadBalancer, variables.orElse(Map.of()), network);
    }
  }

  /**
   * The checked services of a load balancer of which no back end gets connections. Those of a
   * template are left out.
   */
  public static List<Endpoint> dead(UUID loadBalancer, Reads network) {
    return network.ask(new LocalOf(loadBalancer, Optional.empty())).services().entrySet().stream()
        .filter(service -> !service.getValue().isEmpty())
        .filter(
            service ->
                service.getValue().values().stream()
                    .noneMatch(check -> network.ask(new Available(check.target()))))
        .map(Map.Entry::getKey)
        .toList();
  }

  /** Removes back ends that health checks have found to be out of order. */
  public static List<Endpoint> available(
      UUID loadBalancer,
      Optional<UUID> chassis,
      Endpoint service,
      List<Endpoint> backends,
      Reads network) {
    var checks = network.ask(new LocalOf(loadBalancer, chassis)).services().get(service);
    return checks == null
        ? backends
        : backends.stream()
            .filter(
                backend ->
                    Optional.ofNullable(checks.get(backend))
                        .filter(check -> network.ask(new Available(check.target())))
                        .isPresent())
            .toList();
  }

  /**
   * Whether a back end gets new connections: its port is bound, and no check has failed. A back end
   * that has not been checked yet, or cannot be checked, gets connections.
   */
  private record Available(Target target) implements Query<Boolean> {
    @Override
    public Boolean answer(Reads network) {
      if (network
          .values(LogicalSwitchPort.class, "name", target.port())
          .anyMatch(HealthChecks::isUnprobed)) {
        return true;
      }
      return network
              .values(ServiceMonitor.class, KEY, target.key())
              .noneMatch(row -> row.getStatus().equals(ServiceCheck.OFFLINE))
          && network.index(LogicalSwitchPort.class, "name", target.port()).stream()
              .anyMatch(
                  uuid -> network.ask(new BoundPorts.WhereaboutsOf(uuid)).placed().isPresent());
    }
  }
}
