package io.heddle.it.events;

import io.heddle.it.LabMember;
import io.heddle.it.lab.Host;
import io.heddle.it.lab.Lab;
import io.heddle.it.lab.RunningProgram;
import io.heddle.it.oracle.OracleCentral;
import io.heddle.it.oracle.OracleFiles;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Heddle or OVN, for the hosts of one lab. */
sealed interface ControlPlane {
  Lab createLab();

  /** The address of the northbound database. */
  String northbound();

  /** Connects a new host. */
  void join(Host host, String underlay);

  /** Starts or ends the programs that a host runs beside Open vSwitch. */
  void power(Host host, boolean on);

  void close() throws Exception;

  final class Heddle implements ControlPlane {
    private final LabMember.Ports ports = LabMember.Ports.free();
    private final LabMember member;

    Heddle(Path data) throws Exception {
      member = new LabMember(data, ports);
    }

    @Override
    public Lab createLab() {
      return Lab.up(ports.ovsdb());
    }

    @Override
    public String northbound() {
      return "tcp:127.0.0.1:" + ports.northbound();
    }

    @Override
    public void join(Host host, String underlay) {
      host.join();
      host.vsctl("wait-until", "Bridge", "br-int");
    }

    @Override
    public void power(Host host, boolean on) {}

    @Override
    public void close() throws Exception {
      member.close();
    }
  }

  final class Ovn implements ControlPlane {
    private final OracleCentral central;
    private final Map<Host, RunningProgram> controllers = new HashMap<>();

    Ovn(Path folder) {
      central = new OracleCentral(folder);
    }

    @Override
    public Lab createLab() {
      return Lab.up();
    }

    @Override
    public String northbound() {
      return central.address();
    }

    @Override
    public void join(Host host, String underlay) {
      var words = new ArrayList<>(List.of("set", "Open_vSwitch", "."));
      Stream.of(
              "system-id=" + host.name(),
              "hostname=" + host.name(),
              "ovn-remote=" + central.address(),
              "ovn-encap-type=geneve",
              "ovn-encap-ip=" + underlay,
              "ovn-bridge-datapath-type=netdev")
          .forEach(id -> words.add("external_ids:" + id));
      host.vsctl(words.toArray(String[]::new));
      power(host, true);
      host.vsctl("wait-until", "Bridge", "br-int");
    }

    @Override
    public void power(Host host, boolean on) {
      if (on) {
        var start = "OVN_RUNDIR=$OVS_RUNDIR exec $0 unix:$OVS_RUNDIR/db.sock";
        controllers.put(host, host.start("sh", "-c", start, OracleFiles.program("ovn-controller")));
      } else {
        controllers.remove(host).close();
      }
    }

    @Override
    public void close() {
      controllers.values().forEach(RunningProgram::close);
      central.close();
    }
  }
}
