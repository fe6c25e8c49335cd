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
import javax.net.SocketFactory;

/** OVN 25.03: one server for each database, ovn-northd, and an ovn-controller for each host. */
final class Ovn implements ControlPlane {
  private final int northbound = FreePort.next();
  private final List<Process> daemons = new ArrayList<>();

  // Not in the test's folder, because the path of a Unix socket must be short.
  private final Path folder = Files.createTempDirectory("heddle-ovn-");

  Ovn() throws IOException {
    serve("nb", "--remote=ptcp:" + northbound + ":127.0.0.1");
    serve("sb");
    start(
        folder,
        OracleFiles.program("ovn-northd"),
        "--ovnnb-db=" + address("nb"),
        "--ovnsb-db=" + address("sb"));
  }

  private void serve(String database, String... remotes) {
    var file = folder.resolve(database + ".db").toString();
    var schema = OracleFiles.schema("ovn-" + database);
    Command.run(List.of("ovsdb-tool", "create", file, schema), Map.of(), Members.PATIENCE);
    var words = new ArrayList<>(List.of("ovsdb-server", file));
    words.addAll(List.of(remotes));
    words.add("--remote=p" + address(database));
    start(folder, words.toArray(String[]::new));
    Command.run(
        List.of(
            "ovsdb-client",
            "wait",
            address(database),
            database.equals("nb") ? "OVN_Northbound" : "OVN_Southbound",
            "connected"),
        Map.of(),
        Members.PATIENCE);
  }

  private String address(String database) {
    return "unix:" + folder.resolve(database + ".sock");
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
