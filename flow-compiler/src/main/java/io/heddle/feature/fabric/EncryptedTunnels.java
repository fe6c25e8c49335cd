package io.heddle.feature.fabric;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.framework.plan.Coverage;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature;
import io.heddle.framework.plan.Feature.Rule;
import io.heddle.framework.topology.GlobalOptions;
import io.heddle.framework.topology.Remotes;
import io.heddle.framework.topology.Topology;
import io.heddle.framework.topology.Underlay;
import io.heddle.model.host.Encryption;
import io.heddle.model.host.TunnelPlan;
import io.heddle.model.problem.Impact;
import io.heddle.v1.Chassis;
import java.util.List;
import java.util.UUID;

/**
 * Reports what stops working while the network requires {@link Encryption}. A chassis that cannot
 * encrypt gets none of the flows of its tunnels, so its ports reach only each other and physical
 * networks. The other chassis need no flow for that: their kernels send nothing to it without a
 * security association.
 */
public final class EncryptedTunnels implements Feature {
  private static final String CUT_OFF =
      "it exchanges no packets with other hosts, because NB_Global.ipsec forbids clear text and %s; %s";

  @Override
  public Coverage coverage() {
    return Coverage.NO_WAY;
  }

  @Override
  public List<Rule<?>> rules() {
    return List.of(
        Rule.forEach(Domain.rows(Chassis.class), EncryptedTunnels::checkChassis),
        Rule.forEach(new Domain.Once(), (once, network, out) -> checkOption(network, out)));
  }

  private static void checkChassis(UUID chassis, Reads network, Emission.Sink out) {
    if (!GlobalOptions.requireIpsec(network) || Remotes.isRemote(chassis, network)) {
      return;
    }
    var name = network.ask(new Topology.ChassisName(chassis));
    network
        .ask(new Underlay.ClearText(chassis))
        .map(obstacle -> CUT_OFF.formatted(obstacle.reason(), obstacle.remedy()))
        .ifPresent(message -> out.problem(Impact.OUTAGE, "Chassis", name, message));
    if (network.ask(new Underlay.Encapsulations(chassis)).isEmpty()
        && !network.ask(new Underlay.Addresses(chassis)).isEmpty()) {
      var message =
          CUT_OFF.formatted(
              "its GRE port, which serves all hosts, cannot be encrypted",
              "add geneve to its ovn-encap-type");
      out.problem(Impact.OUTAGE, "Chassis", name, message);
    }
  }

  private static void checkOption(Reads network, Emission.Sink out) {
    if (GlobalOptions.requireIpsec(network) && !Underlay.option(network).isEmpty()) {
      out.problem(
          Impact.DEGRADED,
          "NbGlobal",
          "",
          "options:%s has no effect while ipsec is true, because a tunnel port for all hosts cannot be encrypted; remove it, and set ovn-encap-type on the hosts"
              .formatted(TunnelPlan.OPTION));
    }
  }
}
