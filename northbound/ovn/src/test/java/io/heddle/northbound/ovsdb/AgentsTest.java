package io.heddle.northbound.ovsdb;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.model.ovn.OvnDatabase;
import io.heddle.model.store.Edit;
import io.heddle.northbound.access.AccessControl;
import io.heddle.northbound.ovsdb.settings.OvsdbServerSettings;
import io.heddle.northbound.raft.PatientSettings;
import io.heddle.northbound.raft.RaftStore;
import io.heddle.v1.Chassis;
import io.heddle.v1.ChassisPrivate;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * An attacker who controls a host has its agent's certificate, which must not give control of the
 * network.
 */
class AgentsTest {
  private static final String SAYS =
      "{\"op\":\"update\",\"table\":\"%s\",\"where\":[],"
          + "\"row\":{\"external_ids\":[\"map\",[[\"neutron:ovn-metadata-sb-cfg\",\"7\"]]]}}";

  @TempDir Path folder;

  @Test
  void agentsCanOnlyWriteHeartbeats() throws Exception {
    var access = AccessControl.of(Files.writeString(folder.resolve("access"), "agent loopback\n"));
    var settings = new OvsdbServerSettings("127.0.0.1", 0).withProbe(86_400).withAccess(access);
    try (var store = RaftStore.open(PatientSettings.alone(folder.resolve("data")))) {
      var host =
          List.of(
              Edit.put(Chassis.newBuilder().setName("hv1").build()),
              Edit.put(ChassisPrivate.newBuilder().setChassis("hv1").build()));
      store.commit(Edit.observation(host)).join();
      assertEquals("[{\"count\":1}]", ask(store, settings, SAYS.formatted("Chassis_Private")));
      var delete = "{\"op\":\"delete\",\"table\":\"Chassis\",\"where\":[]}";
      for (var refused : List.of(SAYS.formatted("SB_Global"), delete)) {
        var answer = ask(store, settings, refused);
        assertEquals("[{\"error\":\"not allowed\"", answer.substring(0, answer.indexOf(',')));
      }
    }
  }

  private static String ask(RaftStore store, OvsdbServerSettings settings, String operation)
      throws Exception {
    var shown = OvnDatabase.SOUTHBOUND;
    try (var server = OvsdbServer.of(shown, store, store.membership(), settings);
        var peer =
            new JsonClient(
                new Socket(InetAddress.getLoopbackAddress(), server.address().getPort()))) {
      return peer.result("transact", "[\"OVN_Southbound\"," + operation + "]").toString();
    }
  }
}
