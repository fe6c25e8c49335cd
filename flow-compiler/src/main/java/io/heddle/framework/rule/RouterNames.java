package io.heddle.framework.rule;

import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Match;
import io.heddle.framework.topology.Routing.RouterPortNamed;
import io.heddle.v1.LogicalRouterPort;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.UUID;

/**
 * The names in an expression about a router's packets; ports are those of the router.
 *
 * @param unknown collects the names of ports that the router does not have
 * @param users what contains the expression, in the plural, for messages
 * @param chassis the only chassis where the packets are; empty for all
 */
public record RouterNames(
    UUID router, Reads network, Set<String> unknown, String users, Optional<UUID> chassis)
    implements RuleNames {
  /** The key of a router's port, whether it works or not. */
  private record PortKey(UUID router, String name) implements Query<OptionalInt> {
    @Override
    public OptionalInt answer(Reads network) {
      return network
          .ask(new RouterPortNamed(name))
          .flatMap(uuid -> network.get(LogicalRouterPort.class, uuid))
          .filter(row -> row.getLogicalRouter().equals(router.toString()))
          .map(row -> OptionalInt.of(row.getTunnelKey()))
          .orElse(OptionalInt.empty());
    }
  }

  @Override
  public OptionalInt port(String name) {
    var key = network.ask(new PortKey(router, name));
    if (key.isEmpty()) {
      unknown.add(name);
    }
    return key;
  }

  @Override
  public List<Match> passing(String port) {
    return PassingPackets.inRouter(port, chassis, router, network);
  }

  @Override
  public Optional<String> absent(Field field) {
    return switch (field) {
      case CT_STATE, CT_MARK, CT_LABEL -> Optional.of(users + " cannot match connections");
      default -> Optional.empty();
    };
  }
}
