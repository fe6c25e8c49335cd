package io.heddle.kubernetes.rows;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.Iterables;
import com.google.common.collect.SetMultimap;
import io.heddle.kubernetes.cluster.ClusterRows;
import io.heddle.kubernetes.cluster.Names;
import io.heddle.kubernetes.cluster.NodeAddresses;
import io.heddle.kubernetes.cluster.NodeRows;
import io.heddle.kubernetes.cluster.Ports;
import io.heddle.kubernetes.cluster.SharedEntries;
import io.heddle.kubernetes.object.EgressAddress;
import io.heddle.kubernetes.object.ObjectId;
import io.heddle.kubernetes.object.ObjectKind;
import io.heddle.kubernetes.store.DesiredRows;
import io.heddle.kubernetes.store.Part;
import io.heddle.model.analysis.ExternalMarks;
import io.heddle.model.net.Address;
import io.heddle.model.net.Prefix;
import io.heddle.v1.LogicalRouterPort;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The rows of EgressAddresses. A policy sends the pods' packets for the outside to the node that
 * holds the address, by a router port of its own. Linux recognises them by that port's MAC address.
 * So it needs no list of pods, and a new pod's first packet has the right source.
 */
final class EgressRows {
  /** The most shares of all EgressAddresses. Each has a priority of its own. */
  static final int MOST = 1_000;

  /** rules.nft of heddle-cni knows this beginning. */
  private static final long MAC_PREFIX = 0x0a5aL << Integer.SIZE;

  /** The addresses that one node holds for a part of an object's pods. */
  record Share(
      ObjectId id,
      EgressAddress egress,
      List<Address> addresses,
      Optional<Selections.Selection> pods) {}

  private final DesiredRows rows;
  private final NodeRows nodes;
  private final Selections selections;
  private final Holders holders;
  private final AnnouncedRows announced;
  private final SharedEntries notes;
  private final Map<ObjectId, List<Share>> objects =
      new TreeMap<>(Comparator.comparing(ObjectId::name));

  /** The candidates for the addresses of each port group's pods, as last built. */
  private final SetMultimap<String, String> candidatesOfGroups = HashMultimap.create();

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
    var before = objects.getOrDefault(id, List.of());
    var now = egress.map(one -> divide(id, one)).orElse(List.of());
    objects.compute(id, (key, old) -> now.isEmpty() ? null : now);
    var selected = now.stream().flatMap(share -> share.pods.stream()).toList();
    selected.forEach(pods -> selections.use(pods, id));
    before.stream()
        .flatMap(share -> share.pods.stream())
        .filter(pods -> !selected.contains(pods))
        .forEach(pods -> selections.release(pods, id));
    for (var share : Iterables.skip(before, now.size())) {
      rows.remove(share.id.toString());
      notes.replace(share.id, List.of());
    }
    rows.remove("status of " + id);
  }

  private static List<Share> divide(ObjectId id, EgressAddress egress) {
    int count = egress.shares().size();
    return IntStream.range(0, count)
        .mapToObj(
            i ->
                new Share(
                    i == 0 ? id : id.variant("" + i),
                    egress,
                    egress.shares().get(i),
                    egress.pods().map(pods -> new Selections.Selection(pods, "", i, count))))
        .toList();
  }

  Stream<Share> shares() {
    return objects.values().stream().flatMap(List::stream);
  }

  boolean selects(ObjectId pod) {
    return exist() && selections.isUsedBy(pod, ObjectKind.EGRESS_ADDRESS);
  }

  boolean exist() {
    return !objects.isEmpty();
  }

  Stream<Address> addresses() {
    return shares().flatMap(share -> share.addresses.stream());
  }

  SetMultimap<String, String> candidatesOfGroups() {
    return candidatesOfGroups;
  }

  /** Returns the groups of all selected pods. */
  List<Selections.Group> groups() {
    return shares().flatMap(share -> group(share).stream()).distinct().toList();
  }

  /**
   * @param inner the networks of pods and services
   * @param taken the addresses of nodes and services
   */
  void build(List<Prefix> inner, Set<Address> taken) {
    candidatesOfGroups.clear();
    var users = new HashMap<Address, Share>();
    int priority = MOST;
    for (var shares : objects.values()) {
      var places = new StringJoiner(", ");
      for (var share : shares) {
        var faults = new ArrayList<>(share.egress.faults());
        for (var address : share.addresses) {
          if (taken.contains(address)
              || !agree(users.computeIfAbsent(address, first -> share), share)) {
            faults.add("a node, a service or another EgressAddress has " + address);
          } else if (inner.stream().anyMatch(network -> network.contains(address))) {
            faults.add(address + " is in a network of pods or services");
          }
        }
        if (priority == 0) {
          faults.add("there are more than " + MOST + " EgressAddresses");
        }
        var holder = build(share, priority, faults).orElse("no node");
        share.addresses.forEach(address -> places.add(address + " at " + holder));
        priority = Math.max(0, priority - 1);
      }
      report(shares.get(0), places.toString());
    }
  }

  /** Returns the node that holds the addresses. */
  private Optional<String> build(Share share, int priority, List<String> faults) {
    var id = share.id;
    var part = Part.of(id, share.egress.uid());
    var candidates = faults.isEmpty() ? candidates(share) : List.<String>of();
    if (faults.isEmpty() && candidates.isEmpty()) {
      faults.add("no node matches its nodeSelector and has its IP versions");
    }
    var effect = share.pods.isPresent() ? "its pods cannot reach the outside" : "it selects no pod";
    faults.forEach(fault -> part.faults().add(fault + ", so " + effect));
    announced.fault(share.egress.attraction()).ifPresent(part.faults()::add);
    // Another address gets another MAC address, whose packets a node drops until it has the note.
    var hash = Names.uuid(id + " " + share.addresses).getMostSignificantBits() >>> Integer.SIZE;
    var mac = Address.mac(MAC_PREFIX | hash).toString();
    var holder = holders.holder(candidates).or(() -> candidates.stream().findFirst());
    boolean layer2 = share.egress.attraction().layer2();
    var own = new ArrayList<SharedEntries.Entry>();
    for (var address : share.addresses) {
      own.addAll(holders.notes(id, address, candidates, Set.of(), layer2, Optional.of(mac)));
      holder
          .filter(node -> !layer2)
          .ifPresent(node -> announced.addEgress(id, address, node, part));
    }
    candidates.forEach(node -> link(id, node, mac, part));
    group(share).ifPresent(group -> candidatesOfGroups.putAll(group.reference(), candidates));
    for (var version : share.pods.isPresent() ? List.of("ip4", "ip6") : List.<String>of()) {
      steer(share, version, priority, holder, part);
    }
    ClusterRows.record(part);
    notes.replace(id, own);
    rows.replace(part);
    return holder;
  }

  /** Two objects can have an address in common if they choose the same holder for it. */
  private static boolean agree(Share one, Share other) {
    return one.addresses.equals(other.addresses)
        && one.egress.attraction().equals(other.egress.attraction());
  }

  private void report(Share first, String places) {
    var part = Part.about(first.id, first.egress.uid(), "status of " + first.id);
    if (!first.egress.holders().equals(places)) {
      part.setStatus(Map.of("holders", places));
    }
    rows.replace(part);
  }

  private void steer(
      Share share, String version, int priority, Optional<String> holder, Part part) {
    boolean ipv6 = version.equals("ip6");
    var group = group(share).orElseThrow();
    var match = "%s.src == $%s_%s".formatted(version, group.name(), version);
    var networks =
        share.egress.destinations().stream()
            .filter(one -> one.isIpv6() == ipv6)
            .map(Prefix::toString)
            .collect(Collectors.joining(", "));
    if (!networks.isEmpty()) {
      match += " && %s.dst == {%s}".formatted(version, networks);
    } else if (!share.egress.destinations().isEmpty()) {
      return;
    }
    var policy =
        EgressChain.policy(priority, match)
            .putExternalIds(ExternalMarks.EGRESS_PODS, group.reference());
    var address = share.addresses.stream().filter(ip -> ip.isIpv6() == ipv6).findFirst();
    var id = share.id.origin();
    if (holder.isEmpty()) {
      policy
          .setAction("drop")
          .putExternalIds(ExternalMarks.EGRESS, "none, because " + id + " has a problem");
    } else if (address.isPresent()) {
      var place = "%s at %s (%s)".formatted(address.get(), holder.get(), id);
      policy
          .setAction("reroute")
          .addNexthops(nextHop(holder.get(), address.get()).orElseThrow().toString())
          .setOutputPort(Names.uuid(portName(share.id, holder.get())).toString())
          .putExternalIds(
              ExternalMarks.EGRESS, networks.isEmpty() ? place : place + " for " + networks);
    }
    part.add(Names.uuid(share.id + " " + version), policy);
  }

  private List<String> candidates(Share share) {
    var eligible =
        holders
            .selected(share.egress.attraction().nodes())
            .filter(node -> share.addresses.stream().allMatch(ip -> nextHop(node, ip).isPresent()));
    return holders.candidates(eligible, share.addresses.get(0));
  }

  private Optional<Address> nextHop(String node, Address like) {
    return nodes.networks(node).stream()
        .filter(network -> network.isIpv6() == like.isIpv6())
        .map(network -> network.at(NodeAddresses.NODE))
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
        Ports.link("k8s.link/" + node + "/" + id.name(), Names.nodeSwitch(node), name));
  }

  private static String portName(ObjectId id, String node) {
    return Names.fit("k8s.egress/" + node + "/" + id.name());
  }

  Optional<Selections.Group> group(Share share) {
    return share.pods.map(one -> selections.groups(one).get(0));
  }
}
