package io.heddle.kubernetes.tenant;

import io.heddle.kubernetes.cluster.Acls;
import io.heddle.kubernetes.cluster.ClusterRows;
import io.heddle.kubernetes.cluster.ClusterSettings;
import io.heddle.kubernetes.cluster.Names;
import io.heddle.kubernetes.cluster.Ports;
import io.heddle.kubernetes.cluster.Scope;
import io.heddle.kubernetes.object.Cidr;
import io.heddle.kubernetes.object.ObjectId;
import io.heddle.kubernetes.object.Policy;
import io.heddle.kubernetes.object.TenantNetwork;
import io.heddle.kubernetes.store.DesiredRows;
import io.heddle.kubernetes.store.Part;
import io.heddle.model.schema.FormatVersion;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.PortGroup;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The switches and routers of tenant networks. */
public final class TenantRows {
  /** The group of the interfaces that tenants' pods have in the pod network. */
  public static final String PROBED = "k8s_probed";

  /** The group of the further interfaces with a policy. */
  public static final String TRACKED = "k8s_tracked";

  private final DesiredRows rows;
  private final ClusterSettings settings;
  private final WayOut wayOut;
  private final Consumer<Scope> groups;
  private final Map<ObjectId, Tenant> tenants = new HashMap<>();
  private final Set<ObjectId> outdated = new HashSet<>();

  /**
   * @param groups is called for the load balancer groups that come or go
   */
  public TenantRows(
      DesiredRows rows, ClusterSettings settings, WayOut wayOut, Consumer<Scope> groups) {
    this.rows = rows;
    this.settings = settings;
    this.wayOut = wayOut;
    this.groups = groups;
  }

  /** Whether a tenant network needs this load balancer group. */
  public boolean has(Scope scope) {
    return scope.equals(Scope.TENANTS)
        ? wayOut.exists()
        : get(Tenant.id(scope.name())).filter(one -> one.spec.primary()).isPresent();
  }

  /** Returns whether the way out has changed for all networks. */
  public boolean settle(List<Cidr> serviceNetworks) {
    boolean all = wayOut.settle(serviceNetworks);
    if (all) {
      outdated.addAll(tenants.keySet());
      groups.accept(Scope.TENANTS);
    }
    for (var id : outdated) {
      var part = Part.about(id, get(id).map(one -> one.spec.uid()).orElse(""), "rows of " + id);
      get(id).ifPresent(tenant -> build(tenant, part));
      rows.replace(part);
      Stream.of(Scope.Level.TENANT, Scope.Level.ENTRANCE)
          .forEach(level -> groups.accept(new Scope(level, id.path())));
    }
    if (!outdated.isEmpty()) {
      rows.replace(portGroups());
    }
    outdated.clear();
    return all;
  }

  /**
   * Adds a network, or returns the reasons against it. A running network outlasts a further subnet
   * that cannot work.
   */
  List<String> add(
      ObjectId id, TenantNetwork.Spec spec, List<Cidr> serviceNetworks, Snapshot snapshot) {
    var faults = tryToAdd(id, spec, serviceNetworks, snapshot);
    var running =
        spec.blocks().stream()
            .takeWhile(block -> WayOut.translates(id, block.network(), snapshot))
            .toList();
    if (faults.isEmpty()
        || spec.topology() != TenantNetwork.Topology.LAYER3
        || running.isEmpty()
        || !tryToAdd(id, spec.with(running), serviceNetworks, snapshot).isEmpty()) {
      return faults;
    }
    faults.forEach(why -> tenants.get(id).faults.add("its further subnets are not used: " + why));
    return List.of();
  }

  private List<String> tryToAdd(
      ObjectId id, TenantNetwork.Spec spec, List<Cidr> serviceNetworks, Snapshot snapshot) {
    if (!spec.faults().isEmpty()) {
      return spec.faults();
    } else if (FormatVersion.of(snapshot) < FormatVersion.KUBERNETES_TENANTS) {
      return List.of("some members of Heddle do not know tenant networks; upgrade all");
    }
    var tenant = new Tenant(id, spec);
    var fault =
        spec.primary() ? wayOut.add(tenant, serviceNetworks, snapshot) : Optional.<String>empty();
    if (fault.isEmpty()) {
      tenants.put(id, tenant);
      outdated.add(id);
    }
    return fault.stream().toList();
  }

  void remove(ObjectId id) {
    tenants.remove(id);
    wayOut.remove(id);
    outdated.add(id);
  }

  void changed(Tenant tenant) {
    outdated.add(tenant.id);
  }

  Optional<Tenant> get(ObjectId id) {
    return Optional.ofNullable(tenants.get(id));
  }

  private void build(Tenant tenant, Part part) {
    part.faults().addAll(tenant.faults);
    tenant.addresses.segments().forEach(segment -> addSwitch(tenant, segment, part));
    var router = LogicalRouter.newBuilder().setName(tenant.rowName(""));
    if (tenant.spec.primary()) {
      wayOut.connect(tenant, router, part);
    }
    if (tenant.spec.hasRouter()) {
      part.add(tenant.router(), router);
    }
  }

  private static void addSwitch(Tenant tenant, TenantAddresses.Segment segment, Part part) {
    var spec = tenant.spec;
    var suffix = spec.topology() == TenantNetwork.Topology.LAYER3 ? ":" + segment.index : "";
    var uuid = Tenant.logicalSwitch(tenant.id, segment.index);
    var row = LogicalSwitch.newBuilder().setName(tenant.rowName(suffix));
    if (spec.primary()) {
      Stream.of(Scope.TENANTS, tenant.scope(Scope.Level.TENANT))
          .forEach(scope -> row.addLoadBalancerGroup(ClusterRows.group(scope).toString()));
    }
    part.add(uuid, row);
    if (spec.hasRouter()) {
      var port =
          LogicalRouterPort.newBuilder()
              .setName(tenant.rowName(suffix + ":gateway"))
              .setLogicalRouter(tenant.router().toString())
              .setMac(Names.mac(segment.gateways.get(0)));
      for (int i = 0; i < segment.subnets.size(); i++) {
        port.addNetworks(segment.gateways.get(i) + "/" + segment.subnets.get(i).length());
      }
      if (spec.primary() && tenant.hasMachines()) {
        Ports.advertise(port);
      }
      attach(port, uuid, part);
    } else if (spec.topology() == TenantNetwork.Topology.LOCALNET) {
      var wire =
          LogicalSwitchPort.newBuilder()
              .setName(tenant.rowName(":wire"))
              .setLogicalSwitch(uuid.toString())
              .setType("localnet")
              .addAddresses("unknown")
              .putOptions("network_name", spec.physicalNetwork());
      part.add(Names.uuid(wire.getName()), spec.vlan() == 0 ? wire : wire.setTag(spec.vlan()));
    }
  }

  /** Adds a router's port, and its link to a switch. */
  static void attach(LogicalRouterPort.Builder port, UUID logicalSwitch, Part part) {
    var link = Ports.link(port.getName() + ":link", logicalSwitch, port.getName());
    part.add(Names.uuid(port.getName()), port);
    part.add(Names.uuid(link.getName()), link);
  }

  private Part portGroups() {
    var part = Part.of("ports of tenants");
    if (!tenants.isEmpty()) {
      Stream.of(PROBED, TRACKED)
          .forEach(name -> part.add(Names.uuid(name), PortGroup.newBuilder().setName(name)));
      for (var lock :
          List.of(
              Acls.ingress("only for probes", "outport == @" + PROBED + " && ip"),
              Acls.beforeServices("only for probes", "inport == @" + PROBED + " && ip"))) {
        part.add(
            Names.uuid(lock.getMatch()),
            lock.addPortGroups(Names.uuid(PROBED).toString())
                .setPriority(ProbePort.lockPriority(settings))
                .setAction("drop"));
      }
      // After all policies. It makes the switch track connections, so that replies pass a policy
      // without rules.
      var last =
          Acls.ingress("no policy", "outport == @" + TRACKED + " && ip")
              .setTier(Policy.Tier.BASELINE.number());
      part.add(
          Names.uuid(last.getMatch()),
          last.addPortGroups(Names.uuid(TRACKED).toString()).setAction("allow-related"));
    }
    return part;
  }
}
