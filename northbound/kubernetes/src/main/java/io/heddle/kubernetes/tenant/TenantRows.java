package io.heddle.kubernetes.tenant;

import com.google.common.collect.Sets;
import io.heddle.kubernetes.cluster.Acls;
import io.heddle.kubernetes.cluster.ClusterRows;
import io.heddle.kubernetes.cluster.Names;
import io.heddle.kubernetes.cluster.Ports;
import io.heddle.kubernetes.cluster.Scope;
import io.heddle.kubernetes.object.ObjectId;
import io.heddle.kubernetes.object.Policy;
import io.heddle.kubernetes.object.TenantNetwork;
import io.heddle.kubernetes.store.DesiredRows;
import io.heddle.kubernetes.store.OwnedRows;
import io.heddle.kubernetes.store.Part;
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

  /** The key in the external_ids of a router or switch for the network's specification. */
  private static final String SPEC = "k8s.heddle.io/spec";

  private final TenantInputs in;
  private final DesiredRows rows;
  private final TenantEgress wayOut;
  private final Consumer<Scope> groups;
  private final Set<ObjectId> outdated = new HashSet<>();
  private boolean hadPrimaries;
  private boolean probed;

  /**
   * @param groups is called for the load balancer groups that come or go
   */
  public TenantRows(
      TenantInputs in, DesiredRows rows, TenantEgress wayOut, Consumer<Scope> groups) {
    this.in = in;
    this.rows = rows;
    this.wayOut = wayOut;
    this.groups = groups;
  }

  /** Whether a tenant network needs this load balancer group. */
  public boolean has(Scope scope) {
    return scope.equals(Scope.TENANTS)
        ? wayOut.exists()
        : get(Tenant.id(scope.name())).filter(one -> one.spec.primary()).isPresent();
  }

  /**
   * Writes the rows, and returns the networks that have got their link addresses.
   *
   * @param isolatedPods whether any pod belongs into a primary network, which may not exist
   */
  public Set<ObjectId> settle(boolean isolatedPods) {
    var linked = wayOut.placements().settle();
    in.engine.settle();
    outdated.addAll(wayOut.takeMoved());
    if (hadPrimaries != wayOut.exists()) {
      hadPrimaries = wayOut.exists();
      groups.accept(Scope.TENANTS);
    }
    for (var id : outdated) {
      var part = Part.about(id, get(id).map(one -> one.spec.uid()).orElse(""), "rows of " + id);
      get(id).ifPresent(tenant -> build(tenant, part));
      rows.replace(part);
      wayOut.announce(id, get(id));
      Stream.of(Scope.Level.TENANT, Scope.Level.ENTRANCE)
          .forEach(level -> groups.accept(new Scope(level, id.path())));
    }
    if (!outdated.isEmpty() || probed != isolatedPods) {
      probed = isolatedPods;
      rows.replace(portGroups());
    }
    outdated.clear();
    return linked;
  }

  /** Returns the stored specifications, and notes the stored placements. */
  Map<ObjectId, TenantNetwork.Spec> recover(Snapshot snapshot) {
    var stored = new HashMap<ObjectId, TenantNetwork.Spec>();
    Stream.concat(
            snapshot.rows(LogicalRouter.class).values().stream()
                .map(row -> row.as(LogicalRouter.class).getExternalIdsMap()),
            snapshot.rows(LogicalSwitch.class).values().stream()
                .map(row -> row.as(LogicalSwitch.class).getExternalIdsMap()))
        .filter(marks -> marks.containsKey(SPEC) && marks.containsKey(OwnedRows.OWNER))
        .forEach(
            marks ->
                stored.put(
                    Tenant.id(marks.get(OwnedRows.OWNER).replaceFirst(".* ", "")),
                    TenantNetwork.Spec.parse(marks.get(SPEC))));
    stored.values().removeIf(spec -> !spec.faults().isEmpty());
    // The rows of release 0.4.0 have no specification.
    Sets.union(stored.keySet(), in.networks.all().keySet())
        .forEach(id -> wayOut.placements().recover(id, snapshot));
    return stored;
  }

  /**
   * @param successor whether the network shares only its name with the former one
   */
  void set(ObjectId id, Optional<Tenant> tenant, boolean successor) {
    wayOut.placements().set(id, tenant.filter(one -> one.spec.primary()), successor);
    outdated.add(id);
  }

  void changed(Tenant tenant) {
    outdated.add(tenant.id);
  }

  Optional<Tenant> get(ObjectId id) {
    return in.tenants.get(id);
  }

  private void build(Tenant tenant, Part part) {
    tenant.addresses.segments().forEach(segment -> addSwitch(tenant, segment, part));
    var router = LogicalRouter.newBuilder().setName(tenant.rowName(""));
    if (tenant.spec.primary()) {
      wayOut.connect(tenant, router, part);
    }
    if (tenant.spec.hasRouter()) {
      part.add(tenant.router(), router.putExternalIds(SPEC, tenant.spec.source()));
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
    part.add(uuid, spec.hasRouter() ? row : row.putExternalIds(SPEC, spec.source()));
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
    if (probed || !in.tenants.all().isEmpty()) {
      Stream.of(PROBED, TRACKED)
          .forEach(name -> part.add(Names.uuid(name), PortGroup.newBuilder().setName(name)));
      for (var lock :
          List.of(
              Acls.ingress("only for probes", "outport == @" + PROBED + " && ip"),
              Acls.beforeServices("only for probes", "inport == @" + PROBED + " && ip"))) {
        part.add(
            Names.uuid(lock.getMatch()),
            lock.addPortGroups(Names.uuid(PROBED).toString())
                .setPriority(ProbePort.LOCK_PRIORITY)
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
