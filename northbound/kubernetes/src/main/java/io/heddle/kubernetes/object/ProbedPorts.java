package io.heddle.kubernetes.object;

import com.google.common.collect.Iterables;
import java.util.List;
import java.util.TreeSet;

/** Reads the TCP ports to which the kubelet connects for the probes and hooks of a pod. */
final class ProbedPorts {
  private ProbedPorts() {}

  static List<Integer> read(Fields spec) {
    var ports = new TreeSet<Integer>();
    for (var container :
        Iterables.concat(spec.at("containers").list(), spec.at("initContainers").list())) {
      for (var handler :
          List.of(
              container.at("livenessProbe"),
              container.at("readinessProbe"),
              container.at("startupProbe"),
              container.at("lifecycle", "postStart"),
              container.at("lifecycle", "preStop"))) {
        for (var action : List.of("httpGet", "tcpSocket", "grpc")) {
          if (handler.at(action).isPresent()) {
            ports.add(number(handler.at(action, "port"), container));
          }
        }
      }
    }
    return List.copyOf(ports.subSet(1, Policy.LAST_PORT + 1));
  }

  /** The kubelet looks for a name only in the same container. */
  private static int number(Fields port, Fields container) {
    return container.at("ports").list().stream()
        .filter(one -> !port.text().isEmpty() && one.at("name").text().equals(port.text()))
        .map(one -> one.at("containerPort").number(0))
        .findFirst()
        .orElse(port.number(0));
  }
}
