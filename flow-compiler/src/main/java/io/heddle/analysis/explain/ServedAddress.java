package io.heddle.analysis.explain;

import io.heddle.analysis.explain.Question.Protocol;
import io.heddle.framework.topology.Endpoint;
import io.heddle.model.net.Address;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.LoadBalancer;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * An address of a load balancer.
 *
 * @param ports those of its services, with the back ends; 0 for all packets to the address
 */
record ServedAddress(
    UUID loadBalancer, String name, Protocol protocol, SortedMap<Integer, String> ports) {
  private static final int SHOWN = 4;

  /** Finds the load balancer that has an address, if there is one. */
  static Optional<ServedAddress> find(Snapshot snapshot, Address address) {
    return snapshot.rows(LoadBalancer.class).values().stream()
        .map(row -> of(row, address))
        .filter(found -> !found.ports().isEmpty())
        .findFirst();
  }

  private static ServedAddress of(Row row, Address address) {
    var balancer = row.as(LoadBalancer.class);
    var protocol = balancer.getProtocol().isEmpty() ? "tcp" : balancer.getProtocol();
    return new ServedAddress(
        row.uuid(),
        row.name(),
        Protocol.valueOf(protocol.toUpperCase(Locale.ROOT)),
        ports(balancer, address));
  }

  private static SortedMap<Integer, String> ports(LoadBalancer balancer, Address address) {
    var ports = new TreeMap<Integer, String>();
    balancer
        .getVipsMap()
        .forEach(
            (vip, backends) ->
                Endpoint.parse(vip)
                    .filter(endpoint -> endpoint.ip().equals(address))
                    .ifPresent(endpoint -> ports.put(endpoint.port(), backends)));
    return ports;
  }

  /** The back ends that the service in a question should have. */
  String backends(Question question) {
    return ports.getOrDefault(question.port(), ports.getOrDefault(0, ""));
  }

  /** Why packets to the address reach no service, as the end of a sentence about the address. */
  String missed(Question question) {
    boolean served =
        ports.containsKey(0)
            || (protocol == question.protocol() && ports.containsKey(question.port()));
    return served
        ? "load balancer %s serves it, but not for clients there".formatted(name)
        : "load balancer %s serves it only at %s port%s %s%s"
            .formatted(
                name,
                protocol,
                ports.size() == 1 ? "" : "s",
                ports.keySet().stream()
                    .limit(SHOWN)
                    .map(String::valueOf)
                    .collect(Collectors.joining(", ")),
                ports.size() > SHOWN ? ", …" : "");
  }
}
