package io.heddle.it.bench;

import io.heddle.it.lab.Host;
import io.heddle.it.oracle.OracleFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The two databases and ovn-northd of OVN 25.03, which programs on this machine reach by Unix
 * sockets.
 */
public final class OvnCentral implements AutoCloseable {
  private final Path folder;
  private final List<Process> processes = new ArrayList<>();

  static boolean isInstalled() {
    return OracleFiles.exist();
  }

  /**
   * Starts everything with an empty network.
   *
   * @param southbound further addresses at which the southbound database listens
   */
  public OvnCentral(Path folder, String... southbound) throws IOException, InterruptedException {
    this.folder = folder;
    try {
      begin("nb");
      begin("sb", southbound);
      NbctlCluster.run(OracleFiles.program("ovn-nbctl"), "--db=" + database("nb"), "init");
      NbctlCluster.run(OracleFiles.program("ovn-sbctl"), "--db=" + database("sb"), "init");
      processes.add(
          daemon(
              folder,
              OracleFiles.program("ovn-northd"),
              "--ovnnb-db=" + database("nb"),
              "--ovnsb-db=" + database("sb"),
              "--unixctl=" + path("northd.ctl")));
    } catch (IOException | InterruptedException | RuntimeException e) {
      close();
      throw e;
    }
  }

  private void begin(String database, String... remotes) throws IOException, InterruptedException {
    var schema = OracleFiles.schema("ovn-" + database);
    NbctlCluster.run("ovsdb-tool", "create", path(database + ".db"), schema);
    var words = new ArrayList<>(List.of("ovsdb-server", path(database + ".db")));
    words.add("--remote=punix:" + path(database + ".sock"));
    words.add("--unixctl=" + path(database + ".ctl"));
    for (var remote : remotes) {
      words.add("--remote=" + remote);
    }
    processes.add(daemon(folder, words.toArray(String[]::new)));
    NbctlCluster.await("ovsdb-server", () -> Files.exists(Path.of(path(database + ".sock"))));
  }

  /** Starts a daemon that has its files in a folder. */
  static Process daemon(Path home, String... command) throws IOException {
    var words = new ArrayList<>(List.of(command));
    var log = home.resolve(Path.of(command[0]).getFileName() + ".log");
    words.addAll(List.of("-vconsole:off", "--log-file=" + log));
    var builder = new ProcessBuilder(words).redirectErrorStream(true);
    builder.environment().put("OVS_RUNDIR", home.toString());
    builder.environment().put("OVN_RUNDIR", home.toString());
    return builder.redirectOutput(ProcessBuilder.Redirect.DISCARD).start();
  }

  /** Starts ovn-controller on a host of a lab whose ovn-remote leads here. */
  public static void startController(Host host) {
    var start =
        "OVN_RUNDIR=$OVS_RUNDIR exec \"$0\" -vconsole:off --detach --no-chdir --pidfile"
            + " --log-file=$OVS_LOGDIR/ovn-controller.log unix:$OVS_RUNDIR/db.sock";
    host.run("sh", "-c", start, OracleFiles.program("ovn-controller"));
  }

  /** The address of a database, "nb" or "sb". */
  public String database(String name) {
    return "unix:" + path(name + ".sock");
  }

  /** Sends a command to ovn-northd and returns the answer. */
  String northd(String command) {
    return NbctlCluster.run("ovn-appctl", "-t", path("northd.ctl"), command);
  }

  List<Process> processes() {
    return processes;
  }

  private String path(String file) {
    return folder.resolve(file).toString();
  }

  @Override
  public void close() {
    processes.forEach(Process::destroyForcibly);
    processes.forEach(process -> process.onExit().join());
  }
}
