package io.heddle.feature.nat;

import io.heddle.engine.Reads;
import io.heddle.framework.expression.Member;
import io.heddle.framework.expression.Names;
import io.heddle.framework.flow.Field;
import io.heddle.framework.rule.AddressSets;
import io.heddle.framework.rule.RulePlaces;
import io.heddle.framework.topology.Routing.RouterPort;
import io.heddle.framework.topology.Routing.RouterPortNamed;
import io.heddle.v1.LogicalRouterPort;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;

/**
 * The names in the match of a translation; ports are those of the router.
 *
 * @param at the gateway port where packets are translated
 * @param leaving whether packets leave the router; they may have entered it on another chassis
 * @param chassis the gateway, if the match depends on it
 */
record TranslatedNames(RouterPort at, boolean leaving, Optional<UUID> chassis, Reads network)
    implements Names {
  static final String UNKNOWN = "not known when the source is translated";

  @Override
  public OptionalInt port(String name) {
    return network
        .ask(new RouterPortNamed(name))
        .flatMap(uuid -> network.get(LogicalRouterPort.class, uuid))
        .filter(row -> row.getLogicalRouter().equals(at.router().toString()))
        .map(row -> OptionalInt.of(row.getTunnelKey()))
        .orElse(OptionalInt.empty());
  }

  @Override
  public Optional<List<Member>> addressSet(String name) {
    return AddressSets.members(name, network);
  }

  /** Only the active gateway translates, so a new one need not wait for the controller. */
  @Override
  public boolean resident(String port) {
    return port.equals("cr-" + at.name()) || RulePlaces.at(chassis, port, network);
  }

  @Override
  public Optional<String> absent(Field field) {
    return switch (field) {
      case CT_STATE, CT_MARK, CT_LABEL -> Optional.of("translations cannot match connections");
      case ETH_DST -> leaving ? Optional.of(UNKNOWN) : Optional.empty();
      default -> Optional.empty();
    };
  }
}
