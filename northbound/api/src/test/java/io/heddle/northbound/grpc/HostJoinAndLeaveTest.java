package io.heddle.northbound.grpc;

import static io.heddle.northbound.grpc.HostMachine.quoted;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.heddle.model.Needs;
import io.heddle.model.Thorough;
import io.heddle.model.state.Outcome;
import io.heddle.model.store.Edit;
import io.heddle.northbound.authority.ClusterFolder;
import io.heddle.northbound.authority.JoinToken;
import io.heddle.v1.Chassis;
import io.heddle.v1.Identity;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.api.InviteRequest;
import io.heddle.v1.api.InviteResponse;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What heddle-join refuses on a host, and what it says then. */
@Thorough
class HostJoinAndLeaveTest extends EnrolmentFixture {
  private HostMachine host;
  private InviteResponse rack;

  @BeforeEach
  void boot() throws IOException {
    host = new HostMachine(Map.of("SERVER", server()));
    var request = InviteRequest.newBuilder().setType("host").setName("rack").setUses(9);
    rack = enrolment.invite(request.build()).join();
  }

  @AfterEach
  void halt() throws IOException {
    if (host != null) {
      host.close();
    }
  }

  private String joining(String name) {
    return rack.getCommand() + " --name " + name;
  }

  /** The command with a curl that loses the reply about the host's key. */
  private static String unanswered(String command) {
    return """
        mkdir -p /run/lossy && printf '#!/bin/sh\\n/usr/bin/curl "$@" || exit\\ncase $* in */join/host/*) exit 28 ;; esac\\n' >/run/lossy/curl &&
        chmod +x /run/lossy/curl && PATH=/run/lossy:$PATH &&
        """
        + command;
  }

  @Test
  void rootRunsNoReloadScriptThatAnotherUserCanChange() throws Exception {
    host.prints(joining("h1"), "has joined");
    host.succeeds("echo 'touch /run/reloaded' >$folder/reload && chown nobody $folder/reload");
    host.fails("heddle-join renew", "another user can change");
    host.succeeds("test ! -e /run/reloaded && chown root $folder/reload");
    host.succeeds("heddle-join renew && test -e /run/reloaded");
  }

  @Test
  void aHostKeepsItsNameWhileItsKeyIsValid() throws Exception {
    host.fails(unanswered(joining("h1")), "repeat this command");
    host.fails(joining("h1.example.net"), "has joined as h1;");
    host.fails(
        joining("h1").replaceFirst("heddle-join host .*", "heddle-join leave"), "was interrupted");
    host.prints(joining("h1"), "has joined, with the tunnel address 192.0.2.21");
    var before = host.succeeds("describe");
    host.fails(joining("h1.example.net") + " --may-exist", "has joined as h1;");
    host.fails(invite("host", "other", "").getCommand(), "has joined as h1;");
    host.fails(joining("h1"), "is or was in use");
    host.prints(joining("h1") + " --may-exist", "has joined already");
    assertEquals(before, host.succeeds("describe"));
    assertFalse(store.snapshot().rowByName(Identity.class, "h1.example.net").isPresent());
    enrolment.revoke("h1").join();
    host.prints(joining("h2"), "h2 has joined");
  }

  @Test
  void theSecretStaysOffAllCommandLines() throws Exception {
    Needs.programs("strace");
    var printed = Files.writeString(top.resolve("printed"), joining("h1") + "\n");
    host.prints("strace -f -s 99999 -e execve -o /run/calls sh " + printed, "h1 has joined");
    host.succeeds("grep -q 'execve.*curl' /run/calls");
    host.succeeds("! grep -q " + JoinToken.parse(rack.getToken()).secret() + " /run/calls");
    var start = rack.getCommand().replaceFirst("echo '[^']*' \\| (.*) --token-file -.*", "$1");
    var file = Files.writeString(top.resolve("token"), rack.getToken() + "\r\n");
    host.prints(
        "heddle-join leave && " + start + " --name h3 --token-file " + file, "h3 has joined");
    host.succeeds("heddle-join leave && echo " + quoted(rack.getCommand()) + " >/run/token");
    host.prints(start + " --token-file /run/token --name h2", "h2 has joined");
    host.fails(start + " --token-file /dev/null", "the token is incomplete");
  }

  @Test
  void onlyVmsAndGatewayRolesHoldAHostBack() throws Exception {
    ahead = Duration.ofDays(-365);
    var command = invite("host", "h1", "").getCommand();
    host.succeeds(command + " && with_bridges");
    ahead = Duration.ZERO;
    host.succeeds(
        "ovs-vsctl add-port br-int tap1 -- set Interface tap1 external_ids:iface-id=vm1 external_ids:x=y");
    host.fails("heddle-join leave", "br-int still has these ports: vm1;");
    host.succeeds("ovs-vsctl del-port tap1");

    store.commit(Edit.observation(Edit.put(Chassis.newBuilder().setName("h1").build()))).join();
    var router = UUID.randomUUID();
    var gateway = LogicalRouter.newBuilder().setName("r").putOptions("chassis", "h1");
    var port =
        LogicalRouterPort.newBuilder()
            .setName("r-public")
            .setLogicalRouter(router.toString())
            .setMac("02:00:00:00:00:01")
            .addNetworks("192.0.2.1/24");
    var rows = Edit.transaction(Edit.put(router, gateway.build()), Edit.put(port.build()));
    assertInstanceOf(Outcome.Committed.class, store.commit(rows).join());
    host.fails("heddle-join leave", "h1 is the only gateway of r-public;");
    host.succeeds("is_accepted $folder && ovs-vsctl br-exists br-int");

    gateway.putOptions("chassis", "h2");
    store.commit(Edit.transaction(Edit.put(router, gateway.build()))).join();
    host.prints("heddle-join leave && rmdir $folder", "The host h1 has left.");
    assertEquals("br-ex", host.succeeds("ovs-vsctl list-br -- list-ports br-ex"));
  }

  @Test
  void aHostThatMissedTheNewAuthorityIsToldToJoinAgain() throws Exception {
    host.succeeds(joining("h1"));
    var former = new ClusterFolder(Files.createDirectory(top.resolve("former")));
    former.createAuthority();
    host.succeeds("cp " + former.path().resolve("ca.pem") + " $folder");
    for (var command : new String[] {"renew", "update"}) {
      var output = host.fails("heddle-join " + command, "run \"heddlectl invite host h1\"");
      assertEquals(2, output.lines().count(), output);
    }
    host.prints(invite("host", "h1", "").getCommand() + " && is_accepted $folder", "has joined");
  }
}
