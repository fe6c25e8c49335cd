package io.heddle.it.scale;

import com.google.common.io.MoreFiles;
import io.heddle.it.lab.Command;
import io.heddle.it.oracle.OracleFiles;
import io.heddle.it.packets.DummySwitch;
import io.heddle.model.FreePort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.net.SocketFactory;

/** OVN 25.03: the servers of both databases, ovn-northd, and an ovn-controller for each host. */
final class Ovn implements ControlPlane {
  /** As large installations raise it, so that a busy leader stays. */
  private static final int ELECTION_MILLIS = 16_000;

  private final int northbound = FreePort.next();
  private final List<Process> daemons = new ArrayList<>();

  // Not in the test's folder, because the path of a Unix socket must be short.
  private final Path folder = Files.createTempDirectory("heddle-ovn-");

  private final int servers;

  /**
   * @param servers of each database; several form a Raft cluster, of which the first is the leader
   */
  Ovn(int servers) throws IOException {
    this.servers = servers;
    for (int server = 0; server < servers; server++) {
      serve("nb", server);
      serve("sb", server);
    }
    // Otherwise ovn-northd and the first client race to create the row of NB_Global.
    run(OracleFiles.program("ovn-nbctl"), "--db=" + address("nb"), "init");
    start(
        folder,
        OracleFiles.program("ovn-northd"),
        "--ovnnb-db=" + address("nb"),
        "--ovnsb-db=" + address("sb"));
  }

  private void serve(String database, int server) {
    var file = folder.resolve(database + server + ".db").toString();
    var name = database.equals("nb") ? "OVN_Northbound" : "OVN_Southbound";
    var schema = OracleFiles.schema("ovn-" + database);
    var raft = socket(database + "-raft", server);
    if (servers == 1) {
      run("ovsdb-tool", "create", file, schema);
    } else if (server == 0) {
      run(
          "ovsdb-tool",
          "--election-timer=" + ELECTION_MILLIS,
          "create-cluster",
          file,
          schema,
          raft);
    } else {
      run("ovsdb-tool", "join-cluster", file, name, raft, socket(database + "-raft", 0));
    }
    var words =
        new ArrayList<>(List.of("ovsdb-server", file, "--remote=p" + socket(database, server)));
    if (database.equals("nb") && server == 0) {
      words.add("--remote=ptcp:" + northbound + ":127.0.0.1");
    }
    start(folder, words.toArray(String[]::new));
    run("ovsdb-client", "wait", socket(database, server), name, "connected");
  }

  private static void run(String... words) {
    Command.run(List.of(words), Map.of(), Members.PATIENCE);
  }

  private String socket(String name, int server) {
    return "unix:" + folder.resolve(name + server + ".sock");
  }

  /** All servers of a database. */
  private String address(String database) {
    return IntStream.range(0, servers)
        .mapToObj(server -> socket(database, server))
        .collect(Collectors.joining(","));
  }

  private void start(Path home, String... words) {
    var log = home.resolve(Path.of(words[0]).getFileName() + "-" + daemons.size() + ".log");
    var folders = Map.of("OVS_RUNDIR", home.toString(), "OVN_RUNDIR", home.toString());
    daemons.add(Command.start(List.of(words), folders, ProcessBuilder.Redirect.to(log.toFile())));
  }

  @Override
  public NorthboundClient client() throws IOException {
    return new NorthboundClient(northbound, SocketFactory.getDefault());
  }

  /** With {@code ovn-monitor-all}, as OVN's manual advises for large networks. */
  @Override
  public void adopt(DummySwitch host) {
    host.configure(
        "set",
        "Open_vSwitch",
        ".",
        "external_ids:ovn-remote=\"" + address("sb") + '"',
        "external_ids:ovn-monitor-all=true");
    start(host.folder(), OracleFiles.program("ovn-controller"), host.database());
  }

  @Override
  public List<ProcessHandle> processes() {
    return daemons.stream().map(Process::toHandle).toList();
  }

  @Override
  public void close() throws IOException {
    daemons.forEach(Process::destroyForcibly);
    daemons.forEach(daemon -> daemon.onExit().join());
    MoreFiles.deleteRecursively(folder);
  }
}
