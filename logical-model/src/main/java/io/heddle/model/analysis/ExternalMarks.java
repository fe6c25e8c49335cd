package io.heddle.model.analysis;

import io.heddle.model.net.PortAddresses;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.LoadBalancer;
import io.heddle.v1.LogicalRouterPolicy;
import io.heddle.v1.LogicalSwitchPort;
import java.util.List;

/**
 * Descriptions of the addresses that Kubernetes' nodes hold for pods and services. Linux translates
 * these, so no flow shows them. The watcher writes them into {@code external_ids} for traces and
 * the web page.
 */
public final class ExternalMarks {
  /** Of a load balancer: its addresses from pools, such as "192.0.2.5 at n1 (AddressPool lan)". */
  public static final String PLACES = "k8s.heddle.io/places";

  /** Of a policy: the source of its packets, such as "192.0.2.6 at n1 (EgressAddress shop)". */
  public static final String EGRESS = "k8s.heddle.io/egress";

  /** Of a policy: the UUID of the port group that it is for. */
  public static final String EGRESS_PODS = "k8s.heddle.io/egress-pods";

  private ExternalMarks() {}

  /** Describes the egress addresses of a pod. */
  public static List<String> egress(LogicalSwitchPort pod, Snapshot snapshot) {
    var policies =
        snapshot
            .values(LogicalRouterPolicy.class)
            .filter(
                one ->
                    pod.getPortGroupsList().contains(one.getExternalIdsOrDefault(EGRESS_PODS, "")))
            .toList();
    int highest = policies.stream().mapToInt(LogicalRouterPolicy::getPriority).max().orElse(0);
    return policies.stream()
        .filter(one -> one.getPriority() == highest && one.containsExternalIds(EGRESS))
        .map(one -> one.getExternalIdsOrThrow(EGRESS))
        .distinct()
        .sorted()
        .toList();
  }

  /** Describes the addresses from pools of the services that have a pod as a back end. */
  public static List<String> services(LogicalSwitchPort pod, Snapshot snapshot) {
    var starts =
        PortAddresses.listed(pod).stream()
            .map(ip -> ip.isIpv6() ? ",[" + ip + "]:" : "," + ip + ":")
            .toList();
    return snapshot
        .values(LoadBalancer.class)
        .filter(one -> one.containsExternalIds(PLACES))
        // The addresses of tenants overlap.
        .filter(
            one ->
                !pod.containsExternalIds(KubernetesMarks.NETWORK)
                    || one.getName().startsWith(pod.getName().replaceFirst("/.*", "/")))
        .filter(
            one ->
                starts.stream()
                    .anyMatch(("," + String.join(",", one.getVipsMap().values()))::contains))
        .map(one -> one.getName() + ": " + one.getExternalIdsOrThrow(PLACES))
        .distinct()
        .sorted()
        .toList();
  }
}
