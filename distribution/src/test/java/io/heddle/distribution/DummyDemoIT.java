package io.heddle.distribution;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.distribution.Instance.Ports;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The demo as root in a container that may not create network namespaces. */
class DummyDemoIT {
  @Test
  void packetsCrossTheTunnelOnTheDummyDatapath(@TempDir Path folder) throws Exception {
    var environment = new HashMap<>(PackageIT.environment(Ports.free()));
    environment.put("HEDDLE_IPFIX_PORT", "0");
    environment.put("HEDDLE_COMMANDS", "" + Instance.HOME.toAbsolutePath().resolve("bin"));
    environment.put("HEDDLE_JAVA_OPTS", QuickStart.JAVA_OPTIONS);
    environment.put("DEMO_FOLDER", "" + folder.resolve("demo"));
    var denied = "-sys_admin,-net_admin,-net_raw";
    var output =
        DebianPackage.run(
            environment,
            "setpriv",
            "--bounding-set=" + denied,
            "--inh-caps=" + denied,
            "../it/demo/demo",
            "--once");
    for (var text :
        List.of(
            "because this machine does not allow network namespaces",
            "> 192.0.2.2.6081",
            "10.0.0.2 > 10.0.0.1: ICMP echo reply",
            "PASS: on the dummy datapath")) {
      assertTrue(output.contains(text), () -> text + " is missing in " + output);
    }
  }
}
