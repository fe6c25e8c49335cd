package io.heddle.kubernetes.tenant;

import io.heddle.kubernetes.cluster.Acls;
import io.heddle.kubernetes.cluster.ClusterRows;
import io.heddle.kubernetes.cluster.Names;
import io.heddle.kubernetes.cluster.NodeAddresses;
import io.heddle.kubernetes.object.ObjectId;
import io.heddle.kubernetes.object.OpenPorts;
import io.heddle.kubernetes.object.Pod;
import io.heddle.kubernetes.object.Protocol;
import io.heddle.kubernetes.store.Part;
import io.heddle.model.analysis.KubernetesMarks;
import io.heddle.model.net.Prefix;
import io.heddle.v1.Acl;
import io.heddle.v1.LogicalSwitchPort;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The exceptions to the lock on the port that a tenant's pod keeps in the pod network. */
public final class ProbePort {
  /** The priority of the default-deny ACL in tier 0. It precedes the node's own rule. */
  static final int LOCK_PRIORITY = Acls.RETURNS + 1;

  private ProbePort() {}

  /**
   * Opens the annotated ports to the pod network, and those of probes and hooks to the pod's node.
   *
   * @param networks the pod networks of that node
   */
  public static void open(
      ObjectId id, Pod pod, LogicalSwitchPort.Builder port, List<Prefix> networks, Part part) {
    var open = pod.annotation(Pod.OPEN_PORTS).map(OpenPorts::matches).orElse(List.of());
    if (open.isEmpty()) {
      // Only its node reaches the port, so guards about the namespace leave it out.
      port.removeExternalIds(KubernetesMarks.LABELS);
    } else {
      var rule = rule("open ports", port, Acls.or(open));
      part.add(
          Names.uuid("open ports of " + id), rule.setPriority(LOCK_PRIORITY + 1).setAction("pass"));
    }
    var forNode = new ArrayList<>(open);
    pod.probedPorts().forEach(number -> forNode.add(OpenPorts.match(Protocol.TCP, number)));
    if (!forNode.isEmpty() && !networks.isEmpty()) {
      var node =
          networks.stream()
              .flatMap(one -> Stream.of(NodeAddresses.NODE, NodeAddresses.OWN_SOURCE).map(one::at))
              .toList();
      var rule = rule("probes", port, Acls.any("src", node) + " && " + Acls.or(forNode));
      part.add(
          Names.uuid("probes of " + id),
          rule.setPriority(LOCK_PRIORITY + 2).setAction("allow-related"));
    }
    report(pod, open, part);
  }

  /**
   * Opens ports to the external clients that the pod's node passes on. Policies still apply.
   *
   * @param port the name of the pod's port in the pod network
   */
  public static void admitClients(String port, String node, String ports, Part part) {
    var outside = "ip4.src != $%1$s || ip6.src != $%1$s".formatted(ClusterRows.POD_NETWORKS);
    var hidden = Acls.in("src", ClusterRows.CLIENT_SOURCES, ClusterRows.CLIENT_SOURCES);
    var match = "outport == \"%s\" && %s && (%s || %s)".formatted(port, ports, outside, hidden);
    part.add(
        Names.uuid(part.owner() + port + ports),
        Acls.ingress("external clients", match)
            .addSwitches(Names.nodeSwitch(node).toString())
            .setPriority(LOCK_PRIORITY + 1)
            .setAction("pass"));
  }

  private static Acl.Builder rule(String name, LogicalSwitchPort.Builder port, String match) {
    return Acls.ingress(name, "outport == \"" + port.getName() + "\" && " + match)
        .addSwitches(port.getLogicalSwitch());
  }

  private static void report(Pod pod, List<String> open, Part part) {
    if (open.isEmpty() && pod.annotation(Pod.OPEN_PORTS).isPresent()) {
      part.faults()
          .add(Pod.OPEN_PORTS + " opens nothing; write a list such as [{protocol: tcp, port: 80}]");
    }
    for (var port : pod.ports()) {
      if (port.hostPort() != 0 && !OpenPorts.has(open, port.protocol(), port.number())) {
        part.faults()
            .add(
                "hostPort %d is closed in a tenant network; add port %d to the annotation %s"
                    .formatted(port.hostPort(), port.number(), Pod.OPEN_PORTS));
      }
    }
  }
}
