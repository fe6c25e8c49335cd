package io.heddle.it.ovn;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.it.ControllerProcess;
import io.heddle.it.Northbound;
import io.heddle.it.lab.Command;
import io.heddle.it.lab.Lab;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The southbound database that Neutron and other clients see, with real hosts. */
class SouthboundIT {
  private static final Duration PATIENCE = Duration.ofSeconds(120);

  @TempDir Path folder;
  private Nbctl nbctl;
  private Nbctl sbctl;

  @Test
  @Timeout(300)
  void hostsTellWhatTheyAreAndWhatTheyHold() {
    var controller = ControllerProcess.in(folder);
    try (var lab = Lab.up(controller.ports().ovsdb());
        var running = controller) {
      running.start();
      nbctl = new Nbctl(running.ports().northbound());
      sbctl = Nbctl.southbound(running.ports().southbound());
      // Installation guides contain these commands.
      var listen = "--inactivity-probe=60000 set-connection ptcp:6642:127.0.0.1 pssl:6643";
      for (var line :
          List.of(
              listen,
              listen,
              "set-ssl key cert ca",
              "del-ssl",
              "set-connection ptcp:16642",
              "set connection . inactivity_probe=7000")) {
        assertEquals("", told(sbctl, line));
      }
      assertEquals("7000\n", told(sbctl, "get connection . inactivity_probe"));
      assertEquals("", told(sbctl, "del-connection"));
      assertEquals("", told(sbctl, "get-connection"));
      assertEquals("", told(nbctl, "ls-add s1 -- lsp-add s1 p1 -- lsp-set-addresses p1 unknown"));
      var hv1 = lab.host("hv1", "192.0.2.1");
      var hv2 = lab.host("hv2", "192.0.2.2");
      hv1.vsctl("set", "Open_vSwitch", ".", "external_ids:ovn-cms-options=enable-chassis-as-gw");
      lab.vm("vm1", hv2, "p1", "0a:00:00:00:00:01", "-");
      awaitTold("show", said -> said.matches("(?s).*Chassis hv2\\b.*Port_Binding p1\\b.*"));
      awaitTold("get Chassis hv1 external_ids:ovn-cms-options", "enable-chassis-as-gw\n"::equals);
      awaitTold("get Port_Binding p1 up", "true\n"::equals);
      assertEquals("", told(nbctl, "--wait=hv sync"));
      awaitNumbers("hv1,1\nhv2,1\n");
      var packet =
          "inport == \"p1\" && eth.src == 0a:00:00:00:00:01 && eth.dst == 0a:00:00:00:00:02";
      var database = "--db=tcp:127.0.0.1:" + running.ports().southbound();
      var traced = Command.run(List.of("ovn-trace", database, "s1", packet), Map.of(), PATIENCE);
      assertTrue(traced.contains("Use: heddlectl trace FROM TO"), traced);
      hv2.killVswitchd();
      assertEquals("", told(nbctl, "--wait=hv sync"));
      awaitNumbers("hv1,2\nhv2,1\n");
      var agent = "set Chassis_Private hv1 external_ids:neutron\\\\:ovn-metadata-sb-cfg=2";
      assertEquals("", told(sbctl, agent));
      hv2.vsctl("--no-wait", "del-manager");
      assertEquals("", told(sbctl, "chassis-del hv2"));
      assertEquals("hv1\n", told(sbctl, "--bare --columns=name list Chassis"));
    }
  }

  private void awaitNumbers(String rows) {
    awaitTold(
        "--format=csv --no-heading --columns=name,nb_cfg list Chassis_Private",
        said -> said.lines().sorted().toList().equals(rows.lines().toList()));
  }

  private void awaitTold(String line, Predicate<String> expected) {
    Northbound.await(line, PATIENCE, () -> expected.test(sbctl.run(line).output()));
  }

  private static String told(Nbctl program, String line) {
    var answer = program.run(line);
    assertEquals(0, answer.status(), () -> line + ": " + answer.output());
    return answer.output();
  }
}
