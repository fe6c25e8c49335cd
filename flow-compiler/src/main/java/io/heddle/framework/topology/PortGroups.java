package io.heddle.framework.topology;

import com.google.common.collect.Lists;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.framework.topology.Topology.Port;
import io.heddle.v1.Acl;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;

/** Port groups and their ports; see also {@link GroupSets}. */
public final class PortGroups {
  private PortGroups() {}

  /** Ports for which a rule has the same flows. */
  public sealed interface Scope {
    /** All ports of a switch. */
    record Switch(UUID logicalSwitch) implements Scope {}

    /** The ports of VMs that are in the same groups, or all those of one {@link WideGroup}. */
    record Groups(long set) implements Scope {
      public Optional<WideGroup> wide() {
        return WideGroup.ofSet(set);
      }
    }

    /**
     * The ports of a switch that lead to routers or other switches and are in the same groups.
     * Their frames pass on all chassis, not only on one.
     */
    record Links(UUID logicalSwitch, long set) implements Scope {}
  }

  /** A group within one switch. */
  public record Part(UUID logicalSwitch, UUID group) {}

  private static Scope scope(Port port, UUID group) {
    return port.behind().ofVms()
        ? new Scope.Groups(port.groupSet().scopeIn(group))
        : new Scope.Links(port.logicalSwitch(), port.groupSet().number());
  }

  /** Groups that have ports in a switch. */
  public static final Relation<UUID, UUID> GROUPS_IN =
      ofPorts("GROUPS_IN", (port, group) -> new Pair<>(port.logicalSwitch(), group));

  /** Switches in which a group has ports. */
  public static final Relation<UUID, UUID> SWITCHES_WITH =
      ofPorts("SWITCHES_WITH", (port, group) -> new Pair<>(group, port.logicalSwitch()));

  /** The ports of a group, by the sets of groups that they are in. */
  public static final Relation<UUID, Scope> SCOPES_OF =
      ofPorts("SCOPES_OF", (port, group) -> new Pair<>(group, scope(port, group)));

  /** The groups of a set. */
  public static final Relation<Long, UUID> GROUPS_OF =
      ofPorts("GROUPS_OF", (port, group) -> new Pair<>(port.groupSet().scopeIn(group), group));

  /** The sets that the ports of a group are in, within one switch. */
  public static final Relation<Part, Long> SETS_IN =
      ofPorts(
          "SETS_IN",
          (port, group) ->
              new Pair<>(new Part(port.logicalSwitch(), group), port.groupSet().scopeIn(group)));

  /** The keys of a group's ports within one switch. */
  public static final Relation<Part, Integer> KEYS_IN =
      ofPorts(
          "KEYS_IN",
          (port, group) -> new Pair<>(new Part(port.logicalSwitch(), group), port.key()));

  /** The sets of groups of the ports on a chassis. */
  public static final Relation<UUID, Long> SETS_AT =
      BoundPorts.ofInterfaces(
          "SETS_AT",
          one ->
              Lists.transform(sets(one.port()), set -> new Pair<>(one.binding().chassis(), set)));

  static final List<Relation<?, ?>> RELATIONS =
      List.of(GROUPS_IN, SWITCHES_WITH, SCOPES_OF, GROUPS_OF, SETS_IN, KEYS_IN, SETS_AT);

  private static List<Long> sets(Port port) {
    var set = port.groupSet();
    if (set.wide().isEmpty()) {
      return port.groups().isEmpty() ? List.of() : List.of(set.number());
    }
    return port.groups().stream().map(set::scopeIn).distinct().toList();
  }

  /** Derives pairs from each port and each of its groups. */
  private static <K, V> Relation<K, V> ofPorts(
      String name, BiFunction<Port, UUID, Pair<K, V>> pair) {
    Function<Optional<Port>, Collection<Pair<K, V>>> pairs =
        found -> {
          if (found.isEmpty() || found.get().groups().isEmpty()) {
            return List.of();
          }
          var port = found.get();
          var groups = port.groups();
          return switch (groups.size()) {
            case 1 -> List.of(pair.apply(port, groups.get(0)));
            case 2 -> List.of(pair.apply(port, groups.get(0)), pair.apply(port, groups.get(1)));
            default -> Lists.transform(groups, group -> pair.apply(port, group));
          };
        };
    return new Relation<>(name, Topology.PORTS, pairs);
  }

  /** The switches that an ACL applies to, directly or through port groups. */
  public static Stream<UUID> switches(Acl rule, Reads network) {
    return Stream.concat(
            rule.getSwitchesList().stream().map(UUID::fromString),
            rule.getPortGroupsList().stream()
                .map(UUID::fromString)
                .flatMap(group -> network.related(SWITCHES_WITH, group).stream()))
        .distinct();
  }
}
