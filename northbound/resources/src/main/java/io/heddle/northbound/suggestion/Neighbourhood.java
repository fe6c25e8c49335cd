package io.heddle.northbound.suggestion;

import com.google.common.base.Splitter;
import io.heddle.model.observation.Conversations;
import io.heddle.model.observation.Target;
import io.heddle.model.state.Snapshot;
import io.heddle.northbound.resource.Resources;
import io.heddle.northbound.resource.stored.Mark;
import io.heddle.v1.ConnectionEnd;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.NetworkResource;
import io.heddle.v1.PortGroup;
import io.heddle.v1.PortResource;
import io.heddle.v1.Resource;
import io.heddle.v1.ServiceResource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The resources that the rules of one network can name: those behind its router. */
final class Neighbourhood {
  final NetworkResource network;
  final List<NetworkResource> networks;
  final List<ServiceResource> services;

  /** All resources, also those behind other routers. */
  final List<Resource> all;

  private final Snapshot snapshot;
  private final Map<String, PortResource> byName = new HashMap<>();
  private final Map<String, PortResource> byAddress = new HashMap<>();

  /** A port of a service's back end. */
  record Backend(String port, int number) {}

  Neighbourhood(String name, Snapshot snapshot) {
    var wanted = Resource.newBuilder().setNetwork(NetworkResource.newBuilder().setName(name));
    this.snapshot = snapshot;
    network = Resources.get(wanted.build(), snapshot).getNetwork();
    all = Resources.list(Resource.getDefaultInstance(), snapshot);
    var router = network.getRouter();
    networks =
        all.stream()
            .filter(Resource::hasNetwork)
            .map(Resource::getNetwork)
            .filter(one -> one.getRouter().equals(router))
            .toList();
    services =
        all.stream()
            .filter(Resource::hasService)
            .map(Resource::getService)
            .filter(one -> one.getRouter().equals(router))
            .toList();
    var names = networks.stream().map(NetworkResource::getName).collect(Collectors.toSet());
    for (var port : all.stream().map(Resource::getPort).toList()) {
      if (names.contains(port.getNetwork())) {
        byName.put(port.getName(), port);
        port.getAddressesList().forEach(address -> byAddress.put(address, port));
      }
    }
  }

  Optional<PortResource> port(String name) {
    return Optional.ofNullable(byName.get(name));
  }

  boolean isOwn(String port) {
    return port(port).filter(one -> one.getNetwork().equals(network.getName())).isPresent();
  }

  /** The name of the port with this address, or else the address. */
  String peer(String address) {
    return byAddress.containsKey(address) ? byAddress.get(address).getName() : address;
  }

  /**
   * The target for rules about an end, if the network's rules apply to it. That is the network
   * itself for a port of another client, which rules cannot name.
   */
  Optional<String> target(ConnectionEnd end) {
    return snapshot
        .byName(LogicalSwitchPort.class, end.getRow().getName())
        .filter(port -> Conversations.isPort(end) && isInNetworksGroup(port))
        .map(port -> port.getExternalIdsOrDefault(Mark.PORT.key(), network.getName()));
  }

  private boolean isInNetworksGroup(LogicalSwitchPort port) {
    return port.getPortGroupsList().stream()
        .flatMap(uuid -> snapshot.get(PortGroup.class, UUID.fromString(uuid)).stream())
        .anyMatch(
            group -> network.getName().equals(group.getExternalIdsMap().get(Mark.NETWORK.key())));
  }

  /** The back ends of the service at a target; none if it is no service of this router. */
  List<Backend> backends(Target target) {
    return services.stream()
        .filter(
            one -> new Target(one.getAddress(), one.getProtocol(), one.getPort()).equals(target))
        .flatMap(this::backends)
        .toList();
  }

  Stream<Backend> backends(ServiceResource service) {
    return service.getVipsMap().values().stream()
        .flatMap(Splitter.on(',').omitEmptyStrings()::splitToStream)
        .flatMap(text -> Target.parse(text, service.getProtocol()).stream())
        .map(target -> new Backend(peer(target.address()), target.port()));
  }

  /** Whether the network has a subnet of the address' IP version. */
  boolean speaks(String address) {
    return network.getSubnetsList().stream()
        .anyMatch(subnet -> subnet.contains(":") == address.contains(":"));
  }
}
