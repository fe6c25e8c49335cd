package io.heddle.kubernetes.object;

import io.heddle.model.analysis.KubernetesMarks;
import java.util.Optional;

/**
 * The marks of KubeVirt on a pod that runs a VM.
 *
 * @param created the pod's creationTimestamp
 * @param target whether it was created for a migration
 * @param runs whether the VM has run in it
 * @param bridged whether the VM's address in the pod network must move with it
 */
public record Launcher(String vm, String created, boolean target, boolean runs, boolean bridged) {
  /** Returns the name of the pod that stands for the {@link Machine}. */
  public ObjectId machine(String namespace) {
    return new ObjectId(ObjectKind.POD, namespace, KubernetesMarks.VM_PREFIX + vm);
  }

  static Optional<Launcher> read(Fields object) {
    var labels = object.at("metadata", "labels");
    var annotations = object.at("metadata", "annotations");
    var vm = annotations.at("kubevirt.io/domain").text();
    // The name becomes a part of matches.
    if (!labels.at("kubevirt.io").text().equals("virt-launcher")
        || !vm.matches("[a-z0-9.-]{1,253}")) {
      return Optional.empty();
    }
    return Optional.of(
        new Launcher(
            vm,
            object.at("metadata", "creationTimestamp").text(),
            labels.at("kubevirt.io/migrationJobUID").isPresent(),
            annotations.at("kubevirt.io/migration-target-ready-timestamp").isPresent()
                || labels
                    .at("kubevirt.io/nodeName")
                    .text()
                    .equals(object.at("spec", "nodeName").text()),
            annotations.at("kubevirt.io/allow-pod-bridge-network-live-migration").isPresent()));
  }
}
