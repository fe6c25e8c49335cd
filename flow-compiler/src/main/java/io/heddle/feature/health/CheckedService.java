package io.heddle.feature.health;

import io.heddle.feature.function.FunctionGroups;
import io.heddle.feature.health.HealthChecks.Check;
import io.heddle.feature.health.ServiceProbes.Sender;
import io.heddle.model.host.LostHosts;
import io.heddle.model.host.PortClaims;
import io.heddle.model.net.PortAddresses;
import io.heddle.model.schema.AllRows;
import io.heddle.model.schema.Row;
import io.heddle.v1.Chassis;
import io.heddle.v1.ChassisTemplateVar;
import io.heddle.v1.LoadBalancerHealthCheck;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.LogicalSwitchPortHealthCheck;
import io.heddle.v1.NbGlobal;
import io.heddle.v1.NetworkFunction;
import io.heddle.v1.PortBinding;
import io.heddle.v1.ServiceMonitor;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * A service that load balancers or health checks of ports want to have checked, or a network
 * function.
 *
 * @param place empty if its port is not bound
 * @param reach whether probes can reach it
 * @param type the type of its row
 * @param reports the {@link LogicalSwitchPortHealthCheck} rows that have its status
 */
record CheckedService(
    Check check, Optional<Place> place, Reach reach, String type, List<UUID> reports) {
  /** Whether probes can reach a service. */
  enum Reach {
    /** Probes decide, if its port is bound. */
    PROBED,
    /** Its port gets no probes, so the service has no status. */
    UNPROBED,
    /** The host of its port is lost, so the service is offline. */
    LOST
  }

  private static CheckedService of(Check check, Optional<Place> place, String type, AllRows rows) {
    if (rows.byName(LogicalSwitchPort.class, check.target().port())
        .filter(HealthChecks::isUnprobed)
        .isPresent()) {
      return new CheckedService(check, Optional.empty(), Reach.UNPROBED, type, List.of());
    }
    boolean lost = place.filter(at -> LostHosts.contain(at.chassis(), rows)).isPresent();
    return new CheckedService(check, place, lost ? Reach.LOST : Reach.PROBED, type, List.of());
  }

  /**
   * All checked services, by the UUID of their row. The oldest load balancer decides how, or else
   * the oldest check of the port.
   */
  static Map<UUID, CheckedService> in(AllRows snapshot) {
    Supplier<Set<UUID>> variables = () -> snapshot.rows(ChassisTemplateVar.class).keySet();
    var services = new LinkedHashMap<UUID, CheckedService>();
    snapshot.rows(LoadBalancerHealthCheck.class).values().stream()
        .flatMap(row -> row.as(LoadBalancerHealthCheck.class).getLoadBalancersList().stream())
        .distinct()
        .map(UUID::fromString)
        .sorted()
        .flatMap(uuid -> HealthChecks.of(uuid, variables, snapshot).all().stream())
        .forEach(
            check ->
                services.computeIfAbsent(
                    check.target().row(),
                    row -> of(check, place(check, snapshot), "load-balancer", snapshot)));
    snapshot.rows(LogicalSwitchPortHealthCheck.class).keySet().stream()
        .sorted()
        .forEach(uuid -> add(uuid, PortChecks.of(uuid, snapshot).checks(), snapshot, services));
    snapshot.rows(NetworkFunction.class).values().stream()
        .flatMap(function -> forwarding(function, snapshot).stream())
        .forEach(service -> services.put(service.check().target().row(), service));
    return services;
  }

  private static Optional<CheckedService> forwarding(Row function, AllRows snapshot) {
    Function<String, Optional<String>> options =
        name ->
            snapshot
                .values(NbGlobal.class)
                .filter(global -> global.containsOptions(name))
                .map(global -> global.getOptionsOrThrow(name))
                .findFirst();
    var inport = FunctionGroups.port(function.as(NetworkFunction.class).getInport(), snapshot);
    return FunctionChecks.of(function, options, snapshot)
        .check()
        .map(
            check -> {
              var place =
                  inport.flatMap(
                      in -> place(check, snapshot).map(at -> at.through(in.getTunnelKey())));
              return of(check, place, FunctionGroups.MONITOR, snapshot);
            });
  }

  /** A row of several ports has the status of the first one. */
  private static void add(
      UUID row, List<Check> checks, AllRows snapshot, Map<UUID, CheckedService> services) {
    for (int i = 0; i < checks.size(); i++) {
      var check = checks.get(i);
      var service =
          services.computeIfAbsent(
              check.target().row(),
              key -> of(check, place(check, snapshot), "logical-switch-port", snapshot));
      if (i == 0) {
        services.put(check.target().row(), service.with(row));
      }
    }
  }

  private CheckedService with(UUID report) {
    var all = Stream.concat(reports.stream(), Stream.of(report)).toList();
    return new CheckedService(check, place, reach, type, all);
  }

  private static Optional<Place> place(Check check, AllRows snapshot) {
    return snapshot
        .byName(LogicalSwitchPort.class, check.target().port())
        .filter(port -> !port.hasEnabled() || port.getEnabled())
        .flatMap(
            port ->
                PortClaims.of(port, snapshot)
                    .holder()
                    .flatMap(claim -> place(check, port, claim, snapshot)));
  }

  private static Optional<Place> place(
      Check check, LogicalSwitchPort port, Row claim, AllRows snapshot) {
    var binding = claim.as(PortBinding.class);
    var chassis = UUID.fromString(binding.getChassis());
    var logicalSwitch = UUID.fromString(port.getLogicalSwitch());
    var backend = check.target().backend();
    var name = snapshot.get(Chassis.class, chassis).map(Chassis::getName);
    var datapath =
        snapshot.get(LogicalSwitch.class, logicalSwitch).map(LogicalSwitch::getTunnelKey);
    if (name.isEmpty() || datapath.isEmpty()) {
      return Optional.empty();
    }
    var sender =
        new Sender(
            datapath.get(),
            port.getTunnelKey(),
            backend.ip(),
            check.target().protocol(),
            backend.port());
    return Optional.of(
        new Place(
            chassis,
            name.get(),
            sender,
            mac(check, port, binding),
            check.source(),
            port.getTunnelKey()));
  }

  /** The MAC address that belongs to the IP address, or else the port's first one; 0 if unknown. */
  private static long mac(Check check, LogicalSwitchPort port, PortBinding binding) {
    var ip = check.target().backend().ip().toString();
    long first = 0;
    for (var addresses : PortAddresses.of(port)) {
      if (addresses instanceof PortAddresses.Known known) {
        if (known.ips().stream().anyMatch(own -> own.toString().equals(ip))) {
          return known.mac();
        }
        first = first == 0 ? known.mac() : first;
      }
    }
    var seen = binding.getSeenMac();
    return first != 0 || seen.isEmpty() ? first : PortAddresses.macBits(seen);
  }

  /**
   * The row with the result.
   *
   * @param status empty if there is no result yet
   */
  ServiceMonitor row(Optional<String> status) {
    var target = check.target();
    var row =
        ServiceMonitor.newBuilder()
            .setLogicalPort(target.port())
            .setIp(target.backend().ip().toString())
            .setPort(target.backend().port())
            .setProtocol(target.protocol())
            .setType(type)
            .setSrcIp(check.source().toString())
            .setChassisName(place.map(Place::chassisName).orElse(""));
    switch (reach) {
      case PROBED -> status.ifPresent(row::setStatus);
      case LOST -> row.setStatus(ServiceCheck.OFFLINE);
      case UNPROBED -> row.clearStatus();
    }
    return row.build();
  }
}
