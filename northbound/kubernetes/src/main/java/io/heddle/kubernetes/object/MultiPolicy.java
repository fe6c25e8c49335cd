package io.heddle.kubernetes.object;

import java.util.List;

/** A MultiNetworkPolicy: a NetworkPolicy for the further interfaces of some definitions. */
public record MultiPolicy(Policy policy, List<ObjectId> definitions) implements ClusterObject {
  static MultiPolicy read(Fields object) {
    var metadata = object.at("metadata");
    var named =
        NetworkSelection.parse(
            metadata.at("annotations", "k8s.v1.cni.cncf.io/policy-for").text(),
            metadata.at("namespace").text());
    return new MultiPolicy(
        NetworkPolicyReader.read(object),
        named.stream().map(NetworkSelection::definition).toList());
  }
}
