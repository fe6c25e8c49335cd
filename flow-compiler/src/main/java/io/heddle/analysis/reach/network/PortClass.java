package io.heddle.analysis.reach.network;

import com.google.common.collect.Comparators;
import io.heddle.analysis.reach.network.AclRules.Identity;
import io.heddle.engine.Domain;
import io.heddle.engine.Facts;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.framework.topology.PortGroups;
import io.heddle.framework.topology.Topology.PortOf;
import io.heddle.model.host.ProviderPort;
import io.heddle.v1.LogicalSwitchPort;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;

/** The ports of a switch that differ only in their addresses. The analysis treats them at once. */
public record PortClass(UUID logicalSwitch, Type type, Identity identity) {
  public enum Type {
    VM,
    /** A {@code localnet} port. */
    UPLINK,
    /** An {@code l2gateway} port, which hosts treat like that of a VM. */
    BRIDGE,
    /** A port that leads to a router. */
    LINK,
    /** A port that leads to another switch. */
    PATCH,
    /** A {@code virtual} or {@code external} port, whose frames pass other ports. */
    INDIRECT;

    public boolean isOutside() {
      return this == UPLINK || this == BRIDGE;
    }

    /** Whether connections begin and end at such ports. */
    public boolean isEnd() {
      return this == VM || isOutside();
    }
  }

  public static final Comparator<PortClass> ORDER =
      Comparator.comparing(PortClass::logicalSwitch)
          .thenComparing(PortClass::type)
          .thenComparing(ports -> ports.identity().name())
          .thenComparing(
              ports -> ports.identity().groups(),
              Comparators.lexicographical(Comparator.<UUID>naturalOrder()));

  record Member(UUID port, PortClass of) {}

  /** Each port that is not that of a VM has a class of its own. */
  record MemberOf(UUID port) implements Query<Member> {
    @Override
    public Member answer(Reads network) {
      var row = network.ask(new PortOf(port)).orElseThrow();
      var type =
          switch (row.behind()) {
            case VM ->
                ProviderPort.is(network.get(LogicalSwitchPort.class, port).orElseThrow())
                    ? Type.BRIDGE
                    : Type.VM;
            case LOCAL -> Type.VM;
            case NETWORK -> Type.UPLINK;
            case ROUTER -> Type.LINK;
            case SWITCH -> Type.PATCH;
            case MACHINE, VIRTUAL -> Type.INDIRECT;
          };
      var name = type != Type.VM || AclRules.names(row.name(), network) ? row.name() : "";
      return new Member(
          port, new PortClass(row.logicalSwitch(), type, new Identity(name, row.groups())));
    }
  }

  public static PortClass of(UUID port, Reads network) {
    return network.ask(new MemberOf(port)).of();
  }

  private static final Facts<UUID, Member> MEMBERS =
      new Facts<>(Domain.rows(LogicalSwitchPort.class), MemberOf::new);

  public static final Relation<PortClass, UUID> PORTS =
      new Relation<>(
          "PORTS_OF_CLASSES", MEMBERS, (Member one) -> List.of(new Pair<>(one.of(), one.port())));

  /** The classes of a switch at which connections begin and end. */
  public static final Relation<UUID, PortClass> ENDS =
      classes(
          "END_CLASSES",
          ports -> ports.type.isEnd() ? List.of(ports.logicalSwitch) : List.<UUID>of());

  /** The classes of a switch that are not those of VMs. */
  public static final Relation<UUID, PortClass> SPECIAL =
      classes(
          "SPECIAL_CLASSES",
          ports -> ports.type == Type.VM ? List.<UUID>of() : List.of(ports.logicalSwitch));

  /** The classes of a type, except those of VMs. */
  public static final Relation<Type, PortClass> OF_TYPE =
      classes(
          "CLASSES_OF_TYPES",
          ports -> ports.type == Type.VM ? List.<Type>of() : List.of(ports.type));

  /** The classes of a group in one switch. */
  static final Relation<PortGroups.Part, PortClass> IN_GROUP =
      classes(
          "CLASSES_IN_GROUPS",
          ports ->
              ports.identity.groups().stream()
                  .map(group -> new PortGroups.Part(ports.logicalSwitch, group))
                  .toList());

  static final List<Relation<?, ?>> RELATIONS = List.of(PORTS, ENDS, SPECIAL, OF_TYPE, IN_GROUP);

  private static <K> Relation<K, PortClass> classes(
      String name, Function<PortClass, List<K>> keys) {
    Function<Member, Collection<Pair<K, PortClass>>> pairs =
        one -> keys.apply(one.of()).stream().map(key -> new Pair<>(key, one.of())).toList();
    return new Relation<>(name, MEMBERS, pairs);
  }

  /** The only port of a class that is not one of VMs. */
  public UUID port(Reads network) {
    return network.related(PORTS, this).iterator().next();
  }

  /** A class for all ports of this type in the switch, where ACLs cannot tell them apart. */
  PortClass anonymous() {
    return type == Type.VM ? new PortClass(logicalSwitch, type, Identity.ANY) : this;
  }
}
