package io.heddle.kubernetes.rows;

import com.google.common.base.Splitter;
import com.google.common.collect.HashBasedTable;
import com.google.common.collect.Table;
import io.heddle.kubernetes.cluster.ClusterRows;
import io.heddle.kubernetes.cluster.Names;
import io.heddle.kubernetes.cluster.NodeRows;
import io.heddle.kubernetes.cluster.Notes;
import io.heddle.kubernetes.cluster.SharedEntries;
import io.heddle.kubernetes.object.Cidrs;
import io.heddle.kubernetes.object.Fields;
import io.heddle.kubernetes.object.Namespace;
import io.heddle.kubernetes.object.ObjectId;
import io.heddle.kubernetes.object.ObjectKind;
import io.heddle.kubernetes.object.Pod;
import io.heddle.kubernetes.store.DesiredRows;
import io.heddle.kubernetes.store.Part;
import io.heddle.model.net.Address;
import io.heddle.model.net.Prefix;
import io.heddle.model.net.Quoted;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.PortGroup;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The networks in which the pods of each namespace may have fixed addresses. Nodes treat them as
 * pod networks.
 */
final class FixedNetworks {
  private static final List<Prefix> SPECIAL =
      Stream.of("0.0.0.0/8", "127.0.0.0/8", "169.254.0.0/16", "224.0.0.0/3", "::/8", "fe00::/7")
          .map(text -> Cidrs.parse(text).orElseThrow())
          .toList();

  private final DesiredRows rows;
  private final NodeRows nodes;
  private final SharedEntries notes;
  private final Map<ObjectId, Namespace> annotated = new HashMap<>();
  private Map<String, List<Prefix>> usable = Map.of();
  private boolean outdated;

  /** The fixed addresses of running pods, by namespace. They outlast their network's removal. */
  private final Table<String, ObjectId, List<Address>> running = HashBasedTable.create();

  /** The namespaces with such addresses outside their networks. */
  private final Set<String> strays = new HashSet<>();

  FixedNetworks(DesiredRows rows, NodeRows nodes, SharedEntries notes) {
    this.rows = rows;
    this.nodes = nodes;
    this.notes = notes;
  }

  void set(ObjectId id, Optional<Namespace> namespace) {
    if (namespace.filter(one -> !one.fixedNetworks().isBlank()).isPresent()) {
      annotated.put(id, namespace.get());
      outdated = true;
    } else if (annotated.remove(id) != null) {
      rows.remove(id.toString());
      notes.replace(id, List.of());
      outdated = true;
    }
  }

  void setPod(ObjectId id, Optional<Pod> pod) {
    outdated |= running.remove(id.namespace(), id) != null && strays.contains(id.namespace());
    pod.filter(one -> !one.addresses().isEmpty() && RunningPods.asksFor(one, one.addresses()))
        .ifPresent(
            one -> {
              running.put(id.namespace(), id, one.addresses());
              outdated |= !one.addresses().stream().allMatch(ip -> admits(id.namespace(), ip));
            });
  }

  /** Whether an annotation {@link Namespace#FIXED_NETWORKS} has a network with the address. */
  static boolean names(String annotation, Address ip) {
    return Splitter.on(',')
        .splitToStream(annotation)
        .flatMap(text -> Cidrs.parse(text).stream())
        .anyMatch(network -> network.contains(ip));
  }

  /**
   * Whether the store has the address as that of a running pod outside the namespace's networks.
   */
  static boolean isStray(String namespace, Address ip, Snapshot snapshot) {
    var key = strayNote(namespace, List.of()).key();
    return snapshot
        .get(PortGroup.class, Names.uuid(Names.NODES))
        .map(group -> group.getExternalIdsMap().get(key))
        .filter(note -> Fields.parse(note).texts().contains(Prefix.host(ip).toString()))
        .isPresent();
  }

  /** Notes that the networks of nodes or services may be others. */
  void clusterChanged() {
    outdated = true;
  }

  boolean admits(String namespace, Address ip) {
    return usable.getOrDefault(namespace, List.of()).stream()
        .anyMatch(network -> network.contains(ip));
  }

  /** Updates notes and faults, and returns whether the usable networks have changed. */
  boolean settle(List<Prefix> services) {
    if (!outdated) {
      return false;
    }
    outdated = false;
    var before = usable;
    usable = new HashMap<>();
    annotated.forEach((id, namespace) -> usable.put(id.name(), build(id, namespace, services)));
    strays.forEach(name -> notes.replace(strayOwner(name), List.of()));
    strays.clear();
    running.rowMap().forEach((name, pods) -> addStrays(name, pods.values(), services));
    nodes.setFixedNetworks(usable.values().stream().flatMap(List::stream).distinct().toList());
    return !usable.equals(before);
  }

  private void addStrays(String namespace, Collection<List<Address>> pods, List<Prefix> services) {
    var own =
        pods.stream()
            .flatMap(List::stream)
            .filter(ip -> !admits(namespace, ip))
            .map(Prefix::host)
            .filter(one -> overlap(one, services).isEmpty())
            .distinct()
            .sorted(Comparator.comparing(Prefix::toString))
            .toList();
    if (!own.isEmpty()) {
      strays.add(namespace);
      usable.merge(namespace, own, (a, b) -> Stream.concat(a.stream(), b.stream()).toList());
      notes.replace(strayOwner(namespace), List.of(strayNote(namespace, own)));
    }
  }

  private static SharedEntries.Entry strayNote(String namespace, List<Prefix> addresses) {
    return Notes.podNetworks("running/" + namespace, addresses);
  }

  private static ObjectId strayOwner(String namespace) {
    return new ObjectId(ObjectKind.NAMESPACE, "", namespace).variant("running");
  }

  private List<Prefix> build(ObjectId id, Namespace namespace, List<Prefix> services) {
    var part = Part.of(id, namespace.uid());
    var networks = new ArrayList<Prefix>();
    for (var text :
        Splitter.on(',').trimResults().omitEmptyStrings().split(namespace.fixedNetworks())) {
      var network = Cidrs.parse(text);
      var fault =
          network.isEmpty() ? Optional.of("is not a network") : overlap(network.get(), services);
      fault.ifPresentOrElse(
          why ->
              part.faults()
                  .add(
                      "%s in %s %s; choose an unused network"
                          .formatted(Quoted.of(text), Namespace.FIXED_NETWORKS, why)),
          () -> networks.add(network.orElseThrow()));
    }
    rows.replace(part);
    notes.replace(id, List.of(Notes.podNetworks("namespaces/" + id.name(), networks)));
    return networks;
  }

  private Optional<String> overlap(Prefix network, List<Prefix> services) {
    var ofNodes =
        nodes.all().stream()
            .flatMap(
                node ->
                    Stream.concat(
                        node.allNetworks().stream(), node.addresses().stream().map(Prefix::host)));
    return overlap(network, ofNodes, "of a node")
        .or(() -> overlap(network, services.stream(), "of services"))
        .or(
            () ->
                overlap(
                    network,
                    Stream.concat(
                        SPECIAL.stream(), ClusterRows.HAIRPINS.stream().map(Prefix::host)),
                    "with special addresses"));
  }

  private static Optional<String> overlap(Prefix network, Stream<Prefix> others, String use) {
    return others
        .filter(network::overlaps)
        .map(other -> "overlaps " + other + " " + use)
        .min(Comparator.naturalOrder());
  }
}
