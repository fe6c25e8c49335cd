package io.heddle.framework.rule;

import io.heddle.engine.Reads;
import io.heddle.framework.expression.Expression;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.topology.Presence;
import io.heddle.framework.topology.Residence.ChassisWith;
import io.heddle.framework.topology.Residence.Exists;
import io.heddle.framework.topology.Residence.GatewaysFor;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The chassis on which a rule has flows. If its match asks for ports with {@code
 * is_chassis_resident}, these are only the chassis where packets can match. They include standby
 * gateways ({@link PassingPackets}).
 */
public final class RulePlaces {
  private RulePlaces() {}

  /** Why a match can never be true where it asks for ports. */
  public static List<String> faults(Expression match, Reads network) {
    if (!match.has(Expression.Resident.class::isInstance)) {
      return List.of();
    }
    return match.residents().stream()
        .filter(port -> !network.ask(new Exists(port)))
        .map(
            port ->
                "match: is_chassis_resident: there is no port "
                    + port
                    + "; create it or name another")
        .toList();
  }

  /** Whether a rule's chassis has a port; a rule for all chassis asks for none. */
  public static boolean at(Optional<UUID> chassis, String port, Reads network) {
    return chassis.isPresent() && network.ask(new ChassisWith(port)).equals(chassis);
  }

  /**
   * Where a rule has flows.
   *
   * @param match its match
   * @param layer the layer of its flows if they do not depend on the chassis
   * @return the chassis on which packets can match, or one empty value if the match does not ask
   *     for ports, so that the rule has the same flows everywhere
   */
  public static List<Optional<UUID>> places(Expression match, Layer layer, Reads network) {
    var ports = match.residents();
    if (ports.isEmpty()) {
      return List.of(Optional.empty());
    }
    if (match.possibleElsewhere()) {
      return Presence.with(layer, network).map(Optional::of).toList();
    }
    return ports.stream()
        .flatMap(
            port ->
                Stream.concat(
                    network.ask(new ChassisWith(port)).stream(),
                    network.ask(new GatewaysFor(port)).stream()))
        .distinct()
        .sorted()
        .map(Optional::of)
        .toList();
  }

  /** The layer of a rule's flows: that of its only chassis, or otherwise the usual one. */
  public static Layer layer(Optional<UUID> chassis, Layer usual) {
    return chassis.<Layer>map(Layer.Host::new).orElse(usual);
  }
}
