package io.heddle.it.survival;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/**
 * {@link SurvivingGatewaysIT} with Linux's datapath on the gateway that takes over, and on the host
 * of the VMs. The first gateway is in userspace, because a kernel forwards without ovs-vswitchd.
 */
@EnabledIf(value = "io.heddle.model.Depth#isComplete", disabledReason = "make kernel")
@Timeout(1800)
class KernelSurvivingGatewaysIT {
  /**
   * An emulated ovs-vswitchd needs seconds for the upcalls of a handover. If BFD expires meanwhile,
   * the new gateway takes the old one for failed, and does not ask it.
   */
  private static final Duration BFD_INTERVAL = Duration.ofSeconds(3);

  @Test
  void connectionsSurvive(@TempDir Path folder) throws Exception {
    SurvivingGatewaysIT.assertSurvival(
        folder,
        List.of(Event.DRAIN),
        BFD_INTERVAL,
        lab -> {
          var started =
              CompletableFuture.supplyAsync(() -> lab.host("hv1", "192.0.2.3", "--kernel"));
          var next = lab.host("gw2", "192.0.2.2", "--kernel");
          var vms = started.join();
          return new SurvivalNetwork.Hosts(
              List.of(lab.host("gw1", "192.0.2.1"), next), vms, vms, vms);
        });
  }
}
