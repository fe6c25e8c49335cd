package io.heddle.it.compare;

import io.heddle.it.compare.Neighbourhood.Act;
import io.heddle.it.compare.Neighbourhood.Run;
import io.heddle.it.platform.Cloud;
import io.heddle.it.platform.Platform;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Lets the tenants of a platform live in a {@link Neighbourhood}. Their steps alternate with its
 * acts, so their connections must outlast the misdeeds, and their rows must harm no bystander.
 */
final class PlatformBystanders {
  private final Tenancy tenancy;
  private final int vlan;

  private PlatformBystanders(long seed, Draft draft) {
    this.vlan = draft.providers.getFirst().vlan();
    this.tenancy = new Tenancy(Cloud.beside(seed, vlan), draft.machines);
  }

  /** Returns the story with a cloud, which is built after its first act. */
  static List<Act> among(List<Act> story, long seed, Draft draft) {
    return new PlatformBystanders(seed, draft).among(story);
  }

  private List<Act> among(List<Act> story) {
    var steps = tenancy.cloud.steps();
    var acts = new ArrayList<Act>();
    int next = 0;
    for (int i = 0; i < story.size(); i++) {
      acts.add(story.get(i));
      while (next < steps.size() && i >= next * (story.size() - 1) / (steps.size() - 1)) {
        acts.add(step(next));
        // The nodes of ovn-kubernetes are machines of the physical network, which no row owns.
        if (next++ == 0 && tenancy.cloud.platform() != Platform.OVN_KUBERNETES) {
          acts.add(duplicateInOtherSwitch());
        }
      }
    }
    return acts;
  }

  private Act step(int number) {
    var step = tenancy.cloud.steps().get(number);
    Consumer<Run> play =
        run -> {
          run.faults.addAll(run.change(tenancy.commands(step)));
          run.faults.addAll(tenancy.play(number, run.around));
        };
    return new Act(step.title() + ".", true, List.of(play));
  }

  /** A router with its own external switch has the address of the cloud's first one. */
  private Act duplicateInOtherSwitch() {
    var victim =
        tenancy.opened(0).stream()
            .filter(one -> one.seenFrom().ip().startsWith(Cloud.PROVIDER.ipv4()))
            .findFirst()
            .orElseThrow();
    var uplink = Cloud.SHARED_UPLINK + ".twin";
    var rows =
        """
        switch twin
        row LogicalSwitchPort name=%1$s logical_switch=twin type=localnet addresses=unknown options.network_name=%2$s%3$s
        bind %1$s at hv1
        row LogicalRouter name=twin
        row LogicalRouterPort name=twin logical_router=twin mac=0a:00:00:09:ff:01 networks=%4$s/24
        row LogicalSwitchPort name=to-twin logical_switch=twin type=router addresses=router options.router-port=twin options.nat-addresses=router
        row GatewayChassis name=twin router_ports=twin chassis_name=hv1 priority=1
        """
            .formatted(
                uplink, Cloud.NETWORK, vlan == 0 ? "" : " tag=" + vlan, victim.seenFrom().ip());
    Consumer<Run> play =
        run -> {
          run.faults.addAll(run.change(rows.lines().toList()));
          run.faults.addAll(victim.resume(run.around));
          run.around.forget(victim.seenFrom().ip());
          run.faults.addAll(victim.resume(run.around));
          run.change(
              List.of("unbind " + uplink, "delete switch twin", "delete LogicalRouter twin"));
        };
    return new Act("A router in another switch has a used address.", false, List.of(play));
  }
}
