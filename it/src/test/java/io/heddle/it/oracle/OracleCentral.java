package io.heddle.it.oracle;

import static io.heddle.it.oracle.Rpc.json;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.heddle.it.lab.Command;
import io.heddle.it.packets.DummySwitch;
import io.heddle.it.packets.SwitchPool;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/** The databases and the ovn-northd of the oracle. */
public final class OracleCentral implements AutoCloseable {
  static final String NORTHBOUND = "OVN_Northbound";
  static final String SOUTHBOUND = "OVN_Southbound";

  private static final Duration LIFE_CHECK = Duration.ofMillis(250);

  /** One of OVN's programs has not survived the rows. */
  static final class CrashedException extends RuntimeException {
    CrashedException(String program) {
      super(program + " has crashed");
    }
  }

  private final Path folder;
  private final List<Process> daemons = new ArrayList<>();
  private final Rpc databases;
  private long version;

  /**
   * @param folder an empty one with a path that is short enough for Unix sockets
   */
  public OracleCentral(Path folder) {
    this.folder = folder;
    for (var name : List.of("nb", "sb")) {
      var schema = OracleFiles.schema("ovn-" + name);
      Command.run(
          List.of("ovsdb-tool", "create", path(name + ".db"), schema), Map.of(), Rpc.PATIENCE);
    }
    start("ovsdb-server", "--remote=p" + address(), path("nb.db"), path("sb.db"));
    this.databases = new Rpc(UnixDomainSocketAddress.of(path("db.sock")));
    start(OracleFiles.program("ovn-northd"), "--ovnnb-db=" + address(), "--ovnsb-db=" + address());
  }

  /** Starts switches of the version that the oracle was released with. */
  static SwitchPool switches(int number) throws IOException {
    var schema = Path.of(OracleFiles.schema("vswitch"));
    // Open vSwitch 3.5 stops taking packets from tunnels when any route of its namespace changes.
    var isolated = List.of("unshare", "--net");
    return new SwitchPool(
        number, new DummySwitch.Version(isolated, OracleFiles.program("ovs-vswitchd"), schema));
  }

  private void start(String program, String... words) {
    var name = Path.of(program).getFileName().toString();
    var command =
        new ArrayList<>(List.of(program, "--no-chdir", "--unixctl=" + path(name + ".ctl")));
    command.addAll(List.of(words));
    daemons.add(
        Command.start(command, Map.of(), Redirect.to(folder.resolve(name + ".log").toFile())));
  }

  private String path(String file) {
    return folder.resolve(file).toString();
  }

  /** The address of both databases. */
  public String address() {
    return "unix:" + path("db.sock");
  }

  Rpc databases() {
    return databases;
  }

  /**
   * Waits until these hosts have the flows for all rows, as {@code ovn-nbctl --wait=hv} does.
   *
   * @throws CrashedException if one of OVN's programs has ended
   */
  void sync(Collection<OracleHost> hosts) {
    version++;
    databases.transact(
        NORTHBOUND,
        List.of(json("{op: update, table: NB_Global, where: [], row: {nb_cfg: %d}}", version)));
    var waits = new ArrayList<JsonObject>();
    waits.add(await("SB_Global", "[nb_cfg, '==', %d]".formatted(version)));
    hosts.forEach(
        host ->
            waits.add(
                await(
                    "Chassis_Private",
                    "[name, '==', '%s'], [nb_cfg, '==', %d]".formatted(host.name(), version))));
    waits.forEach(wait -> wait.addProperty("timeout", LIFE_CHECK.toMillis()));
    long deadline = System.nanoTime() + Rpc.PATIENCE.toNanos();
    while (true) {
      try {
        databases.transact(SOUTHBOUND, waits);
        return;
      } catch (Rpc.RefusedException e) {
        if (!daemons.stream().allMatch(Process::isAlive)) {
          throw new CrashedException("ovn-northd");
        } else if (!hosts.stream().allMatch(OracleHost::isAlive)) {
          throw new CrashedException("ovn-controller");
        } else if (System.nanoTime() > deadline) {
          throw new IllegalStateException("OVN's hosts do not get their flows", e);
        }
      }
    }
  }

  /** An operation that waits until a table has such a row. */
  static JsonObject await(String table, String conditions) {
    return json(
        "{op: wait, timeout: %d, table: %s, where: [%s], columns: [_uuid], until: '!=', rows: []}",
        Rpc.PATIENCE.toMillis(), table, conditions);
  }

  /** Runs one operation on the southbound database, and returns the rows that it selects. */
  JsonArray southbound(JsonObject operation) {
    var result = databases.transact(SOUTHBOUND, List.of(operation)).get(0).getAsJsonObject();
    return result.has("rows") ? result.getAsJsonArray("rows") : new JsonArray();
  }

  @Override
  public void close() {
    databases.close();
    daemons.forEach(Process::destroyForcibly);
    daemons.forEach(daemon -> daemon.onExit().join());
  }
}
