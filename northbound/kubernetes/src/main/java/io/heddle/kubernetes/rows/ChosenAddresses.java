package io.heddle.kubernetes.rows;

import com.google.common.collect.Streams;
import io.heddle.kubernetes.object.ObjectId;
import io.heddle.model.net.Address;
import io.heddle.model.net.AddressText;
import io.heddle.model.net.PortAddresses;
import io.heddle.model.state.Change;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitchPort;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/** Keeps a pod from choosing the MAC or IP address of another port in its switch. */
final class ChosenAddresses {
  private record Place(UUID logicalSwitch, Address address) {}

  /** The choices that the store does not have yet. */
  private final Map<Place, String> recent = new HashMap<>();

  private final Set<ObjectId> waiting = new HashSet<>();

  /** Returns the pods that depend on a change of the store. */
  Set<ObjectId> dependingOn(Change change) {
    return change.kind().type() == LogicalSwitchPort.class ? waiting : Set.of();
  }

  /** Begins an update of some pods. */
  void begin(Set<ObjectId> pods) {
    recent.clear();
    waiting.removeAll(pods);
  }

  /**
   * Returns the reason why the pod cannot have the addresses, if there is one.
   *
   * @param own the ports that may have them already
   */
  Optional<String> take(
      ObjectId pod,
      List<Address> addresses,
      UUID logicalSwitch,
      List<UUID> own,
      Snapshot snapshot) {
    var present =
        own.stream()
            .flatMap(uuid -> snapshot.get(LogicalSwitchPort.class, uuid).stream())
            .flatMap(port -> addresses(port, snapshot))
            .toList();
    for (var address : addresses) {
      var others =
          present.contains(address)
              ? Stream.<LogicalSwitchPort>empty()
              : snapshot.values(
                  LogicalSwitchPort.class, "logical_switch", logicalSwitch.toString());
      var holder =
          others
              .filter(port -> addresses(port, snapshot).anyMatch(address::equals))
              .map(LogicalSwitchPort::getName)
              .findFirst()
              .or(() -> Optional.ofNullable(recent.get(new Place(logicalSwitch, address))));
      if (holder.isPresent()) {
        waiting.add(pod);
        return Optional.of("cannot have " + address + ", because " + holder.get() + " has it");
      }
    }
    addresses.forEach(address -> recent.put(new Place(logicalSwitch, address), pod.path()));
    return Optional.empty();
  }

  private static Stream<Address> addresses(LogicalSwitchPort port, Snapshot snapshot) {
    var ofRouter =
        snapshot
            .values(LogicalRouterPort.class, "name", port.getOptionsOrDefault("router-port", ""))
            .flatMap(
                router ->
                    Stream.concat(
                        AddressText.mac(router.getMac()).stream(),
                        ForeignSwitch.addresses(router)));
    return Streams.concat(
        ofRouter,
        PortAddresses.known(port).map(known -> Address.mac(known.mac())),
        PortAddresses.listed(port).stream());
  }
}
