package io.heddle.kubernetes.rows;

import com.google.common.base.Joiner;
import com.google.common.collect.BiMap;
import com.google.common.collect.HashBiMap;
import io.heddle.kubernetes.cluster.Acls;
import io.heddle.kubernetes.cluster.Attachment;
import io.heddle.kubernetes.cluster.ClusterRows;
import io.heddle.kubernetes.cluster.FormerNetworks;
import io.heddle.kubernetes.cluster.Names;
import io.heddle.kubernetes.cluster.NodeAddresses;
import io.heddle.kubernetes.cluster.Notes;
import io.heddle.kubernetes.cluster.Ports;
import io.heddle.kubernetes.object.AddressWish;
import io.heddle.kubernetes.object.ObjectId;
import io.heddle.kubernetes.object.Pod;
import io.heddle.kubernetes.store.Part;
import io.heddle.kubernetes.vm.GuestRows;
import io.heddle.kubernetes.vm.Machines;
import io.heddle.model.analysis.KubernetesMarks;
import io.heddle.model.net.Address;
import io.heddle.model.net.PortAddresses;
import io.heddle.model.net.Prefix;
import io.heddle.model.state.Change;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.LogicalSwitchPort;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Pattern;

/** The ports in the pod network, or in the switch that a pod names instead. */
final class PodNetworkPorts {
  /** Above the policies that lead into the chain of EgressAddresses. */
  private static final int EXITS = 2;

  /** The beginnings of the MAC addresses that later ports may get. */
  private static final Pattern RESERVED = Pattern.compile("0a:5[89ab]:|0e:");

  /** A port that is not added yet. */
  record Draft(UUID uuid, LogicalSwitchPort.Builder port, List<Address> addresses) {}

  private final Topics topics;
  private final Leases leases;
  private final FixedAddresses fixed;
  private final ChosenAddresses chosen;
  private final EgressRows egress;

  /** The pods that name a switch, by the UUID of their port. */
  private final BiMap<UUID, ObjectId> guests = HashBiMap.create();

  PodNetworkPorts(
      Topics topics,
      Leases leases,
      FixedAddresses fixed,
      ChosenAddresses chosen,
      EgressRows egress) {
    this.topics = topics;
    this.leases = leases;
    this.fixed = fixed;
    this.chosen = chosen;
    this.egress = egress;
  }

  /** Returns the pods that depend on a change of the store. */
  Set<ObjectId> dependingOn(Change change) {
    var guest = guests.get(change.uuid());
    if (guest != null) {
      return Set.of(guest);
    }
    return !guests.isEmpty() && ForeignSwitch.dependsOn(change) ? guests.values() : Set.of();
  }

  void forget(ObjectId id) {
    guests.inverse().remove(id);
  }

  /** Returns the pod's port if it can have one. */
  Optional<Draft> draft(ObjectId id, Pod pod, Snapshot snapshot, Part part) {
    var granted = pod.annotation(Pod.ADDRESSES).map(any -> fixed.of(id, part));
    if (granted.filter(List::isEmpty).isPresent()) {
      return Optional.empty();
    }
    var draft =
        pod.annotation(Pod.SWITCH).isPresent()
            ? inForeignSwitch(id, pod, snapshot, part)
            : granted
                .or(() -> lease(id, pod, part))
                .flatMap(ips -> attach(id, pod, ips, snapshot, part))
                .map(one -> inOwnSwitch(id, pod, one, part));
    draft
        .map(Draft::addresses)
        .filter(given -> !given.isEmpty() && !given.containsAll(pod.addresses()))
        .ifPresent(
            given ->
                part.faults()
                    .add(
                        "the pod has the addresses %s, but its network gives it %s; create the pod again"
                            .formatted(pod.addresses(), given)));
    return draft;
  }

  private Optional<List<Address>> lease(ObjectId id, Pod pod, Part part) {
    var networks = topics.nodes().networks(pod.node());
    if (leases.of(id).isEmpty() && !networks.isEmpty()) {
      part.faults()
          .add(
              "node %s has no free address in %s; lower its maxPods, or give it a larger podCIDR"
                  .formatted(pod.node(), networks));
    }
    return leases.of(id).map(Leases.Lease::addresses);
  }

  private Optional<Draft> inForeignSwitch(ObjectId id, Pod pod, Snapshot snapshot, Part part) {
    var uuid = Names.podPortUuid(id, pod);
    guests.put(uuid, id);
    return ForeignSwitch.find(id, pod.annotation(Pod.SWITCH).orElseThrow(), snapshot, part)
        .map(
            row -> {
              var port = port(id, pod, row.uuid());
              return new Draft(
                  uuid,
                  port,
                  ForeignSwitch.connect(port, uuid, pod, row, snapshot)
                      .map(Attachment::ips)
                      .orElse(List.of()));
            });
  }

  private Draft inOwnSwitch(ObjectId id, Pod pod, Attachment attachment, Part part) {
    var port = port(id, pod, Names.nodeSwitch(pod.node()));
    attachment.configure(port);
    if (pod.annotation(Pod.ADDRESSES).isPresent()) {
      FixedAddresses.route(pod, attachment.ips(), part);
      port.putExternalIds(KubernetesMarks.FIXED, "true");
    }
    pod.machine()
        .ifPresent(
            machine -> {
              GuestRows.lease(
                  port, machine, attachment, topics.dhcp().offer(id.namespace(), true), part);
              // KubeVirt would be a second DHCP server if the pod's interface had the address.
              Notes.extendPod(port, "guest", true);
              port.putExternalIds(Machines.HOME, Joiner.on(' ').join(attachment.subnets()))
                  .putExternalIds(Machines.EXIT, machine.exit());
              var away =
                  machine.nodes().stream()
                      .filter(node -> !node.equals(pod.node()))
                      .flatMap(node -> topics.nodes().networks(node).stream())
                      .toList();
              if (!away.isEmpty()) {
                GuestRows.admitNode(port, away, part);
              }
              if (!machine.exit().equals(pod.node())) {
                topics
                    .nodes()
                    .networks(machine.exit())
                    .forEach(network -> leaveBy(network, id, pod, attachment.ips(), part));
              }
            });
    return new Draft(Names.podPortUuid(id, pod), port, attachment.ips());
  }

  private LogicalSwitchPort.Builder port(ObjectId id, Pod pod, UUID logicalSwitch) {
    return Ports.of(Names.podPort(id), id, pod, logicalSwitch)
        .addPortGroups(Ports.ALL_PODS)
        .addAllPortGroups(topics.selections().groupsOf(id));
  }

  private Optional<Attachment> attach(
      ObjectId id, Pod pod, List<Address> ips, Snapshot snapshot, Part part) {
    var networks = FormerNetworks.of(id, pod, ips, topics.nodes(), snapshot);
    var first = ips.get(0);
    var usual =
        networks.get(0).contains(first) ? Names.mac(first) : Names.fixedMac(first).toString();
    var wish = topics.inventory().isIsolated(id, pod) ? AddressWish.NONE : pod.wish(id.namespace());
    if (!wish.ips().isEmpty() || wish.claim().isPresent()) {
      part.faults()
          .add("the pod network ignores ips and claims; use the annotation " + Pod.ADDRESSES);
    }
    // A running pod does not follow a later wish.
    var stored =
        snapshot.get(LogicalSwitchPort.class, Names.podPortUuid(id, pod)).stream()
            .flatMap(PortAddresses::known)
            .filter(known -> known.ips().equals(ips))
            .map(known -> Address.mac(known.mac()))
            .filter(one -> one.toString().equals(usual) || !pod.addresses().isEmpty())
            .findFirst();
    var mac = stored.or(wish::mac).filter(one -> stored.isEmpty() || !one.toString().equals(usual));
    var fault =
        mac.flatMap(
            own ->
                RESERVED.matcher(own.toString()).lookingAt()
                    ? Optional.of("cannot have " + own + ", which Heddle may give to another port")
                    : chosen.take(
                        id,
                        List.of(own),
                        Names.nodeSwitch(pod.node()),
                        List.of(Names.podPortUuid(id, pod)),
                        snapshot));
    fault.or(wish::fault).ifPresent(why -> part.faults().add("it " + why));
    var gateways = networks.stream().map(network -> network.at(NodeAddresses.ROUTER)).toList();
    return fault.isPresent()
        ? Optional.empty()
        : Optional.of(
            new Attachment(
                mac.map(Address::toString).orElse(usual), ips, networks, gateways, List.of(), 0));
  }

  /**
   * Sends the packets of a VM that would leave by its home to another node. An EgressAddress comes
   * first.
   */
  private void leaveBy(Prefix exit, ObjectId id, Pod pod, List<Address> ips, Part part) {
    for (var ip : ips.stream().filter(one -> one.isIpv6() == exit.isIpv6()).toList()) {
      var match =
          "%s == %s && outport == \"%s\""
              .formatted(Acls.field("src", ip), ip, Names.routerPort(pod.node()));
      var toNodes = match + " && " + Acls.field("dst", ip) + " == $" + ClusterRows.NODE_ADDRESSES;
      var home =
          topics.nodes().networks(pod.node()).stream()
              .filter(one -> one.isIpv6() == ip.isIpv6())
              .findFirst()
              .orElseThrow();
      var beyond = " && " + Acls.field("dst", ip) + " != " + home;
      var policies =
          egress.selects(id)
              ? List.of(ClusterRows.policy(EXITS, toNodes + beyond), EgressChain.policy(0, match))
              : List.of(ClusterRows.policy(EXITS, match + beyond));
      for (var policy : policies) {
        part.add(
            Names.uuid(id + " exit " + policy.getMatch()),
            policy.setAction("reroute").addNexthops(exit.at(NodeAddresses.NODE).toString()));
      }
    }
  }
}
