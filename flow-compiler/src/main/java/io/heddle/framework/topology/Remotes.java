package io.heddle.framework.topology;

import io.heddle.engine.Domain;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.model.host.RemoteChassis;
import io.heddle.model.net.BridgeMappings;
import io.heddle.v1.Chassis;
import java.util.Collection;
import java.util.List;
import java.util.UUID;

/** Queries about the chassis that speak OVN's dialect; see {@link RemoteChassis}. */
public final class Remotes {
  private Remotes() {}

  /** Whether another controller manages a chassis. Other chassis cost no further query. */
  public static boolean isRemote(UUID chassis, Reads network) {
    return network.ask(new SpeaksOvn(chassis)) && network.ask(new IsRemote(chassis));
  }

  private record IsRemote(UUID chassis) implements Query<Boolean> {
    @Override
    public Boolean answer(Reads network) {
      return RemoteChassis.is(chassis, network);
    }
  }

  /** Whether other hosts use OVN's dialect with a chassis. */
  public record SpeaksOvn(UUID chassis) implements Query<Boolean> {
    @Override
    public Boolean answer(Reads network) {
      return RemoteChassis.speaksOvn(chassis, network);
    }
  }

  /** Whether any of these chassis speaks OVN's dialect. */
  public static boolean among(Collection<UUID> chassis, Reads network) {
    return chassis.stream().anyMatch(one -> network.ask(new SpeaksOvn(one)));
  }

  /** The chassis that speak OVN's dialect, each mapped to itself. */
  public static final Relation<UUID, UUID> CHASSIS =
      new Relation<>(
          "OVN_CHASSIS",
          Chassis.class,
          (uuid, network) ->
              network.ask(new SpeaksOvn(uuid)) ? List.of(new Pair<>(uuid, uuid)) : List.of());

  /** The same chassis under one key, which exists only if there are any. */
  public static final Relation<Domain.Once, UUID> ALL =
      Relation.listing("ALL_OVN_CHASSIS", Domain.keys(CHASSIS));

  /** Whether there is such a chassis. */
  public record Any() implements Query<Boolean> {
    @Override
    public Boolean answer(Reads network) {
      return !network.related(ALL, new Domain.Once()).isEmpty();
    }
  }

  /** Those of these chassis that have ports of a switch. */
  public static final Relation<UUID, UUID> OF_SWITCH =
      Relation.toSubjects(
          "OVN_CHASSIS_OF_SWITCH",
          Domain.keys(CHASSIS),
          (uuid, network) -> network.related(BoundPorts.SWITCHES_OF, uuid).stream());

  /** Whether such a chassis has a port of a switch, or of one that is linked with it. */
  public record InSegment(UUID logicalSwitch) implements Query<Boolean> {
    @Override
    public Boolean answer(Reads network) {
      return network.ask(new Segments.Members(logicalSwitch)).stream()
          .anyMatch(member -> !network.related(OF_SWITCH, member).isEmpty());
    }
  }

  /** Those of these chassis whose ovn-bridge-mappings have a physical network, by its name. */
  static final Relation<String, UUID> IN_NETWORK =
      new Relation<>(
          "OVN_CHASSIS_IN_NETWORK",
          Domain.keys(CHASSIS),
          (uuid, network) -> {
            var row = network.get(Chassis.class, uuid).orElseThrow();
            return BridgeMappings.parse(row.getOtherConfigOrDefault(BridgeMappings.KEY, ""))
                .bridges()
                .keySet()
                .stream()
                .map(name -> new Pair<>(name, uuid))
                .toList();
          });

  /** Each after those that it reads. */
  static final List<Relation<?, ?>> RELATIONS = List.of(CHASSIS, ALL, OF_SWITCH, IN_NETWORK);
}
