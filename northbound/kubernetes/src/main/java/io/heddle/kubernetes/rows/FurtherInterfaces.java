package io.heddle.kubernetes.rows;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import io.heddle.kubernetes.cluster.Names;
import io.heddle.kubernetes.cluster.Ports;
import io.heddle.kubernetes.object.AddressClaim;
import io.heddle.kubernetes.object.AttachmentDefinition;
import io.heddle.kubernetes.object.NetworkSelection;
import io.heddle.kubernetes.object.ObjectId;
import io.heddle.kubernetes.object.Pod;
import io.heddle.kubernetes.store.Part;
import io.heddle.kubernetes.tenant.PodInterface;
import io.heddle.kubernetes.tenant.TenantRows;
import io.heddle.model.analysis.KubernetesMarks;
import io.heddle.model.net.Address;
import io.heddle.model.net.PortAddresses;
import io.heddle.model.net.Quoted;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Change;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.LogicalSwitchPort;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The ports for the interfaces that Multus adds to pods. Each is in a tenant network or a {@link
 * ForeignSwitch}.
 */
final class FurtherInterfaces {
  private static final String TRACKED = Names.uuid(TenantRows.TRACKED).toString();

  private final Topics topics;
  private final ChosenAddresses chosen;
  private final Map<ObjectId, AttachmentDefinition> definitions = new HashMap<>();

  /** The definitions that each pod names, whether they are Heddle's or not. */
  private final SetMultimap<ObjectId, ObjectId> named = HashMultimap.create();

  private final SetMultimap<ObjectId, ObjectId> naming = HashMultimap.create();

  /** The pods in foreign switches, with the UUIDs of their ports. */
  private final SetMultimap<ObjectId, UUID> ports = HashMultimap.create();

  private final Map<UUID, ObjectId> pods = new HashMap<>();

  /** The ports that have the addresses of claims. */
  private final Map<UUID, ObjectId> claimOfPort = new HashMap<>();

  FurtherInterfaces(Topics topics, ChosenAddresses chosen) {
    this.topics = topics;
    this.chosen = chosen;
  }

  /** Replaces a definition, and returns the pods that name it. */
  List<ObjectId> set(ObjectId id, Optional<AttachmentDefinition> definition) {
    var old = definitions.remove(id);
    definition.ifPresent(one -> definitions.put(id, one));
    if (!Stream.concat(Stream.ofNullable(old), definition.stream())
        .allMatch(AttachmentDefinition::ofTenant)) {
      topics.claims().switchesChanged();
    }
    return List.copyOf(naming.get(id));
  }

  /** Returns the pods that depend on a change of the store. */
  Set<ObjectId> dependingOn(Change change) {
    if (pods.containsKey(change.uuid())) {
      return Set.of(pods.get(change.uuid()));
    } else if (definitions.isEmpty() || !ForeignSwitch.dependsOn(change)) {
      return Set.of();
    }
    topics.claims().switchesChanged();
    return ports.keySet();
  }

  /** Adds the further ports of a pod to its rows, or forgets a deleted pod. */
  void build(ObjectId id, Optional<Pod> pod, Snapshot snapshot, Part part) {
    named.removeAll(id).forEach(definition -> naming.remove(definition, id));
    for (var port : ports.removeAll(id)) {
      pods.remove(port);
      claimOfPort.remove(port);
    }
    pod.flatMap(one -> one.firstNetwork(id.namespace()))
        .ifPresent(one -> checkFirst(id, one, part));
    // The interfaces that a pod has do not depend on its present request.
    var started = new HashSet<String>();
    for (var seat : topics.tenantLeases().seats(id)) {
      if (pod.isPresent()
          && seat.hasStarted()
          && !seat.interfaceName().equals(Pod.TENANT_INTERFACE)) {
        addTenantPort(id, seat, part);
        started.add(seat.interfaceName());
      }
    }
    pod.ifPresent(one -> started.addAll(topics.tenantLeases().lost(id, one).keySet()));
    var names = new HashSet<String>();
    for (var selection : pod.map(one -> one.furtherInterfaces(id.namespace())).orElse(List.of())) {
      named.put(id, selection.definition());
      naming.put(selection.definition(), id);
      var name = selection.interfaceName();
      var stored = runningPort(id, pod.get(), name, snapshot);
      var definition = Optional.ofNullable(definitions.get(selection.definition()));
      boolean ofTenant =
          definition.map(AttachmentDefinition::ofTenant).orElse(true)
              && topics.tenants().secondary(selection.definition(), id.namespace()).isPresent();
      if (!name.equals(Pod.TENANT_INTERFACE) && started.contains(name) && names.add(name)) {
        continue;
      }
      if (stored.isPresent() && names.add(name)) {
        keepForeignPort(id, pod.get(), selection, stored.get(), snapshot, part);
      } else if (ofTenant || definition.isPresent() || movesWithVm(id, pod.get(), name)) {
        var fault =
            fault(selection.interfaceName(), names)
                .or(() -> add(id, pod.get(), selection, ofTenant, snapshot, part));
        if (fault.isPresent()) {
          part.faults()
              .add("interface " + Quoted.of(selection.interfaceName()) + " " + fault.get());
          return;
        }
      }
    }
  }

  /**
   * Keeps the addresses of unused claims in disabled ports, so that their switches give them to no
   * other.
   */
  void park(Set<ObjectId> claims, Snapshot snapshot) {
    for (var id : claims) {
      var part = Part.of("port of " + id);
      var claim = topics.claims().get(id).filter(one -> !one.addresses().isEmpty() && !isUsed(id));
      claim
          .flatMap(
              one ->
                  definitions.values().stream()
                      .filter(
                          definition ->
                              !definition.ofTenant() && definition.name().equals(one.network()))
                      .flatMap(
                          definition ->
                              ForeignSwitch.find(
                                  id, definition.logicalSwitch(), snapshot, Part.of(""))
                                  .stream())
                      .map(Row::uuid)
                      .min(Comparator.naturalOrder()))
          .ifPresent(
              logicalSwitch ->
                  part.add(
                      parked(id),
                      LogicalSwitchPort.newBuilder()
                          .setName(Names.fit("k8s.claim/" + id.path()))
                          .setLogicalSwitch(logicalSwitch.toString())
                          .setEnabled(false)
                          .addAddresses(
                              Names.addresses(mac(id).toString(), claim.get().addresses()))));
      topics.rows().replace(part);
    }
  }

  private void checkFirst(ObjectId id, ObjectId name, Part part) {
    named.put(id, name);
    naming.put(name, id);
    var definition = definitions.get(name);
    if (definition != null && (definition.ofTenant() || !definition.logicalSwitch().isEmpty())) {
      part.faults()
          .add(
              "%s cannot be its first interface; name it in %s instead, or remove multus.default from the VM"
                  .formatted(name.path(), Pod.NETWORKS));
    }
  }

  private boolean isUsed(ObjectId claim) {
    return topics.claims().pods(claim).stream()
        .flatMap(pod -> ports.get(pod).stream())
        .map(claimOfPort::get)
        .anyMatch(claim::equals);
  }

  /** Returns the fault, if any. */
  private Optional<String> add(
      ObjectId id,
      Pod pod,
      NetworkSelection selection,
      boolean ofTenant,
      Snapshot snapshot,
      Part part) {
    var name = selection.interfaceName();
    var uuid = Names.furtherPortUuid(id, pod, name);
    var definition = definitions.get(selection.definition());
    if (pod.launcher().isPresent()) {
      part.add(
          uuid,
          Ports.signpost(
              Names.podPort(id, name),
              id,
              pod,
              Names.podPort(pod.launcher().get().machine(id.namespace()), name)));
    } else if (ofTenant) {
      topics.tenantLeases().seat(id, name).ifPresent(seat -> addTenantPort(id, seat, part));
    } else if (definition.ofTenant()) {
      return Optional.of(
          "names "
              + selection.definition().path()
              + ", which is no secondary network of this namespace; see the network's conditions");
    } else if (definition.logicalSwitch().isEmpty()) {
      return Optional.of(
          "has no switch; add \"switch\" to the config of " + selection.definition());
    } else {
      ports.put(id, uuid);
      pods.put(uuid, id);
      return ForeignSwitch.find(id, definition.logicalSwitch(), snapshot, part)
          .flatMap(row -> addForeignPort(id, uuid, selection, row, snapshot, part));
    }
    return Optional.empty();
  }

  /** The target of a migration needs the VM's interfaces, even if new pods cannot have them. */
  private boolean movesWithVm(ObjectId id, Pod pod, String name) {
    return pod.launcher()
        .flatMap(launcher -> topics.tenantLeases().seat(launcher.machine(id.namespace()), name))
        .isPresent();
  }

  /** Returns the stored port of a running pod's interface in a foreign switch. */
  private static Optional<LogicalSwitchPort> runningPort(
      ObjectId id, Pod pod, String name, Snapshot snapshot) {
    return pod.addresses().isEmpty()
        ? Optional.empty()
        : snapshot
            .get(LogicalSwitchPort.class, Names.furtherPortUuid(id, pod, name))
            .filter(port -> port.containsExternalIds(KubernetesMarks.ATTACHMENT))
            .filter(port -> port.getPortSecurityCount() > 0);
  }

  /** A running pod follows no edit of its request or its definition, but needs its admission. */
  private void keepForeignPort(
      ObjectId id,
      Pod pod,
      NetworkSelection selection,
      LogicalSwitchPort stored,
      Snapshot snapshot,
      Part part) {
    var name = selection.interfaceName();
    var uuid = Names.furtherPortUuid(id, pod, name);
    ports.put(id, uuid);
    pods.put(uuid, id);
    var known = PortAddresses.known(stored.getPortSecurity(0));
    var written = PortAddresses.known(stored.getAddresses(0));
    var mac = known.map(one -> Address.mac(one.mac()));
    var ips = written.map(PortAddresses.Known::ips).orElse(List.of());
    for (var row :
        ForeignSwitch.find(id, stored.getLogicalSwitch(), snapshot, part).stream().toList()) {
      var port = foreignPort(id, pod, selection, row);
      var dynamic = ips.isEmpty() && stored.getAddresses(0).equals("dynamic");
      var wish = selection.wish();
      ForeignSwitch.attach(port, uuid, mac.filter(any -> !dynamic), ips, row, snapshot)
          .ifPresent(given -> topics.claims().fill(wish, given.addresses(), part));
      wish.claim().ifPresent(one -> claimOfPort.put(uuid, one));
      part.add(uuid, port);
      boolean asked =
          Optional.ofNullable(definitions.get(selection.definition()))
                  .filter(
                      one ->
                          List.of(row.name(), row.uuid().toString()).contains(one.logicalSwitch()))
                  .isPresent()
              && PortAddresses.listed(stored).containsAll(wish.ips())
              && (wish.mac().isEmpty() || wish.mac().equals(mac));
      if (!asked) {
        part.faults()
            .add(
                "interface %s keeps its switch and addresses; create the pod again to change them"
                    .formatted(Quoted.of(name)));
      }
    }
  }

  private static LogicalSwitchPort.Builder foreignPort(
      ObjectId id, Pod pod, NetworkSelection selection, Row logicalSwitch) {
    return Ports.of(Names.podPort(id, selection.interfaceName()), id, pod, logicalSwitch.uuid())
        .addPortGroups(Ports.ALL_PODS)
        .putExternalIds(KubernetesMarks.ATTACHMENT, selection.definition().path());
  }

  private void addTenantPort(ObjectId id, PodInterface seat, Part part) {
    var groups = topics.selections().groupsOf(id, seat.network());
    seat.port(topics.dhcp(), part)
        .ifPresent(
            port ->
                part.add(
                    seat.uuid(),
                    groups.isEmpty()
                        ? port
                        : port.addPortGroups(TRACKED).addAllPortGroups(groups)));
  }

  /** Returns the fault, if any. */
  private Optional<String> addForeignPort(
      ObjectId id,
      UUID uuid,
      NetworkSelection selection,
      Row logicalSwitch,
      Snapshot snapshot,
      Part part) {
    var wish = selection.wish();
    var claim = wish.claim().flatMap(topics.claims()::get);
    var ips = claim.map(AddressClaim::addresses).filter(all -> !all.isEmpty()).orElse(wish.ips());
    if (wish.claim().isPresent() && claim.isEmpty()) {
      // A running pod outlasts its claim.
      ips =
          snapshot.get(LogicalSwitchPort.class, uuid).map(PortAddresses::listed).orElse(List.of());
      if (ips.isEmpty()) {
        return Optional.of("waits for " + wish.claim().get());
      }
    }
    var subnets = ForeignSwitch.subnets(logicalSwitch);
    if (!ips.stream().allMatch(ip -> subnets.stream().anyMatch(subnet -> subnet.contains(ip)))) {
      return Optional.of("cannot have " + ips + "; choose addresses in " + subnets);
    }
    var mac = wish.mac().or(() -> wish.claim().map(FurtherInterfaces::mac));
    var addresses = Stream.concat(ips.stream(), mac.stream()).toList();
    var own =
        Stream.concat(Stream.of(uuid), wish.claim().map(FurtherInterfaces::parked).stream())
            .toList();
    var fault =
        wish.fault().or(() -> chosen.take(id, addresses, logicalSwitch.uuid(), own, snapshot));
    if (fault.isEmpty()) {
      var port =
          foreignPort(id, topics.inventory().pod(id).orElseThrow(), selection, logicalSwitch);
      ForeignSwitch.attach(port, uuid, mac, ips, logicalSwitch, snapshot)
          .ifPresent(given -> topics.claims().fill(wish, given.addresses(), part));
      wish.claim().ifPresent(one -> claimOfPort.put(uuid, one));
      part.add(uuid, port);
    }
    return fault;
  }

  private static Optional<String> fault(String name, Set<String> earlier) {
    if (!earlier.add(name) || name.equals(Pod.TENANT_INTERFACE) || name.equals(PodRows.PROBES)) {
      return Optional.of("is requested twice; rename one");
    } else if (!NetworkSelection.isValidName(name)) {
      return Optional.of("is no valid name; rename it");
    }
    return Optional.of("exceeds the limit of " + NetworkSelection.PER_POD + "; remove some")
        .filter(any -> earlier.size() > NetworkSelection.PER_POD);
  }

  private static Address mac(ObjectId claim) {
    return Names.hashedMac(claim.toString());
  }

  private static UUID parked(ObjectId claim) {
    return Names.uuid("port of " + claim);
  }
}
