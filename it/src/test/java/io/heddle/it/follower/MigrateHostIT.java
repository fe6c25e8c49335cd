package io.heddle.it.follower;

import static io.heddle.model.Eventually.becomes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.it.follower.RunningOvn.Version;
import io.heddle.model.migration.HostController;
import io.heddle.model.migration.Migrations;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * The states that {@code heddlectl migrate host} writes. {@code make migration} runs its output.
 */
class MigrateHostIT extends FollowerTestBase {
  private static final String MANAGER = "--manager=ssl:[2001:db8::1]:6640";
  private static final Duration CONNECTING = Duration.ofSeconds(1);

  @Test
  void eachStepCanBeRepeatedAndCalledOff() throws Exception {
    begin(Version.INSTALLED);
    heddle.assertRefuses("there is no migration", "migrate", "host", "hv1");
    heddle.start(ovn);
    assertEquals(4, heddle.heddlectl("migrate", "host", "hv9").status());
    assertEquals(2, heddle.heddlectl("migrate", "host", "hv1", "--manager=tcp:a;b:1").status());
    assertEquals(2, heddle.heddlectl("migrate", "host", "hv1", "--force").status());

    twice(HostController.OVN, "OVN serves hv1 already", "--back");
    twice(HostController.MOVING, "'target=\"ssl:[2001:db8::1]:6640\"'", MANAGER);
    step(HostController.OVN, "called off", "--back");
    heddle.assign("hv1", HostController.HEDDLE);
    twice(HostController.HEDDLE, "Heddle serves hv1 already", MANAGER);
    twice(HostController.RETURNING, "del-controller br-int", "--back");
    step(HostController.HEDDLE, "Heddle keeps hv1", MANAGER);
    step(HostController.OVN, "del-controller br-int", "--back", "--force");
  }

  @Test
  void aHostIsFoundByItsHostname() throws Exception {
    begin(Version.INSTALLED);
    ovn.run(
        "sb set Chassis hv1 hostname=node-1.east.example -- set Chassis hv2 hostname=node-1.west.example");
    heddle.start(ovn);
    assertTrue(heddle.succeed("migrate", "status").contains("node-1.west.example"));
    heddle.assertRefuses("2 hosts have the hostname node-1", "migrate", "host", "node-1");
    var output = heddle.succeed("migrate", "host", "Node-1.east", MANAGER);
    assertTrue(output.contains("on node-1.east.example (chassis hv1):"), output);
    assertEquals(
        Optional.of(HostController.MOVING), Migrations.controller(heddle.store.snapshot(), "hv1"));
  }

  @Test
  void ovnControllerFindsAKeptAddressOnlyAfterTheCommandForTheReturn() throws Exception {
    begin(Version.INSTALLED);
    heddle.start(ovn);
    heddle.assign("hv1", HostController.HEDDLE);
    var back =
        heddle
            .succeed("migrate", "host", "hv1", "--back")
            .lines()
            .filter(line -> line.startsWith(" "))
            .findFirst()
            .orElseThrow();
    var database = "unix:" + ovn.file("db.sock");
    ovn.run("ovsdb-tool create host.db");
    ovn.start("host", "ovsdb-server host.db --remote=p" + database);
    ovn.await(database, "Open_vSwitch");
    var vsctl = "ovs-vsctl --no-wait --db=" + database;
    ovn.run(
        """
        %1$s init -- add-br br-int -- set Open_vSwitch . external_ids:system-id=7-a external_ids:ovn-remote-7-a='""' \\
          external_ids:ovn-remote=%2$s external_ids:heddle-ovn-remote=%2$s
        """
            .formatted(vsctl, ovn.southbound()));
    ovn.startController(database);
    var status = "OVN_RUNDIR=$PWD ovn-appctl -t ovn-controller connection-status 2>&1 || :";
    becomes("not connected", () -> ovn.run(status));
    Thread.sleep(CONNECTING.toMillis());
    assertEquals("not connected", ovn.run(status));

    ovn.run(back.replace("ovs-vsctl", vsctl).replace("systemctl start", ":"));
    becomes("connected", () -> ovn.run(status));
  }

  private void twice(HostController after, String printed, String option) {
    step(after, printed, option);
    step(after, printed, option);
  }

  private void step(HostController after, String printed, String... options) {
    var command = Stream.concat(Stream.of("migrate", "host", "hv1"), Stream.of(options));
    var output = heddle.succeed(command.toArray(String[]::new));
    assertTrue(output.contains(printed), output);
    assertEquals(Optional.of(after), Migrations.controller(heddle.store.snapshot(), "hv1"));
  }
}
