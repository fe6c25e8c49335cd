package io.heddle.kubernetes.rows;

import io.heddle.kubernetes.cluster.Notes;
import io.heddle.kubernetes.cluster.Scope;
import io.heddle.kubernetes.cluster.SharedEntries;
import io.heddle.kubernetes.object.ObjectId;
import io.heddle.kubernetes.object.Pod;
import io.heddle.kubernetes.object.Protocol;
import io.heddle.kubernetes.store.Part;
import io.heddle.model.net.Address;
import io.heddle.model.net.AddressText;
import io.heddle.model.net.Quoted;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Translates the host ports of a pod into a note for its node. */
final class HostPorts {
  private HostPorts() {}

  static List<SharedEntries.Entry> of(
      ObjectId id, Pod pod, List<Address> addresses, Set<Integer> controllerPorts, Part part) {
    var entrances = new ArrayList<Notes.Entrance>();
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
    return entrances.isEmpty()
        ? List.of()
        : List.of(Notes.entrances(Scope.node(pod.node()), id, entrances));
  }
}
