package io.heddle.ovsdb.host;

import io.heddle.model.host.PortClaims;
import io.heddle.model.host.PortQueue;
import io.heddle.model.host.ProviderPort;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Snapshot;
import io.heddle.ovsdb.host.HostRows.Interface;
import io.heddle.ovsdb.host.HostRows.Port;
import io.heddle.ovsdb.host.HostRows.Shaping;
import io.heddle.ovsdb.wire.RowValues;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.PortBinding;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Computes the queues that a host needs for its ports with {@link PortQueue}: in the QoS row of the
 * network card that leads to the physical network of the port's switch. Rows have OVN's marks, so a
 * host that OVN managed keeps them. Rows without these marks stay as they are.
 *
 * @param faults network cards that have other QoS settings, worded for operators
 */
record HostQueues(List<HostEdit> edits, List<String> faults) {
  /** Marks the rows of table QoS. */
  private static final String SHAPING = "ovn_qos";

  /** Marks the rows of table Queue; the value is the name of the logical port. */
  private static final String QUEUE = "ovn_port";

  /** Marks an interface that is a network card although its type does not show it. */
  private static final String CARD = "ovn-egress-iface";

  private static final String MAX_RATE = "max-rate";

  /**
   * Used if the speed of the network card is unknown: the highest rate that Open vSwitch can set.
   * Without a rate, it would assume 100 Mbit/s for many virtual interfaces.
   */
  private static final long HIGHEST_RATE = 0xffff_ffffL * Byte.SIZE;

  /** Virtual interfaces report this speed or less, whatever they carry. */
  private static final long NO_SPEED = 10_000_000;

  /** The queues of one network card by ID. */
  private record Card(Port port, Map<Long, RowValues> queues) {}

  /** The queue that a port needs on its host. */
  record Wanted(String logicalSwitch, long id, RowValues columns) {}

  /** Returns the queue for the port of a binding; empty if it needs none. */
  static Optional<Wanted> wanted(Row claim, Snapshot snapshot) {
    var binding = claim.as(PortBinding.class);
    return port(binding, claim.uuid(), snapshot)
        .flatMap(
            port ->
                PortQueue.of(port)
                    .map(
                        queue ->
                            new Wanted(
                                port.getLogicalSwitch(),
                                binding.getCtZone(),
                                columns(queue, port))));
  }

  static HostQueues of(
      List<Wanted> wanted, JoinRequest request, HostState host, Snapshot snapshot) {
    var cards = cards(wanted, request, host, snapshot);
    var edits = new ArrayList<HostEdit>();
    var faults = new ArrayList<String>();
    var kept = new TreeSet<UUID>();
    for (var card : cards.values()) {
      var shaping =
          card.port().shaping().flatMap(uuid -> host.shapings().get(uuid).toJavaOptional());
      if (shaping.isEmpty()) {
        edits.add(new HostEdit.AddShaping(card.port().uuid(), columns(card, host, Map.of())));
      } else if (shaping.get().externalIds().containsKey(SHAPING)) {
        kept.add(shaping.get().uuid());
        var columns = columns(card, host, shaping.get().otherConfig());
        if (!columns.map("other_config").equals(shaping.get().otherConfig())) {
          edits.add(new HostEdit.SetShaping(shaping.get().uuid(), columns));
        }
        addQueues(shaping.get(), card, host, edits);
      } else {
        faults.add(
            "port "
                + HostText.quote(card.port().name())
                + " has QoS settings of its own, so options:qos_max_rate and others of logical"
                + " ports have no effect there; remove one of them");
      }
    }
    removeQueues(cards, host, edits);
    removeShapings(kept, host, edits);
    return new HostQueues(edits, faults);
  }

  /** Network cards that need queues, by name. */
  private static Map<String, Card> cards(
      List<Wanted> wanted, JoinRequest request, HostState host, Snapshot snapshot) {
    var cards = new TreeMap<String, Card>();
    var networks = new HashMap<String, Optional<Port>>();
    for (var queue : wanted) {
      networks
          .computeIfAbsent(queue.logicalSwitch(), owner -> card(owner, request, host, snapshot))
          .map(port -> cards.computeIfAbsent(port.name(), name -> new Card(port, new TreeMap<>())))
          .ifPresent(card -> card.queues().put(queue.id(), queue.columns()));
    }
    return cards;
  }

  /** The enabled port whose interface is this one, if it has a connection tracking zone. */
  private static Optional<LogicalSwitchPort> port(
      PortBinding binding, UUID uuid, Snapshot snapshot) {
    return binding.getCtZone() == 0
        ? Optional.empty()
        : snapshot
            .values(LogicalSwitchPort.class, "name", binding.getLogicalPort())
            .filter(PortQueue::isWanted)
            .filter(row -> !row.hasEnabled() || row.getEnabled())
            .filter(row -> isInUse(uuid, row, snapshot))
            .findFirst();
  }

  /** Each host has an interface of a physical network, and so may each requested one of a VM. */
  private static boolean isInUse(UUID claim, LogicalSwitchPort port, Snapshot snapshot) {
    return port.getType().equals(ProviderPort.LOCALNET)
        || Stream.concat(
                PortClaims.of(port, snapshot).holder().stream(),
                PortClaims.locations(port, snapshot).stream())
            .anyMatch(row -> row.uuid().equals(claim));
  }

  /** The network card that connects a switch with its physical network. */
  private static Optional<Port> card(
      String logicalSwitch, JoinRequest request, HostState host, Snapshot snapshot) {
    return snapshot
        .values(LogicalSwitchPort.class, "type", ProviderPort.LOCALNET)
        .filter(port -> port.getLogicalSwitch().equals(logicalSwitch))
        .filter(port -> !port.hasEnabled() || port.getEnabled())
        .sorted(Comparator.comparingInt(LogicalSwitchPort::getTunnelKey))
        .map(port -> port.getOptionsOrDefault("network_name", ""))
        .flatMap(network -> request.bridgeMappings().bridge(network).stream())
        .flatMap(bridge -> host.bridge(bridge).stream())
        .findFirst()
        .flatMap(
            bridge ->
                host.infrastructureOf(bridge).stream()
                    .filter(port -> host.interfacesOf(port).stream().anyMatch(HostQueues::isCard))
                    .min(Comparator.comparing(port -> !isMarked(port, host))));
  }

  private static boolean isCard(Interface one) {
    boolean system = one.type().isEmpty() || one.type().equals("system");
    return !one.externalIds().containsKey("iface-id") && (system || isMarked(one));
  }

  private static boolean isMarked(Interface one) {
    return one.externalIds().getOrDefault(CARD, "").equalsIgnoreCase("true");
  }

  private static boolean isMarked(Port port, HostState host) {
    return host.interfacesOf(port).stream().anyMatch(HostQueues::isMarked);
  }

  /** Keeps the present rate while the card reports none, for instance because its link is down. */
  private static RowValues columns(Card card, HostState host, Map<String, String> present) {
    long speed =
        host.interfacesOf(card.port()).stream()
            .mapToLong(one -> one.speed().orElse(0))
            .filter(bits -> bits > NO_SPEED)
            .sum();
    var config = new HashMap<>(present);
    if (speed > 0) {
      config.put(MAX_RATE, String.valueOf(speed));
    } else {
      config.putIfAbsent(MAX_RATE, String.valueOf(HIGHEST_RATE));
    }
    return RowValues.of()
        .with("type", "linux-htb")
        .with("other_config", config)
        .with("external_ids", Map.of(SHAPING, "true"));
  }

  /** Leaves out what the port has no value for, because Open vSwitch takes 0 for a limit. */
  private static RowValues columns(PortQueue queue, LogicalSwitchPort port) {
    var config = new HashMap<String, String>();
    Map.of("min-rate", queue.minRate(), MAX_RATE, queue.maxRate(), "burst", queue.burst())
        .forEach(
            (key, value) -> {
              if (value > 0) {
                config.put(key, String.valueOf(value));
              }
            });
    return RowValues.of()
        .with("other_config", config)
        .with("external_ids", Map.of(QUEUE, port.getName()));
  }

  private static void addQueues(Shaping shaping, Card card, HostState host, List<HostEdit> edits) {
    card.queues()
        .forEach(
            (id, columns) -> {
              var row =
                  Optional.ofNullable(shaping.queues().get(id.toString()))
                      .flatMap(uuid -> host.queues().get(UUID.fromString(uuid)).toJavaOptional());
              if (row.isEmpty()) {
                edits.add(new HostEdit.AddQueue(shaping.uuid(), id, columns));
              } else if (row.get().externalIds().equals(columns.map("external_ids"))
                  && !row.get().otherConfig().equals(columns.map("other_config"))) {
                edits.add(new HostEdit.SetQueue(row.get().uuid(), columns));
              }
            });
  }

  /** Removes marked queues that no port needs, or that have an ID of another port. */
  private static void removeQueues(Map<String, Card> cards, HostState host, List<HostEdit> edits) {
    var needed =
        cards.values().stream()
            .filter(card -> card.port().shaping().isPresent())
            .collect(
                Collectors.toMap(card -> card.port().shaping().get(), Card::queues, (a, b) -> a));
    var uses = new HashMap<String, Map<UUID, Set<Long>>>();
    for (var shaping : host.shapings().values()) {
      shaping
          .queues()
          .forEach(
              (id, queue) ->
                  uses.computeIfAbsent(queue, q -> new HashMap<>())
                      .computeIfAbsent(shaping.uuid(), s -> new TreeSet<>())
                      .add(Long.valueOf(id)));
    }
    for (var queue : host.queues().values()) {
      var ids = uses.getOrDefault(queue.uuid().toString(), Map.of());
      boolean right =
          ids.entrySet().stream()
              .flatMap(
                  use ->
                      use.getValue().stream().map(needed.getOrDefault(use.getKey(), Map.of())::get))
              .anyMatch(
                  columns ->
                      columns != null && columns.map("external_ids").equals(queue.externalIds()));
      if (queue.externalIds().containsKey(QUEUE) && !right) {
        edits.add(new HostEdit.RemoveQueue(queue.uuid(), ids));
      }
    }
  }

  private static void removeShapings(Set<UUID> kept, HostState host, List<HostEdit> edits) {
    for (var shaping : host.shapings().values()) {
      if (shaping.externalIds().containsKey(SHAPING) && !kept.contains(shaping.uuid())) {
        var ports =
            host.ports()
                .values()
                .filter(port -> port.shaping().equals(Optional.of(shaping.uuid())))
                .map(Port::uuid)
                .toJavaList();
        edits.add(new HostEdit.RemoveShaping(shaping.uuid(), ports));
      }
    }
  }
}
