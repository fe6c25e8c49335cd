package io.heddle.kubernetes.rows;

import com.google.common.base.Splitter;
import com.google.common.collect.Comparators;
import io.heddle.kubernetes.cluster.Names;
import io.heddle.kubernetes.cluster.NodeAddresses;
import io.heddle.kubernetes.cluster.NodeRows;
import io.heddle.kubernetes.cluster.Notes;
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

  private static final Pattern MISSES = Pattern.compile("(?:^|,)heddle-misses=([^,]*)");

  /** The owner of the notes that make nodes watch each other. */
  private static final ObjectId ALL = NodeRows.id("");

  private final DesiredRows rows;
  private final NodeRows nodes;
  private final SharedEntries notes;

  /** Each silent node with one that misses it. */
  private Map<String, String> silent = Map.of();

  /** The candidates of each address, as the stored notes or the last choice have them. */
  private final Map<Address, List<Address>> chosen = new HashMap<>();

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
    var names = new HashMap<Address, String>();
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
    silent = needed ? silent(names, snapshot) : Map.of();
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
    var former = chosen.getOrDefault(address, List.of());
    var candidates =
        eligible.collect(
            Comparators.least(
                CANDIDATES,
                Comparator.comparing((String name) -> !node(name).ready() || node(name).leaving())
                    .thenComparing(name -> !former.contains(address(name)))
                    .thenComparingInt(name -> former.indexOf(address(name)))
                    .thenComparing(name -> node(name).isControlPlane())
                    .thenComparingLong(name -> AnnouncedRows.rank(address(name), address))));
    chosen.put(address, candidates.stream().map(this::address).toList());
    return candidates;
  }

  Optional<String> holder(List<String> candidates) {
    return candidates.stream().filter(this::replies).findFirst();
  }

  boolean replies(String node) {
    return !silent.containsKey(node);
  }

  /** Returns the notes that tell the candidates of an address. */
  List<SharedEntries.Entry> notes(
      ObjectId owner,
      Address address,
      List<String> candidates,
      boolean layer2,
      Optional<String> egressMac) {
    var order = candidates.stream().map(this::address).toList();
    return candidates.stream()
        .map(node -> Notes.floating(node, owner, address, order, layer2, egressMac))
        .toList();
  }

  /**
   * A silent node's own report does not count. Of two nodes that miss each other, the one that
   * misses more is cut off; or else the one with the older report has died after it.
   */
  private Map<String, String> silent(Map<Address, String> names, Snapshot snapshot) {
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
