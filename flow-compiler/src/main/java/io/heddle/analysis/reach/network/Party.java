package io.heddle.analysis.reach.network;

import com.google.common.collect.ImmutableSet;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.framework.topology.PortGroups;
import io.heddle.framework.topology.Routing;
import io.heddle.framework.topology.Uplinks;
import io.heddle.model.analysis.KubernetesMarks;
import io.heddle.model.net.Address;
import io.heddle.model.schema.Row;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The ports at one end of connections. A party is small, so that it can be the key of queries. */
public sealed interface Party {
  /** At least the switches in which it has ports. */
  Collection<UUID> findSwitches(Reads network);

  Stream<Part> findParts(UUID logicalSwitch, Reads network);

  default Set<UUID> switches(Reads network) {
    return network.ask(new SwitchesOf(this));
  }

  default List<Part> parts(UUID logicalSwitch, Reads network) {
    return network.ask(new PartsOf(this, logicalSwitch));
  }

  default List<Part> parts(Reads network) {
    return switches(network).stream().flatMap(in -> parts(in, network).stream()).toList();
  }

  default boolean has(UUID port, Reads network) {
    var of = PortClass.of(port, network);
    return parts(of.logicalSwitch(), network).stream()
        .anyMatch(part -> part.of().equals(of) && part.listed().contains(port) == part.only());
  }

  record SwitchesOf(Party party) implements Query<Set<UUID>> {
    @Override
    public Set<UUID> answer(Reads network) {
      return ImmutableSet.copyOf(new TreeSet<>(party.findSwitches(network)));
    }
  }

  record PartsOf(Party party, UUID logicalSwitch) implements Query<List<Part>> {
    @Override
    public List<Part> answer(Reads network) {
      return party
          .findParts(logicalSwitch, network)
          .filter(part -> part.of().type().isEnd())
          .sorted(Comparator.comparing(Part::of, PortClass.ORDER))
          .toList();
    }
  }

  /** The ports of a port group. */
  record Group(UUID group) implements Party {
    @Override
    public Collection<UUID> findSwitches(Reads network) {
      return network.related(PortGroups.SWITCHES_WITH, group);
    }

    @Override
    public Stream<Part> findParts(UUID logicalSwitch, Reads network) {
      return network.related(PortClass.IN_GROUP, new PortGroups.Part(logicalSwitch, group)).stream()
          .map(Part::all);
    }
  }

  /** The VMs that are in exactly these groups, of which there is at least one. */
  record Alike(List<UUID> groups) implements Party {
    @Override
    public Collection<UUID> findSwitches(Reads network) {
      return groups.stream()
          .map(group -> network.related(PortGroups.SWITCHES_WITH, group))
          .min(Comparator.comparingInt(Set::size))
          .orElseThrow();
    }

    @Override
    public Stream<Part> findParts(UUID logicalSwitch, Reads network) {
      return new Group(groups.get(0))
          .findParts(logicalSwitch, network)
          .filter(
              part ->
                  part.of().type() == PortClass.Type.VM
                      && part.of().identity().groups().equals(groups));
    }
  }

  /**
   * The VMs of a switch.
   *
   * @param ungrouped whether it has only those that are in no group
   */
  record InSwitch(UUID uuid, boolean ungrouped) implements Party {
    @Override
    public Collection<UUID> findSwitches(Reads network) {
      return network.row(LogicalSwitch.class, uuid).map(Row::uuid).stream().toList();
    }

    @Override
    public Stream<Part> findParts(UUID logicalSwitch, Reads network) {
      return vms(logicalSwitch, network)
          .filter(part -> logicalSwitch.equals(uuid))
          .filter(part -> !ungrouped || part.of().identity().groups().isEmpty());
    }
  }

  /** The VMs of the switches that a router has ports in, except those with a physical network. */
  record BehindRouter(UUID router) implements Party {
    @Override
    public Collection<UUID> findSwitches(Reads network) {
      return network.index(LogicalRouterPort.class, "logical_router", router.toString()).stream()
          .filter(
              port ->
                  !network.ask(new RouterModel.IsOuter(port)) || !Uplinks.leadsOut(port, network))
          .flatMap(port -> Routing.switchBehind(port, network).stream())
          .toList();
    }

    @Override
    public Stream<Part> findParts(UUID logicalSwitch, Reads network) {
      return switches(network).contains(logicalSwitch)
          ? vms(logicalSwitch, network)
          : Stream.empty();
    }
  }

  /** Single ports, which need not exist. */
  record Listed(Set<UUID> ports) implements Party {
    private Stream<PortClass.Member> members(Reads network) {
      return ports.stream()
          .filter(port -> network.row(LogicalSwitchPort.class, port).isPresent())
          .map(port -> network.ask(new PortClass.MemberOf(port)));
    }

    @Override
    public Collection<UUID> findSwitches(Reads network) {
      return members(network).map(member -> member.of().logicalSwitch()).toList();
    }

    @Override
    public Stream<Part> findParts(UUID logicalSwitch, Reads network) {
      return members(network)
          .filter(member -> member.of().logicalSwitch().equals(logicalSwitch))
          .collect(
              Collectors.groupingBy(
                  PortClass.Member::of,
                  Collectors.mapping(PortClass.Member::port, Collectors.toUnmodifiableSet())))
          .entrySet()
          .stream()
          .map(members -> new Part(members.getKey(), true, members.getValue()));
    }
  }

  /**
   * The ports of pods of Kubernetes.
   *
   * @param namespace empty for all
   * @param labels a value, because parties are keys
   */
  record Pods(String namespace, Predicate<Map<String, String>> labels) implements Party {
    /** The ports of each namespace, and all of them under the empty name. */
    static final Relation<String, UUID> IN_NAMESPACE =
        new Relation<>(
            "PODS_IN_NAMESPACES",
            LogicalSwitchPort.class,
            (uuid, network) -> {
              var row = network.get(LogicalSwitchPort.class, uuid).orElseThrow();
              int slash = row.getName().indexOf('/');
              return slash > 0 && row.containsExternalIds(KubernetesMarks.LABELS)
                  ? List.of(
                      new Pair<>("", uuid), new Pair<>(row.getName().substring(0, slash), uuid))
                  : List.of();
            });

    private record BySwitch(Pods pods) implements Query<Map<UUID, Set<UUID>>> {
      @Override
      public Map<UUID, Set<UUID>> answer(Reads network) {
        var ports = new HashMap<UUID, Set<UUID>>();
        for (var uuid : network.related(IN_NAMESPACE, pods.namespace)) {
          var row = network.get(LogicalSwitchPort.class, uuid).orElseThrow();
          if (pods.labels.test(
              KubernetesMarks.read(row.getExternalIdsOrThrow(KubernetesMarks.LABELS)))) {
            ports
                .computeIfAbsent(UUID.fromString(row.getLogicalSwitch()), none -> new HashSet<>())
                .add(uuid);
          }
        }
        return ports;
      }
    }

    @Override
    public Collection<UUID> findSwitches(Reads network) {
      return network.ask(new BySwitch(this)).keySet();
    }

    @Override
    public Stream<Part> findParts(UUID logicalSwitch, Reads network) {
      return new Listed(network.ask(new BySwitch(this)).getOrDefault(logicalSwitch, Set.of()))
          .findParts(logicalSwitch, network);
    }
  }

  /**
   * The ports that lead to physical networks.
   *
   * @param name their {@code network_name}; empty for all
   */
  record Outside(Optional<String> name) implements Party {
    public Outside() {
      this(Optional.empty());
    }

    @Override
    public Collection<UUID> findSwitches(Reads network) {
      return Stream.of(PortClass.Type.UPLINK, PortClass.Type.BRIDGE)
          .flatMap(type -> network.related(PortClass.OF_TYPE, type).stream())
          .filter(port -> isNamed(port, network))
          .map(PortClass::logicalSwitch)
          .toList();
    }

    @Override
    public Stream<Part> findParts(UUID logicalSwitch, Reads network) {
      return network.related(PortClass.SPECIAL, logicalSwitch).stream()
          .filter(port -> isNamed(port, network))
          .map(Part::all);
    }

    private boolean isNamed(PortClass port, Reads network) {
      return name.isEmpty() || name.get().equals(PhysicalSegment.of(port, network).name());
    }
  }

  /** All ports that are not in another party, those that lead outside too. */
  record Others(Party excluded) implements Party {
    @Override
    public Collection<UUID> findSwitches(Reads network) {
      return network.all(LogicalSwitch.class);
    }

    @Override
    public Stream<Part> findParts(UUID logicalSwitch, Reads network) {
      var taken = new HashMap<PortClass, Set<UUID>>();
      for (var part : excluded.parts(logicalSwitch, network)) {
        taken.put(
            part.of(), part.ports(network).stream().map(PortEnd::uuid).collect(Collectors.toSet()));
      }
      return network.related(PortClass.ENDS, logicalSwitch).stream()
          .map(Part::all)
          .flatMap(
              part ->
                  taken.containsKey(part.of())
                      ? part.without(taken.get(part.of()), network).stream()
                      : Stream.of(part));
    }
  }

  /**
   * Stands for whatever is behind the first router of a path, at one next hop.
   *
   * @param via empty if the router sends packets straight to their destination
   */
  record NextHop(Optional<Address> via) implements Party {
    @Override
    public Collection<UUID> findSwitches(Reads network) {
      return List.of();
    }

    @Override
    public Stream<Part> findParts(UUID logicalSwitch, Reads network) {
      return Stream.empty();
    }
  }

  /** Another party without some ports. */
  record Without(Party party, Set<UUID> ports) implements Party {
    @Override
    public Collection<UUID> findSwitches(Reads network) {
      return party.switches(network);
    }

    @Override
    public Stream<Part> findParts(UUID logicalSwitch, Reads network) {
      return party.parts(logicalSwitch, network).stream()
          .flatMap(part -> part.without(ports, network).stream());
    }
  }

  /** Another party without its ports of type {@code localport}. */
  record WithoutLocal(Party party) implements Party {
    @Override
    public Collection<UUID> findSwitches(Reads network) {
      return party.switches(network);
    }

    @Override
    public Stream<Part> findParts(UUID logicalSwitch, Reads network) {
      var local = network.index(LogicalSwitchPort.class, "type", "localport");
      return party.parts(logicalSwitch, network).stream()
          .flatMap(part -> part.without(local, network).stream());
    }
  }

  private static Stream<Part> vms(UUID logicalSwitch, Reads network) {
    return network.related(PortClass.ENDS, logicalSwitch).stream()
        .filter(ports -> ports.type() == PortClass.Type.VM)
        .map(Part::all);
  }
}
