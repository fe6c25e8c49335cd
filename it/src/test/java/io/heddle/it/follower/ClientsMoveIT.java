package io.heddle.it.follower;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.it.follower.RunningOvn.Version;
import io.heddle.model.migration.HostController;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The rows that OVN's clients write move to Heddle, and back to OVN after the finish. */
class ClientsMoveIT extends FollowerTestBase {
  @ParameterizedTest
  @CsvSource({"neutron, physnet1, a", "incus, UPLINK, c1"})
  void rowsMoveAndReturn(String client, String network, String port) throws Exception {
    ovn = new RunningOvn(Version.OVN_25_03, folder);
    ovn.run(
        """
        for n in 1 2; do
          sb chassis-add hv$n geneve 192.0.2.$n \
            -- set Chassis hv$n other_config:ovn-bridge-mappings=%s:br-ex other_config:ct-no-masked-label=true
        done
        """
            .formatted(network));
    var commands =
        Files.readAllLines(Path.of("src/test/resources/clients", client + ".packets")).stream()
            // The files also imitate the options of ovn-northd, which runs here.
            .filter(line -> line.startsWith("ovn-nbctl ") && !line.contains("max_tunid"))
            .map(line -> line.replace("ovn-nbctl ", "nbctl --db=" + ovn.northbound() + " "))
            .collect(Collectors.joining("\n"));
    ovn.run(commands + "\nnb sync");
    // What ovn-controller would report.
    ovn.run(
        """
        sb lsp-bind %1$s hv1 -- set Port_Binding %1$s up=true
        nb sync
        for m in $(sb --bare --columns=_uuid list Service_Monitor); do sb set Service_Monitor $m status=online; done
        """
            .formatted(port));
    openHeddle();
    var check = heddle.succeed("migrate", "check", ovn.northbound(), ovn.southbound());
    assertTrue(check.contains("Obstacles: 0, problems: 0"), check);

    heddle.start(ovn);
    assertFollows();
    heddle.assign("hv1", HostController.HEDDLE);
    heddle.assign("hv2", HostController.HEDDLE);
    heddle.succeed("migrate", "finish");
    var rows = ovn.rows(ovn.northbound());
    assertEquals(rows, ovn.rows(heddle.northbound));

    var export = heddle.succeed("export", ovn.file("exported.db"), "--schema", ovn.northbound());
    assertTrue(export.contains("Nothing is left out"), export);
    ovn.stop("nb");
    ovn.stop("sb");
    ovn.run(
        "cp exported.db nb.db; rm sb.db; ovsdb-tool create sb.db " + ovn.version.schema("ovn-sb"));
    ovn.startDatabases();
    assertEquals(rows, ovn.rows(ovn.northbound()));
    ovn.run("nb sync");
    assertEquals(ovn.keys(heddle.southbound).keySet(), ovn.keys(ovn.southbound()).keySet());
  }
}
