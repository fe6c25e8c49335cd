package io.heddle.it.scale;

import static io.heddle.it.Northbound.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.it.ControllerProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Hosts with TLS that connect at once all get through, also to a slow controller. Each gives up a
 * handshake as early as Open vSwitch does.
 */
@Tag("long")
class CrowdIT {
  /** It only detects a controller that never recovers. */
  private static final Duration PATIENCE = Duration.ofMinutes(25);

  @TempDir Path folder;

  @Test
  void aHundredHostsGetThrough() throws Exception {
    connectAtOnce(100, 50);
  }

  @Test
  void aThousandHostsGetThrough() throws Exception {
    connectAtOnce(1_000, Integer.getInteger("crowd.percent", 20), "-XX:TieredStopAtLevel=4");
  }

  /**
   * @param percent the part of the time in which the controller runs
   * @param java options for the controller
   */
  private void connectAtOnce(int hosts, int percent, String... java) throws Exception {
    var certificates = new Certificates(folder);
    var files = certificates.controller("heddle");
    var plans = new LinkedHashMap<HostPlan, SSLContext>();
    for (int number = 1; number <= hosts; number++) {
      var plan = new HostPlan(number, List.of(), false);
      plans.put(plan, Certificates.context(certificates.caller(plan.name())));
    }
    var access = Files.writeString(folder.resolve("access"), "read certificate reader\n");
    try (var controller = ControllerProcess.in(folder, files, access).with(java);
        var standIns = new StandIns()) {
      controller.start();
      var brake = brake(controller.pid(), percent);
      try {
        var manager = "ssl:127.0.0.1:" + controller.ports().ovsdb();
        plans.forEach((plan, tls) -> standIns.start(plan, manager, Optional.of(tls)));
        for (var host : standIns.all()) {
          await("the flows of all hosts", PATIENCE, () -> host.ask(StandInSwitch::bundles) > 0);
        }
      } finally {
        brake.destroyForcibly().waitFor();
      }
      assertEquals(hosts, standIns.sum(StandInSwitch::readBacks), "no host had to begin again");
    }
  }

  /** Stops and continues the process twice a second. */
  private static Process brake(long pid, int percent) throws Exception {

    return new ProcessBuilder(
            "bash",
            "-c",
            String.format(
                Locale.ROOT,
                "while kill -STOP %1$d; do sleep %2$.3f; kill -CONT %1$d; sleep %3$.3f; done",
                pid,
                (100 - percent) / 200.0,
                percent / 200.0))
        .start();
  }
}
