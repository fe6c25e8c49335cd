package io.heddle.kubernetes.object;

import java.util.Optional;

/** A pod of the chart that undoes Heddle's set-up of its node, before Heddle is uninstalled. */
public record NodeRemoval() implements ClusterObject {
  static Optional<ClusterObject> read(Fields pod) {
    var labels = pod.at("metadata", "labels");
    boolean removes =
        pod.at("spec", "hostNetwork").isTrue(false)
            && labels.at("app.kubernetes.io/name").text().equals("heddle")
            && labels.at("app.kubernetes.io/component").text().equals("node")
            && pod.at("spec", "containers").list().stream()
                .flatMap(container -> container.at("env").list().stream())
                .anyMatch(
                    one ->
                        one.at("name").text().equals("REMOVE")
                            && one.at("value").text().equalsIgnoreCase("true"));
    return removes ? Optional.of(new NodeRemoval()) : Optional.empty();
  }
}
