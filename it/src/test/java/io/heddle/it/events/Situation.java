package io.heddle.it.events;

import io.heddle.it.events.Event.Change;
import io.heddle.it.events.Event.Damage;
import io.heddle.it.events.Event.Equip;
import io.heddle.it.events.Event.Loss;
import io.heddle.it.events.Event.Repair;
import io.heddle.it.platform.Cloud;
import io.heddle.model.MemoryStore;
import io.heddle.model.gateway.GatewayChoice;
import io.heddle.model.schema.Row;
import io.heddle.model.store.Edit;
import io.heddle.packets.Edits;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.Nat;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The rows of a cloud after some events, the places of its guests, and its damaged hosts. */
final class Situation {
  /** The guests that hold a shared address, by that address. */
  final Map<String, String> holders = new HashMap<>();

  /** The host of each guest. */
  final Map<String, String> places = new HashMap<>();

  final Map<String, Damage> damaged = new HashMap<>();
  private final MemoryStore store = new MemoryStore();
  private List<Cloud.Path> paths = List.of();

  Situation(Cloud cloud) {
    cloud.guests().forEach(guest -> places.put(guest.name(), guest.host()));
  }

  /** The situation after the first step of a cloud. */
  static Situation built(Cloud cloud) {
    var situation = new Situation(cloud);
    situation.apply(new Change(cloud.steps().getFirst(), List.of()));
    return situation;
  }

  void apply(Event event) {
    switch (event) {
      case Change(var step, _) -> {
        for (var command : step.rows()) {
          Edits.read(store.snapshot(), command)
              .forEach(edits -> store.commit(Edit.observation(edits)).join());
        }
        places.putAll(step.moves());
        holders.putAll(step.takeovers());
        paths = step.paths();
      }
      case Loss(var host, var damage) -> damaged.put(host, damage);
      case Repair(var host, _) -> damaged.remove(host);
      case Equip _ -> {}
    }
  }

  List<Cloud.Path> paths() {
    return paths;
  }

  long routers() {
    return outerPorts().count();
  }

  /** The number of hosts that share a port with another gateway. */
  long sharingHosts() {
    return outerPorts()
        .map(this::gateways)
        .filter(all -> all.size() > 1)
        .flatMap(List::stream)
        .distinct()
        .count();
  }

  /** Whether a host that is no gateway translates a floating IP. */
  boolean translatesBesideGateways() {
    var gateways = outerPorts().map(this::gateways).flatMap(List::stream).toList();
    return store
        .snapshot()
        .values(Nat.class)
        .anyMatch(nat -> nat.hasExternalMac() && !gateways.contains(host(nat)));
  }

  /** The first gateway of each port that has several. */
  List<String> gatewaysWithStandby() {
    return outerPorts()
        .map(this::gateways)
        .filter(all -> all.size() > 1)
        .map(List::getFirst)
        .sorted()
        .toList();
  }

  /** The host to which an agent routes each external IPv4 address. */
  Map<String, String> externalAddresses() {
    var hosts = new HashMap<String, String>();
    for (var row : outerPorts().toList()) {
      var port = row.as(LogicalRouterPort.class);
      var all = gateways(row);
      var active =
          all.stream()
              .filter(host -> damaged.getOrDefault(host, Damage.UPLINK) == Damage.UPLINK)
              .findFirst()
              .orElse(all.getFirst());
      external(port).forEach(address -> hosts.put(address, active));
      store
          .snapshot()
          .values(Nat.class, "routers", port.getLogicalRouter())
          .forEach(
              nat -> hosts.put(nat.getExternalIp(), nat.hasExternalMac() ? host(nat) : active));
    }
    return hosts;
  }

  /**
   * Whether a deliberate difference may stop a path. Heddle translates a floating IP with the
   * router's MAC address on the gateway, and OVN on the host of its VM.
   */
  boolean excuses(Cloud.Path path) {
    for (var row : outerPorts().toList()) {
      var port = row.as(LogicalRouterPort.class);
      boolean stopped =
          store
              .snapshot()
              .values(Nat.class, "routers", port.getLogicalRouter())
              .filter(nat -> nat.getExternalMac().equals(port.getMac()))
              .filter(
                  nat ->
                      List.of(path.seenSource(), path.destination()).contains(nat.getExternalIp()))
              .anyMatch(
                  nat ->
                      damaged.containsKey(gateways(row).getFirst())
                          || damaged.get(host(nat)) == Damage.TUNNELS);
      if (stopped) {
        return true;
      }
    }
    return false;
  }

  private String host(Nat distributed) {
    return places.get(
        holders.getOrDefault(distributed.getLogicalIp(), distributed.getLogicalPort()));
  }

  private Stream<Row> outerPorts() {
    return store.snapshot().rows(LogicalRouterPort.class).values().stream()
        .filter(row -> external(row.as(LogicalRouterPort.class)).findAny().isPresent());
  }

  private static Stream<String> external(LogicalRouterPort port) {
    return port.getNetworksList().stream()
        .filter(network -> network.startsWith(Cloud.PROVIDER.ipv4()))
        .map(network -> network.substring(0, network.indexOf('/')));
  }

  private List<String> gateways(Row port) {
    return GatewayChoice.written(port.uuid(), port.as(LogicalRouterPort.class), store.snapshot())
        .candidates();
  }
}
