package io.heddle.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.heddle.it.lab.Host;
import io.heddle.it.lab.RunningProgram;
import io.heddle.it.lab.Vm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** VMs reach a service of their own host at the same address everywhere, as a metadata service. */
@Timeout(300)
class LocalPortIT extends LabTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final String SERVICE = "203.0.113.254";
  private static final String PAGE = "x".repeat(3_000_000);

  private static final String NETWORK =
      """
      - {kind: LogicalSwitch, name: s}
      - {kind: LogicalSwitchPort, name: p1, logical_switch: s, addresses: ["02:00:00:00:00:01 10.0.0.1"]}
      - {kind: LogicalSwitchPort, name: p2, logical_switch: s, addresses: ["02:00:00:00:00:02 10.0.0.2"]}
      - {kind: LogicalSwitchPort, name: p9, logical_switch: s, type: localport, addresses: ["02:00:00:00:00:09 10.0.0.9"]}
      """;

  @TempDir Path folder;

  /** Connects a web server, which knows its host's name, by the host's interface for the port. */
  private Vm service(Host host) throws IOException {
    var files = Files.createDirectory(folder.resolve(host.name()));
    Files.writeString(files.resolve("host"), host.name());
    Files.writeString(files.resolve("page"), PAGE);
    var addresses = "10.0.0.9/24," + SERVICE + "/32";
    return lab.vm("m" + host.name(), host, "p9", mac(9), addresses);
  }

  private RunningProgram serve(Vm service, Host host) {
    var files = folder.resolve(host.name()).toString();
    return service.start("python3", "-u", "-m", "http.server", "80", "--directory", files);
  }

  private static String fetch(Vm vm, String page) {
    return vm.tryRun("curl", "-s", "-m", "30", "http://" + SERVICE + "/" + page);
  }

  @Test
  void eachHostServesItsOwnVms() throws IOException {
    northbound.commit(NETWORK);
    var vm1 = vm(1, hv1, "10.0.0.1/24", "10.0.0.9");
    var vm2 = vm(2, hv2, "10.0.0.2/24", "10.0.0.9");
    var service1 = service(hv1);
    var service2 = service(hv2);
    northbound.awaitUp("p1", "p2");
    northbound.awaitInstalled();
    try (var server1 = serve(service1, hv1);
        var server2 = serve(service2, hv2);
        var tunnel = hv1.capture("udp port 6081 or udp port 4789")) {
      Northbound.await("the service of hv1", PATIENCE, () -> fetch(vm1, "host").equals("hv1"));
      Northbound.await("the service of hv2", PATIENCE, () -> fetch(vm2, "host").equals("hv2"));
      assertEquals(PAGE.length(), fetch(vm1, "page").length());
      assertFalse(service1.reaches("10.0.0.2"));
      vm1.assertReaches("10.0.0.2");
      tunnel.await("10.0.0.1 > 10.0.0.2", PATIENCE);
      assertFalse(tunnel.output().contains("10.0.0.9"), tunnel.output());
    }
  }
}
