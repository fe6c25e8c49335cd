package io.heddle.topology;

import com.google.common.hash.Hashing;
import io.heddle.engine.Domain;
import io.heddle.engine.Facts;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.flow.IpAddress;
import io.heddle.model.net.PortAddresses;
import io.heddle.topology.Topology.Port;
import io.heddle.topology.Topology.Whereabouts;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.PortGroup;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * Port groups and their ports. Ports that are in the same groups have the same number, so that
 * flows for a group grow with the number of such sets and not with the number of ports.
 */
public final class PortGroups {
  private PortGroups() {}

  /** Ports for which a rule has the same flows. */
  public sealed interface Scope {
    /** All ports of a switch. */
    record Switch(UUID logicalSwitch) implements Scope {}

    /** The ports of VMs that are in the same groups. */
    record Groups(long set) implements Scope {}

    /**
     * The ports of a switch that lead to routers or other switches and are in the same groups.
     * Their frames pass on all chassis, not only on one.
     */
    record Links(UUID logicalSwitch, long set) implements Scope {}
  }

  /** A group within one switch. */
  public record Part(UUID logicalSwitch, UUID group) {}

  /** The IP addresses of a group's ports. */
  record Family(UUID group, IpAddress.Family family) {}

  /** A part of these addresses. */
  record Bucket(Family ports, int number) {}

  private record NameOf(UUID group) implements Query<String> {
    @Override
    public String answer(Reads network) {
      return network.get(PortGroup.class, group).orElseThrow().getName();
    }
  }

  /** The groups of a port. */
  static List<UUID> of(LogicalSwitchPort row) {
    return row.getPortGroupsCount() == 0
        ? List.of()
        : row.getPortGroupsList().stream().map(UUID::fromString).distinct().sorted().toList();
  }

  /**
   * The number of a port's set of groups; 0 if it is in none. It is derived from names, so that a
   * network has the same flows after it was restored.
   *
   * @param datapath key of the switch if the port leads to a router or another switch; otherwise 0
   */
  static long set(List<UUID> groups, int datapath, Reads network) {
    if (groups.isEmpty()) {
      return 0;
    }
    var names = groups.stream().map(group -> network.ask(new NameOf(group))).sorted().toList();
    return Hashing.farmHashFingerprint64()
        .hashUnencodedChars(datapath + "@" + String.join("@", names))
        .asLong();
  }

  private static Scope scope(Port port) {
    return port.behind().ofVms()
        ? new Scope.Groups(port.groupSet())
        : new Scope.Links(port.logicalSwitch(), port.groupSet());
  }

  /** Groups that have ports in a switch. */
  public static final Relation<UUID, UUID> GROUPS_IN =
      ofPorts("GROUPS_IN", (port, group) -> new Pair<>(port.logicalSwitch(), group));

  /** Switches in which a group has ports. */
  public static final Relation<UUID, UUID> SWITCHES_WITH =
      ofPorts("SWITCHES_WITH", (port, group) -> new Pair<>(group, port.logicalSwitch()));

  /** The ports of a group, by the sets of groups that they are in. */
  public static final Relation<UUID, Scope> SCOPES_OF =
      ofPorts("SCOPES_OF", (port, group) -> new Pair<>(group, scope(port)));

  /** The groups of a set. */
  public static final Relation<Long, UUID> GROUPS_OF =
      ofPorts("GROUPS_OF", (port, group) -> new Pair<>(port.groupSet(), group));

  /** The sets that the ports of a group are in, within one switch. */
  public static final Relation<Part, Long> SETS_IN =
      ofPorts(
          "SETS_IN",
          (port, group) -> new Pair<>(new Part(port.logicalSwitch(), group), port.groupSet()));

  /** The keys of a group's ports within one switch. */
  public static final Relation<Part, Integer> KEYS_IN =
      ofPorts(
          "KEYS_IN",
          (port, group) -> new Pair<>(new Part(port.logicalSwitch(), group), port.key()));

  /** Ports that are in groups, each mapped to itself. */
  private static final Relation<UUID, UUID> GROUPED =
      ofPorts("GROUPED", (port, group) -> new Pair<>(port.uuid(), port.uuid()));

  /**
   * The addresses in the row of a port, for each of its groups. In contrast to {@link
   * Addressing.AddressesOf}, machines in physical networks and ports of type "virtual" have theirs,
   * too, and "router" stands for none.
   */
  private record GroupedAddresses(UUID port) implements Query<List<Pair<Family, IpAddress>>> {
    @Override
    public List<Pair<Family, IpAddress>> answer(Reads network) {
      var row = network.get(LogicalSwitchPort.class, port).orElseThrow();
      var pairs = new ArrayList<Pair<Family, IpAddress>>();
      var groups = of(row);
      for (var address : PortAddresses.listed(row)) {
        var ip = Addressing.ip(address);
        groups.forEach(group -> pairs.add(new Pair<>(new Family(group, ip.family()), ip)));
      }
      return pairs.stream().distinct().toList();
    }
  }

  private static final Facts<UUID, List<Pair<Family, IpAddress>>> ADDRESSES =
      new Facts<>(Domain.keys(GROUPED), GroupedAddresses::new);

  /** The IP addresses of a group's ports. */
  static final Relation<Bucket, IpAddress> ADDRESSES_IN =
      ofAddresses(
          "ADDRESSES_IN",
          (ports, ip) -> new Pair<>(new Bucket(ports, AddressBuckets.bucket(ip)), ip));

  /** The buckets that have addresses of a group's ports. */
  static final Relation<Family, Integer> BUCKETS_OF =
      ofAddresses("BUCKETS_OF", (ports, ip) -> new Pair<>(ports, AddressBuckets.bucket(ip)));

  /** The sets of groups of the ports on a chassis. */
  public static final Relation<UUID, Long> SETS_AT =
      new Relation<>(
          "SETS_AT",
          Topology.WHEREABOUTS,
          (Whereabouts port) ->
              port.placed()
                  .filter(placed -> !placed.port().groups().isEmpty())
                  .map(
                      placed ->
                          List.of(new Pair<>(placed.binding().chassis(), placed.port().groupSet())))
                  .orElse(List.of()));

  static final List<Relation<?, ?>> RELATIONS =
      List.of(
          GROUPS_IN,
          SWITCHES_WITH,
          SCOPES_OF,
          GROUPS_OF,
          SETS_IN,
          KEYS_IN,
          GROUPED,
          ADDRESSES_IN,
          BUCKETS_OF,
          SETS_AT);

  /** Derives pairs from each port and each of its groups. */
  private static <K, V> Relation<K, V> ofPorts(
      String name, BiFunction<Port, UUID, Pair<K, V>> pair) {
    Function<Optional<Port>, Collection<Pair<K, V>>> pairs =
        found ->
            found
                .filter(port -> !port.groups().isEmpty())
                .<Collection<Pair<K, V>>>map(
                    port ->
                        port.groups().stream()
                            .map(group -> pair.apply(port, group))
                            .distinct()
                            .toList())
                .orElse(List.of());
    return new Relation<>(name, Topology.PORTS, pairs);
  }

  /** Derives pairs from the addresses of each group's ports. */
  private static <K, V> Relation<K, V> ofAddresses(
      String name, BiFunction<Family, IpAddress, Pair<K, V>> pair) {
    return new Relation<>(
        name,
        ADDRESSES,
        (List<Pair<Family, IpAddress>> all) ->
            all.stream().map(one -> pair.apply(one.key(), one.value())).toList());
  }
}
