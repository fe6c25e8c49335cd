package io.heddle.kubernetes.rows;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import io.heddle.kubernetes.cluster.Names;
import io.heddle.kubernetes.object.AttachmentDefinition;
import io.heddle.kubernetes.object.NetworkSelection;
import io.heddle.kubernetes.object.ObjectId;
import io.heddle.kubernetes.object.Pod;
import io.heddle.kubernetes.store.Part;
import io.heddle.model.analysis.KubernetesMarks;
import io.heddle.model.net.Quoted;
import io.heddle.model.state.Change;
import io.heddle.model.state.Snapshot;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/** The ports for the interfaces that Multus adds to pods. Each is in a {@link ForeignSwitch}. */
final class FurtherInterfaces {
  private static final int PER_POD = 32;

  private final Map<ObjectId, AttachmentDefinition> definitions = new HashMap<>();

  /** The definitions that each pod names, whether they are Heddle's or not. */
  private final SetMultimap<ObjectId, ObjectId> named = HashMultimap.create();

  /** The pods that name one of Heddle's, with the UUIDs of their ports. */
  private final SetMultimap<ObjectId, UUID> ports = HashMultimap.create();

  private final Map<UUID, ObjectId> pods = new HashMap<>();

  /** Replaces a definition, and returns the pods that name it. */
  List<ObjectId> set(ObjectId id, Optional<AttachmentDefinition> definition) {
    definitions.remove(id);
    definition.ifPresent(one -> definitions.put(id, one));
    return named.keySet().stream().filter(pod -> named.containsEntry(pod, id)).toList();
  }

  /** Returns the pods that depend on a change of the store. */
  Set<ObjectId> dependingOn(Change change) {
    if (pods.containsKey(change.uuid())) {
      return Set.of(pods.get(change.uuid()));
    }
    return !pods.isEmpty() && ForeignSwitch.dependsOn(change) ? ports.keySet() : Set.of();
  }

  /** Adds the further ports of a pod to its rows, or forgets a deleted pod. */
  void build(ObjectId id, Optional<Pod> pod, Snapshot snapshot, Part part) {
    named.removeAll(id);
    ports.removeAll(id).forEach(pods::remove);
    var selections =
        pod.flatMap(one -> one.annotation(Pod.NETWORKS))
            .map(text -> NetworkSelection.parse(text, id.namespace()))
            .orElse(List.of());
    for (var selection : selections) {
      named.put(id, selection.definition());
      if (definitions.containsKey(selection.definition())) {
        var uuid = Names.uuid(Leases.port(id, pod.get()) + " " + selection.interfaceName());
        var fault = fault(id, uuid, selection);
        if (fault.isPresent()) {
          part.faults()
              .add("interface " + Quoted.of(selection.interfaceName()) + " " + fault.get());
          return;
        }
        ports.put(id, uuid);
        pods.put(uuid, id);
        ForeignSwitch.find(
                id, definitions.get(selection.definition()).logicalSwitch(), snapshot, part)
            .ifPresent(
                logicalSwitch -> {
                  var port =
                      PodRows.newPort(
                              Names.fit(id.path() + "/" + selection.interfaceName()),
                              pod.get(),
                              logicalSwitch.uuid())
                          .putExternalIds(
                              KubernetesMarks.ATTACHMENT, selection.definition().path());
                  ForeignSwitch.attach(port, uuid, logicalSwitch, snapshot);
                  part.add(uuid, port);
                });
      }
    }
  }

  private Optional<String> fault(ObjectId pod, UUID port, NetworkSelection selection) {
    if (definitions.get(selection.definition()).logicalSwitch().isEmpty()) {
      return Optional.of(
          "has no switch; add \"switch\" to the config of " + selection.definition());
    } else if (selection.choosesAddresses()) {
      return Optional.of("gets its addresses from its switch; remove ips and mac");
    } else if (pods.containsKey(port)) {
      return Optional.of("is requested twice; rename one");
    }
    return Optional.of("exceeds the limit of " + PER_POD + "; remove some")
        .filter(any -> ports.get(pod).size() >= PER_POD);
  }
}
