package io.heddle.kubernetes.rows;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.HashMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.SetMultimap;
import com.google.common.hash.Hashing;
import io.heddle.kubernetes.cluster.Inventory;
import io.heddle.kubernetes.cluster.Isolators;
import io.heddle.kubernetes.cluster.Names;
import io.heddle.kubernetes.object.ObjectId;
import io.heddle.kubernetes.object.ObjectKind;
import io.heddle.kubernetes.object.Policy;
import io.heddle.kubernetes.object.Policy.Pods;
import io.heddle.kubernetes.store.DesiredRows;
import io.heddle.kubernetes.store.Part;
import io.heddle.v1.PortGroup;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The pods that the selectors of policies select, as port groups. Policies with equal selectors
 * share a group. An index by labels finds the selectors for a pod, so a pod costs no work for
 * selectors that name other labels.
 */
final class Selections {
  /**
   * Pods that a policy names.
   *
   * @param portName if not empty, only pods with a port of this name, in one group for each number
   * @param share only the pods with this hash of their name, out of {@code shares}
   */
  record Selection(Pods pods, String portName, int share, int shares) {
    Selection(Pods pods, String portName) {
      this(pods, portName, 0, 1);
    }

    boolean shares(ObjectId pod) {
      return shares == 1
          || Hashing.consistentHash(Names.uuid(pod.path()).getMostSignificantBits(), shares)
              == share;
    }

    @Override
    public String toString() {
      return "pods ["
          + pods.pods()
          + "] in namespaces ["
          + pods.namespaces()
          + "]"
          + (portName.isEmpty() ? "" : " with port " + portName)
          + (shares == 1 ? "" : ", share " + share + " of " + shares);
    }
  }

  /**
   * A port group.
   *
   * @param port the port that the selection's name stands for in the group's pods
   * @param reference the UUID as text, which all rows share
   */
  record Group(
      String owner, UUID uuid, Optional<Policy.Range> port, String name, String reference) {
    Group(String owner, UUID uuid, Optional<Policy.Range> port) {
      this(owner, uuid, port, Names.identifier(uuid), uuid.toString());
    }
  }

  /** A label of a namespace and a label of a pod; empty for any. */
  private record Labels(String ofNamespace, String ofPod) {}

  /** A selection that policies use. */
  private static final class Selected {
    final Selection selection;
    final Set<ObjectId> policies = new HashSet<>(2);
    final Map<Optional<Policy.Range>, Members> groups = new HashMap<>(2);

    Isolators isolators = Isolators.NONE;

    Selected(Selection selection) {
      this.selection = selection;
    }

    List<Group> list() {
      return groups.values().stream().map(members -> members.group).toList();
    }
  }

  private static final class Members {
    final Selected selected;
    final Group group;
    final Set<ObjectId> pods = new HashSet<>(2);

    Members(Selected selected, Group group) {
      this.selected = selected;
      this.group = group;
    }
  }

  private final DesiredRows rows;
  private final Inventory inventory;
  private final Consumer<ObjectId> outdated;
  private final Map<Selection, Selected> all = new HashMap<>();
  private final SetMultimap<Labels, Selected> index = HashMultimap.create();
  private final ListMultimap<ObjectId, Members> byPod = ArrayListMultimap.create();
  private long tests;

  /**
   * @param outdated is called for pods that enter or leave groups, and for policies with other
   *     groups
   */
  Selections(DesiredRows rows, Inventory inventory, Consumer<ObjectId> outdated) {
    this.rows = rows;
    this.inventory = inventory;
    this.outdated = outdated;
  }

  /** Returns the groups of the selection. */
  List<Group> use(Selection selection, ObjectId policy) {
    var selected = all.get(selection);
    if (selected == null) {
      selected = new Selected(selection);
      all.put(selection, selected);
      start(selected);
    }
    if (selected.policies.add(policy)) {
      userChanged(selection, policy);
    }
    return selected.list();
  }

  /** The rows of a pod depend on whether it has an EgressAddress. */
  private void userChanged(Selection selection, ObjectId user) {
    if (user.kind() == ObjectKind.EGRESS_ADDRESS) {
      pods(selection).forEach(outdated);
    }
  }

  private void start(Selected selected) {
    var pods = selected.selection.pods();
    keys(pods).forEach(key -> index.put(key, selected));
    if (selected.selection.portName().isEmpty()) {
      members(selected, Optional.empty());
    }
    inventory
        .podsIn(pods.namespaces())
        .forEach(pod -> groups(selected, pod).forEach(group -> join(pod, group)));
  }

  void release(Selection selection, ObjectId policy) {
    var selected = all.get(selection);
    selected.policies.remove(policy);
    userChanged(selection, policy);
    if (selected.policies.isEmpty()) {
      all.remove(selection);
      keys(selection.pods()).forEach(key -> index.remove(key, selected));
      for (var members : selected.groups.values()) {
        rows.remove(members.group.owner());
        members.pods.forEach(pod -> byPod.remove(pod, members));
        members.pods.forEach(outdated);
      }
    }
  }

  /** Replaces the directions in which a policy isolates the pods of a selection that it uses. */
  void isolate(Selection selection, ObjectId policy, Set<Policy.Direction> directions) {
    var selected = all.get(selection);
    var before = selected.isolators;
    selected.isolators = before.with(policy, directions);
    if (!selected.isolators.equals(before)) {
      selected.groups.values().forEach(this::write);
      if (!selected.isolators.groups().equals(before.groups())) {
        pods(selection).forEach(outdated);
      }
    }
  }

  /** Updates the groups of a pod after it or its namespace has changed. */
  void update(ObjectId id) {
    var now = new HashSet<Members>();
    var pod = inventory.pod(id);
    var namespace = inventory.namespace(id.namespace());
    if (pod.isPresent() && namespace.isPresent()) {
      var ofPod = Inventory.pairs(pod.get().labels());
      for (var first : Inventory.pairs(namespace.get().labels())) {
        for (var second : ofPod) {
          index.get(new Labels(first, second)).forEach(one -> groups(one, id).forEach(now::add));
        }
      }
    }
    for (var members : List.copyOf(byPod.get(id))) {
      if (!now.contains(members)) {
        leave(id, members);
      }
    }
    now.forEach(members -> join(id, members));
  }

  /** Returns the UUIDs of a pod's groups in the pod network. */
  List<String> groupsOf(ObjectId pod) {
    return groupsOf(pod, "");
  }

  /** The same in a tenant network. Each has its own groups, because their addresses overlap. */
  List<String> groupsOf(ObjectId pod, String network) {
    return byPod.get(pod).stream()
        .filter(one -> one.selected.selection.pods().namespaces().network().equals(network))
        .<String>mapMulti(
            (one, groups) -> {
              groups.accept(one.group.reference());
              one.selected.isolators.groups().forEach(groups);
            })
        .sorted()
        .distinct()
        .toList();
  }

  boolean isUsedBy(ObjectId pod, ObjectKind kind) {
    return byPod.get(pod).stream()
        .flatMap(one -> one.selected.policies.stream())
        .anyMatch(user -> user.kind() == kind);
  }

  Stream<ObjectId> pods(Selection selection) {
    return all.get(selection).groups.values().stream().flatMap(members -> members.pods.stream());
  }

  List<Group> groups(Selection selection) {
    return all.get(selection).list();
  }

  /** Returns how often a pod was compared with a selector, a measure of work. */
  long tests() {
    return tests;
  }

  /** Returns the groups of a selection in which a pod belongs. */
  private List<Members> groups(Selected selected, ObjectId id) {
    tests++;
    var pod = inventory.pod(id).orElseThrow();
    var namespace = inventory.namespace(id.namespace()).orElseThrow();
    var selection = selected.selection;
    if (!selection.pods().pods().matches(pod.labels())
        || !selection.pods().namespaces().matches(namespace.labels())
        || !selection.shares(id)) {
      return List.of();
    }
    if (selection.portName().isEmpty()) {
      return List.of(members(selected, Optional.empty()));
    }
    return pod.ports().stream()
        .filter(port -> port.name().equals(selection.portName()))
        .map(port -> new Policy.Range(port.protocol(), port.number(), port.number()))
        .map(port -> members(selected, Optional.of(port)))
        .toList();
  }

  private Members members(Selected selected, Optional<Policy.Range> port) {
    var members = selected.groups.get(port);
    if (members == null) {
      var owner =
          selected.selection + port.map(p -> " " + p.protocol() + "/" + p.first()).orElse("");
      var group = new Group(owner, Names.uuid(owner), port);
      members = new Members(selected, group);
      selected.groups.put(port, members);
      selected.policies.forEach(outdated);
      write(members);
    }
    return members;
  }

  private void write(Members members) {
    var row = PortGroup.newBuilder().setName(members.group.name());
    members.selected.isolators.name(row);
    var part = Part.of(members.group.owner());
    part.add(members.group.uuid(), row);
    rows.replace(part);
  }

  private void join(ObjectId pod, Members members) {
    if (members.pods.add(pod)) {
      byPod.put(pod, members);
      outdated.accept(pod);
    }
  }

  private void leave(ObjectId pod, Members members) {
    members.pods.remove(pod);
    byPod.remove(pod, members);
    outdated.accept(pod);
    if (members.pods.isEmpty() && members.group.port().isPresent()) {
      members.selected.groups.remove(members.group.port());
      members.selected.policies.forEach(outdated);
      rows.remove(members.group.owner());
    }
  }

  /** Returns index keys, one of which each selected pod has. */
  private static List<Labels> keys(Pods pods) {
    var ofPods = Inventory.anchors(pods.pods());
    var ofNamespaces = Inventory.anchors(pods.namespaces());
    // Two long lists of values would multiply.
    var second = ofNamespaces.size() > 1 && ofPods.size() > 1 ? List.of("") : ofPods;
    return ofNamespaces.stream()
        .flatMap(first -> second.stream().map(label -> new Labels(first, label)))
        .toList();
  }
}
