package io.heddle.distribution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.distribution.Guide.Step;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The how-tos for backups and recovery work as they are printed, with the Debian package, TLS and
 * two hosts. Their VMs lose no packet meanwhile.
 */
@Tag("long")
class DisasterRecoveryIT {
  private static final String BACKUP = "back-up.md";
  private static final String MEMBER = "replace-member.md";
  private static final String CLUSTER = "recover-cluster.md";
  private static final List<String> HOSTS = List.of("hv1", "hv2");
  private static final String DAMAGE =
      "dd if=/dev/urandom of=/var/lib/heddle/store/raft/heddle-1.log bs=64 count=1 seek=8 conv=notrunc";

  @TempDir Path folder;
  private Site site;
  private Optional<VmTraffic> traffic = Optional.empty();
  private int ports;

  @BeforeEach
  void createSite() throws Exception {
    site = new Site(folder);
  }

  @AfterEach
  void removeSite() throws Exception {
    traffic.ifPresent(VmTraffic::close);
    site.close();
  }

  @Test
  void aClusterLosesRowsAStoreItsMajorityAndAllMachines() throws Exception {
    createCluster();
    addNetwork("m1", "hv1");
    on("m1", "heddlectl network add db 10.0.2.0/24");
    follow(BACKUP, "Take a backup");
    site.lab().call("move-vm", "vm2", "hv2");
    startTraffic();

    on("m1", "heddlectl network remove db");
    follow(BACKUP, "Undo a bad change");
    on("m1", "heddlectl network remove db");
    follow(BACKUP, "Restore a backup");
    on("m1", "heddlectl get LogicalSwitch db");

    cutPower("m3");
    on("m3", DAMAGE);
    refused("m3", "heddle recover", "has a majority");
    follow(MEMBER, "Resync a damaged store");
    on("m3", "heddlectl get --stale-ok LogicalSwitch db");

    on("m1", "heddlectl network add latest 10.0.3.0/24");
    on("m1", "heddlectl backup --with-keys --passphrase-file passphrase cluster.backup");
    cutPower("m1", "m2", "m3");
    startAlone("m1");
    refused("m1", "heddle resync", "no majority");
    follow(CLUSTER, "A majority is lost");
    on("m1", "heddlectl get LogicalSwitch latest");
    await("m1", "heddlectl doctor", "ok backups …lacks no commit");
    assertHostsFollow("m1");

    replaceMachine("m1");
    follow(CLUSTER, "All machines are lost");
    follow(CLUSTER, "Check");
    on("m1", "heddlectl get LogicalSwitch latest");
    assertHostsFollow("m1");
  }

  @Test
  void membersFailAndReturn() throws Exception {
    createCluster();
    addNetwork("m1", "hv2");
    startTraffic();

    on(
        "m3",
        "mount -o remount,size=$(($(df -k --output=used /var | tail -n 1) + 1024))k /var; cat /dev/zero >/var/fill || true");
    on(
        "m1",
        "echo '{kind: LogicalSwitch, name: big, external_ids: {text: "
            + "x".repeat(18_000)
            + "}}' | heddlectl apply -");
    await("m1", "heddlectl cluster", "m3 … no …");
    follow(MEMBER, "Free a full disk");
    await("m3", "heddlectl doctor", "ok majority 2 of 3 members answer…");
    await("m1", "heddlectl doctor", "FAIL disk m3: …the disk is full…");
    on("m3", "rm /var/fill; mount -o remount,size=2g /var");
    await("m3", "heddlectl get --stale-ok LogicalSwitch big", "name big");

    replaceMachine("m3");
    follow(MEMBER, "Replace a lost machine");
    follow(MEMBER, "Check");

    cutPower("m1");
    await("m2", "heddlectl cluster", "… yes leader …");
    assertHostsFollow("m2");
    cutPower("m2", "m3");
    startAlone("m1");
    on("m2", "systemctl start heddle");
    await("m1", "systemctl show --value -p StatusText heddle", "Heddle is ready…");
    assertHostsFollow("m1");

    cutPower("m2");
    follow(CLUSTER, "A majority is lost");
    follow(CLUSTER, "Add members again");
    on("m2", "heddlectl get --stale-ok LogicalSwitch big");
    assertHostsFollow("m2");
  }

  @Test
  void aSingleControllerLosesItsStore() throws Exception {
    site.controller("192.0.2.10");
    on("controller", "cd /tmp; systemctl start heddle");
    for (int i = 1; i <= 2; i++) {
      site.host("hv" + i, "192.0.2.2" + i);
      on(
          "hv" + i,
          "ovs-vsctl set Open_vSwitch . external_ids:ovn-encap-type=geneve external_ids:ovn-encap-ip=192.0.2.2"
              + i
              + " -- set-manager tcp:192.0.2.10:6640");
    }
    on("controller", "heddlectl status --until-ready 120 && heddlectl admit 192.0.2.0/24");
    addNetwork("controller", "hv2");
    startTraffic();
    on("controller", "heddlectl backup newest.backup");
    cutPower("controller");
    on("controller", DAMAGE);
    refused("controller", "heddle resync", "single controller");
    follow(CLUSTER, "A single controller");
    assertHostsFollow("controller");
  }

  private void createCluster() throws Exception {
    for (int i = 1; i <= 3; i++) {
      site.controller("m" + i, "192.0.2.1" + i);
      on("m" + i, "cd /tmp; echo HEDDLE_HEAP=512m >>/etc/default/heddle");
      on(
          "m" + i,
          i == 1
              ? "heddle create 192.0.2.11"
              : on("m1", "heddlectl invite member m" + i + " 2>/dev/null"));
    }
    for (int i = 1; i <= 2; i++) {
      site.host("hv" + i, "192.0.2.2" + i);
      on("hv" + i, "mkdir -p \"$OVS_SYSCONFDIR/openvswitch\"");
      on(
          "hv" + i,
          on("m1", "heddlectl invite host hv" + i + " 2>/dev/null").strip() + " --timer no");
    }
  }

  private void addNetwork(String member, String secondHost) throws Exception {
    on(member, "heddlectl network add web 10.0.1.0/24");
    for (int i = 1; i <= 2; i++) {
      var mac = "52:54:00:00:00:0" + i;
      on(member, "heddlectl port add web vm" + i + " --mac " + mac);
      site.lab()
          .call(
              "vm",
              "vm" + i,
              i == 1 ? "hv1" : secondHost,
              "vm" + i,
              mac,
              "10.0.1." + (i + 1) + "/24");
      await(member, "heddlectl get LogicalSwitchPort vm" + i, "up true");
    }
  }

  private void startTraffic() throws Exception {
    for (var host : HOSTS) {
      site.lab().call("steady", host);
    }
    site.lab()
        .call(
            "exec",
            "vm1",
            "bash",
            "-c",
            "until ping -c 1 -W 1 10.0.1.3; do [ $SECONDS -lt 60 ] || exit; done");
    traffic = Optional.of(new VmTraffic(site.lab(), "vm1", "vm2", "10.0.1.3"));
  }

  /** The token in a step stands for the one that the step before has printed. */
  private void follow(String page, String heading) throws Exception {
    var output = "";
    for (var step : Guide.steps(page, heading)) {
      if (step.excerpt().isPresent()) {
        site.awaitOutput(step);
      } else {
        var token = output.replaceFirst("(?s)^.*heddle join ('\\S+').*", "$1");
        output =
            on(
                step.machine(),
                step.commands().replaceFirst("'\\w+/…'", Matcher.quoteReplacement(token)));
      }
    }
    if (traffic.isPresent()) {
      traffic.get().assertNoLoss(heading);
      System.out.println(heading + ": no loss in " + traffic.get().totals());
    }
  }

  /** Without a majority, the member answers a VM and leaves the hosts as they are. */
  private void startAlone(String member) throws Exception {
    var before = hosts();
    on(member, "systemctl start heddle");
    await(
        member,
        "systemctl show --value -p StatusText heddle",
        "Heddle answers only VMs and stale reads: …");
    refused(member, "heddlectl get LogicalSwitch web", "majority");
    assertLeases();
    assertEquals(before, hosts());
    for (var host : HOSTS) {
      var roles = on(host, "ovs-vsctl --columns=role find Controller is_connected=true");
      assertFalse(roles.contains("master"), roles);
    }
  }

  private String hosts() throws Exception {
    var state = new StringBuilder();
    for (var host : HOSTS) {
      state.append(
          on(
              host,
              "ovs-ofctl -O OpenFlow13 --no-stats dump-flows br-int | grep -v _timeout= | sort | cksum; ovs-vsctl list-ports br-int -- get-manager -- get-controller br-int"));
    }
    return state.toString();
  }

  private void assertHostsFollow(String member) throws Exception {
    var mac = "52:54:00:00:01:0" + ++ports;
    on(member, "heddlectl port add web new" + ports + " --mac " + mac);
    for (var host : HOSTS) {
      await(host, "ovs-ofctl -O OpenFlow13 dump-flows br-int | grep -o " + mac, mac);
    }
    on(member, "if grep 'background task failed' /run/output; then false; fi");
    assertLeases();
    traffic.orElseThrow().assertNoLoss("the return of the hosts");
  }

  private void assertLeases() throws Exception {
    for (var vm : List.of("vm1", "vm2")) {
      site.lab()
          .call(
              "exec", vm, "busybox", "udhcpc", "-i", "eth0", "-fnq", "-t", "20", "-s", "/bin/true");
    }
  }

  private void cutPower(String... members) throws Exception {
    for (var member : members) {
      on(member, "systemctl kill --signal=KILL heddle; systemctl stop heddle");
    }
  }

  /** Leaves a machine as the package does: with a running controller that is empty. */
  private void replaceMachine(String member) throws Exception {
    cutPower(member);
    on(member, "rm -r /var/lib/heddle/*; systemctl start heddle");
  }

  private void refused(String machine, String command, String why) throws Exception {
    var answer = site.on(machine).run(command);
    assertTrue(answer.status() != 0 && answer.output().contains(why), answer.output());
  }

  private void await(String machine, String command, String line) throws Exception {
    site.awaitOutput(new Step(machine, command, Optional.of(line)));
  }

  private String on(String machine, String commands) throws Exception {
    return site.on(machine).succeed(commands);
  }
}
