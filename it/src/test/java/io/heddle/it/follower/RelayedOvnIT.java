package io.heddle.it.follower;

import static io.heddle.model.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.it.follower.RunningOvn.Version;
import io.heddle.model.migration.HostController;
import io.heddle.model.migration.Migrations;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A move that reads OVN's northbound database at a relay. */
@Tag("long")
class RelayedOvnIT extends FollowerTestBase {
  private static final Duration LAG = Duration.ofSeconds(2);

  @Test
  void theFinishWaitsForARelayThatLags() throws Exception {
    begin(Version.INSTALLED);
    // Over TCP, the server's inactivity probe would disconnect the relay while it is stopped.
    var source = "unix:" + ovn.file("source.sock");
    ovn.run("ovs-appctl -t " + ovn.file("nb.ctl") + " ovsdb-server/add-remote p" + source);
    followAt(relay("outer", relay("inner", source)));

    ovn.signal("inner", "STOP");
    ovn.run("nb lsp-del vm1 -- ls-add last");
    var rows = ovn.rows(ovn.northbound());
    var finish = CompletableFuture.runAsync(() -> heddle.succeed("migrate", "finish"));
    eventually(
        "the finish has begun",
        () ->
            Migrations.of(heddle.store.snapshot())
                .filter(row -> row.getState().equals(Migrations.FOLLOWING))
                .isEmpty());
    Thread.sleep(LAG.toMillis());
    ovn.signal("inner", "CONT");
    finish.join();

    assertEquals(rows, ovn.rows(heddle.northbound));
    assertEquals(rows, ovn.rows(ovn.northbound()));
  }

  private void followAt(String northbound) {
    heddle.succeed("migrate", "start", northbound, ovn.southbound());
    heddle.assign("hv1", HostController.HEDDLE);
    heddle.assign("hv2", HostController.HEDDLE);
  }

  /** Starts a relay, and returns its address when it has the rows. */
  private String relay(String name, String source) {
    var address = "unix:" + ovn.file(name + ".sock");
    ovn.start(name, "ovsdb-server relay:OVN_Northbound:" + source + " --remote=p" + address);
    ovn.await(address, "OVN_Northbound");
    ovn.run("nbctl --no-leader-only --db=" + address + " wait-until Logical_Switch sw0");
    return address;
  }
}
