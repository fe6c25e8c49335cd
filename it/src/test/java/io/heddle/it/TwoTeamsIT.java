package io.heddle.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonParser;
import io.heddle.it.lab.Host;
import io.heddle.it.lab.Vm;
import io.heddle.model.SourceTree;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Real packets confirm the example of the manual, docs/examples/two-teams. */
@Timeout(600)
class TwoTeamsIT extends LabTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  private final Commands heddlectl = new Commands(controller.ports().grpc());

  @Test
  void theDirectoryBuildsBothTeamsNetworks() {
    var example = SourceTree.path("docs/examples/two-teams");
    var gateway = host();
    connect(gateway);
    var router = outside(gateway, "198.51.100.254/24,198.51.100.253/24");
    var server = vm(8, gateway, "192.0.2.9/24");
    gateway.vsctl("del-port", "tap-vm8", "--", "add-port", "br-ex", "tap-vm8", "tag=30");
    Northbound.await(
        "the provider network", PATIENCE, () -> ctl("plan " + example).contains("Resources:"));
    heddlectl.run(0, "apply --wait installed " + example);

    var web1 = plug("web1", hv1, "10.0.1.1");
    var web2 = plug("web2", hv2, "10.0.1.1");
    var vpn = plug("vpn", hv2, "10.0.1.1");
    plug("db", hv2, "10.0.2.1");
    var analyst = plug("analyst", hv1, "10.0.3.1");
    var node1 = plug("node1", hv1);
    plug("node2", hv2);
    var archive = plug("archive", gateway);
    northbound.awaitUp("web1", "web2", "vpn", "db", "analyst", "node1", "node2", "archive");
    heddlectl.run(0, "wait latest --for installed");

    checkPeering(web1, analyst);
    checkNames(web1, analyst);

    archive.awaitReaches("192.0.2.9", PATIENCE);
    server.assertReaches("192.0.2.100");
    assertTrue(lease(archive).contains("192.0.2.100"));
    node1.assertReaches("192.168.0.12");
    assertFalse(lease(node1).contains("obtained"));

    vpn.run("ip", "address", "add", "172.16.0.1/32", "dev", "eth0");
    try (var marked = web1.capture("icmp and ip[1] == 184")) {
      web1.assertReaches("172.16.0.1");
      Northbound.await(
          "the DSCP of the raw row", PATIENCE, () -> marked.output().contains("172.16.0.1"));
    }
    for (var holder : List.of(web1, web2)) {
      holder.run("ip", "address", "add", "10.0.1.99/24", "dev", "eth0");
      holder.tryRun("busybox", "arping", "-U", "-c", "1", "-I", "eth0", "10.0.1.99");
      vpn.awaitReaches("10.0.1.99", PATIENCE);
      router.awaitReaches("198.51.100.51", PATIENCE);
      holder.run("ip", "address", "del", "10.0.1.99/24", "dev", "eth0");
    }

    // Only the first address of the router is in the list "offices".
    router.awaitReaches("198.51.100.50", PATIENCE);
    assertTrue(
        router
            .tryRun("ping", "-c", "1", "-W", "2", "-I", "198.51.100.253", "198.51.100.50")
            .contains(" 0 received"));

    // The limit of web2 lets about 100 of these packets pass each second.
    var flood =
        web1.tryRun(
            "ping", "-q", "-s", "1200", "-i", "0.002", "-c", "1000", "-W", "1", "10.0.1.12");
    assertTrue(flood.matches("(?s).* [1-8]?\\d\\d received.*"), flood);

    heddlectl.prints(1, "rule add db allow tcp 22", "guard no-ssh-to-db is broken");
    heddlectl.prints(0, "plan " + example, "no changes");
    heddlectl.run(0, "guard remove no-ssh-to-db");
  }

  private void checkPeering(Vm web1, Vm analyst) {
    web1.assertReaches("10.0.2.10");
    web1.assertReaches("10.0.2.11");
    analyst.assertReaches("10.0.2.10");
    assertTrue(connect(web1, "10.0.2.10/5432").contains("refused"), "the VM itself answers");
    assertEquals("", connect(web1, "10.0.2.10/22"));
    try (var heard = web1.capture("src host 10.0.3.10")) {
      // The rule "http" would accept this connection.
      connect(analyst, "10.0.1.11/80");
      assertFalse(heard.output().contains("10.0.3.10."), heard.output());
    }
  }

  private void checkNames(Vm web1, Vm analyst) {
    Northbound.await(
        "the name of a port",
        PATIENCE,
        () -> dig(web1, "10.0.1.1", "web2.shop.internal").equals("10.0.1.12"));
    assertEquals("10.0.2.11", dig(web1, "10.0.1.1", "sql.shop.internal"));
    assertEquals("web2.shop.internal.", dig(web1, "10.0.1.1", "-x10.0.1.12"));
    assertEquals("10.0.2.10", dig(analyst, "10.0.3.1", "db.data.internal"));
    assertNotEquals("10.0.2.10", dig(web1, "10.0.1.1", "db.data.internal"));
  }

  private static String connect(Vm vm, String endpoint) {
    return vm.tryRun("timeout", "3", "bash", "-c", "</dev/tcp/" + endpoint).strip();
  }

  private static String dig(Vm vm, String server, String question) {
    return vm.tryRun("dig", "+short", "+time=3", "+tries=1", "@" + server, question).strip();
  }

  private static String lease(Vm vm) {
    return vm.tryRun(
        "busybox", "udhcpc", "-i", "eth0", "-s", "/bin/true", "-T", "2", "-t", "2", "-n", "-q");
  }

  private Vm plug(String name, Host host, String... router) {
    var port =
        JsonParser.parseString(
                heddlectl
                    .run(0, "port list --json")
                    .lines()
                    .filter(line -> line.startsWith("{\"port\":\"" + name + '"'))
                    .findFirst()
                    .orElseThrow())
            .getAsJsonObject();
    var addresses = port.get("addresses").getAsString().replace(" ", "/24,") + "/24";
    var options =
        Stream.of(router).flatMap(own -> Stream.of("--gateway", own)).toArray(String[]::new);
    return lab.vm(name, host, name, port.get("mac").getAsString(), addresses, options);
  }
}
