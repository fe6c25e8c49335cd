package io.heddle.analysis.explain;

import io.heddle.model.net.Address;
import io.heddle.model.net.AddressText;
import io.heddle.model.schema.Schema;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.LoadBalancer;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * Finds the addresses of the load balancers that a question names, such as a Kubernetes service.
 */
final class NamedServices {
  /** The key in {@code external_ids} with the address to prefer among several. */
  private static final String PREFERRED = "k8s.heddle.io/cluster-ips";

  private static final Pattern VIP =
      Pattern.compile("(?:\\[(?<six>.+)]|(?<four>[^:]+)):(?<port>[0-9]{1,5})");

  private NamedServices() {}

  /**
   * Returns the addresses that serve the question's port; none if no load balancer has the name.
   *
   * @throws Obstacle if the load balancers do not serve the port
   */
  static List<Address> addresses(Snapshot snapshot, Question question) throws Obstacle {
    var serving = new TreeSet<String>();
    var others = new TreeSet<String>();
    var preferred = new HashSet<String>();
    for (var uuid : snapshot.named(Schema.rows().kind(LoadBalancer.class), question.to())) {
      var balancer = snapshot.get(LoadBalancer.class, uuid).orElseThrow();
      var protocol = balancer.getProtocol().isEmpty() ? "tcp" : balancer.getProtocol();
      preferred.addAll(List.of(balancer.getExternalIdsOrDefault(PREFERRED, "").split(" ", -1)));
      for (var vip : balancer.getVipsMap().keySet()) {
        var parts = VIP.matcher(vip.strip());
        if (!parts.matches()) {
          serving.add(vip.strip());
        } else if (protocol.equals(question.protocol().word())
            && Integer.parseInt(parts.group("port")) == question.port()) {
          serving.add(Objects.requireNonNullElse(parts.group("six"), parts.group("four")));
        } else {
          others.add(protocol + " " + parts.group("port"));
        }
      }
    }
    if (serving.isEmpty() && !others.isEmpty()) {
      throw new Obstacle(
          "load balancer %s does not serve %s; name one of its ports: %s"
              .formatted(question.to(), question.service(), Names.some(List.copyOf(others))));
    }
    return serving.stream()
        .sorted(Comparator.comparing(text -> !preferred.contains(text)))
        .flatMap(text -> AddressText.address(text).stream())
        .toList();
  }
}
