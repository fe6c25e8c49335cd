package io.heddle.it;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.it.OvnInterconnect.Zone;
import io.heddle.it.bench.OvnCentral;
import io.heddle.it.lab.Host;
import io.heddle.it.lab.Vm;
import io.heddle.model.FreePort;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The real ovn-ic joins two zones of Heddle and one of OVN 25.03. */
@Timeout(400)
class InterconnectIT extends LabTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final String GATEWAY = "ovn-is-interconn=true";

  @Test
  void zonesLearnRoutesAndFollowAFailover(@TempDir Path folder) throws Exception {
    int port = FreePort.next();
    var address = lab.controllerAddress();
    var east = zone("east", controller);
    try (var central = new OvnCentral(folder, "ptcp:" + port + ":" + address);
        var second = ControllerProcess.in(Files.createDirectory(folder.resolve("second")));
        var interconnect = new OvnInterconnect(folder)) {
      second.launch();
      var active = host("--id", GATEWAY);
      var standby = host("--id", GATEWAY);
      var ofOvn =
          host("--listen", "--id", GATEWAY, "--id", "ovn-remote=tcp:" + address + ":" + port);
      OvnCentral.startController(ofOvn);
      second.awaitReady();
      var ofSecond =
          host("--id", GATEWAY, "--manager", "tcp:" + address + ":" + second.ports().ovsdb());
      var west = new Zone("west", central.database("nb"), central.database("sb"));
      var north = zone("north", second);

      interconnect.nbctl("ts-add ts");
      var vms =
          List.of(
              join(interconnect, east, 1, active, hv1),
              join(interconnect, west, 2, ofOvn, ofOvn),
              join(interconnect, north, 3, ofSecond, ofSecond));
      east.nbctl("lrp-set-gateway-chassis east-ts " + standby.name() + " 10");
      awaitTraffic(vms);
      assertEquals(
          List.of(active.name(), active.name()),
          List.of(west.chassis("ts-east"), north.chassis("ts-east")));
      vms.get(0).throughput(vms.get(1), "10.0.2.2");
      assertEquals(List.of(), northbound.problems());

      active.killVswitchd();
      awaitTraffic(vms);
      assertEquals(
          List.of(standby.name(), standby.name()),
          List.of(west.chassis("ts-east"), north.chassis("ts-east")));

      west.nbctl("lrp-del west-s");
      Northbound.await(
          "the route to be withdrawn",
          PATIENCE,
          () -> !east.nbctl("lr-route-list east").contains("10.0.2."));
      for (var zone : List.of(east, north)) {
        assertEquals(
            List.of(),
            interconnect.log(zone).stream()
                .filter(line -> line.contains("transaction error"))
                .toList());
      }
    }
    east.nbctl(
        "set NB_Global . name='\"\"'\nremove NB_Global . options ic-route-adv ic-route-learn");
  }

  private static Zone zone(String name, ControllerProcess heddle) {
    return new Zone(
        name,
        "tcp:127.0.0.1:" + heddle.ports().northbound(),
        "tcp:127.0.0.1:" + heddle.ports().southbound());
  }

  /** Gives a zone a router at the transit switch, and returns its VM, which has 10.0.N.N. */
  private Vm join(OvnInterconnect interconnect, Zone zone, int n, Host gateway, Host host) {
    zone.nbctl(
        "set NB_Global . options:ic-route-adv=true options:ic-route-learn=true name="
            + zone.name());
    interconnect.join(zone);
    zone.nbctl("wait-until Logical_Switch ts");
    zone.nbctl(
        """
        lr-add %1$s
        lrp-add %1$s %1$s-ts 0e:00:00:00:00:0%2$d 100.88.0.%2$d/16 fd97::%2$d/64
        lrp-set-gateway-chassis %1$s-ts %3$s 20
        lsp-add ts ts-%1$s
        set Logical_Switch_Port ts-%1$s type=router addresses=router options:router-port=%1$s-ts
        ls-add s
        lrp-add %1$s %1$s-s 0e:00:00:00:01:0%2$d 10.0.%2$d.254/24 fd00:%2$d::fe/64
        lsp-add s s-%1$s
        set Logical_Switch_Port s-%1$s type=router addresses=router options:router-port=%1$s-s
        lsp-add s p%2$d
        lsp-set-addresses p%2$d '%4$s 10.0.%2$d.%2$d fd00:%2$d::%2$d'
        """
            .formatted(zone.name(), n, gateway.name(), mac(n)));
    return vm(
        n,
        host,
        "10.0.%1$d.%1$d/24,fd00:%1$d::%1$d/64".formatted(n),
        "10.0." + n + ".254",
        "fd00:" + n + "::fe");
  }

  /** Each VM pings that of the next zone. */
  private static void awaitTraffic(List<Vm> vms) {
    for (int i = 0; i < vms.size(); i++) {
      int next = (i + 1) % vms.size() + 1;
      vms.get(i).awaitReaches("10.0.%1$d.%1$d".formatted(next), PATIENCE);
      vms.get(i).awaitReaches("fd00:%1$d::%1$d".formatted(next), PATIENCE);
    }
  }
}
