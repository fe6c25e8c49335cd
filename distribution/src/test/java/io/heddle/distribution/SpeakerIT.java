package io.heddle.distribution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.distribution.Instance.Ports;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The BGP speaker in the container: its native library, and the commands that show it. */
class SpeakerIT {
  private static final String ROWS =
      """
      - {kind: BgpPeer, name: plain, address: 127.0.0.1, port: %d, local_as: 65000}
      - {kind: BgpPeer, name: signed, address: 127.0.0.1, port: %d, local_as: 65000, password: secret}
      - {kind: LogicalRouter, name: r, options: {dynamic-routing: "true"}}
      - {kind: BgpRoute, logical_router: r, ip_prefix: 203.0.113.0/24, nexthops: [192.0.2.7]}
      """;

  @Test
  void commandsShowSessionsAndRoutes(@TempDir Path folder) throws Exception {
    try (var plain = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        var signed = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        var heddle = Instance.start(folder.resolve("data"), Ports.free())) {
      var rows =
          Files.writeString(
              folder.resolve("rows.yaml"),
              ROWS.formatted(plain.getLocalPort(), signed.getLocalPort()));
      var applied = heddle.heddlectl("apply", rows.toString());
      assertEquals(0, applied.status(), applied.output());
      plain.setSoTimeout(60_000);
      try (var session = plain.accept()) {
        assertEquals(0xff, session.getInputStream().read());
        // Linux drops signed segments at a listener without the key.
        var sessions = heddle.heddlectl("bgp").output();
        assertTrue(
            sessions.matches("(?s).*plain .* OpenSent .*signed .* (Connect|Idle) .*"), sessions);
        assertFalse(sessions.contains("native library"), sessions);
      }
      var own = heddle.console("heddle:bgp", "--json").output();
      assertTrue(own.contains("\"peer\":\"signed\""), own);
      for (var routes :
          List.of(
              heddle.heddlectl("bgp", "announced"), heddle.console("heddle:bgp", "announced"))) {
        assertTrue(
            routes.output().matches("(?s).*203.0.113.0/24 +192.0.2.7 +100 .*plain, signed.*"),
            routes.output());
      }
    }
  }
}
