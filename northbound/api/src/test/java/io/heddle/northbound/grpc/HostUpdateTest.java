package io.heddle.northbound.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.heddle.model.Needs;
import io.heddle.model.SourceTree;
import io.heddle.model.Thorough;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How heddle-join gets onto a host and is updated there, with and without its package. */
@Thorough
class HostUpdateTest extends EnrolmentFixture {
  private static final String REPORTED =
      "ovs-vsctl get Open_vSwitch . external_ids:heddle-host-version";

  private HostMachine host;
  private String version;

  /** Returns the manual's command for hosts that lack the program. */
  private static String documentedUpdate(String server) throws IOException {
    return Files.readAllLines(SourceTree.path("docs/how-to/update-hosts.md")).stream()
        .filter(line -> line.endsWith("sh -c \"$s\" heddle-join update"))
        .map(line -> line.substring(line.indexOf("s=$(")).replace("192.0.2.11:9655", server))
        .findFirst()
        .orElseThrow();
  }

  @BeforeEach
  void boot() throws IOException {
    host = new HostMachine(Map.of("SERVER", server()));
    version =
        host.succeeds(SourceTree.path("distribution/src/version").toAbsolutePath() + " --name");
  }

  @AfterEach
  void halt() throws IOException {
    if (host != null) {
      host.close();
    }
  }

  private String joining() {
    return invite("host", "hv1", "").getCommand();
  }

  @ParameterizedTest
  @ValueSource(strings = {"0.3.0", "0.4.0"})
  void theFolderThatAReleaseHasLeftBecomesLikeANewOne(String release) throws Exception {
    host.joinAsOf(release, joining());
    var key = host.succeeds("cat $folder/key.pem");
    host.prints(documentedUpdate(server()), "is updated to version " + version);
    host.prints(REPORTED, version);
    host.prints("cat $state/running/heddle-flows.service", "version=" + version);
    var starts = host.succeeds("cat $state/starts");
    host.prints("heddle-join update", "is up to date");
    assertEquals(starts, host.succeeds("cat $state/starts"));
    host.prints("$folder/heddle-join renew && is_accepted $folder", "is renewed");
    assertEquals(key, host.succeeds("cat $folder/key.pem"));

    var updated = host.succeeds("describe | grep -v ^ssl:");
    try (var fresh = new HostMachine(Map.of())) {
      fresh.succeeds(joining());
      assertEquals(fresh.succeeds("describe | grep -v ^ssl:"), updated);
    }
    host.fails("heddle-join update", "replaced or revoked");
  }

  @Test
  void anUpdateKeepsANewerProgramAndAddsNoUnwantedUnits() throws Exception {
    host.prints(joining() + " --timer no", "@daily '/etc/heddle-host/heddle-join' renew");
    host.succeeds("sed -i 's/^version=.*/version=10.0.0/' /etc/heddle-host/heddle-join");
    host.prints(documentedUpdate(server()), "is up to date, with version 10.0.0");
    host.prints(joining() + " --timer no && " + REPORTED, "10.0.0");
    host.succeeds("sed -i 's/^version=.*/version=0.4.10/' /etc/heddle-host/heddle-join");
    host.prints("heddle-join update", "is updated to version " + version);
    assertEquals("", host.succeeds("find /etc/systemd/system -name 'heddle*'"));
  }

  @Test
  void rootTrustsNothingThatOpenVswitchsUserCanWrite() throws Exception {
    host.succeeds("chown nobody /etc/openvswitch");
    host.joinAsOf("0.4.0", joining());
    host.fails(documentedUpdate(server()), "another user can change");
    host.succeeds("cp " + folder.path().resolve("ca.pem") + " /run/ca.pem");
    host.prints(documentedUpdate(server()) + " --ca /run/ca.pem", "is updated");
    assertEquals(
        "root\nroot\nnobody",
        host.succeeds(
            "stat -L -c %U $folder/heddle-join /usr/local/sbin/heddle-join $folder/key.pem"));
    assertFalse(
        host.succeeds("grep -rh ^Exec /etc/systemd/system/heddle-*")
            .contains("heddle/heddle-join"));

    host.succeeds("cd $folder && cp -p ca.pem good && cp -p certificate.pem ca.pem");
    host.prints("heddle-join update", "is up to date");
    host.succeeds("cd $folder && mv good ca.pem");

    // Links lead root neither to write nor to read for that user.
    host.succeeds(
        "echo mine >/etc/mine && chmod 600 /etc/mine && cd $folder && ln -s /etc/mine .certificate.pem.new");
    host.prints("heddle-join renew && stat -c %U $folder/certificate.pem", "renewed.\nnobody");
    host.prints("cat /etc/mine", "mine");
    host.succeeds("cd $folder && cp ca.pem /etc/mine && ln -sf /etc/mine ca.pem");
    host.fails("heddle-join renew", "Permission denied");
  }

  @Test
  void theTimerOfAnotherUsersClientRunsRootsProgram() throws Exception {
    host.succeeds("install -d -o nobody /etc/app");
    host.succeeds(invite("client", "app", "read").getCommand() + " --folder /etc/app");
    assertEquals("root\nnobody", host.succeeds("cd /etc/app && stat -L -c %U heddle-join key.pem"));
    var command =
        host.succeeds("sed -n s/^ExecStart=//p /etc/systemd/system/heddle-renew-app.service");
    assertEquals("/bin/sh \"/etc/heddle-host/heddle-join\" renew --folder \"/etc/app\"", command);
    host.prints(command, "app is renewed");
    host.prints("setpriv --reuid nobody --clear-groups /etc/app/heddle-join renew", "is renewed");
    host.prints("/etc/app/heddle-join leave && rmdir /etc/app", "has left");
    assertEquals("", host.succeeds("find /etc/systemd/system $state/running -name 'heddle*'"));
  }

  @Test
  void onlyTheHostsFolderReachesStrongSwan() throws Exception {
    host.succeeds(joining() + " && with_strongswan");
    host.succeeds("cd $folder && cp ca.pem first && cat certificate.pem >>ca.pem");
    host.succeeds("heddle-join ipsec && cd /etc/ipsec.d/cacerts && cmp heddle-0.pem $folder/first");
    host.succeeds("cmp /etc/ipsec.d/cacerts/heddle-1.pem $folder/certificate.pem");
    host.succeeds("cp -a $folder /etc/app && chown -hR nobody /etc/app");
    host.prints("heddle-join renew --folder /etc/app", "is renewed");
    host.succeeds("cmp /etc/ipsec.d/certs/heddle.pem $folder/certificate.pem");
  }

  @Test
  void theGuardFollowsTheTunnelsAndOutlastsTheFirewall() throws Exception {
    host.succeeds(joining() + " && with_strongswan && heddle-join ipsec");
    host.prints("cat $state/running/heddle-ipsec.service", "guard-tunnels");
    host.succeeds("guards '4789, 6081'");
    host.succeeds("heddle-join guard-tunnels >/dev/null 2>&1 & true");
    host.succeeds("with_tunnel heddle=shared-tunnel && soon is_unguarded");
    host.succeeds("require_ipsec && soon guards '4789, 6081, 8472'");
    host.succeeds("nft flush ruleset && soon guards '4789, 6081, 8472'");
    host.succeeds("ovs-vsctl remove Port to-hv2 external_ids heddle-ipsec");
    host.succeeds("ovs-vsctl remove Interface to-hv2 options remote_name && soon is_unguarded");
  }

  @Test
  void theGuardComesWithAnUpdateAndAtABootAndGoesWithTheHost() throws Exception {
    host.succeeds(joining() + " && heddle-join update && is_unguarded");
    // What "heddle-join ipsec" of the last release has left.
    host.succeeds("with_strongswan && cp $folder/certificate.pem /etc/ipsec.d/certs/heddle.pem");
    host.succeeds("with_tunnel ovn-chassis-id=hv2 && heddle-join update && is_unguarded");
    host.succeeds("require_ipsec && heddle-join update && guards '4789, 6081, 8472'");
    host.succeeds("systemd-analyze verify --recursive-errors=no heddle-ipsec.service");
    host.succeeds("test -L /etc/systemd/system/multi-user.target.wants/heddle-ipsec.service");

    host.succeeds("nft flush ruleset && OVS_RUNDIR=/none heddle-join guard-tunnels --once");
    host.succeeds("guards '4789, 6081, 8472'");

    host.succeeds("nft add table inet ipsec_only && heddle-join leave --force");
    assertEquals("table inet ipsec_only", host.succeeds("nft list tables").strip());
    assertEquals("", host.succeeds("find /etc/systemd/system $state/running -name 'heddle*'"));
  }

  /** The folder's owner chooses the server and its CA, and so the reply. */
  @Test
  void aReplyMakesRootSendNoFile() throws Exception {
    host.succeeds(joining() + " && printf %064d 0 >/etc/mine && mkdir /run/bin");
    var curl =
        """
        #!/bin/sh
        case $* in */join/host/*) echo stamp @/etc/mine ;; esac
        exec /usr/bin/curl "$@"
        """;
    host.succeeds("printf %s " + HostMachine.quoted(curl) + " >/run/bin/curl");
    host.succeeds("chmod +x /run/bin/curl");
    host.fails("PATH=/run/bin:$PATH heddle-join renew", "the body must be the stamp");
  }

  @Test
  void thePackageTakesAHostOverAndKeepsItsFiles() throws Exception {
    Needs.programs("dh", "dpkg-buildpackage", "help2man");
    var script = SourceTree.path("it/packaging/host").toAbsolutePath();
    var file = host.succeeds("TMPDIR=%1$s %2$s %1$s".formatted(top, script));
    // An empty database: dpkg would copy the machine's onto the small disk.
    var dpkg = "mkdir -p /run/dpkg && dpkg --admindir /run/dpkg --log /dev/null --force-depends ";
    host.joinAsOf("0.4.0", joining());
    host.succeeds(dpkg + "--install " + file);
    host.prints(REPORTED, version);
    host.prints(
        "cat $state/running/heddle-flows.service",
        "/usr/lib/systemd/system/heddle-flows.service ExecStart=/usr/sbin/");
    assertEquals("", host.succeeds("find /etc/systemd/system -name 'heddle*' -type f"));
    host.prints("readlink $folder/heddle-join", "/usr/share/heddle-host/");
    host.prints("$folder/heddle-join renew && heddle-join renew", "is renewed");

    host.succeeds("sed -i 's/^version=.*/version=0.4.10/' /usr/share/heddle-host/heddle-join");
    host.prints(documentedUpdate(server()), "Install " + version + " with the package manager");
    host.prints(joining() + " && heddle-join --version", "0.4.10");
    host.succeeds("test ! -e /etc/heddle-host/heddle-join");

    host.succeeds(dpkg + "--remove heddle-host");
    assertEquals("", host.succeeds("ls $state/running"));
    host.prints(documentedUpdate(server()), "is updated");
    host.prints("cat $state/running/heddle-flows.service", "/etc/heddle-host/heddle-join");
    host.succeeds(dpkg + "--install " + file);
    host.prints("readlink /etc/heddle-host/heddle-join", "/usr/share/heddle-host/");
    host.prints("heddle-join leave", "has left");
    assertEquals("", host.succeeds("find /etc/systemd/system $state/running -name 'heddle*'"));
    host.succeeds(dpkg + "--install " + file + " && test -z \"$(ls $state/running)\"");
    host.prints(joining() + " && ls $state/running", "heddle-flows.service\nheddle-renew.timer");
  }
}
