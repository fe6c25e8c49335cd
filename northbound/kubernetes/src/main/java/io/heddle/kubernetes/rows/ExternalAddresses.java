package io.heddle.kubernetes.rows;

import com.google.common.collect.Sets;
import io.heddle.kubernetes.cluster.EndedSources;
import io.heddle.kubernetes.cluster.Inventory;
import io.heddle.kubernetes.cluster.NodeRows;
import io.heddle.kubernetes.cluster.SharedEntries;
import io.heddle.kubernetes.object.AddressPool;
import io.heddle.kubernetes.object.ClusterObject;
import io.heddle.kubernetes.object.EgressAddress;
import io.heddle.kubernetes.object.Node;
import io.heddle.kubernetes.object.ObjectId;
import io.heddle.kubernetes.object.Service;
import io.heddle.kubernetes.store.DesiredRows;
import io.heddle.model.net.Address;
import io.heddle.model.net.Prefix;
import io.heddle.model.state.Change;
import io.heddle.model.state.Snapshot;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Keeps AddressPools and EgressAddresses up to date. Both compete for addresses and depend on all
 * nodes, so a change of these computes all of them again. Pods and other services cost no such
 * work.
 */
final class ExternalAddresses {
  private final NodeRows nodes;
  private final Holders holders;
  private final PoolRows pools;
  private final EgressRows egress;
  private final EgressChain chain;
  private final EndedSources sources;

  /** Whether an object existed in the last round. */
  private boolean used;

  private boolean outdatedPlaces;
  private boolean outdatedShares;
  private Set<Address> contested = Set.of();

  ExternalAddresses(
      DesiredRows rows,
      NodeRows nodes,
      Inventory inventory,
      Selections selections,
      AnnouncedRows announced,
      SharedEntries notes) {
    this.nodes = nodes;
    this.holders = new Holders(rows, nodes, notes);
    this.pools = new PoolRows(rows, nodes, inventory, holders, announced);
    this.egress = new EgressRows(rows, nodes, selections, holders, announced, notes);
    this.sources = new EndedSources(notes);
    this.chain = new EgressChain(rows, nodes, inventory, selections);
  }

  EgressRows egress() {
    return egress;
  }

  PoolRows pools() {
    return pools;
  }

  /** Notes a changed object of any kind, before the nodes are updated. */
  void set(ObjectId id, Optional<ClusterObject> object) {
    switch (id.kind()) {
      case ADDRESS_POOL -> {
        pools.setPool(id, object.map(AddressPool.class::cast));
        outdatedPlaces = true;
      }
      case EGRESS_ADDRESS -> {
        egress.set(id, object.map(EgressAddress.class::cast));
        outdatedPlaces = true;
      }
      case SERVICE -> outdatedShares |= pools.setService(id, object.map(Service.class::cast));
      case NAMESPACE -> outdatedShares = true;
      case SERVICE_CIDR -> outdatedPlaces |= used;
      case NODE ->
          outdatedPlaces |= used && !nodes.get(id.name()).equals(object.map(Node.class::cast));
      default -> {}
    }
  }

  void changed(Change change) {
    sources.changed(change);
    outdatedPlaces |= used && (Holders.dependOn(change) || RouterRows.dependsOn(change));
  }

  void fixedNetworksChanged() {
    outdatedPlaces |= used;
  }

  void settle(
      Set<ObjectId> changedPods,
      List<Prefix> serviceNetworks,
      ServiceRows services,
      Snapshot snapshot) {
    changedPods.forEach(chain::podChanged);
    sources.settle();
    if (!outdatedPlaces && !outdatedShares) {
      return;
    }
    used = pools.exist() || egress.exist();
    var inner = new ArrayList<>(serviceNetworks);
    inner.addAll(nodes.fixedNetworks());
    var ofNodes = new HashSet<Address>();
    for (var node : used ? nodes.all() : List.<Node>of()) {
      inner.addAll(node.allNetworks());
      ofNodes.addAll(node.addresses());
    }
    if (outdatedPlaces) {
      holders.follow(used, snapshot);
      pools.check(inner);
      chain.build(egress.groups(), inner);
      services.exposedChanged();
    }
    var ofEgress = egress.addresses().collect(Collectors.toSet());
    pools.allocate(Sets.union(ofNodes, ofEgress)).forEach(services::changed);
    var before = contested;
    contested =
        Set.copyOf(Sets.intersection(ofEgress, Sets.union(ofNodes, pools.addressesOfServices())));
    if (outdatedPlaces || !contested.equals(before)) {
      egress.build(inner, contested);
      sources.setCandidates(egress.candidatesOfGroups(), snapshot);
      sources.settle();
    }
    outdatedPlaces = false;
    outdatedShares = false;
  }
}
