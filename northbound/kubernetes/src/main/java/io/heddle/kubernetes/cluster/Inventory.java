package io.heddle.kubernetes.cluster;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import io.heddle.kubernetes.object.Machine;
import io.heddle.kubernetes.object.Namespace;
import io.heddle.kubernetes.object.ObjectId;
import io.heddle.kubernetes.object.Pod;
import io.heddle.kubernetes.object.Selector;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** The namespaces and pods, with indexes. */
public final class Inventory {
  private final Map<String, Namespace> namespaces = new HashMap<>();
  private final SetMultimap<String, String> namespacesByLabel = HashMultimap.create();
  private final Map<ObjectId, Pod> pods = new HashMap<>();
  private final SetMultimap<String, ObjectId> byNamespace = HashMultimap.create();
  private final SetMultimap<String, ObjectId> byNode = HashMultimap.create();
  private final Set<ObjectId> isolated = new HashSet<>();

  /** Replaces a namespace, and returns whether it has changed. */
  public boolean setNamespace(String name, Optional<Namespace> namespace) {
    var old = namespace(name);
    old.ifPresent(one -> pairs(one.labels()).forEach(pair -> namespacesByLabel.remove(pair, name)));
    namespaces.remove(name);
    namespace.ifPresent(
        one -> {
          namespaces.put(name, one);
          pairs(one.labels()).forEach(pair -> namespacesByLabel.put(pair, name));
        });
    return !old.equals(namespace);
  }

  /** Replaces a pod, and returns the former one. */
  public Optional<Pod> setPod(ObjectId id, Optional<Pod> pod) {
    var old = Optional.ofNullable(pods.remove(id));
    old.ifPresent(
        one -> {
          byNamespace.remove(id.namespace(), id);
          byNode.remove(one.node(), id);
        });
    pod.ifPresent(
        one -> {
          pods.put(id, one);
          byNamespace.put(id.namespace(), id);
          byNode.put(one.node(), id);
        });
    return old;
  }

  public Optional<Namespace> namespace(String name) {
    return Optional.ofNullable(namespaces.get(name));
  }

  public Optional<Pod> pod(ObjectId id) {
    return Optional.ofNullable(pods.get(id));
  }

  public Set<ObjectId> podsIn(String namespace) {
    return byNamespace.get(namespace);
  }

  public Stream<ObjectId> podsIn(Selector selector) {
    return pods.isEmpty()
        ? Stream.empty()
        : namespaces(selector).flatMap(name -> byNamespace.get(name).stream());
  }

  public Stream<String> namespaces(Selector selector) {
    return anchors(selector).stream()
        .flatMap(pair -> namespacesByLabel.get(pair).stream())
        .filter(name -> selector.matches(namespaces.get(name).labels()));
  }

  /** Whether a pod belongs into a primary tenant network. The pods of a VM follow the VM. */
  public boolean isIsolated(ObjectId id, Pod pod) {
    return isolated.contains(pod.launcher().map(one -> one.machine(id.namespace())).orElse(id));
  }

  public boolean hasIsolatedPods() {
    return !isolated.isEmpty();
  }

  /** Returns whether that has changed. */
  public boolean setIsolated(ObjectId pod, boolean value) {
    return value ? isolated.add(pod) : isolated.remove(pod);
  }

  /**
   * Whether a pod has its own addresses in the pod network. Either a VM has them, or each of its
   * pods.
   */
  public boolean isInPodNetwork(ObjectId id, Pod pod) {
    boolean ofMachine =
        pod.launcher()
            .or(() -> pod.machine().map(Machine::launcher))
            .filter(one -> one.bridged() && !isIsolated(id, pod))
            .isPresent();
    return ofMachine == pod.machine().isPresent();
  }

  public Set<ObjectId> podsOn(String node) {
    return byNode.get(node);
  }

  /** Returns each label as "KEY=VALUE", and the empty text, which stands for any label. */
  public static List<String> pairs(Map<String, String> labels) {
    var pairs = new ArrayList<String>(labels.size() + 1);
    pairs.add("");
    labels.forEach((key, value) -> pairs.add(key + "=" + value));
    return pairs;
  }

  /** Returns texts of which each selected object has exactly one in its {@link #pairs}. */
  public static List<String> anchors(Selector selector) {
    return selector
        .anchor()
        .map(anchor -> anchor.values().stream().map(value -> anchor.key() + "=" + value).toList())
        .orElse(List.of(""));
  }
}
