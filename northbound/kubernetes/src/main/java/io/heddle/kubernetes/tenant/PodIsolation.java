package io.heddle.kubernetes.tenant;

import com.google.common.collect.Sets;
import io.heddle.kubernetes.cluster.Inventory;
import io.heddle.kubernetes.cluster.Names;
import io.heddle.kubernetes.object.InterfaceRecord;
import io.heddle.kubernetes.object.NetworkSelection;
import io.heddle.kubernetes.object.ObjectId;
import io.heddle.kubernetes.object.Pod;
import io.heddle.kubernetes.vm.Machines;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.LogicalSwitchPort;
import java.util.Set;

/** Decides whether a pod belongs into the pod network or into a primary tenant network. */
record PodIsolation(Inventory inventory, Tenants tenants, Memberships memberships) {
  private static final String PROBED = Names.uuid(TenantRows.PROBED).toString();

  /**
   * A pod stays on the side on which it has started: in the pod network, or outside it.
   *
   * @param pods gets the pods added of a VM that changes its side
   */
  void decide(ObjectId id, Set<ObjectId> pods, Snapshot snapshot) {
    var pod = inventory.pod(id).filter(one -> one.launcher().isEmpty());
    if (inventory.setIsolated(id, pod.filter(one -> isIsolated(id, one, snapshot)).isPresent())
        && pod.flatMap(Pod::machine).isPresent()) {
      pods.addAll(
          Sets.filter(
              inventory.podsIn(id.namespace()),
              other ->
                  inventory
                      .pod(other)
                      .flatMap(Pod::launcher)
                      .filter(one -> one.machine(id.namespace()).equals(id))
                      .isPresent()));
    }
  }

  private boolean isIsolated(ObjectId id, Pod pod, Snapshot snapshot) {
    var port =
        snapshot
            .get(LogicalSwitchPort.class, Names.podPortUuid(id, pod))
            .filter(one -> !Machines.isLeftOver(one, pod, snapshot));
    if (port.isEmpty() && pod.machine().isPresent()) {
      var running = pod.machine().get().pod();
      port =
          inventory
              .pod(running)
              .flatMap(
                  one -> snapshot.get(LogicalSwitchPort.class, Names.podPortUuid(running, one)));
    }
    return port.map(one -> one.getPortGroupsList().contains(PROBED))
        .orElseGet(
            () ->
                memberships.of(id).containsKey(Pod.TENANT_INTERFACE)
                    || InterfaceRecord.of(pod).containsKey(Pod.TENANT_INTERFACE)
                    || (pod.addresses().isEmpty() && tenants.isIsolated(id.namespace())));
  }

  /** An interface that has started outside tenant networks enters none. */
  boolean admits(Tenant tenant, ObjectId id, Pod pod, String name, Snapshot snapshot) {
    return name.equals(Pod.TENANT_INTERFACE)
        ? tenant.spec.primary() && inventory.isIsolated(id, pod)
        : !tenant.spec.primary()
            && !name.equals("eth0")
            && NetworkSelection.isValidName(name)
            && (pod.addresses().isEmpty()
                || snapshot
                    .get(LogicalSwitchPort.class, Names.furtherPortUuid(id, pod, name))
                    .isEmpty());
  }
}
