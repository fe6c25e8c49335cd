package io.heddle.kubernetes.rows;

import com.google.common.collect.ListMultimap;
import com.google.common.collect.Multimaps;
import com.google.common.collect.Sets;
import io.heddle.kubernetes.cluster.Claims;
import io.heddle.kubernetes.cluster.ClusterRows;
import io.heddle.kubernetes.cluster.ClusterSettings;
import io.heddle.kubernetes.cluster.FormerNetworks;
import io.heddle.kubernetes.cluster.Inventory;
import io.heddle.kubernetes.cluster.IsolatingAcls;
import io.heddle.kubernetes.cluster.Names;
import io.heddle.kubernetes.cluster.NodeRows;
import io.heddle.kubernetes.cluster.Scope;
import io.heddle.kubernetes.cluster.SecondaryOnly;
import io.heddle.kubernetes.cluster.UnsupportedObjects;
import io.heddle.kubernetes.object.AddressClaim;
import io.heddle.kubernetes.object.AttachmentDefinition;
import io.heddle.kubernetes.object.ClusterObject;
import io.heddle.kubernetes.object.EndpointSlice;
import io.heddle.kubernetes.object.Namespace;
import io.heddle.kubernetes.object.Node;
import io.heddle.kubernetes.object.ObjectId;
import io.heddle.kubernetes.object.ObjectKind;
import io.heddle.kubernetes.object.Pod;
import io.heddle.kubernetes.object.Policy;
import io.heddle.kubernetes.object.Service;
import io.heddle.kubernetes.object.TenantNetwork;
import io.heddle.kubernetes.service.Detours;
import io.heddle.kubernetes.service.HostPorts;
import io.heddle.kubernetes.store.DesiredRows;
import io.heddle.kubernetes.store.Fault;
import io.heddle.kubernetes.store.Grant;
import io.heddle.kubernetes.store.RowWriter;
import io.heddle.kubernetes.tenant.Memberships;
import io.heddle.kubernetes.tenant.TenantEgress;
import io.heddle.kubernetes.tenant.TenantInputs;
import io.heddle.kubernetes.tenant.TenantLeases;
import io.heddle.kubernetes.tenant.TenantPolicies;
import io.heddle.kubernetes.tenant.TenantRows;
import io.heddle.kubernetes.tenant.Tenants;
import io.heddle.kubernetes.vm.GuestDhcp;
import io.heddle.kubernetes.vm.Machines;
import io.heddle.model.state.Change;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.Chassis;
import io.heddle.v1.LogicalSwitchPort;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/**
 * Translates Kubernetes' objects into rows, incrementally: a change computes only the parts that
 * depend on it. The result depends on nothing but the objects, the addresses in the store, and the
 * foreign rows that pods and nodes name. Not safe for threads.
 */
public final class Translation {

  private final ClusterSettings settings;
  private final DesiredRows rows;

  /** The pods and policies with outdated rows. */
  private final Set<ObjectId> outdated = new LinkedHashSet<>();

  private boolean started;
  private boolean hadPrimaries;
  private boolean outdatedAddresses = true;
  private boolean outdatedRouter = true;

  private final Inventory inventory = new Inventory();
  private final NodeRows nodes = new NodeRows();
  private final AnnouncedRows announced = new AnnouncedRows(nodes);
  private final ScopeRows scopes = new ScopeRows();
  private final FormerNetworks former = new FormerNetworks(inventory);
  private final Machines machines = new Machines();
  private final TenantInputs inputs = new TenantInputs();
  private final Memberships memberships = new Memberships(inputs);
  private final Topics topics;
  private final TenantEgress wayOut;
  private final TenantRows tenantRows;
  private final Tenants tenants;
  private final TenantPolicies tenantPolicies;
  private final Selections selections;
  private final NodeSets nodeSets;
  private final NodeKeys keys;
  private final NodeDuties duties;
  private final SelfConnections self;
  private final RefusedEgress refusedEgress;
  private final Leases leases;
  private final FixedNetworks fixedNetworks;
  private final FixedAddresses fixed;

  private final UnsupportedObjects unsupported;
  private final ClusterFacts cluster;
  private final Firewalls firewalls;
  private final PolicyRows policies;
  private final PodRows pods;
  private final ExternalAddresses external;
  private final ExternalIpClaims claims;
  private final ServiceRows services;

  public Translation(ClusterSettings settings, DesiredRows rows) {
    var notes = scopes.notes;
    this.settings = settings;
    this.rows = rows;
    this.selections = new Selections(rows, inventory, outdated::add);
    this.nodeSets = new NodeSets(rows, nodes, settings.podNetworks(), outdated::add);
    this.keys = new NodeKeys(rows, nodes, notes);
    this.leases = new Leases(rows, inventory);
    this.fixedNetworks = new FixedNetworks(rows, nodes, notes);
    this.fixed = new FixedAddresses(inventory, nodes, fixedNetworks);
    this.unsupported = new UnsupportedObjects(rows, settings);
    this.cluster = new ClusterFacts(settings, this::serviceNetworksChanged);
    this.firewalls = new Firewalls(rows);
    this.policies =
        new PolicyRows(rows, selections, nodeSets, settings.dnsServers(), firewalls::built);
    this.duties =
        new NodeDuties(rows, nodes, settings.secondary() ? List.of() : settings.podNetworks());
    this.self = new SelfConnections(rows, inventory, outdated::add);
    this.wayOut = new TenantEgress(inputs, rows, notes, settings);
    this.tenantRows = new TenantRows(inputs, rows, wayOut, scopes::balancersChanged);
    this.tenants = new Tenants(inputs, settings, rows, tenantRows);
    this.tenantPolicies = new TenantPolicies(rows, tenants, inventory, policies::set);
    var addressClaims = new Claims(rows);
    var tenantLeases =
        new TenantLeases(rows, inventory, tenants, memberships, tenantRows, addressClaims);
    this.topics =
        new Topics(
            rows,
            settings,
            inventory,
            nodes,
            notes,
            selections,
            tenants,
            tenantLeases,
            addressClaims,
            new GuestDhcp(settings),
            new Detours(nodes));
    this.external = new ExternalAddresses(rows, nodes, inventory, selections, announced, notes);
    this.refusedEgress = new RefusedEgress(rows, nodes, selections, external.egress(), notes);
    this.claims = new ExternalIpClaims(settings.controllerPorts());
    this.pods = new PodRows(topics, scopes.attachments, self, leases, fixed, external.egress());
    this.services = new ServiceRows(topics, scopes, announced, external.pools(), claims, wayOut);
    nodeSets.setInnerNetworks(cluster.innerNetworks(nodes));
    rows.replace(ClusterRows.rules(settings.controllerPorts()));
  }

  /** Notes a change of the store for the next {@link #update}. */
  public void changed(Change change) {
    pods.dependingOn(change).forEach(outdated::add);
    outdated.addAll(leases.dependingOn(change));
    outdatedRouter |= RouterRows.dependsOn(change);
    external.changed(change);
    keys.changed(change);
    duties.changed(change);
    former.changed(change);
    machines.changed(change);
    topics.dhcp().changed(change);
  }

  /**
   * Updates the desired rows. The first call must have all objects.
   *
   * @param written the changed objects; empty for deleted ones
   */
  public void update(Map<ObjectId, Optional<ClusterObject>> written, Snapshot snapshot) {
    var changes = cluster.filter(unsupported.filter(written));
    var relevant =
        settings.secondary()
            ? SecondaryOnly.filter(changes)
            : former.filter(firewalls.filter(changes), snapshot);
    var objects = claims.filter(machines.filter(relevant, snapshot), cluster.serviceNetworks());
    objects.forEach(external::set);
    var byKind = Multimaps.index(objects.entrySet(), change -> change.getKey().kind());
    each(byKind, Node.class, ObjectKind.NODE, (id, node) -> setNode(id, node, snapshot));
    each(byKind, Namespace.class, ObjectKind.NAMESPACE, tenants::setNamespace);
    for (var kind : List.of(ObjectKind.NETWORK, ObjectKind.CLUSTER_NETWORK)) {
      each(byKind, TenantNetwork.class, kind, memberships::setNetwork);
      each(byKind, TenantNetwork.class, kind, tenants::setNetwork);
    }
    each(byKind, AttachmentDefinition.class, ObjectKind.ATTACHMENT_DEFINITION, this::setDefinition);
    each(byKind, AddressClaim.class, ObjectKind.ADDRESS_CLAIM, topics.claims()::set);
    each(byKind, Pod.class, ObjectKind.POD, (id, pod) -> memberships.setPod(id, pod, snapshot));
    if (!started) {
      started = true;
      tenants.recover(snapshot);
      each(byKind, Pod.class, ObjectKind.POD, memberships.recovery(snapshot));
    }
    inputs.setCluster(cluster.forTenants(nodes));
    var regrouped = setNamespaces(tenants.assign());
    var doubtful = new LinkedHashSet<>(regrouped);
    policies.followDns(objects);
    // Before the pods: a new selector is compared with each pod of its namespaces, but a new pod
    // finds its selectors in an index.
    for (var kind : Sets.filter(byKind.keySet(), ObjectKind::isPolicy)) {
      each(byKind, Policy.class, kind, policies::set);
      each(byKind, Policy.class, kind, self::set);
      each(byKind, ClusterObject.class, kind, tenantPolicies::set);
    }
    each(byKind, ClusterObject.class, ObjectKind.MULTI_POLICY, tenantPolicies::set);
    each(byKind, Pod.class, ObjectKind.POD, (id, pod) -> setPod(id, pod, regrouped, snapshot));
    // Only its node and its namespace show which addresses a running pod without a port has.
    for (var node : byKind.get(ObjectKind.NODE)) {
      doubtful.addAll(Sets.intersection(inventory.podsOn(node.getKey().name()), outdated));
    }
    doubtful.forEach(id -> setPod(id, inventory.pod(id), regrouped, snapshot));
    if (topics.dhcp().update(policies.dnsServers(), snapshot)) {
      outdated.addAll(pods.machines());
    }
    each(byKind, Service.class, ObjectKind.SERVICE, services::setService);
    each(byKind, EndpointSlice.class, ObjectKind.ENDPOINT_SLICE, services::setSlice);
    regrouped.forEach(selections::update);
    outdated.addAll(regrouped);
    settle(snapshot);
  }

  /** A follower gives pods only the addresses that they have. A new leader serves all others. */
  public void setLeading(boolean leading) {
    if (leading != leases.allocates()) {
      outdated.addAll(leases.setAllocating(leading));
      duties.forgetChoices();
    }
  }

  /** Has the next {@link #update} build the rows of a pod from those that the store now has. */
  public void reconsider(ObjectId id) {
    if (started && id.kind() == ObjectKind.POD) {
      outdated.add(id);
    }
  }

  /** Moves on to a later stage, whose rows the next {@link #update} completes. */
  public void isolateBy(IsolatingAcls acls) {
    policies.isolateBy(acls);
  }

  /** Returns the addresses that the status of services does not show yet. */
  public Set<Grant> grants() {
    return external.pools().grants();
  }

  /** Updates what depends on the rows that the store has refused. */
  public void refused(List<Fault> refusals, Snapshot snapshot) {
    refusedEgress.follow(refusals, snapshot);
    firewalls.refused(refusals, snapshot);
    scopes.settle(topics, announced, tenantRows, cluster.serviceNetworks());
  }

  /** Selects the pods that must not start while the store refuses these rows. */
  public RowWriter.Hold hold(List<Fault> refusals) {
    return refusedEgress.hold(refusals, inventory);
  }

  /** Returns a measure of all work so far. */
  public long work() {
    return rows.replaced() + selections.tests() + inputs.work();
  }

  private static <T> void each(
      ListMultimap<ObjectKind, Map.Entry<ObjectId, Optional<ClusterObject>>> byKind,
      Class<T> type,
      ObjectKind kind,
      BiConsumer<ObjectId, Optional<T>> action) {
    byKind
        .get(kind)
        .forEach(change -> action.accept(change.getKey(), change.getValue().map(type::cast)));
  }

  /** Returns the pods of these namespaces. */
  private Set<ObjectId> setNamespaces(Set<String> names) {
    var affected = new LinkedHashSet<ObjectId>();
    for (var name : names) {
      var namespace = tenants.labelled(name);
      inventory.setNamespace(name, namespace);
      fixedNetworks.set(new ObjectId(ObjectKind.NAMESPACE, "", name), namespace);
      topics.claims().networksChanged(name);
      affected.addAll(inventory.podsIn(name));
    }
    if (!names.isEmpty()) {
      services.namespacesChanged(names::contains);
    }
    tenantPolicies.namespacesChanged(names);
    return affected;
  }

  private void setDefinition(ObjectId id, Optional<AttachmentDefinition> definition) {
    tenants.setDefinition(id, definition);
    tenantPolicies.setDefinition(id, definition);
    outdated.addAll(pods.setDefinition(id, definition));
  }

  private void setPod(
      ObjectId id, Optional<Pod> written, Set<ObjectId> regrouped, Snapshot snapshot) {
    var pod = written.map(one -> RunningPods.asStarted(id, one, topics, snapshot));
    var old = inventory.setPod(id, pod);
    if (!old.equals(pod)) {
      regrouped.add(id);
      topics.claims().podChanged(id, pod);
      fixedNetworks.setPod(id, pod);
      for (var side : List.of(old, pod)) {
        side.filter(one -> one.machine().isPresent())
            .ifPresent(vm -> scopes.notesChanged(Scope.node(vm.node())));
      }
    }
  }

  private void setNode(ObjectId id, Optional<Node> node, Snapshot snapshot) {
    var name = id.name();
    var before = List.of(nodes.networks(name), nodes.allNetworks(name));
    var old = nodes.set(name, node);
    if (old.equals(node)) {
      return;
    }
    var networks = nodes.allNetworks(name);
    boolean renumbered = !before.equals(List.of(nodes.networks(name), networks));
    if (renumbered || old.isEmpty() || node.isEmpty()) {
      leases.setNetworks(name, nodes.networks(name), networks, snapshot);
      outdated.addAll(inventory.podsOn(name));
      outdated.addAll(pods.machines());
    }
    scopes.notes.replace(id, nodes.sharedNotes(name));
    if (renumbered
        || !old.map(Node::zone).equals(node.map(Node::zone))
        || !old.map(Node::addresses).equals(node.map(Node::addresses))) {
      services.nodesChanged();
      fixedNetworks.clusterChanged();
      hostPortsChanged(name);
    }
    if (announced.dependOn(old, node)) {
      services.exposedChanged();
    }
    inputs.setNode(name, node);
    keys.nodeChanged(name);
    duties.nodeChanged(name);
    outdatedAddresses = true;
    scopes.notesChanged(Scope.node(name));
    for (var one : Stream.concat(old.stream(), node.stream()).toList()) {
      nodeSets.changed(one);
      scopes.balancersChanged(Scope.zone(one.zone()));
    }
  }

  private void hostPortsChanged(String node) {
    outdatedAddresses = true;
    topics.detours().dependingOnNodes().forEach(services::changed);
    inventory.podsOn(node).stream()
        .filter(pod -> inventory.pod(pod).filter(HostPorts::exist).isPresent())
        .forEach(outdated::add);
  }

  private void serviceNetworksChanged() {
    fixedNetworks.clusterChanged();
    nodeSets.setInnerNetworks(cluster.innerNetworks(nodes));
    scopes.notesChanged(Scope.CLUSTER);
  }

  private void settle(Snapshot snapshot) {
    for (var name : keys.outdated()) {
      var chassis = nodes.get(name).flatMap(_ -> snapshot.rowByName(Chassis.class, name));
      nodes
          .further()
          .set(name, chassis.map(row -> row.as(Chassis.class)))
          .forEach(this::hostPortsChanged);
    }
    var changedPods = new LinkedHashSet<ObjectId>();
    for (var id : List.copyOf(outdated)) {
      if (id.kind() == ObjectKind.POD) {
        changedPods.add(id);
      } else {
        policies.rebuild(id);
      }
    }
    outdated.clear();
    if (fixedNetworks.settle(cluster.serviceNetworks())) {
      changedPods.addAll(fixed.pods());
      external.fixedNetworksChanged();
      outdatedAddresses = true;
      nodeSets.setInnerNetworks(cluster.innerNetworks(nodes));
      inputs.setCluster(cluster.forTenants(nodes));
      services.nodesChanged();
    }
    settlePods(changedPods, snapshot);
    if (outdatedRouter && announced.follow(snapshot)) {
      services.exposedChanged();
      nodes.names().forEach(name -> scopes.notesChanged(Scope.node(name)));
    }
    external.settle(changedPods, cluster.serviceNetworks(), services, snapshot);
    services.settle(snapshot);
    nodeSets.settle();
    keys.settle(snapshot);
    duties.settle(snapshot);
    scopes.settle(topics, announced, tenantRows, cluster.serviceNetworks());
    if (outdatedAddresses) {
      rows.replace(ClusterRows.nodeAddresses(nodes));
    }
    if (outdatedRouter) {
      rows.replace(RouterRows.part(snapshot));
    }
    outdatedAddresses = false;
    outdatedRouter = false;
  }

  private boolean losesPort(ObjectId id, Snapshot snapshot) {
    return inventory
        .pod(id)
        .filter(pod -> pod.addresses().isEmpty())
        .map(pod -> Names.podPortUuid(id, pod))
        .filter(uuid -> !rows.contains(uuid))
        .flatMap(uuid -> snapshot.get(LogicalSwitchPort.class, uuid))
        .isPresent();
  }

  private void settlePods(Set<ObjectId> changed, Snapshot snapshot) {
    var changedClaims = topics.claims().takeOutdated();
    var networks = topics.tenantLeases().update(changed, changedClaims, snapshot);
    fixed.update(changed, snapshot);
    leases.update(changed, snapshot);
    pods.update(changed, changedClaims, snapshot);
    // A waiting pod that loses its port has not started, so its side is decided again.
    for (var id : Sets.filter(changed, one -> losesPort(one, snapshot))) {
      outdated.add(id);
      inventory
          .pod(id)
          .flatMap(Pod::launcher)
          .ifPresent(one -> outdated.add(one.machine(id.namespace())));
    }
    changed.forEach(services::podChanged);
    var linked = tenantRows.settle(inventory.hasIsolatedPods());
    if (hadPrimaries != wayOut.exists()) {
      hadPrimaries = wayOut.exists();
      TenantServices.SHARED.forEach(services::changed);
    }
    if (!linked.isEmpty() || !networks.isEmpty()) {
      services.namespacesChanged(
          name ->
              tenants.primaries(name).stream()
                  .anyMatch(one -> linked.contains(one.id()) || networks.contains(one)));
    }
  }
}
