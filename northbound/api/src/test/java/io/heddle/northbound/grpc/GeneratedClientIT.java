package io.heddle.northbound.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.Needs;
import io.heddle.northbound.access.AccessControl;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A client that openapi-typescript generates from the server's description has typed rows, and
 * works.
 */
class GeneratedClientIT {
  private static final String SCRIPT =
"""
cp -r src/test/typescript/. "$1" && cd "$1"
npm ci --include=dev --prefer-offline --loglevel=error
curl -fsS --noproxy '*' -O "$2/openapi.json"
node_modules/.bin/openapi-typescript openapi.json --output heddle.d.ts
node_modules/.bin/tsc --strict --skipLibCheck --module node16 --target es2022 client.ts
node client.js "$2"
""";

  @Test
  void itWritesAndReadsRowsAndResources(@TempDir Path folder) throws Exception {
    Needs.programs("npm", "curl");
    var access = AccessControl.of(Files.writeString(folder.resolve("access"), "write loopback"));
    try (var server = new TestServer(Optional.empty(), access);
        var http =
            server.server.serveHttp(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), Optional.empty())) {
      var url = "http://127.0.0.1:" + http.address().getPort();
      var process =
          new ProcessBuilder("sh", "-ec", SCRIPT, "sh", folder.toString(), url)
              .redirectErrorStream(true)
              .start();
      var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      assertEquals(0, process.waitFor(), output);
      assertTrue(
          output.lines().toList().containsAll(List.of("blue typescript", "vm1 10.0.1.2")), output);
    }
  }
}
