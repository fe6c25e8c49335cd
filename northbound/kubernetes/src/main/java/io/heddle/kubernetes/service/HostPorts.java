package io.heddle.kubernetes.service;

import io.heddle.kubernetes.cluster.Names;
import io.heddle.kubernetes.cluster.NodeRows;
import io.heddle.kubernetes.cluster.Notes;
import io.heddle.kubernetes.cluster.Scope;
import io.heddle.kubernetes.cluster.SharedEntries.Entry;
import io.heddle.kubernetes.object.ObjectId;
import io.heddle.kubernetes.object.Pod;
import io.heddle.kubernetes.object.Protocol;
import io.heddle.kubernetes.store.Part;
import io.heddle.model.net.Address;
import io.heddle.model.net.AddressText;
import io.heddle.model.net.Quoted;
import io.heddle.v1.LoadBalancer;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Translates the host ports of a pod. Its node gets a note for external clients. Pods get load
 * balancers instead, so that policies see both ends of their connections.
 */
public final class HostPorts {
  private final ObjectId id;
  private final Pod pod;
  private final Part part;
  private final List<Notes.Entrance> entrances = new ArrayList<>();
  private final List<Entry> attachments = new ArrayList<>();

  /**
   * @param addresses those of the pod in the pod network
   */
  public HostPorts(
      ObjectId id, Pod pod, List<Address> addresses, Set<Integer> controllerPorts, Part part) {
    this.id = id;
    this.pod = pod;
    this.part = part;
    for (var port : pod.ports()) {
      if (port.hostPort() == 0) {
        continue;
      }
      if (port.protocol() == Protocol.TCP && controllerPorts.contains(port.hostPort())) {
        part.faults().add("hostPort " + port.hostPort() + " is a port of Heddle; choose another");
        continue;
      }
      var host = AddressText.address(port.hostAddress());
      // Linux routes no packet from ::1 to another interface.
      if (!port.hostAddress().isEmpty()
          && host.filter(ip -> !(ip.isIpv6() && ip.isLoopback())).isEmpty()) {
        part.faults()
            .add(
                "hostPort %d has no effect, because its hostIP is %s; name an address of the node's network, 127.0.0.1, or none"
                    .formatted(port.hostPort(), Quoted.of(port.hostAddress())));
        continue;
      }
      for (var to : addresses) {
        if (host.filter(ip -> ip.isIpv6() != to.isIpv6()).isEmpty()) {
          var address = host.filter(ip -> !ip.isZero());
          entrances.add(
              new Notes.Entrance(
                  address,
                  port.protocol(),
                  port.hostPort(),
                  to,
                  port.number(),
                  port.number(),
                  true,
                  Optional.empty(),
                  List.of()));
        }
      }
    }
  }

  public static boolean exist(Pod pod) {
    return pod.ports().stream().anyMatch(port -> port.hostPort() != 0);
  }

  /**
   * Adds the load balancers for the pods of one network. They have only addresses of the node,
   * because the pod's author can write any address into hostIP.
   *
   * @param addresses those of the pod in that network
   */
  public void offer(Scope scope, List<Address> addresses, NodeRows nodes) {
    var listed = nodes.get(pod.node()).stream().flatMap(NodeRows::ownAddresses).toList();
    var everywhere = new ArrayList<>(listed);
    var here = new ArrayList<Address>();
    for (var ip : nodes.further().of(pod.node())) {
      (nodes.further().isUnique(ip) || listed.contains(ip) ? everywhere : here).add(ip);
    }
    add(scope, everywhere, addresses);
    if (scope.equals(Scope.HOST_PORTS)) {
      add(Scope.node(pod.node()), here, addresses);
    }
  }

  String node() {
    return pod.node();
  }

  List<Notes.Entrance> entrances() {
    return entrances;
  }

  public List<Entry> notes() {
    return entrances.isEmpty()
        ? List.of()
        : List.of(Notes.entrances(Scope.node(pod.node()), id, entrances));
  }

  /** Returns the UUIDs of the load balancers, each with its group. */
  public List<Entry> attachments() {
    return attachments;
  }

  private void add(Scope scope, List<Address> ofNode, List<Address> addresses) {
    var balancers = new EnumMap<Protocol, LoadBalancer.Builder>(Protocol.class);
    for (var one : entrances) {
      for (var to : addresses.stream().filter(ip -> ip.bits() == one.to().bits()).toList()) {
        for (var ip : ofNode) {
          if (ip.bits() == to.bits() && one.address().orElse(ip).equals(ip)) {
            balancers
                .computeIfAbsent(one.protocol(), this::balancer)
                .putVips(Backends.text(ip, one.port()), Backends.text(to, one.toPort()));
          }
        }
      }
    }
    balancers.forEach(
        (protocol, balancer) -> {
          var uuid = Names.uuid(id + " " + scope + " " + protocol);
          part.add(uuid, balancer);
          attachments.add(new Entry(scope, uuid.toString(), ""));
        });
  }

  private LoadBalancer.Builder balancer(Protocol protocol) {
    return BalancerRows.named(id, protocol).setName(Names.fit(id.path() + ":hostPort"));
  }
}
