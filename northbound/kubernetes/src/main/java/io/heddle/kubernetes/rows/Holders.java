package io.heddle.kubernetes.rows;

import com.google.common.base.Splitter;
import com.google.common.collect.Comparators;
import io.heddle.kubernetes.cluster.Names;
import io.heddle.kubernetes.cluster.NodeAddresses;
import io.heddle.kubernetes.cluster.NodeRows;
import io.heddle.kubernetes.cluster.Notes;
import io.heddle.kubernetes.cluster.Notes.FormerHolder;
import io.heddle.kubernetes.cluster.Notes.Holding;
import io.heddle.kubernetes.cluster.SharedEntries;
import io.heddle.kubernetes.object.Node;
import io.heddle.kubernetes.object.ObjectId;
import io.heddle.kubernetes.object.Selector;
import io.heddle.kubernetes.store.DesiredRows;
import io.heddle.kubernetes.store.Part;
import io.heddle.model.net.Address;
import io.heddle.model.net.AddressText;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Change;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.Chassis;
import io.heddle.v1.LogicalSwitchPort;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The nodes that may hold an address. They ping each other, and the first one that replies takes
 * it, without the controller. Each node reports the silent ones in its chassis, so that routes can
 * follow.
 */
final class Holders {
  /** The most nodes that can take an address without a controller. */
  static final int CANDIDATES = 4;

  /** The most former holders of a pool's address that keep their connections. */
  static final int FORMER = 4;

  private static final Pattern MISSES = Pattern.compile("(?:^|,)heddle-misses=([^,]*)");

  /** The owner of the notes that make nodes watch each other. */
  private static final ObjectId ALL = NodeRows.id("");

  private final DesiredRows rows;
  private final NodeRows nodes;
  private final SharedEntries notes;

  /** Each silent node with one that misses it. */
  private Map<String, String> silent = Map.of();

  /** The nodes of each address, as the stored notes or the last choice have them. */
  private final Map<Address, Holding> chosen = new HashMap<>();

  /** The nodes by their addresses in the pod network, while they watch each other. */
  private final Map<Address, String> names = new HashMap<>();

  Holders(DesiredRows rows, NodeRows nodes, SharedEntries notes) {
    this.rows = rows;
    this.nodes = nodes;
    this.notes = notes;
  }

  static boolean dependOn(Change change) {
    return change.kind().type() == Chassis.class
        && !change
            .before()
            .map(Holders::missed)
            .orElse(List.of())
            .equals(change.after().map(Holders::missed).orElse(List.of()));
  }

  /**
   * Reads the nodes' reports.
   *
   * @param needed whether nodes must watch each other
   */
  void follow(boolean needed, Snapshot snapshot) {
    names.clear();
    if (needed) {
      selected(Selector.ALL).forEach(node -> names.put(address(node), node));
    }
    chosen.clear();
    for (var node : names.values()) {
      snapshot
          .byName(LogicalSwitchPort.class, Names.nodePort(node))
          .ifPresent(port -> chosen.putAll(Notes.floating(port)));
    }
    notes.replace(
        ALL, names.values().stream().map(node -> Notes.peer(node, address(node))).toList());
    silent.keySet().forEach(node -> rows.remove(owner(node)));
    silent = needed ? silent(snapshot) : Map.of();
    silent.forEach(this::report);
  }

  /** Returns the nodes with a network that a selector names. */
  Stream<String> selected(Selector selector) {
    return nodes.names().stream()
        .filter(name -> nodes.isConnected(name) && selector.matches(node(name).labels()));
  }

  /**
   * Chooses the candidates for an address, the preferred one first. The holder has the NAT entries
   * of open connections, so working candidates keep their order. For a new address the control
   * plane comes late, so that one failure does not take both the address and the controller.
   */
  List<String> candidates(Stream<String> eligible, Address address) {
    var candidates = order(eligible, address, node -> false);
    chosen.put(address, new Holding(candidates.stream().map(this::address).toList(), List.of()));
    return candidates;
  }

  /**
   * The same for the address of a pool, whose former holders keep serving their connections.
   *
   * @param drains whether the address leaves a cordoned node, so that its connections can end there
   */
  List<String> handOver(Stream<String> eligible, Address address, boolean drains) {
    var before = chosen.getOrDefault(address, Holding.NONE);
    var candidates =
        order(
            eligible,
            address,
            node -> drains && node(node).cordoned() && gateway(node, address).isPresent());
    var last =
        holder(before.candidates().stream().filter(names::containsKey).map(names::get).toList());
    var earlier =
        before.former().stream().map(FormerHolder::node).filter(names::containsKey).map(names::get);

    var first = candidates.stream().findFirst();
    var former =
        Stream.concat(
                last.stream().filter(node -> !holder(candidates).equals(Optional.of(node))),
                earlier)
            .filter(node -> !first.equals(Optional.of(node)));
    chosen.put(
        address,
        new Holding(candidates.stream().map(this::address).toList(), former(former, address)));
    return candidates;
  }

  private List<String> order(Stream<String> eligible, Address address, Predicate<String> drained) {
    var former = chosen.getOrDefault(address, Holding.NONE).candidates();
    return eligible.collect(
        Comparators.least(
            CANDIDATES,
            Comparator.comparing((String name) -> !node(name).ready() || node(name).leaving())
                .thenComparing(drained::test)
                .thenComparing(name -> !former.contains(address(name)))
                .thenComparingInt(name -> former.indexOf(address(name)))
                .thenComparing(name -> node(name).isControlPlane())
                .thenComparingLong(name -> AnnouncedRows.rank(address(name), address))));
  }

  private List<FormerHolder> former(Stream<String> holders, Address address) {
    return holders
        .distinct()
        .flatMap(
            node -> gateway(node, address).map(ip -> new FormerHolder(address(node), ip)).stream())
        .limit(FORMER)
        .toList();
  }

  private Optional<Address> gateway(String name, Address like) {
    return Stream.concat(node(name).internalAddresses().stream(), node(name).addresses().stream())
        .filter(ip -> ip.bits() == like.bits())
        .findFirst();
  }

  Optional<String> holder(List<String> candidates) {
    return candidates.stream().filter(this::replies).findFirst();
  }

  boolean replies(String node) {
    return !silent.containsKey(node);
  }

  /**
   * Returns the notes for the candidates and former holders of an address.
   *
   * @param serving the nodes with back ends for new connections
   */
  List<SharedEntries.Entry> notes(
      ObjectId owner,
      Address address,
      List<String> candidates,
      Set<String> serving,
      boolean layer2,
      Optional<String> egressMac) {
    var former = egressMac.isPresent() ? List.<FormerHolder>of() : chosen.get(address).former();
    var holding = new Holding(candidates.stream().map(this::address).toList(), former);
    Predicate<FormerHolder> serves = holder -> serving.contains(names.get(holder.node()));
    return receivers(candidates.stream(), holding)
        .map(node -> Notes.floating(node, owner, address, holding, serves, layer2, egressMac))
        .toList();
  }

  /** Returns the notes by which next hops of BGP pass connections to nodes that were some. */
  List<SharedEntries.Entry> passOn(
      ObjectId owner, Address address, Stream<String> nextHops, Stream<String> draining) {
    var likely =
        Comparator.comparingLong(
            (String node) ->
                gateway(node, address).map(ip -> AnnouncedRows.rank(ip, address)).orElse(0L));
    var holding = new Holding(List.of(), former(draining.sorted(likely), address));
    return receivers(holding.former().isEmpty() ? Stream.empty() : nextHops, holding)
        .map(
            node ->
                Notes.floating(node, owner, address, holding, _ -> false, false, Optional.empty()))
        .toList();
  }

  private Stream<String> receivers(Stream<String> present, Holding holding) {
    return Stream.concat(present, holding.former().stream().map(one -> names.get(one.node())))
        .distinct();
  }

  /**
   * A silent node's own report does not count. Of two nodes that miss each other, the one that
   * misses more is cut off; or else the one with the older report has died after it.
   */
  private Map<String, String> silent(Snapshot snapshot) {
    var reports =
        snapshot.rows(Chassis.class).values().stream()
            .filter(
                row ->
                    !missed(row).isEmpty() && nodes.get(row.name()).filter(Node::ready).isPresent())
            .sorted(
                Comparator.comparingInt((Row row) -> missed(row).size())
                    .thenComparingLong(row -> -row.version())
                    .thenComparing(Row::name))
            .toList();
    var found = new HashMap<String, String>();
    for (var report : reports) {
      if (!found.containsKey(report.name())) {
        var missed = missed(report).stream().filter(names::containsKey).map(names::get).toList();
        found.values().removeAll(missed);
        missed.forEach(node -> found.put(node, report.name()));
      }
    }
    return found;
  }

  private static List<Address> missed(Row chassis) {
    return MISSES
        .matcher(chassis.as(Chassis.class).getOtherConfigOrDefault("ovn-cms-options", ""))
        .results()
        .flatMap(found -> Splitter.on(';').splitToStream(found.group(1)))
        .flatMap(text -> AddressText.address(text).stream())
        .toList();
  }

  private void report(String node, String witness) {
    var fault =
        "%s gets no reply to pings of %s, so other nodes take the node's addresses of pools and EgressAddresses; check the node, its tunnels, and that its firewall accepts ICMP on heddle0"
            .formatted(witness, address(node));
    var part = Part.about(NodeRows.id(node), node(node).uid(), owner(node));
    part.faults().add(fault);
    rows.replace(part);
  }

  private static String owner(String node) {
    return "pings of " + NodeRows.id(node);
  }

  private Node node(String name) {
    return nodes.get(name).orElseThrow();
  }

  private Address address(String node) {
    return nodes.networks(node).get(0).at(NodeAddresses.NODE);
  }
}
