package io.heddle.kubernetes.service;

import io.heddle.kubernetes.cluster.Names;
import io.heddle.kubernetes.cluster.Scope;
import io.heddle.kubernetes.cluster.SharedEntries.Entry;
import io.heddle.kubernetes.object.ObjectId;
import io.heddle.kubernetes.store.Part;
import io.heddle.model.net.Address;
import io.heddle.v1.LoadBalancer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The pods of a headless service in tenant networks. DNS gives the addresses that Kubernetes knows,
 * which are those for probes. Within the pod's network, a load balancer leads each of them to the
 * pod. So names work with any DNS server, and without the controller.
 */
public final class Aliases {
  private final ObjectId service;
  private final Map<Scope, LoadBalancer.Builder> balancers = new HashMap<>();

  public Aliases(ObjectId service) {
    this.service = service;
  }

  /**
   * @param known the pod's addresses in its status
   * @param own those in its tenant network
   */
  public void add(Scope network, List<Address> known, List<Address> own) {
    for (var alias : known) {
      for (var ip : own) {
        if (ip.bits() == alias.bits() && !ip.equals(alias)) {
          balancers
              .computeIfAbsent(network, _ -> BalancerRows.named(service))
              .putVips(alias.toString(), ip.toString());
        }
      }
    }
  }

  /** Adds the load balancers, and returns their UUIDs with their groups. */
  public List<Entry> finish(Part part) {
    var attachments = new ArrayList<Entry>();
    balancers.forEach(
        (network, balancer) -> {
          var uuid = Names.uuid(service + " aliases in " + network);
          part.add(uuid, balancer);
          attachments.add(new Entry(network, uuid.toString(), ""));
        });
    return attachments;
  }
}
