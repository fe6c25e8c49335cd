package io.heddle.kubernetes.rows;

import com.google.common.collect.Maps;
import io.heddle.kubernetes.cluster.ClusterSettings;
import io.heddle.kubernetes.cluster.NodeRows;
import io.heddle.kubernetes.object.ClusterObject;
import io.heddle.kubernetes.object.NodeRemoval;
import io.heddle.kubernetes.object.ObjectId;
import io.heddle.kubernetes.object.ObjectKind;
import io.heddle.kubernetes.object.ServiceCidr;
import io.heddle.kubernetes.tenant.TenantInputs;
import io.heddle.model.net.Prefix;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** The networks of the cluster's services, and whether Heddle is being removed. */
final class ClusterFacts {
  private final ClusterSettings settings;
  private final Runnable servicesChanged;
  private final Map<String, ServiceCidr> serviceCidrs = new HashMap<>();

  /** The pods that remove Heddle from their nodes. */
  private final Set<ObjectId> removals = new HashSet<>();

  /**
   * @param servicesChanged is called for each change of a ServiceCIDR
   */
  ClusterFacts(ClusterSettings settings, Runnable servicesChanged) {
    this.settings = settings;
    this.servicesChanged = servicesChanged;
  }

  /** Notes the changes, and returns them without the pods that remove Heddle. */
  Map<ObjectId, Optional<ClusterObject>> filter(Map<ObjectId, Optional<ClusterObject>> changes) {
    changes.forEach(
        (id, object) -> {
          removals.remove(id);
          object.filter(NodeRemoval.class::isInstance).ifPresent(any -> removals.add(id));
          if (id.kind() == ObjectKind.SERVICE_CIDR) {
            serviceCidrs.remove(id.name());
            object.ifPresent(one -> serviceCidrs.put(id.name(), (ServiceCidr) one));
            servicesChanged.run();
          }
        });
    return Maps.transformValues(
        changes, object -> object.filter(one -> !(one instanceof NodeRemoval)));
  }

  List<Prefix> serviceNetworks() {
    var ofObjects = serviceCidrs.values().stream().flatMap(one -> one.networks().stream());
    return Stream.concat(settings.serviceNetworks().stream(), ofObjects).toList();
  }

  /** Returns the cluster's own networks, except for the podCIDRs. */
  List<Prefix> innerNetworks(NodeRows nodes) {
    return Stream.of(serviceNetworks(), nodes.fixedNetworks(), settings.tenantLinks())
        .flatMap(List::stream)
        .toList();
  }

  TenantInputs.Cluster forTenants(NodeRows nodes) {
    var inner = Stream.concat(serviceNetworks().stream(), nodes.fixedNetworks().stream()).toList();
    return new TenantInputs.Cluster(inner, !removals.isEmpty());
  }
}
