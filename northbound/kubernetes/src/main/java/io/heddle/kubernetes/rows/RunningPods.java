package io.heddle.kubernetes.rows;

import com.google.common.base.Joiner;
import io.heddle.kubernetes.cluster.Names;
import io.heddle.kubernetes.object.AddressAnnotation;
import io.heddle.kubernetes.object.Namespace;
import io.heddle.kubernetes.object.ObjectId;
import io.heddle.kubernetes.object.Pod;
import io.heddle.kubernetes.store.OwnedRows;
import io.heddle.model.analysis.KubernetesMarks;
import io.heddle.model.net.Address;
import io.heddle.model.net.PortAddresses;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * Undoes the edits of {@link Pod#SWITCH} and {@link Pod#ADDRESSES} that a running pod cannot
 * follow. Its stored port shows what it has got, or else its status.
 */
final class RunningPods {
  private RunningPods() {}

  /** Returns the pod with the annotations that give it its present switch and addresses. */
  static Pod asStarted(ObjectId id, Pod pod, Topics topics, Snapshot snapshot) {
    var ips = pod.addresses();
    if (ips.isEmpty()) {
      return pod;
    }
    var stored =
        snapshot
            .get(LogicalSwitchPort.class, Names.podPortUuid(id, pod))
            .filter(port -> !Collections.disjoint(PortAddresses.listed(port), ips));
    if (stored.isPresent()) {
      var port = stored.get();
      var row =
          snapshot.row(LogicalSwitch.class, UUID.fromString(port.getLogicalSwitch())).orElseThrow();
      if (!OwnedRows.isOwned(row)) {
        return inSwitch(pod, row);
      }
      return port.containsExternalIds(KubernetesMarks.FIXED)
          ? fixed(pod, PortAddresses.listed(port))
          : usual(pod);
    }
    var namespace = topics.inventory().namespace(id.namespace()).map(Namespace::fixedNetworks);
    boolean admitted = FixedNetworks.names(namespace.orElse(""), ips.get(0));
    if (FixedNetworks.isStray(id.namespace(), ips.get(0), snapshot)) {
      return fixed(pod, ips);
    } else if (pod.annotation(Pod.SWITCH).isPresent()) {
      // The subnet of another switch may overlap the pod network.
      return admitted && namesAll(pod, ips) ? fixed(pod, ips) : pod;
    } else if (topics.nodes().networks(pod.node()).stream()
        .anyMatch(network -> network.contains(ips.get(0)))) {
      return usual(pod);
    }
    return admitted ? fixed(pod, ips) : pod;
  }

  private static Pod usual(Pod pod) {
    return pod.annotation(Pod.SWITCH).or(() -> pod.annotation(Pod.ADDRESSES)).isEmpty()
        ? pod
        : edited(pod, Map.of());
  }

  private static Pod inSwitch(Pod pod, Row row) {
    var names = List.of(row.name(), row.uuid().toString());
    return pod.annotation(Pod.ADDRESSES).isEmpty()
            && pod.annotation(Pod.SWITCH).filter(names::contains).isPresent()
        ? pod
        : edited(pod, Map.of(Pod.SWITCH, row.uuid().toString()));
  }

  private static Pod fixed(Pod pod, List<Address> ips) {
    return asksFor(pod, ips) ? pod : edited(pod, Map.of(Pod.ADDRESSES, Joiner.on(',').join(ips)));
  }

  /** Whether a pod's annotations give it these fixed addresses. */
  static boolean asksFor(Pod pod, List<Address> ips) {
    return pod.annotation(Pod.SWITCH).isEmpty() && namesAll(pod, ips);
  }

  private static boolean namesAll(Pod pod, List<Address> ips) {
    return ips.stream().allMatch(ip -> requested(pod, ip).filter(ip::equals).isPresent());
  }

  private static Optional<Address> requested(Pod pod, Address like) {
    try {
      return pod.annotation(Pod.ADDRESSES).map(any -> AddressAnnotation.of(pod, like.isIpv6()));
    } catch (IllegalArgumentException invalid) {
      return Optional.empty();
    }
  }

  private static Pod edited(Pod pod, Map<String, String> started) {
    var all = new HashMap<>(pod.annotations());
    all.remove(Pod.SWITCH);
    all.remove(Pod.ADDRESSES);
    all.putAll(started);
    all.put(Pod.EDITED, "");
    return pod.withAnnotations(Map.copyOf(all));
  }
}
