package io.heddle.it.bench;

import io.heddle.it.lab.Host;
import io.heddle.it.lab.Lab;
import io.heddle.model.FreePort;
import java.io.IOException;
import java.nio.file.Files;

/** Hosts like those of other labs, which OVN controls. */
final class OvnLab implements AutoCloseable {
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
    OvnCentral.startController(host);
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
