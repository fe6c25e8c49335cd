package io.heddle.kubernetes.object;

import java.util.List;

/**
 * The place of a KubeVirt VM. A {@link Pod} with it stands for all pods of the VM, and has the
 * ports that they share.
 *
 * @param pod the one in which the VM runs
 * @param nodes its node, and then the target of its migration
 * @param moving whether it has several pods
 * @param exit the node by which it leaves the pod network
 * @param origin the UID of the pod in which it has started, which a migration does not change
 */
public record Machine(
    ObjectId pod,
    Launcher launcher,
    List<String> nodes,
    boolean moving,
    String exit,
    String origin) {}
