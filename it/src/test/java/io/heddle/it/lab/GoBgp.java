package io.heddle.it.lab;

import io.heddle.model.FreePort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** GoBGP, which listens on the loopback address and has no effect on the kernel's routes. */
public final class GoBgp implements AutoCloseable {
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  private final int port = FreePort.next();
  private final int api = FreePort.next();
  private final RunningProgram daemon;

  /**
   * @param neighbours the part of its TOML file that follows the global settings
   */
  public GoBgp(Path folder, long as, String neighbours) throws IOException {
    var global =
        """
        [global.config]
        as = %d
        router-id = "192.0.2.%d"
        port = %d
        local-address-list = ["127.0.0.1"]
        """
            .formatted(as, 1 + port % 250, port);
    var file = Files.writeString(folder.resolve("gobgpd-" + port + ".toml"), global + neighbours);
    daemon =
        RunningProgram.start(
            List.of(
                "gobgpd",
                "-f",
                file.toString(),
                "--api-hosts",
                "127.0.0.1:" + api,
                "--pprof-disable"),
            Map.of());
    daemon.await(output -> output.contains("Add a peer configuration"), PATIENCE);
  }

  /** The TCP port of BGP. */
  public int port() {
    return port;
  }

  /** Runs the program gobgp with these words, and returns its output. */
  public String run(String line) {
    return Command.run(
        List.of(("gobgp -u 127.0.0.1 -p " + api + " " + line).split(" ", -1)), Map.of(), PATIENCE);
  }

  @Override
  public void close() {
    daemon.close();
  }
}
