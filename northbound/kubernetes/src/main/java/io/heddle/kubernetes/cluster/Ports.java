package io.heddle.kubernetes.cluster;

import io.heddle.kubernetes.object.Machine;
import io.heddle.kubernetes.object.ObjectId;
import io.heddle.kubernetes.object.Pod;
import io.heddle.model.analysis.KubernetesMarks;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitchPort;
import java.util.List;
import java.util.UUID;

/** The beginnings of ports. */
public final class Ports {
  /** The UUID of the group {@link Names#PODS}. */
  public static final String ALL_PODS = Names.uuid(Names.PODS).toString();

  /** The key in the external_ids of a VM's port for {@link Machine#origin}. */
  public static final String ORIGIN = "k8s.heddle.io/origin";

  private Ports() {}

  /** Returns a port of a pod or VM, without addresses and groups. */
  public static LogicalSwitchPort.Builder of(
      String name, ObjectId id, Pod pod, UUID logicalSwitch) {
    var nodes = pod.machine().map(Machine::nodes).orElse(List.of(pod.node()));
    var port =
        LogicalSwitchPort.newBuilder()
            .setName(name)
            .setLogicalSwitch(logicalSwitch.toString())
            .putOptions("requested-chassis", String.join(",", nodes))
            .putExternalIds(KubernetesMarks.LABELS, KubernetesMarks.write(pod.labels()));
    if (pod.machine().isEmpty()) {
      port.putOptions("iface-id-ver", pod.sandboxUid());
    } else if (nodes.size() > 1) {
      // Until KubeVirt has built its bridge, the target's own IP stack would reset the connections.
      port.putOptions("activation-strategy", "rarp");
    }
    pod.machine().ifPresent(machine -> port.putExternalIds(ORIGIN, machine.origin()));
    pod.launcher()
        .or(() -> pod.machine().map(Machine::launcher))
        .ifPresent(
            launcher ->
                port.putExternalIds(KubernetesMarks.VM, id.namespace() + "/" + launcher.vm()));
    return port;
  }

  /**
   * heddle-cni knows only the name of a pod. This port carries no packets, but tells it the port of
   * the pod's VM.
   */
  public static LogicalSwitchPort.Builder signpost(
      String name, ObjectId id, Pod pod, String target) {
    var port =
        of(name, id, pod, Names.nodeSwitch(pod.node()))
            .setEnabled(false)
            .removeExternalIds(KubernetesMarks.LABELS)
            .putExternalIds(KubernetesMarks.STANDS_FOR, target);
    Notes.extendPod(port, "port", target);
    return port;
  }

  /** Returns the port by which a switch is attached to a router. */
  public static LogicalSwitchPort.Builder link(String name, UUID logicalSwitch, String routerPort) {
    return LogicalSwitchPort.newBuilder()
        .setName(Names.fit(name))
        .setLogicalSwitch(logicalSwitch.toString())
        .setType("router")
        .addAddresses("router")
        .putOptions("router-port", routerPort);
  }

  /** Lets the guests of VMs find their IPv6 router. Pods ignore advertisements. */
  public static void advertise(LogicalRouterPort.Builder port) {
    if (port.getNetworksList().stream().anyMatch(network -> network.contains(":"))) {
      port.putIpv6RaConfigs("address_mode", "dhcpv6_stateful")
          .putIpv6RaConfigs("send_periodic", "true");
    }
  }
}
