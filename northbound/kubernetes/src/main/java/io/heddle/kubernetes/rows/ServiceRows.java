package io.heddle.kubernetes.rows;

import com.google.common.collect.Sets;
import io.heddle.kubernetes.cluster.SharedEntries;
import io.heddle.kubernetes.object.EndpointSlice;
import io.heddle.kubernetes.object.ObjectId;
import io.heddle.kubernetes.object.ObjectKind;
import io.heddle.kubernetes.object.Service;
import io.heddle.kubernetes.service.Detours;
import io.heddle.kubernetes.service.ServiceBalancers;
import io.heddle.kubernetes.service.Site;
import io.heddle.kubernetes.store.DesiredRows;
import io.heddle.kubernetes.store.Part;
import io.heddle.kubernetes.tenant.TenantEgress;
import io.heddle.model.schema.FormatVersion;
import io.heddle.model.state.Snapshot;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/** Keeps the load balancers and notes of services up to date. */
final class ServiceRows {
  private final DesiredRows rows;
  private final SharedEntries attachments;
  private final SharedEntries variables;
  private final SharedEntries notes;
  private final AnnouncedRows announced;
  private final TenantServices ofTenants;
  private final PoolRows pools;
  private final ExternalIpClaims claims;
  private final Detours detours;
  private final Map<ObjectId, Service> services = new HashMap<>();
  private final Map<ObjectId, ObjectId> serviceOfSlice = new HashMap<>();

  /** The slices of each service, by their names. */
  private final Map<ObjectId, SortedMap<String, EndpointSlice>> slices = new HashMap<>();

  /** The services with rows that depend on the nodes and their zones. */
  private final Set<ObjectId> placed = new HashSet<>();

  private final Set<ObjectId> outdated = new HashSet<>();
  private Site podNetwork;

  ServiceRows(
      Topics topics,
      ScopeRows scopes,
      AnnouncedRows announced,
      PoolRows pools,
      ExternalIpClaims claims,
      TenantEgress wayOut) {
    this.rows = topics.rows();
    this.notes = topics.notes();
    this.podNetwork = Site.podNetwork(topics.nodes(), topics.settings(), false);
    this.ofTenants = new TenantServices(topics, wayOut);
    this.attachments = scopes.attachments;
    this.variables = scopes.variables;
    this.announced = announced;
    this.pools = pools;
    this.claims = claims;
    this.detours = topics.detours();
  }

  void setService(ObjectId id, Optional<Service> service) {
    services.remove(id);
    service.ifPresent(one -> services.put(id, one));
    outdated.add(id);
  }

  void setSlice(ObjectId id, Optional<EndpointSlice> slice) {
    var old = serviceOfSlice.remove(id);
    if (old != null) {
      slices.get(old).remove(id.name());
      slices.remove(old, Map.of());
      outdated.add(old);
    }
    if (slice.isPresent()) {
      var service = new ObjectId(ObjectKind.SERVICE, id.namespace(), slice.get().service());
      serviceOfSlice.put(id, service);
      slices.computeIfAbsent(service, s -> new TreeMap<>()).put(id.name(), slice.get());
      outdated.add(service);
    }
  }

  void changed(ObjectId service) {
    outdated.add(service);
  }

  void podChanged(ObjectId pod) {
    outdated.addAll(ofTenants.dependingOn(pod));
  }

  /** Notes that the tenant networks of some namespaces may be others. */
  void namespacesChanged(Predicate<String> names) {
    Sets.union(services.keySet(), slices.keySet()).stream()
        .filter(id -> names.test(id.namespace()))
        .forEach(outdated::add);
  }

  void nodesChanged() {
    outdated.addAll(TenantServices.SHARED);
    outdated.addAll(placed);
  }

  /** Notes that the routes to the addresses of load balancers may be others. */
  void exposedChanged() {
    services.forEach(
        (id, service) -> {
          if (!service.balancerAddresses().isEmpty()) {
            outdated.add(id);
          }
        });
  }

  void settle(Snapshot snapshot) {
    if (!podNetwork.current() && FormatVersion.of(snapshot) >= FormatVersion.VERSION) {
      podNetwork = Site.podNetwork(podNetwork.nodes(), podNetwork.settings(), true);
      outdated.addAll(services.keySet());
    }
    outdated.forEach(
        id -> detours.setService(id, Optional.ofNullable(services.get(id)), slicesOf(id)));
    outdated.addAll(detours.takeOutdated());
    outdated.forEach(this::build);
    outdated.clear();
  }

  private Collection<EndpointSlice> slicesOf(ObjectId service) {
    return slices.getOrDefault(service, Collections.emptySortedMap()).values();
  }

  private void build(ObjectId id) {
    placed.remove(id);
    ofTenants.forget(id);
    var service = services.get(id);

    if (service == null) {
      var part = Part.of(id.toString());
      attachments.replace(id, ofTenants.headless(id, slicesOf(id), part));
      rows.replace(part);
      variables.replace(id, List.of());
      notes.replace(id, List.of());
      return;
    }
    var faults = new ArrayList<String>();
    var own = detours.without(slicesOf(id), faults);
    var tenant = ofTenants.network(id, own);
    var balancers =
        tenant.isPresent()
            ? ofTenants.translate(id, service, own, tenant.get(), podNetwork)
            : new ServiceBalancers(id, service, own, podNetwork);
    if (tenant.isEmpty()) {
      ofTenants.share(id, service, own, balancers, podNetwork);
    }
    balancers.part().faults().addAll(faults);
    balancers.part().faults().addAll(claims.faults(id));
    announced.addAddresses(id, service, own, pools::nextHops, balancers.part());
    var allNotes = new ArrayList<>(balancers.notes());
    allNotes.addAll(pools.attract(id, service, own, balancers.part()));
    rows.replace(balancers.part());
    attachments.replace(id, balancers.attachments());
    variables.replace(id, balancers.variables());
    notes.replace(id, allNotes);
    boolean hinted =
        own.stream()
            .flatMap(slice -> slice.endpoints().stream())
            .anyMatch(endpoint -> !endpoint.forZones().isEmpty() || !endpoint.forNodes().isEmpty());
    if (hinted
        || service.internalLocal()
        || service.externalLocal()
        || !service.sourceRanges().isEmpty()) {
      placed.add(id);
    }
  }
}
