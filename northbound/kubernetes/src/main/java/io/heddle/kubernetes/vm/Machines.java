package io.heddle.kubernetes.vm;

import com.google.common.base.Splitter;
import com.google.common.collect.HashBasedTable;
import com.google.common.collect.Iterables;
import com.google.common.collect.Streams;
import com.google.common.collect.Table;
import io.heddle.kubernetes.cluster.Names;
import io.heddle.kubernetes.cluster.NodeRows;
import io.heddle.kubernetes.cluster.Ports;
import io.heddle.kubernetes.object.Cidrs;
import io.heddle.kubernetes.object.ClusterObject;
import io.heddle.kubernetes.object.InterfaceRecord;
import io.heddle.kubernetes.object.Launcher;
import io.heddle.kubernetes.object.Machine;
import io.heddle.kubernetes.object.Node;
import io.heddle.kubernetes.object.ObjectId;
import io.heddle.kubernetes.object.ObjectKind;
import io.heddle.kubernetes.object.Pod;
import io.heddle.model.analysis.KubernetesMarks;
import io.heddle.model.net.Prefix;
import io.heddle.model.state.Change;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.LogicalSwitchPort;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Adds one pod for each KubeVirt VM, which outlasts the VM's real pods. So all other topics treat a
 * VM as a pod.
 *
 * <p>In the pod network, a VM stays in the switch of its first node, its home. That keeps its
 * gateway. A deleted home is replaced by a {@link Node#former} node.
 */
public final class Machines {
  /** The key in the external_ids of a VM's port for the networks of its home. */
  public static final String HOME = "k8s.heddle.io/home";

  /** The same for {@link Machine#exit}. */
  public static final String EXIT = "k8s.heddle.io/exit";

  private static final Comparator<Launcher> AGE =
      Comparator.comparing(Launcher::created).thenComparing(Launcher::target);

  /** The pods of each VM. */
  private final Table<ObjectId, ObjectId, Pod> pods = HashBasedTable.create();

  private final Map<ObjectId, ObjectId> machineOfPod = new HashMap<>();
  private final Map<String, Node> nodes = new HashMap<>();
  private final Map<Prefix, String> homes = new HashMap<>();

  /** The networks of the VMs with a deleted home. */
  private final Map<ObjectId, List<Prefix>> homeless = new HashMap<>();

  private final Set<ObjectId> outdated = new HashSet<>();

  /** Notes a change of the store, which has the home, the exit and the origin. */
  public void changed(Change change) {
    if (change.kind().type() == LogicalSwitchPort.class && !pods.isEmpty()) {
      change
          .sides()
          .filter(row -> row.as(LogicalSwitchPort.class).containsExternalIds(Ports.ORIGIN))
          .map(row -> row.name().split("/", 2))
          .filter(path -> path.length == 2)
          .map(path -> new ObjectId(ObjectKind.POD, path[0], path[1]))
          .filter(pods::containsRow)
          .forEach(outdated::add);
    }
  }

  /** Returns the changes with those of VMs and former nodes. */
  public Map<ObjectId, Optional<ClusterObject>> filter(
      Map<ObjectId, Optional<ClusterObject>> changes, Snapshot snapshot) {

    var all = new LinkedHashMap<>(changes);
    changes.forEach(
        (id, object) -> {
          if (id.kind() == ObjectKind.POD) {
            var pod = object.map(one -> admit(id, (Pod) one, snapshot));
            setPod(id, pod);
            all.put(id, pod.map(ClusterObject.class::cast));
          } else if (id.kind() == ObjectKind.NODE
              && setNode(id.name(), object.map(Node.class::cast))) {
            outdated.addAll(pods.rowKeySet());
          }
        });
    homeless.values().forEach(networks -> all.put(former(networks), Optional.empty()));
    for (var id : outdated) {
      homeless.remove(id);
      all.put(id, pods.containsRow(id) ? Optional.of(machine(id, snapshot)) : Optional.empty());
    }
    homeless
        .values()
        .forEach(networks -> all.put(former(networks), Optional.of(Node.former(networks))));
    outdated.clear();
    return all;
  }

  /**
   * Whether a VM's port is left from before its restart, and so gives it no right to the network.
   */
  public static boolean isLeftOver(LogicalSwitchPort port, Pod pod, Snapshot snapshot) {
    return !port.getExternalIdsOrDefault(Ports.ORIGIN, pod.uid()).equals(pod.uid())
        && isNew(pod, snapshot);
  }

  /**
   * Whether this is a VM whose pod has got nothing yet. That lasts while its node has no switch.
   */
  public static boolean isNew(Pod pod, Snapshot snapshot) {
    return pod.machine().stream()
        .filter(one -> !one.launcher().runs())
        .filter(any -> pod.addresses().isEmpty() && InterfaceRecord.of(pod).isEmpty())
        .map(Machine::pod)
        .anyMatch(
            id ->
                Stream.of(Names.podPortUuid(id, pod.uid()), Names.signpostUuid(id, pod.uid()))
                    .allMatch(uuid -> snapshot.get(LogicalSwitchPort.class, uuid).isEmpty()));
  }

  /** A pod that an older version has connected keeps its own ports. */
  private static Pod admit(ObjectId id, Pod pod, Snapshot snapshot) {
    boolean ordinary =
        pod.launcher().isPresent()
            && snapshot
                .get(LogicalSwitchPort.class, Names.podPortUuid(id, pod))
                .filter(port -> !port.containsExternalIds(KubernetesMarks.VM))
                .isPresent();
    return ordinary ? pod.withoutLauncher() : pod;
  }

  private void setPod(ObjectId id, Optional<Pod> pod) {
    var old = machineOfPod.remove(id);
    if (old != null) {
      pods.remove(old, id);
      outdated.add(old);
    }
    pod.flatMap(Pod::launcher)
        .map(launcher -> launcher.machine(id.namespace()))
        .ifPresent(
            machine -> {
              machineOfPod.put(id, machine);
              pods.put(machine, id, pod.get());
              outdated.add(machine);
            });
  }

  private boolean setNode(String name, Optional<Node> node) {
    var old = Optional.ofNullable(nodes.remove(name));
    old.ifPresent(one -> one.allNetworks().forEach(network -> homes.remove(network, name)));
    if (node.isPresent()) {
      nodes.put(name, node.get());
      node.get().allNetworks().forEach(network -> homes.put(network, name));
    }
    return !old.equals(node);
  }

  private Pod machine(ObjectId id, Snapshot snapshot) {
    var own = pods.row(id);
    var order =
        own.keySet().stream()
            .sorted(
                Comparator.comparing((ObjectId one) -> launcher(own.get(one)), AGE)
                    .thenComparing(ObjectId::name))
            .toList();
    var running =
        Streams.findLast(order.stream().filter(one -> launcher(own.get(one)).runs()))
            .orElse(order.get(0));
    var pod = own.get(running);
    var newest = own.get(Iterables.getLast(order));
    var marks =
        snapshot
            .byName(LogicalSwitchPort.class, Names.podPort(id))
            .map(LogicalSwitchPort::getExternalIdsMap)
            .orElse(Map.of());
    // The exit has the translations of open connections, so it stays while it can.
    var exit = Optional.ofNullable(marks.get(EXIT)).filter(this::stays).orElse(pod.node());
    var place =
        new Machine(
            running,
            launcher(pod),
            Stream.of(pod.node(), newest.node()).distinct().toList(),
            order.size() > 1,
            exit,
            launcher(pod).runs() ? marks.getOrDefault(Ports.ORIGIN, pod.uid()) : pod.uid());
    return pod.asMachine(
        place,
        launcher(pod).bridged() ? home(id, pod, marks.getOrDefault(HOME, "")) : pod.node(),
        newest);
  }

  private String home(ObjectId id, Pod pod, String stored) {
    var networks =
        Splitter.on(' ').splitToStream(stored).flatMap(text -> Cidrs.parse(text).stream()).toList();
    if (networks.isEmpty()) {
      return homes.keySet().stream()
          .filter(network -> pod.addresses().stream().anyMatch(network::contains))
          .map(homes::get)
          .findFirst()
          .orElse(pod.node());
    }
    var home = networks.stream().filter(homes::containsKey).map(homes::get).findFirst();
    if (home.isEmpty()) {
      homeless.put(id, networks);
    }
    return home.orElse(former(networks).name());
  }

  private boolean stays(String name) {
    var node = nodes.get(name);
    return node != null && node.ready() && !node.leaving() && !node.cordoned();
  }

  private static Launcher launcher(Pod pod) {
    return pod.launcher().orElseThrow();
  }

  private static ObjectId former(List<Prefix> networks) {
    return NodeRows.id("former:" + networks.get(0));
  }
}
