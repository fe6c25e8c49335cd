package io.heddle.kubernetes.tenant;

import com.google.common.collect.HashBasedTable;
import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.Sets;
import com.google.common.collect.Table;
import io.heddle.kubernetes.cluster.Inventory;
import io.heddle.kubernetes.object.AttachmentDefinition;
import io.heddle.kubernetes.object.Cidr;
import io.heddle.kubernetes.object.Namespace;
import io.heddle.kubernetes.object.ObjectId;
import io.heddle.kubernetes.object.ObjectKind;
import io.heddle.kubernetes.object.TenantNetwork;
import io.heddle.kubernetes.store.DesiredRows;
import io.heddle.model.schema.FormatVersion;
import io.heddle.model.state.Snapshot;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Decides which tenant networks exist, and which namespaces they serve. */
public final class Tenants {
  private static final Comparator<Tenant> OLDEST_FIRST =
      Comparator.comparing((Tenant one) -> one.spec.created()).thenComparing(Tenant::name);

  private final TenantRows rows;
  private final NetworkStatus status;

  /** The namespaces, without the labels for networks. */
  private final Inventory namespaces = new Inventory();

  private final Table<ObjectKind, ObjectId, TenantNetwork> objects = HashBasedTable.create();
  private final Map<ObjectId, List<String>> refused = new HashMap<>();
  private final Set<ObjectId> untried = new HashSet<>();
  private int version;
  private final SetMultimap<String, ObjectId> offered = HashMultimap.create();
  private final Map<String, List<Tenant>> serving = new HashMap<>();

  /** For each network and selected namespace, the reason why it is not served, if any. */
  private final Table<ObjectId, String, Optional<String>> selected = HashBasedTable.create();

  private final Set<String> outdated = new HashSet<>();
  private final Set<ObjectId> unreported = new HashSet<>();

  public Tenants(DesiredRows desired, TenantRows rows) {
    this.rows = rows;
    this.status = new NetworkStatus(desired);
  }

  public void setNamespace(ObjectId id, Optional<Namespace> namespace) {
    if (namespaces.setNamespace(id.name(), namespace)) {
      outdated.add(id.name());
      objects
          .row(ObjectKind.CLUSTER_NETWORK)
          .forEach(
              (network, object) ->
                  select(
                      network,
                      id.name(),
                      namespace
                          .filter(one -> object.namespaces().matches(one.labels()))
                          .isPresent()));
    }
  }

  public void setNetwork(ObjectId id, Optional<TenantNetwork> network) {
    var old = Optional.ofNullable(objects.remove(id.kind(), id));
    network.ifPresent(one -> objects.put(id.kind(), id, one));
    unreported.add(id);
    if (!old.map(TenantNetwork::spec).equals(network.map(TenantNetwork::spec))) {
      rows.remove(id);
      untried.add(id);
      refused.compute(id, (key, faults) -> network.isPresent() ? List.of() : null);
      outdated.addAll(selected.row(id).keySet());
    }
    var now =
        network.stream()
            .flatMap(
                one ->
                    id.namespace().isEmpty()
                        ? namespaces.namespaces(one.namespaces())
                        : Stream.of(id.namespace()))
            .collect(Collectors.toSet());
    List.copyOf(Sets.union(now, selected.row(id).keySet()))
        .forEach(name -> select(id, name, now.contains(name)));
  }

  public void setDefinition(ObjectId id, Optional<AttachmentDefinition> definition) {
    status.setDefinition(id, definition);
    unreported.add(Tenant.id(id.path()));
    unreported.add(Tenant.id(id.name()));
  }

  /** Notes that the addresses of nodes, pods or services may be others. */
  public void clusterChanged() {
    untried.addAll(refused.keySet());
  }

  /** Returns the namespaces that have changed, or may have other networks. */
  public Set<String> assign(List<Cidr> serviceNetworks, Snapshot snapshot) {
    if (version != FormatVersion.of(snapshot)) {
      version = FormatVersion.of(snapshot);
      clusterChanged();
    }
    for (var id : List.copyOf(Sets.intersection(untried, refused.keySet()))) {
      var faults = rows.add(id, objects.get(id.kind(), id).spec(), serviceNetworks, snapshot);
      if (!faults.equals(refused.put(id, faults))) {
        unreported.add(id);
      }
      if (faults.isEmpty()) {
        refused.remove(id);
        outdated.addAll(selected.row(id).keySet());
      }
    }
    var changed = Set.copyOf(outdated);
    changed.forEach(this::serve);
    for (var id : unreported) {
      status.report(
          id,
          Optional.ofNullable(objects.get(id.kind(), id)),
          rows.get(id),
          refused.getOrDefault(id, List.of()),
          selected.row(id));
    }
    untried.clear();
    outdated.clear();
    unreported.clear();
    return changed;
  }

  /** Returns a namespace with the labels for its networks. */
  public Optional<Namespace> labelled(String name) {
    return namespaces
        .namespace(name)
        .map(one -> one.within(of(name).stream().map(Tenant::name).toList()));
  }

  public Optional<Tenant> primary(String namespace) {
    return of(namespace).stream().filter(one -> one.spec.primary()).findFirst();
  }

  /** Returns the secondary network of a definition, if it also serves the namespace. */
  public Optional<Tenant> secondary(ObjectId definition, String namespace) {
    return of(namespace).stream()
        .filter(one -> !one.spec.primary() && one.id.name().equals(definition.name()))
        .filter(of(definition.namespace())::contains)
        .findFirst();
  }

  List<Tenant> of(String namespace) {
    return serving.getOrDefault(namespace, List.of());
  }

  private void select(ObjectId network, String namespace, boolean selects) {
    if (selects && offered.put(namespace, network)) {
      selected.put(network, namespace, Optional.empty());
      outdated.add(namespace);
    } else if (!selects && offered.remove(namespace, network)) {
      selected.remove(network, namespace);
      outdated.add(namespace);
      unreported.add(network);
    }
  }

  private void serve(String namespace) {
    var chosen = new ArrayList<Tenant>();
    for (var tenant :
        offered.get(namespace).stream()
            .flatMap(id -> rows.get(id).stream())
            .sorted(OLDEST_FIRST)
            .toList()) {
      var obstacle = obstacle(tenant, namespace, chosen);
      if (obstacle.isEmpty()) {
        chosen.add(tenant);
      }
      selected.put(tenant.id, namespace, obstacle);
      unreported.add(tenant.id);
    }
    serving.compute(namespace, (key, old) -> chosen.isEmpty() ? null : chosen);
  }

  private Optional<String> obstacle(Tenant tenant, String namespace, List<Tenant> older) {
    if (tenant.spec.primary() && !namespaces.isIsolated(namespace)) {
      return Optional.of(
          "namespace %s stays in the pod network; create it with the label %s"
              .formatted(namespace, Namespace.ISOLATED));
    }
    return older.stream()
        .filter(
            one ->
                (one.spec.primary() && tenant.spec.primary())
                    || one.id.name().equals(tenant.id.name()))
        .findFirst()
        .map(
            one ->
                "namespace %s already has %s; it can have one primary network, and one of each name"
                    .formatted(namespace, one.id));
  }
}
