package io.heddle.it.ovn;

import io.heddle.it.Northbound;
import io.heddle.it.lab.Command;
import io.heddle.it.oracle.OracleFiles;
import io.heddle.model.FreePort;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * OVN's northbound database in ovsdb-server. Its rows have no effect unless {@link Northd} runs.
 */
public final class ReferenceDatabase implements AutoCloseable {
  private static final String SCHEMA = "/usr/share/ovn/ovn-nb.ovsschema";
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  private final int port = FreePort.next();
  private final Process process;

  public ReferenceDatabase(Path folder) {
    this(folder, "reference", List.of("create", path(folder, "reference"), SCHEMA));
  }

  /**
   * A database with the schema that {@link Northd} needs, which is newer than the installed one.
   */
  static ReferenceDatabase forNorthd(Path folder) {
    var creation = List.of("create", path(folder, "reference"), OracleFiles.schema("ovn-nb"));
    return new ReferenceDatabase(folder, "reference", creation);
  }

  /** A database with the schema of another server. */
  static ReferenceDatabase like(Path folder, int port) {
    var served = List.of("ovsdb-client", "get-schema", "tcp:127.0.0.1:" + port, "OVN_Northbound");
    try {
      var schema =
          Files.writeString(
              folder.resolve("served.ovsschema"), Command.run(served, Map.of(), PATIENCE));
      var creation = List.of("create", path(folder, "reference"), schema.toString());
      return new ReferenceDatabase(folder, "reference", creation);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * @param creation the arguments of ovsdb-tool
   */
  private ReferenceDatabase(Path folder, String name, List<String> creation) {
    var command = new ArrayList<>(List.of("ovsdb-tool"));
    command.addAll(creation);
    Command.run(command, Map.of(), PATIENCE);
    this.process =
        Command.start(
            List.of(
                "ovsdb-server",
                "--no-chdir",
                "--unixctl=" + folder.resolve(name + ".ctl"),
                "--remote=ptcp:" + port + ":127.0.0.1",
                path(folder, name)),
            Map.of(),
            Redirect.to(folder.resolve(name + ".log").toFile()));
    Northbound.await("ovsdb-server", PATIENCE, this::listens);
  }

  /** A database with the schema OVN_Southbound, for ovn-northd. */
  static ReferenceDatabase southbound(Path folder) {
    var name = "southbound";
    var schema = OracleFiles.schema("ovn-sb");
    return new ReferenceDatabase(folder, name, List.of("create", path(folder, name), schema));
  }

  private static String path(Path folder, String name) {
    return folder.resolve(name + ".db").toString();
  }

  /** A cluster with this number of members, which fsync before they acknowledge. */
  public static List<ReferenceDatabase> cluster(Path folder, int size) {
    var first = "tcp:127.0.0.1:" + FreePort.next();
    var members = new ArrayList<ReferenceDatabase>();
    for (int i = 0; i < size; i++) {
      var name = "reference" + i;
      var path = path(folder, name);
      var creation =
          i == 0
              ? List.of("create-cluster", path, SCHEMA, first)
              : List.of(
                  "join-cluster",
                  path,
                  "OVN_Northbound",
                  "tcp:127.0.0.1:" + FreePort.next(),
                  first);
      members.add(new ReferenceDatabase(folder, name, creation));
    }
    return members;
  }

  private boolean listens() {
    try (var socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      return socket.isConnected();
    } catch (IOException e) {
      return false;
    }
  }

  public int port() {
    return port;
  }

  public double cpuSeconds() {
    return process.info().totalCpuDuration().orElseThrow().toNanos() / 1e9;
  }

  @Override
  public void close() {
    process.destroyForcibly();
  }
}
