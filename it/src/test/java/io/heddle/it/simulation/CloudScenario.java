package io.heddle.it.simulation;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.heddle.model.state.Outcome;
import io.heddle.v1.Chassis;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.PortBinding;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** A {@link Tenant} changes its network, while VMs use DHCP and peers exchange routes. */
final class CloudScenario implements Scenario {
  private static final Duration BUILDING = Duration.ofSeconds(30);

  private final SimulatedCluster cluster;
  private final FlowInvariant flows;
  private final RouteInvariant routes;
  private final OwnerInvariant owners;
  private final Tenant tenant;
  private final OptionalFeatures features;
  private final boolean varies;
  private Optional<VariedCommits> varied = Optional.empty();
  private Optional<DhcpInvariant> dhcp = Optional.empty();

  CloudScenario(SimulatedCluster cluster, FlowInvariant flows, Setup setup) {
    this.varies = setup.has(Setup.Event.VARIED_COMMITS);
    this.cluster = cluster;
    this.flows = flows;
    this.routes = new RouteInvariant(cluster);
    this.owners = new OwnerInvariant(cluster);
    this.tenant = new Tenant(cluster, flows::await);
    this.features = new OptionalFeatures(setup.features(), cluster, tenant::send);
    for (var host : cluster.hosts()) {
      host.addManager(cluster.members().get(host.number() % cluster.members().size()));
    }
  }

  @Override
  public void prepare() {
    var log = cluster.log();
    cluster
        .time()
        .runUntil(
            () -> log.newest().rows(Chassis.class).size() == cluster.hosts().size(), BUILDING);
    var built = tenant.build(features.rows());
    cluster.time().runUntil(built::isDone, BUILDING);
    assertInstanceOf(Outcome.Committed.class, built.getNow(null), () -> "" + built.getNow(null));
  }

  @Override
  public void work() {
    dhcp = Optional.of(new DhcpInvariant(cluster));
    tenant.work();
    features.work();
    if (varies) {
      varied = Optional.of(new VariedCommits(cluster, tenant::submit));
    }
  }

  @Override
  public void stop() {
    tenant.stop();
    features.stop();
    varied.ifPresent(VariedCommits::stop);
  }

  @Override
  public void changeOnceMore() {
    features.changeRow();
  }

  @Override
  public void watch() {
    flows.watch();
    routes.watch();
    owners.watch();
    dhcp.ifPresent(DhcpInvariant::watch);
  }

  @Override
  public List<String> lacking() {
    var lacking = new ArrayList<>(flows.lacking(cluster.hosts()));
    var plugged =
        cluster.hosts().stream().flatMap(host -> host.vms().stream()).collect(Collectors.toSet());
    for (var row : cluster.log().newest().rows(LogicalSwitchPort.class).values()) {
      var port = row.as(LogicalSwitchPort.class);
      if (port.getUp() != (plugged.contains(port.getName()) || !port.getType().isEmpty())) {
        lacking.add("port " + port.getName() + " is " + (port.getUp() ? "up" : "down"));
      }
    }
    for (var host : cluster.hosts()) {
      if (!claims(host).equals(Set.copyOf(host.vms()))) {
        lacking.add(host.name() + " has " + host.vms() + ", but claims " + claims(host));
      }
    }
    lacking.addAll(routes.lacking());
    lacking.addAll(features.lacking());
    varied.map(VariedCommits::lacking).ifPresent(lacking::addAll);
    if (!dhcp.map(DhcpInvariant::areServed).orElse(true)) {
      lacking.add("a VM gets no DHCP");
    }
    if (tenant.waits()) {
      lacking.add("a client waits for its commit");
    }
    return lacking;
  }

  /** The ports that a host claims in the rows, also those that do not exist. */
  private Set<String> claims(SimulatedHost host) {
    var rows = cluster.log().newest();
    return rows.index(Chassis.class, "name", host.name()).stream()
        .flatMap(chassis -> rows.index(PortBinding.class, "chassis", chassis.toString()).stream())
        .flatMap(uuid -> rows.get(PortBinding.class, uuid).stream())
        .map(PortBinding::getLogicalPort)
        .collect(Collectors.toSet());
  }
}
