package io.heddle.it.survival;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/** {@link MovedConnectionsIT} with Linux's datapath at the new host and at the other ends. */
@EnabledIf(value = "io.heddle.model.Depth#isComplete", disabledReason = "make kernel")
@Timeout(1200)
class KernelMovedConnectionsIT {
  @Test
  void allSurviveWithRestrictedEgress(@TempDir Path folder) throws Exception {
    MovedConnectionsIT.assertAllSurvive(
        folder,
        lab -> {
          var started =
              CompletableFuture.supplyAsync(() -> lab.host("hv3", "192.0.2.3", "--kernel"));
          var second = lab.host("hv2", "192.0.2.2", "--kernel");
          var other = started.join();
          return new SurvivalNetwork.Hosts(
              List.of(other), lab.host("hv1", "192.0.2.1"), second, other);
        });
  }
}
