package io.heddle.it.bench;

import io.heddle.it.lab.Host;
import io.heddle.it.lab.Lab;
import io.heddle.it.oracle.OracleFiles;
import io.heddle.model.FreePort;
import java.io.IOException;
import java.nio.file.Files;

/** Hosts like those of other labs, which OVN controls. */
final class OvnLab implements AutoCloseable {
  /** Runs in a host's environment, with the program as its argument. */
  private static final String CONTROLLER =
      "OVN_RUNDIR=$OVS_RUNDIR exec \"$0\" -vconsole:off --detach --no-chdir --pidfile"
          + " --log-file=$OVS_LOGDIR/ovn-controller.log unix:$OVS_RUNDIR/db.sock";

  private final Lab lab;
  private final OvnCentral central;
  private final String remote;

  OvnLab() throws IOException, InterruptedException {
    // Not in the test's folder, because the path of a Unix socket must be short.
    var files = Files.createTempDirectory("heddle-ovn-");
    int port = FreePort.next();
    lab = Lab.up(FreePort.next());
    try {
      remote = "ovn-remote=tcp:" + lab.controllerAddress() + ":" + port;
      central = new OvnCentral(files, "ptcp:" + port + ":" + lab.controllerAddress());
    } catch (IOException | InterruptedException | RuntimeException e) {
      lab.close();
      throw e;
    }
  }

  Lab lab() {
    return lab;
  }

  /** The address of the northbound database. */
  String northbound() {
    return central.database("nb");
  }

  /** Starts a host with its ovn-controller. */
  Host host(String name, String underlayAddress) {
    var host = lab.host(name, underlayAddress, "--id", remote);
    host.run("sh", "-c", CONTROLLER, OracleFiles.program("ovn-controller"));
    return host;
  }

  @Override
  public void close() {
    try {
      central.close();
    } finally {
      lab.close();
    }
  }
}
