package io.heddle.kubernetes.rows;

import com.google.common.collect.ListMultimap;
import com.google.common.collect.Multimaps;
import com.google.common.collect.Sets;
import io.heddle.kubernetes.cluster.ClusterRows;
import io.heddle.kubernetes.cluster.Inventory;
import io.heddle.kubernetes.cluster.NodeRows;
import io.heddle.kubernetes.cluster.Notes;
import io.heddle.kubernetes.cluster.Scope;
import io.heddle.kubernetes.cluster.SharedEntries;
import io.heddle.kubernetes.object.AttachmentDefinition;
import io.heddle.kubernetes.object.Cidr;
import io.heddle.kubernetes.object.ClusterObject;
import io.heddle.kubernetes.object.EndpointSlice;
import io.heddle.kubernetes.object.Namespace;
import io.heddle.kubernetes.object.Node;
import io.heddle.kubernetes.object.ObjectId;
import io.heddle.kubernetes.object.ObjectKind;
import io.heddle.kubernetes.object.Pod;
import io.heddle.kubernetes.object.Policy;
import io.heddle.kubernetes.object.Service;
import io.heddle.kubernetes.object.ServiceCidr;
import io.heddle.kubernetes.store.DesiredRows;
import io.heddle.kubernetes.store.Fault;
import io.heddle.kubernetes.store.Grant;
import io.heddle.model.net.Address;
import io.heddle.model.state.Change;
import io.heddle.model.state.Snapshot;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/**
 * Translates Kubernetes' objects into rows, incrementally: a change computes only the parts that
 * depend on it. The result depends on nothing but the objects, the addresses in the store, and the
 * foreign rows that pods and nodes name. Not safe for threads.
 */
public final class Translation {
  /**
   * What the objects do not contain.
   *
   * @param controllerPorts the TCP ports of the nodes that pods must not reach
   * @param serviceNetworks networks of cluster IPs, besides those of ServiceCIDR objects
   * @param podNetworks from which nodes without a podCIDR get one; may be empty
   * @param dnsServers those of pods, besides the service kube-dns
   */
  public record Settings(
      SortedSet<Integer> controllerPorts,
      List<Cidr> serviceNetworks,
      List<Cidr> podNetworks,
      List<Address> dnsServers) {}

  private final Settings settings;
  private final DesiredRows rows;

  /** The pods and policies with outdated rows. */
  private final Set<ObjectId> outdated = new LinkedHashSet<>();

  private final Set<Scope> outdatedBalancers = new HashSet<>(Set.of(Scope.CLUSTER));
  private final Set<Scope> outdatedNotes = new HashSet<>(Set.of(Scope.CLUSTER));
  private boolean outdatedAddresses = true;
  private boolean outdatedRouter = true;

  private final Map<String, ServiceCidr> serviceCidrs = new HashMap<>();
  private final SharedEntries attachments = new SharedEntries(outdatedBalancers::add);
  private final SharedEntries notes = new SharedEntries(outdatedNotes::add);
  private final Inventory inventory = new Inventory();
  private final NodeRows nodes = new NodeRows();
  private final AnnouncedRows announced = new AnnouncedRows(nodes);
  private final Selections selections;
  private final NodeSets nodeSets;
  private final NodeKeys keys;
  private final NodeDuties duties;
  private final SelfConnections self;
  private final RefusedEgress refusedEgress;
  private final Leases leases;
  private final FixedNetworks fixedNetworks;
  private final FixedAddresses fixed;
  private final FurtherInterfaces further = new FurtherInterfaces();
  private final PolicyRows policies;
  private final PodRows pods;
  private final ExternalAddresses external;
  private final ExternalIpClaims claims;
  private final ServiceRows services;

  public Translation(Settings settings, DesiredRows rows) {
    this.settings = settings;
    this.rows = rows;
    this.selections = new Selections(rows, inventory, outdated::add);
    this.nodeSets = new NodeSets(rows, nodes, outdated::add);
    this.keys = new NodeKeys(rows, nodes, notes);
    this.leases = new Leases(rows, inventory);
    this.fixedNetworks = new FixedNetworks(rows, nodes, notes);
    this.fixed = new FixedAddresses(inventory, nodes, fixedNetworks);
    this.policies = new PolicyRows(rows, selections, nodeSets, settings.dnsServers);
    this.duties = new NodeDuties(rows, nodes, settings.podNetworks);
    this.self = new SelfConnections(rows, inventory, outdated::add);
    this.pods =
        new PodRows(
            rows,
            inventory,
            nodes,
            selections,
            self,
            leases,
            fixed,
            further,
            notes,
            settings.controllerPorts);
    this.external = new ExternalAddresses(rows, nodes, inventory, selections, announced, notes);
    this.refusedEgress = new RefusedEgress(rows, nodes, selections, external.egress(), notes);
    this.claims = new ExternalIpClaims(settings.controllerPorts);
    this.services =
        new ServiceRows(
            rows,
            nodes,
            attachments,
            notes,
            announced,
            external.pools(),
            claims,
            settings.controllerPorts);
    rows.replace(ClusterRows.rules(settings.controllerPorts));
  }

  /** Notes a change of the store for the next {@link #update}. */
  public void changed(Change change) {
    outdated.addAll(pods.dependingOn(change));
    outdated.addAll(further.dependingOn(change));
    outdatedRouter |= RouterRows.dependsOn(change);
    external.changed(change);
    keys.changed(change);
    duties.changed(change);
  }

  /**
   * Updates the desired rows. The first call must have all objects.
   *
   * @param changes the changed objects; empty for deleted ones
   */
  public void update(Map<ObjectId, Optional<ClusterObject>> changes, Snapshot snapshot) {
    changes.forEach(
        (id, object) -> {
          if (id.kind() == ObjectKind.SERVICE_CIDR) {
            setServiceCidr(id, object.map(ServiceCidr.class::cast));
          }
        });
    var objects = claims.filter(changes, serviceNetworks());
    objects.forEach(external::set);
    var byKind = Multimaps.index(objects.entrySet(), change -> change.getKey().kind());
    var regrouped = new LinkedHashSet<ObjectId>();
    each(
        byKind,
        Namespace.class,
        ObjectKind.NAMESPACE,
        (id, namespace) -> {
          if (inventory.setNamespace(id.name(), namespace)) {
            regrouped.addAll(inventory.podsIn(id.name()));
            fixedNetworks.set(id, namespace);
          }
        });
    each(byKind, Node.class, ObjectKind.NODE, (id, node) -> setNode(id, node, snapshot));
    policies.followDns(objects, snapshot);
    // Before the pods: a new selector is compared with each pod of its namespaces, but a new pod
    // finds its selectors in an index.
    for (var kind : Sets.filter(byKind.keySet(), ObjectKind::isPolicy)) {
      each(byKind, Policy.class, kind, policies::set);
      each(byKind, Policy.class, kind, self::set);
    }
    each(
        byKind,
        Pod.class,
        ObjectKind.POD,
        (id, pod) -> {
          if (!inventory.setPod(id, pod).equals(pod)) {
            regrouped.add(id);
          }
        });
    each(
        byKind,
        AttachmentDefinition.class,
        ObjectKind.ATTACHMENT_DEFINITION,
        (id, definition) -> outdated.addAll(further.set(id, definition)));
    each(byKind, Service.class, ObjectKind.SERVICE, services::setService);
    each(byKind, EndpointSlice.class, ObjectKind.ENDPOINT_SLICE, services::setSlice);
    regrouped.forEach(selections::update);
    outdated.addAll(regrouped);
    settle(snapshot);
  }

  /** Returns the addresses that the status of services does not show yet. */
  public Set<Grant> grants() {
    return external.pools().grants();
  }

  /** Updates what depends on the rows that the store has refused. */
  public void refused(List<Fault> refusals, Snapshot snapshot) {
    refusedEgress.follow(refusals, snapshot);
    settleScopes();
  }

  /** Returns a measure of all work so far. */
  public long work() {
    return rows.replaced() + selections.tests();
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

  private void setNode(ObjectId id, Optional<Node> node, Snapshot snapshot) {
    var name = id.name();
    var before = nodes.networks(name);
    var old = nodes.set(name, node);
    if (old.equals(node)) {
      return;
    }
    var networks = nodes.networks(name);
    if (!networks.equals(before)) {
      leases.setNetworks(name, networks, snapshot);
      outdated.addAll(inventory.podsOn(name));
      notes.replace(
          id, networks.isEmpty() ? List.of() : List.of(Notes.podNetworks(name, networks)));
    }
    if (!networks.equals(before)
        || !old.map(Node::zone).equals(node.map(Node::zone))
        || !old.map(Node::addresses).equals(node.map(Node::addresses))) {
      services.nodesChanged();
      fixedNetworks.clusterChanged();
    }
    if (announced.dependOn(old, node)) {
      services.exposedChanged();
    }
    keys.nodeChanged(name);
    duties.nodeChanged(name);
    outdatedAddresses = true;
    outdatedNotes.add(Scope.node(name));
    for (var one : Stream.concat(old.stream(), node.stream()).toList()) {
      nodeSets.changed(one);
      outdatedBalancers.add(Scope.zone(one.zone()));
    }
  }

  private void setServiceCidr(ObjectId id, Optional<ServiceCidr> cidr) {
    fixedNetworks.clusterChanged();
    serviceCidrs.remove(id.name());
    cidr.ifPresent(one -> serviceCidrs.put(id.name(), one));
    outdatedNotes.add(Scope.CLUSTER);
  }

  private void settle(Snapshot snapshot) {
    var changedPods = new LinkedHashSet<ObjectId>();
    for (var id : List.copyOf(outdated)) {
      if (id.kind() == ObjectKind.POD) {
        changedPods.add(id);
      } else {
        policies.rebuild(id);
      }
    }
    outdated.clear();
    if (fixedNetworks.settle(serviceNetworks())) {
      changedPods.addAll(fixed.pods());
      external.fixedNetworksChanged();
      services.nodesChanged();
    }
    fixed.update(changedPods, snapshot);
    leases.update(changedPods, snapshot);
    changedPods.forEach(id -> pods.build(id, snapshot));
    if (outdatedRouter && announced.follow(snapshot)) {
      services.exposedChanged();
      nodes.names().forEach(name -> outdatedNotes.add(Scope.node(name)));
    }
    external.settle(changedPods, serviceNetworks(), services, snapshot);
    services.settle();
    nodeSets.settle();
    keys.settle(snapshot);
    duties.settle(snapshot);
    settleScopes();
    if (outdatedAddresses) {
      rows.replace(ClusterRows.nodeAddresses(nodes.all()));
    }
    if (outdatedRouter) {
      rows.replace(RouterRows.part(snapshot));
    }
    outdatedAddresses = false;
    outdatedRouter = false;
  }

  private List<Cidr> serviceNetworks() {
    var ofObjects = serviceCidrs.values().stream().flatMap(one -> one.networks().stream());
    return Stream.concat(settings.serviceNetworks.stream(), ofObjects).toList();
  }

  private void settleScopes() {
    for (var scope : Sets.union(outdatedBalancers, outdatedNotes)) {
      var balancers = attachments.of(scope).keySet();
      if (scope.level() == Scope.Level.NODE) {
        var part = nodes.part(scope.name(), balancers, notes.of(scope));
        announced.addNetworks(scope.name(), part);
        rows.replace(part);
      } else if (outdatedBalancers.contains(scope)) {
        boolean exists = scope.equals(Scope.CLUSTER) || nodes.zones().contains(scope.name());
        rows.replace(ClusterRows.groupPart(scope, Optional.of(balancers).filter(all -> exists)));
      }
    }
    if (outdatedNotes.contains(Scope.CLUSTER)) {
      var networks = new TreeSet<String>();
      serviceNetworks().forEach(network -> networks.add(network.toString()));
      rows.replace(ClusterRows.nodeGroup(notes.of(Scope.CLUSTER), networks));
    }
    outdatedBalancers.clear();
    outdatedNotes.clear();
  }
}
