package io.heddle.kubernetes.tenant;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import com.google.common.collect.SetMultimap;
import io.heddle.kubernetes.cluster.Names;
import io.heddle.kubernetes.object.InterfaceRecord;
import io.heddle.kubernetes.object.NetworkSelection;
import io.heddle.kubernetes.object.ObjectId;
import io.heddle.kubernetes.object.Pod;
import io.heddle.kubernetes.object.TenantNetwork;
import io.heddle.kubernetes.store.OwnedRows;
import io.heddle.kubernetes.vm.Machines;
import io.heddle.model.analysis.KubernetesMarks;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.LogicalSwitchPort;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The tenant network that each interface of a pod has got. It stays there until the pod ends,
 * whatever is edited.
 */
public final class Memberships {
  private record Member(String uid, String sandboxUid, Map<String, ObjectId> networks) {}

  private record Use(ObjectId network, String namespace) {}

  private final TenantInputs in;
  private final Map<ObjectId, Member> members = new HashMap<>();
  private final Multiset<Use> uses = HashMultiset.create();

  public Memberships(TenantInputs in) {
    this.in = in;
  }

  /**
   * Returns the function that finds the networks of a pod from an earlier leader. A pod's
   * annotation counts only if the network's status confirms its namespace.
   */
  public BiConsumer<ObjectId, Optional<Pod>> recovery(Snapshot snapshot) {
    SetMultimap<String, Row> ports = HashMultimap.create();
    for (var row : snapshot.rows(LogicalSwitchPort.class).values()) {
      var marks = row.as(LogicalSwitchPort.class).getExternalIdsMap();
      if (marks.containsKey(KubernetesMarks.NETWORK) && marks.containsKey(OwnedRows.OWNER)) {
        ports.put(marks.get(OwnedRows.OWNER), row);
      }
    }
    var users = new HashMap<ObjectId, Set<String>>();
    in.networks
        .all()
        .forEach((id, network) -> users.put(id, Set.copyOf(NetworkConditions.users(network))));
    return (id, found) ->
        found.ifPresent(
            pod -> {
              var networks =
                  recorded(pod, one -> users.getOrDefault(one, Set.of()).contains(id.namespace()));
              ports.get(id.toString()).stream()
                  .filter(
                      row -> !Machines.isLeftOver(row.as(LogicalSwitchPort.class), pod, snapshot))
                  .forEach(row -> addStored(id, pod, row, networks));
              set(id, pod, networks);
            });
  }

  /** Ends the memberships of a pod that is gone, of a restarted VM, and of unplugged interfaces. */
  public void setPod(ObjectId id, Optional<Pod> pod, Snapshot snapshot) {
    var member = members.get(id);
    if (member != null) {
      pod.filter(one -> one.sandboxUid().equals(member.sandboxUid))
          .filter(one -> one.uid().equals(member.uid) || !Machines.isNew(one, snapshot))
          .ifPresentOrElse(
              one -> set(id, one, member.networks),
              () -> replace(id, new Member("", "", Map.of())));
    }
  }

  /** Forgets the pods of a network that ends without ever having had rows for them. */
  public void setNetwork(ObjectId id, Optional<TenantNetwork> network) {
    if (in.tenants.get(id).isEmpty()
        && !in.used.withFirst(id).isEmpty()
        && !in.networks
            .get(id)
            .map(one -> one.spec().uid())
            .equals(network.map(one -> one.spec().uid()))) {
      List.copyOf(members.keySet()).forEach(pod -> leave(pod, one -> one.getValue().equals(id)));
    }
  }

  /** Ends a membership that cannot work, so that it holds back no repair of the network. */
  void leave(ObjectId pod, String interfaceName) {
    leave(pod, one -> one.getKey().equals(interfaceName));
  }

  private void leave(ObjectId pod, Predicate<Map.Entry<String, ObjectId>> ended) {
    var networks = new HashMap<>(of(pod));
    if (networks.entrySet().removeIf(ended)) {
      var member = members.get(pod);
      replace(pod, new Member(member.uid, member.sandboxUid, Map.copyOf(networks)));
    }
  }

  /** Returns the networks of a pod by interface. */
  Map<String, ObjectId> of(ObjectId pod) {
    return members.containsKey(pod) ? members.get(pod).networks : Map.of();
  }

  void join(ObjectId id, Pod pod, String interfaceName, ObjectId network) {
    if (!of(id).containsKey(interfaceName)) {
      var networks = new HashMap<>(of(id));
      networks.put(interfaceName, network);
      set(id, pod, networks);
    }
  }

  private static Map<String, ObjectId> recorded(Pod pod, Predicate<ObjectId> confirmed) {
    var networks = new HashMap<String, ObjectId>();
    if (!pod.addresses().isEmpty() && pod.launcher().isEmpty()) {
      InterfaceRecord.of(pod).entrySet().stream()
          .limit(1L + NetworkSelection.PER_POD)
          .forEach(one -> networks.put(one.getKey(), Tenant.id(one.getValue().network())));
    }
    networks.values().removeIf(confirmed.negate());
    return networks;
  }

  private static void addStored(ObjectId id, Pod pod, Row row, Map<String, ObjectId> networks) {
    var port = row.as(LogicalSwitchPort.class);
    var network = port.getExternalIdsOrThrow(KubernetesMarks.NETWORK);
    // A shortened name does not show the interface.
    Stream.of(
            Stream.of(Pod.TENANT_INTERFACE, row.name().replaceFirst(".*/", "")),
            InterfaceRecord.of(pod).keySet().stream(),
            pod.furtherInterfaces("").stream().map(NetworkSelection::interfaceName))
        .flatMap(names -> names)
        .filter(name -> Names.tenantPortUuid(id, pod, name, network).equals(row.uuid()))
        .findFirst()
        .ifPresent(name -> networks.put(name, Tenant.id(network)));
  }

  private void set(ObjectId id, Pod pod, Map<String, ObjectId> networks) {
    var plugged = new HashMap<>(networks);
    plugged.keySet().removeIf(name -> !pod.keepsInterface(name));
    replace(id, new Member(pod.uid(), pod.sandboxUid(), Map.copyOf(plugged)));
  }

  private void replace(ObjectId id, Member member) {
    var before = of(id);
    members.compute(id, (key, old) -> member.networks.isEmpty() ? null : member);
    for (var network : member.networks.values()) {
      uses.add(new Use(network, id.namespace()));
      in.used.set(network, id.namespace(), true);
    }
    for (var network : before.values()) {
      boolean others = uses.remove(new Use(network, id.namespace()), 1) > 1;
      in.used.set(network, id.namespace(), others);
    }
  }
}
