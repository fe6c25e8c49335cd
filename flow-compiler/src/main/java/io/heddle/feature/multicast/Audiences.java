package io.heddle.feature.multicast;

import io.heddle.engine.Domain;
import io.heddle.engine.Facts;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.feature.multicast.Audience.Part;
import io.heddle.framework.topology.BoundPorts;
import io.heddle.framework.topology.BoundPorts.Placed;
import io.heddle.framework.topology.BoundPorts.WhereaboutsOf;
import io.heddle.framework.topology.Remotes;
import io.heddle.framework.topology.Topology.Behind;
import io.heddle.framework.topology.Topology.PortOf;
import io.heddle.v1.IgmpGroup;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;

/** Queries about the ports that get multicast packets, in switches that snoop. */
final class Audiences {
  private Audiences() {}

  /** Whether a switch sends IP multicast only to members of groups. */
  record Snoops(UUID logicalSwitch) implements Query<Boolean> {
    @Override
    public Boolean answer(Reads network) {
      return Snooping.snoops(network.get(LogicalSwitch.class, logicalSwitch).orElseThrow());
    }
  }

  /** Whether such a switch sends the packets of groups without members to all ports. */
  record FloodsOthers(UUID logicalSwitch) implements Query<Boolean> {
    @Override
    public Boolean answer(Reads network) {
      return Snooping.floodsUnregistered(
          network.get(LogicalSwitch.class, logicalSwitch).orElseThrow());
    }
  }

  static final Domain<UUID> SNOOPING = Domain.rows(LogicalSwitch.class, Snooping::snoops);

  static final Domain<UUID> SNOOPED_PORTS = BoundPorts.placedIn(SNOOPING);

  /**
   * A port as part of an audience.
   *
   * @param port its key
   * @param chassisKey the key of its chassis
   */
  private record Listener(Part part, int port, int chassisKey) {
    static List<Listener> of(Audience audience, Placed placed) {
      return placed.each().stream()
          .map(Placed::binding)
          .map(
              at ->
                  new Listener(
                      new Part(audience, at.chassis()), placed.port().key(), at.chassisKey()))
          .toList();
    }
  }

  /** The audience that a port belongs to by what its VM has reported, if any. */
  private record Reported(UUID membership) implements Query<List<Listener>> {
    @Override
    public List<Listener> answer(Reads network) {
      var row = network.get(IgmpGroup.class, membership).orElseThrow();
      return network
          .ask(new WhereaboutsOf(UUID.fromString(row.getPort())))
          .placed()
          .filter(placed -> network.ask(new Snoops(placed.port().logicalSwitch())))
          .flatMap(
              placed ->
                  Audience.ofMembership(row.getAddress(), placed.port().logicalSwitch())
                      .map(audience -> Listener.of(audience, placed)))
          .orElse(List.of());
    }
  }

  /** Keys of ports that each chassis has for itself, by what these have reported. */
  static final Relation<Audience, Integer> LOCAL_PORTS =
      new Relation<>(
          "LOCAL_MEMBERS",
          IgmpGroup.class,
          (uuid, network) -> {
            var row = network.get(IgmpGroup.class, uuid).orElseThrow();
            return network
                .ask(new PortOf(UUID.fromString(row.getPort())))
                .filter(port -> port.behind() == Behind.LOCAL && port.enabled())
                .filter(port -> network.ask(new Snoops(port.logicalSwitch())))
                .flatMap(
                    port ->
                        Audience.ofMembership(row.getAddress(), port.logicalSwitch())
                            .map(audience -> new Pair<>(audience, port.key())))
                .stream()
                .toList();
          });

  /** The audiences that a port belongs to by its options. */
  private record Configured(UUID port) implements Query<List<Listener>> {
    @Override
    public List<Listener> answer(Reads network) {
      var options = network.get(LogicalSwitchPort.class, port).orElseThrow().getOptionsMap();
      var placed = network.ask(new WhereaboutsOf(port)).placed().orElseThrow();
      if (!placed.port().flooded()) {
        return List.of();
      }
      var found = new ArrayList<Listener>(2);
      // The reports of VMs on a remote chassis go to another controller.
      boolean remote = Remotes.isRemote(placed.binding().chassis(), network);
      if (remote || Snooping.isTrue(options, "mcast_flood")) {
        found.addAll(Listener.of(Audience.ofAllGroups(placed.port().logicalSwitch()), placed));
      }
      if (remote || Snooping.isTrue(options, "mcast_flood_reports")) {
        found.addAll(Listener.of(Audience.ofReports(placed.port().logicalSwitch()), placed));
      }
      return List.copyOf(found);
    }
  }

  private static final Facts<UUID, List<Listener>> REPORTED =
      new Facts<>(Domain.rows(IgmpGroup.class), Reported::new);

  private static final Facts<UUID, List<Listener>> CONFIGURED =
      new Facts<>(SNOOPED_PORTS, Configured::new);

  /** Keys of ports, by what VMs have reported. */
  static final Relation<Part, Integer> REPORTED_PORTS = ports("REPORTED_PORTS", REPORTED);

  /** Keys of the chassis that have these ports. */
  static final Relation<Audience, Integer> REPORTED_CHASSIS = chassis("REPORTED_CHASSIS", REPORTED);

  /** Keys of ports, by their options. */
  static final Relation<Part, Integer> CONFIGURED_PORTS = ports("CONFIGURED_PORTS", CONFIGURED);

  /** Keys of the chassis that have these ports. */
  static final Relation<Audience, Integer> CONFIGURED_CHASSIS =
      chassis("CONFIGURED_CHASSIS", CONFIGURED);

  static final List<Relation<?, ?>> RELATIONS =
      List.of(LOCAL_PORTS, REPORTED_PORTS, REPORTED_CHASSIS, CONFIGURED_PORTS, CONFIGURED_CHASSIS);

  private static Relation<Part, Integer> ports(String name, Facts<UUID, List<Listener>> facts) {
    return relation(name, facts, listener -> new Pair<>(listener.part(), listener.port()));
  }

  private static Relation<Audience, Integer> chassis(
      String name, Facts<UUID, List<Listener>> facts) {
    return relation(
        name, facts, listener -> new Pair<>(listener.part().audience(), listener.chassisKey()));
  }

  private static <K> Relation<K, Integer> relation(
      String name, Facts<UUID, List<Listener>> facts, Function<Listener, Pair<K, Integer>> pair) {
    Function<List<Listener>, Collection<Pair<K, Integer>>> pairs =
        listeners -> listeners.stream().map(pair).toList();
    return new Relation<>(name, facts, pairs);
  }

  /** Keys of all ports that an audience has on a chassis. */
  static Set<Integer> portsOf(Part part, Reads network) {
    var always = new Part(part.audience().always(), part.chassis());
    return union(network.related(REPORTED_PORTS, part), network.related(CONFIGURED_PORTS, always));
  }

  /** Keys of all chassis with ports of an audience. */
  static Set<Integer> chassisOf(Audience audience, Reads network) {
    return union(
        network.related(REPORTED_CHASSIS, audience),
        network.related(CONFIGURED_CHASSIS, audience.always()));
  }

  private static Set<Integer> union(Set<Integer> some, Set<Integer> others) {
    var all = new HashSet<>(some);
    all.addAll(others);
    return all;
  }
}
