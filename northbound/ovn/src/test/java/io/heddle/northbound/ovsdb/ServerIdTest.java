package io.heddle.northbound.ovsdb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Clients use get_server_id to find out whether two connections lead to the same server. */
class ServerIdTest {
  private static UUID ask(OvsdbServer server) throws Exception {
    try (var peer = new JsonClient(server.address().getPort())) {
      return UUID.fromString(peer.result("get_server_id", "[]").getAsString());
    }
  }

  @Test
  void eachServerHasItsOwnId() throws Exception {
    try (var server = TestOvsdbServers.open(0, TestOvsdbServers.LIMITS);
        var other = TestOvsdbServers.open(0, TestOvsdbServers.LIMITS)) {
      assertEquals(ask(server), ask(server));
      assertNotEquals(ask(server), ask(other));
    }
  }
}
