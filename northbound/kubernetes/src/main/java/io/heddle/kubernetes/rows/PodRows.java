package io.heddle.kubernetes.rows;

import com.google.common.collect.BiMap;
import com.google.common.collect.HashBiMap;
import io.heddle.kubernetes.cluster.Inventory;
import io.heddle.kubernetes.cluster.Names;
import io.heddle.kubernetes.cluster.NodeAddresses;
import io.heddle.kubernetes.cluster.NodeRows;
import io.heddle.kubernetes.cluster.Notes;
import io.heddle.kubernetes.cluster.SharedEntries;
import io.heddle.kubernetes.object.Cidr;
import io.heddle.kubernetes.object.ObjectId;
import io.heddle.kubernetes.object.Pod;
import io.heddle.kubernetes.store.DesiredRows;
import io.heddle.kubernetes.store.Part;
import io.heddle.model.analysis.KubernetesMarks;
import io.heddle.model.net.Address;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Change;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.LogicalSwitchPort;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;

/** The rows of pods: a port in the groups of its policies, and limits on its bandwidth. */
final class PodRows {
  private static final String ALL_PODS = Names.uuid(Names.PODS).toString();

  private final DesiredRows rows;
  private final Inventory inventory;
  private final NodeRows nodes;
  private final Selections selections;
  private final SelfConnections self;
  private final Leases leases;
  private final FixedAddresses fixed;
  private final FurtherInterfaces further;
  private final SharedEntries notes;
  private final Set<Integer> controllerPorts;

  /** The pods that name a switch, by the UUID of their port. */
  private final BiMap<UUID, ObjectId> guests = HashBiMap.create();

  PodRows(
      DesiredRows rows,
      Inventory inventory,
      NodeRows nodes,
      Selections selections,
      SelfConnections self,
      Leases leases,
      FixedAddresses fixed,
      FurtherInterfaces further,
      SharedEntries notes,
      Set<Integer> controllerPorts) {
    this.controllerPorts = controllerPorts;
    this.rows = rows;
    this.inventory = inventory;
    this.nodes = nodes;
    this.selections = selections;
    this.self = self;
    this.leases = leases;
    this.fixed = fixed;
    this.further = further;
    this.notes = notes;
  }

  /** Returns the pods that depend on a change of the store. */
  Set<ObjectId> dependingOn(Change change) {
    var guest = guests.get(change.uuid());
    if (guest != null) {
      return Set.of(guest);
    }
    return !guests.isEmpty() && ForeignSwitch.dependsOn(change) ? guests.values() : Set.of();
  }

  void build(ObjectId id, Snapshot snapshot) {
    guests.inverse().remove(id);
    self.release(id);
    var pod = inventory.pod(id);
    var part = Part.of(id, pod.map(Pod::uid).orElse(""));
    // Without the labels of its namespace, the pod's policies are unknown.
    var hostPorts =
        pod.filter(one -> inventory.namespace(id.namespace()).isPresent())
            .map(one -> HostPorts.of(id, one, port(id, one, snapshot, part), controllerPorts, part))
            .orElse(List.of());
    notes.replace(id, hostPorts);
    further.build(id, pod, snapshot, part);
    rows.replace(part);
  }

  /** Returns a port of a pod, without addresses and without the groups of policies. */
  static LogicalSwitchPort.Builder newPort(String name, Pod pod, UUID logicalSwitch) {
    return LogicalSwitchPort.newBuilder()
        .setName(name)
        .setLogicalSwitch(logicalSwitch.toString())
        .putOptions("requested-chassis", pod.node())
        .putOptions("iface-id-ver", pod.sandboxUid())
        .putExternalIds(KubernetesMarks.LABELS, KubernetesMarks.write(pod.labels()))
        .addPortGroups(ALL_PODS);
  }

  /** Adds the pod's port if it can have one, and returns its addresses. */
  private List<Address> port(ObjectId id, Pod pod, Snapshot snapshot, Part part) {
    var uuid = Leases.port(id, pod);
    var granted = pod.annotation(Pod.ADDRESSES).map(any -> fixed.of(id, part));
    if (granted.filter(List::isEmpty).isPresent()) {
      return List.of();
    }
    var named = pod.annotation(Pod.SWITCH);
    named.ifPresent(name -> guests.put(uuid, id));
    var foreign = named.flatMap(name -> ForeignSwitch.find(id, name, snapshot, part));
    var lease = granted.or(() -> leases.of(id).map(Leases.Lease::addresses));
    if (foreign.isEmpty() && lease.isEmpty()) {
      if (named.isEmpty() && !nodes.networks(pod.node()).isEmpty()) {
        part.faults()
            .add(
                "node %s has no free address in %s; lower its maxPods, or give it a larger podCIDR"
                    .formatted(pod.node(), nodes.networks(pod.node())));
      }
      return List.of();
    }
    var logicalSwitch = foreign.map(Row::uuid).orElseGet(() -> Names.nodeSwitch(pod.node()));
    // A running pod keeps its port when its annotation becomes invalid.
    if (!Bandwidth.add(id, pod, logicalSwitch, part) && pod.addresses().isEmpty()) {
      return List.of();
    }
    var port =
        newPort(Names.podPort(id), pod, logicalSwitch).addAllPortGroups(selections.groupsOf(id));
    var addresses =
        foreign.isPresent()
            ? ForeignSwitch.connect(port, uuid, pod, foreign.get(), snapshot)
            : connect(port, lease.get(), nodes.networks(pod.node()));
    if (granted.isPresent()) {
      FixedAddresses.route(pod, addresses, part);
      port.putExternalIds(KubernetesMarks.FIXED, "true");
    }
    part.add(uuid, port.addAllPortGroups(self.groups(id, pod, addresses)));
    if (!addresses.isEmpty() && !addresses.containsAll(pod.addresses())) {
      part.faults()
          .add(
              "the pod has the addresses %s, but its network gives it %s; create the pod again"
                  .formatted(pod.addresses(), addresses));
    }
    return addresses;
  }

  /** A fixed address has no neighbours but its gateway. */
  private static String withLength(Address ip, Cidr network) {
    return ip + "/" + (network.contains(ip) ? network.length() : ip.bits());
  }

  private static List<Address> connect(
      LogicalSwitchPort.Builder port, List<Address> addresses, List<Cidr> networks) {
    var first = addresses.get(0);
    var mac = networks.get(0).contains(first) ? Names.mac(first) : Names.fixedMac(first).toString();
    var text = Names.addresses(mac, addresses);
    port.addAddresses(text).addPortSecurity(text);
    Notes.putPod(
        port,
        mac,
        IntStream.range(0, networks.size())
            .mapToObj(i -> withLength(addresses.get(i), networks.get(i)))
            .toList(),
        networks.stream().map(network -> network.address(NodeAddresses.ROUTER)).toList());
    return addresses;
  }
}
