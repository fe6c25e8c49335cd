package io.heddle.kubernetes.rows;

import com.google.common.collect.Iterables;
import io.heddle.kubernetes.cluster.Names;
import io.heddle.kubernetes.cluster.Notes;
import io.heddle.kubernetes.cluster.Ports;
import io.heddle.kubernetes.cluster.Scope;
import io.heddle.kubernetes.cluster.SharedEntries;
import io.heddle.kubernetes.object.AttachmentDefinition;
import io.heddle.kubernetes.object.Machine;
import io.heddle.kubernetes.object.Namespace;
import io.heddle.kubernetes.object.NetworkSelection;
import io.heddle.kubernetes.object.ObjectId;
import io.heddle.kubernetes.object.Pod;
import io.heddle.kubernetes.rows.PodNetworkPorts.Draft;
import io.heddle.kubernetes.service.HostPorts;
import io.heddle.kubernetes.store.Part;
import io.heddle.kubernetes.tenant.ProbePort;
import io.heddle.kubernetes.tenant.TenantRows;
import io.heddle.kubernetes.vm.GuestRows;
import io.heddle.kubernetes.vm.Machines;
import io.heddle.model.net.Address;
import io.heddle.model.net.Quoted;
import io.heddle.model.state.Change;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.LogicalSwitchPort;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * The rows of pods and VMs: their ports in the groups of their policies, and limits on their
 * bandwidth.
 */
final class PodRows {
  /** The interface that a tenant's pod keeps in the pod network. */
  static final String PROBES = "eth0";

  private static final String PROBED = Names.uuid(TenantRows.PROBED).toString();

  private final Topics topics;
  private final SharedEntries attachments;
  private final SelfConnections self;
  private final EgressRows egress;
  private final ChosenAddresses chosen = new ChosenAddresses();
  private final PodNetworkPorts podNetwork;
  private final FurtherInterfaces further;
  private final Set<ObjectId> machines = new HashSet<>();

  PodRows(
      Topics topics,
      SharedEntries attachments,
      SelfConnections self,
      Leases leases,
      FixedAddresses fixed,
      EgressRows egress) {
    this.topics = topics;
    this.attachments = attachments;
    this.self = self;
    this.egress = egress;
    this.podNetwork = new PodNetworkPorts(topics, leases, fixed, chosen, egress);
    this.further = new FurtherInterfaces(topics, chosen);
  }

  /** Returns the pods that depend on a change of the store. */
  Iterable<ObjectId> dependingOn(Change change) {
    return Iterables.concat(
        podNetwork.dependingOn(change), further.dependingOn(change), chosen.dependingOn(change));
  }

  /** Replaces a definition, and returns the pods that name it. */
  List<ObjectId> setDefinition(ObjectId id, Optional<AttachmentDefinition> definition) {
    return further.set(id, definition);
  }

  Set<ObjectId> machines() {
    return machines;
  }

  void update(Set<ObjectId> pods, Set<ObjectId> changedClaims, Snapshot snapshot) {
    chosen.begin(pods);
    var claims = new HashSet<>(changedClaims);
    for (var id : pods) {
      build(id, snapshot);
      claims.addAll(topics.claims().of(id));
    }
    further.park(claims, snapshot);
  }

  private void build(ObjectId id, Snapshot snapshot) {
    podNetwork.forget(id);
    self.release(id);
    if (machines.remove(id)) {
      topics.notes().replace(id.variant("exit"), List.of());
    }
    // Without the labels of its namespace, the pod's policies are unknown.
    var pod =
        topics
            .inventory()
            .pod(id)
            .filter(one -> topics.inventory().namespace(id.namespace()).isPresent())
            .filter(one -> one.launcher().isEmpty() || hasSwitch(one.node()));
    var machine = pod.flatMap(Pod::machine);
    machine.ifPresent(any -> machines.add(id));
    var part =
        Part.about(
            machine.map(Machine::pod).orElse(id), pod.map(Pod::uid).orElse(""), id.toString());
    var hostPorts =
        pod.filter(any -> !topics.settings().secondary())
            .flatMap(one -> hostPorts(id, one, connect(id, one, snapshot, part), part));
    topics.detours().setPod(id, hostPorts);
    topics.notes().replace(id, hostPorts.map(HostPorts::notes).orElse(List.of()));
    attachments.replace(id, hostPorts.map(HostPorts::attachments).orElse(List.of()));
    further.build(id, pod, snapshot, part);
    pod.ifPresent(one -> topics.tenantLeases().record(id, one, part));
    pod.ifPresent(one -> reportLostInterfaces(id, one, part));
    topics.rows().replace(part);
  }

  private Optional<HostPorts> hostPorts(ObjectId id, Pod pod, List<Address> addresses, Part part) {
    if (!HostPorts.exist(pod)) {
      return Optional.empty();
    }
    var ports = new HostPorts(id, pod, addresses, topics.settings().controllerPorts(), part);
    ports.offer(Scope.HOST_PORTS, addresses, topics.nodes());
    topics
        .tenantLeases()
        .seat(id, Pod.TENANT_INTERFACE)
        .ifPresent(
            seat ->
                ports.offer(seat.tenant().scope(Scope.Level.TENANT), seat.ips(), topics.nodes()));
    return Optional.of(ports);
  }

  private void reportLostInterfaces(ObjectId id, Pod pod, Part part) {
    topics.tenantLeases().lost(id, pod).entrySet().stream()
        .limit(1L + NetworkSelection.PER_POD)
        .map(
            lost ->
                "interface %s was in the network %s, which is gone, has a fault, or no longer serves the namespace; restore the network, or create the pod again"
                    .formatted(Quoted.of(lost.getKey()), Quoted.of(lost.getValue())))
        .forEach(part.faults()::add);
  }

  private boolean hasSwitch(String node) {
    return topics.settings().secondary()
        ? topics.nodes().get(node).isPresent()
        : topics.nodes().isConnected(node);
  }

  /** Adds the ports that every pod needs, and returns its addresses in the pod network. */
  private List<Address> connect(ObjectId id, Pod pod, Snapshot snapshot, Part part) {
    boolean isolated = topics.inventory().isIsolated(id, pod);
    var owner = pod.launcher().map(one -> one.machine(id.namespace())).orElse(id);
    boolean running = !pod.addresses().isEmpty();
    if (isolated && topics.tenantLeases().seat(owner, Pod.TENANT_INTERFACE).isEmpty()) {
      if (!topics.tenantLeases().lost(id, pod).containsKey(Pod.TENANT_INTERFACE)) {
        part.faults()
            .add(
                "its namespace has the label %s or pods in a tenant network, but no working primary network for new pods; check kubectl describe userdefinednetworks,clusteruserdefinednetworks"
                    .formatted(Namespace.ISOLATED));
      }
      // The port for probes shows that a running pod does not belong into the pod network.
      if (!running) {
        return List.of();
      }
    } else if (!isolated
        && pod.launcher().isEmpty()
        && topics.tenants().isIsolated(id.namespace())) {
      part.faults()
          .add(
              "it has started in the pod network, and stays there; create the pod again to isolate it");
    }
    if (pod.annotation(Pod.EDITED).isPresent()) {
      part.faults()
          .add(
              "it keeps its switch and addresses while it runs; create the pod again to change them");
    }
    if (running && topics.nodes().networks(pod.node()).isEmpty()) {
      part.faults().add("its node " + pod.node() + " does not exist, or has no usable podCIDR");
    }
    boolean own = topics.inventory().isInPodNetwork(id, pod);
    var usual = own ? podNetwork.draft(id, pod, snapshot, part) : Optional.<Draft>empty();
    var addresses = usual.map(Draft::addresses).orElse(List.of());
    if (own && !isolated) {
      return usual.filter(draft -> add(id, pod, draft, part)).isPresent() ? addresses : List.of();
    }
    usual.ifPresent(draft -> addForProbes(id, pod, draft, part));
    Consumer<LogicalSwitchPort.Builder> nameProbes =
        port -> {
          if (own) {
            Notes.extendPod(port, "probes", Names.podPort(id, PROBES));
          }
        };
    if (pod.launcher().isPresent()) {
      var port =
          Ports.signpost(
              Names.podPort(id),
              id,
              pod,
              Names.podPort(pod.launcher().get().machine(id.namespace())));
      nameProbes.accept(port);
      part.add(Names.signpostUuid(id, pod.sandboxUid()), port);
    }
    inTenantNetwork(id, part)
        .ifPresent(
            draft -> {
              nameProbes.accept(draft.port());
              add(id, pod, draft, part);
            });
    return addresses;
  }

  private Optional<Draft> inTenantNetwork(ObjectId id, Part part) {
    var seat = topics.tenantLeases().seat(id, Pod.TENANT_INTERFACE);
    if (seat.isPresent() && egress.selects(id)) {
      part.faults()
          .add("EgressAddresses have no effect in tenant networks; narrow their selectors");
    }
    return seat.flatMap(
        one ->
            one.port(topics.dhcp(), part)
                .map(
                    port ->
                        new Draft(
                            one.uuid(),
                            port.addPortGroups(Ports.ALL_PODS)
                                .addAllPortGroups(topics.selections().groupsOf(id, one.network())),
                            one.ips())));
  }

  /** Adds the port with the default route, and returns whether the pod can have it. */
  private boolean add(ObjectId id, Pod pod, Draft draft, Part part) {
    // A running pod keeps its port when its annotation becomes invalid.
    if (!Bandwidth.add(id, pod, UUID.fromString(draft.port().getLogicalSwitch()), part)
        && pod.addresses().isEmpty()) {
      part.rows().clear();
      return false;
    }
    pod.machine().ifPresent(machine -> GuestRows.awaitClients(draft.port(), machine, part));
    if (draft.port().containsExternalIds(Machines.EXIT)) {
      var exit = draft.port().getExternalIdsOrThrow(Machines.EXIT);
      topics
          .notes()
          .replace(id.variant("exit"), List.of(Notes.exit(exit, draft.uuid(), draft.addresses())));
    }
    part.add(draft.uuid(), draft.port().addAllPortGroups(self.groups(id, pod, draft.addresses())));
    return true;
  }

  private void addForProbes(ObjectId id, Pod pod, Draft draft, Part part) {
    var port = draft.port().setName(Names.podPort(id, PROBES)).addPortGroups(PROBED);
    ProbePort.open(id, pod, port, topics.nodes().networks(pod.node()), part);
    part.add(draft.uuid(), port);
  }
}
