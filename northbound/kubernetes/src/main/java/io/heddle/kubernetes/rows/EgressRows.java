package io.heddle.kubernetes.rows;

import io.heddle.kubernetes.cluster.Names;
import io.heddle.kubernetes.cluster.NodeAddresses;
import io.heddle.kubernetes.cluster.NodeRows;
import io.heddle.kubernetes.cluster.SharedEntries;
import io.heddle.kubernetes.object.Cidr;
import io.heddle.kubernetes.object.EgressAddress;
import io.heddle.kubernetes.object.ObjectId;
import io.heddle.kubernetes.store.DesiredRows;
import io.heddle.kubernetes.store.Fault;
import io.heddle.kubernetes.store.Part;
import io.heddle.model.analysis.ExternalMarks;
import io.heddle.model.net.Address;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitchPort;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The rows of EgressAddresses. A policy sends the pods' packets for the outside to the node that
 * holds the address, by a router port of its own. Linux recognises them by that port's MAC address.
 * So it needs no list of pods, and a new pod's first packet has the right source.
 */
final class EgressRows {
  /** The most EgressAddresses. Each has a priority of its own. */
  static final int MOST = 1_000;

  /** rules.nft of heddle-cni knows this beginning. */
  private static final long MAC_PREFIX = 0x0a5aL << Integer.SIZE;

  private final DesiredRows rows;
  private final NodeRows nodes;
  private final Selections selections;
  private final Holders holders;
  private final AnnouncedRows announced;
  private final SharedEntries notes;
  private final Map<ObjectId, EgressAddress> objects =
      new TreeMap<>(Comparator.comparing(ObjectId::name));

  EgressRows(
      DesiredRows rows,
      NodeRows nodes,
      Selections selections,
      Holders holders,
      AnnouncedRows announced,
      SharedEntries notes) {
    this.rows = rows;
    this.nodes = nodes;
    this.selections = selections;
    this.holders = holders;
    this.announced = announced;
    this.notes = notes;
  }

  void set(ObjectId id, Optional<EgressAddress> egress) {
    var before = Optional.ofNullable(objects.remove(id)).flatMap(EgressRows::selection);
    var now = egress.flatMap(EgressRows::selection);
    if (!now.equals(before)) {
      now.ifPresent(one -> selections.use(one, id));
      before.ifPresent(one -> selections.release(one, id));
    }
    egress.ifPresent(one -> objects.put(id, one));
    if (egress.isEmpty()) {
      rows.remove(id.toString());
      notes.replace(id, List.of());
    }
  }

  boolean exist() {
    return !objects.isEmpty();
  }

  Stream<Address> addresses() {
    return objects.values().stream().flatMap(egress -> egress.addresses().stream());
  }

  /**
   * Returns a fault for each object that needs a refused row. Dropping its packets is no remedy,
   * because the guard would refuse that too.
   */
  List<Fault> consequences(List<Fault> refusals) {
    var faults = new ArrayList<Fault>();
    objects.forEach(
        (id, egress) ->
            refusals.stream()
                .filter(
                    refusal -> group(egress).filter(pods -> needs(id, pods, refusal)).isPresent())
                .map(Fault::message)
                .min(Comparator.naturalOrder())
                .map(why -> "its pods may leave with their node's address, because " + why)
                .ifPresent(
                    text ->
                        faults.add(
                            new Fault(
                                id.toString(),
                                Optional.of(new Part.Subject(id, egress.uid())),
                                text))));
    return faults;
  }

  private boolean needs(ObjectId id, Selections.Group pods, Fault refusal) {
    return List.of(id.toString(), EgressChain.OWNER, pods.owner()).contains(refusal.owner())
        || refusal
            .subject()
            .filter(pod -> selections.groupsOf(pod.id()).contains(pods.uuid().toString()))
            .isPresent();
  }

  /** Returns the groups of all selected pods. */
  List<Selections.Group> groups() {
    return objects.values().stream().flatMap(egress -> group(egress).stream()).distinct().toList();
  }

  /**
   * @param inner the networks of pods and services
   * @param taken the addresses of nodes and services
   */
  void build(List<Cidr> inner, Set<Address> taken) {
    var used = new HashSet<>(taken);
    int priority = MOST;
    for (var entry : objects.entrySet()) {
      var faults = new ArrayList<>(entry.getValue().faults());
      for (var address : entry.getValue().addresses()) {
        if (!used.add(address)) {
          faults.add("a node, a service or another EgressAddress has " + address);
        } else if (inner.stream().anyMatch(network -> network.contains(address))) {
          faults.add(address + " is in a network of pods or services");
        }
      }
      if (priority == 0) {
        faults.add("there are more than " + MOST + " EgressAddresses");
      }
      build(entry.getKey(), entry.getValue(), priority, faults);
      priority = Math.max(0, priority - 1);
    }
  }

  private void build(ObjectId id, EgressAddress egress, int priority, List<String> faults) {
    var part = Part.of(id, egress.uid());
    var candidates = faults.isEmpty() ? candidates(egress) : List.<String>of();
    if (faults.isEmpty() && candidates.isEmpty()) {
      faults.add("no node matches its nodeSelector and has its IP versions");
    }
    var group = group(egress);
    var effect = group.isPresent() ? "its pods cannot reach the outside" : "it selects no pod";
    faults.forEach(fault -> part.faults().add(fault + ", so " + effect));
    announced.fault(egress.attraction()).ifPresent(part.faults()::add);

    // Another address gets another MAC address, whose packets a node drops until it has the note.
    var hash = Names.uuid(id + " " + egress.addresses()).getMostSignificantBits() >>> Integer.SIZE;
    var mac = Address.mac(MAC_PREFIX | hash).toString();
    var holder = holders.holder(candidates).or(() -> candidates.stream().findFirst());
    boolean layer2 = egress.attraction().layer2();
    var own = new ArrayList<SharedEntries.Entry>();
    for (var address : egress.addresses()) {
      own.addAll(holders.notes(id, address, candidates, layer2, Optional.of(mac)));
      holder
          .filter(node -> !layer2)
          .ifPresent(node -> announced.addEgress(id, address, node, part));
    }
    candidates.forEach(node -> link(id, node, mac, part));
    for (var version : group.isPresent() ? List.of("ip4", "ip6") : List.<String>of()) {
      var policy =
          EgressChain.policy(
                  priority, "%s.src == $%s_%s".formatted(version, group.get().name(), version))
              .putExternalIds(ExternalMarks.EGRESS_PODS, group.get().uuid().toString());
      var address =
          egress.addresses().stream()
              .filter(ip -> ip.isIpv6() == version.equals("ip6"))
              .findFirst();
      if (holder.isEmpty()) {
        policy
            .setAction("drop")
            .putExternalIds(ExternalMarks.EGRESS, "none, because " + id + " has a problem");
      } else if (address.isPresent()) {
        policy
            .setAction("reroute")
            .addNexthops(nextHop(holder.get(), address.get()).orElseThrow().toString())
            .setOutputPort(Names.uuid(portName(id, holder.get())).toString())
            .putExternalIds(
                ExternalMarks.EGRESS, "%s at %s (%s)".formatted(address.get(), holder.get(), id));
      }
      part.add(Names.uuid(id + " " + version), policy);
    }
    ExternalAddresses.record(part);
    notes.replace(id, own);
    rows.replace(part);
  }

  private List<String> candidates(EgressAddress egress) {
    var eligible =
        holders
            .selected(egress.attraction().nodes())
            .filter(
                node -> egress.addresses().stream().allMatch(ip -> nextHop(node, ip).isPresent()));
    return holders.candidates(eligible, egress.addresses().get(0));
  }

  private Optional<Address> nextHop(String node, Address like) {
    return nodes.networks(node).stream()
        .filter(network -> network.isIpv6() == like.isIpv6())
        .map(network -> network.address(NodeAddresses.NODE))
        .findFirst();
  }

  /** All candidates have the port, so that a failover changes only the policies. */
  private static void link(ObjectId id, String node, String mac, Part part) {
    var name = portName(id, node);
    part.add(
        Names.uuid(name),
        LogicalRouterPort.newBuilder()
            .setName(name)
            .setLogicalRouter(Names.uuid(Names.ROUTER).toString())
            .setMac(mac));
    part.add(
        Names.uuid("link " + name),
        LogicalSwitchPort.newBuilder()
            .setName(Names.fit("k8s.link/" + node + "/" + id.name()))
            .setLogicalSwitch(Names.nodeSwitch(node).toString())
            .setType("router")
            .addAddresses("router")
            .putOptions("router-port", name));
  }

  private static String portName(ObjectId id, String node) {
    return Names.fit("k8s.egress/" + node + "/" + id.name());
  }

  private Optional<Selections.Group> group(EgressAddress egress) {
    return selection(egress).map(one -> selections.groups(one).get(0));
  }

  private static Optional<Selections.Selection> selection(EgressAddress egress) {
    return egress.pods().map(pods -> new Selections.Selection(pods, ""));
  }
}
