package io.heddle.it;

import io.heddle.it.lab.Command;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The two databases that zones share, and an ovn-ic for each zone, from this Debian's packages. */
final class OvnInterconnect implements AutoCloseable {
  private static final Path PACKAGES = Path.of("../.run/packages/usr").toAbsolutePath();
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  /** A zone with the addresses of its databases. */
  record Zone(String name, String northbound, String southbound) {
    /** Runs commands of ovn-nbctl, one on each line, in one transaction. */
    String nbctl(String commands) {
      return run(
          "ovn-nbctl --db=" + northbound + " " + String.join(" -- ", commands.lines().toList()));
    }

    /** Returns the name of the chassis that has a port; empty for none. */
    String chassis(String port) {
      return run(
          "for c in $(%1$s --bare --columns=chassis find Port_Binding logical_port=%2$s); do %1$s get Chassis $c name; done"
              .formatted("ovn-sbctl --db=" + southbound, port));
    }
  }

  private final Path folder;
  private final List<Process> processes = new ArrayList<>();

  OvnInterconnect(Path folder) {
    this.folder = folder;
    for (var name : List.of("ic-nb", "ic-sb")) {
      var file = folder.resolve(name + ".db");
      run("ovsdb-tool create %s %s/share/ovn/ovn-%s.ovsschema".formatted(file, PACKAGES, name));
      start(name, "ovsdb-server", file.toString(), "--remote=p" + address(name));
      Northbound.await(name, PATIENCE, () -> Files.exists(folder.resolve(name + ".sock")));
    }
  }

  void join(Zone zone) {
    start(
        zone.name(),
        PACKAGES + "/bin/ovn-ic",
        "--ovnnb-db=" + zone.northbound(),
        "--ovnsb-db=" + zone.southbound(),
        "--ic-nb-db=" + address("ic-nb"),
        "--ic-sb-db=" + address("ic-sb"));
  }

  void nbctl(String command) {
    run("ovn-ic-nbctl --db=" + address("ic-nb") + " " + command);
  }

  /** Returns the log of a zone's ovn-ic. */
  List<String> log(Zone zone) throws IOException {
    return Files.readAllLines(folder.resolve(zone.name() + ".log"));
  }

  private String address(String database) {
    return "unix:" + folder.resolve(database + ".sock");
  }

  private void start(String name, String... command) {
    var words = new ArrayList<>(List.of(command));
    words.add("--unixctl=" + folder.resolve(name + ".ctl"));
    processes.add(
        Command.start(
            words, Map.of(), ProcessBuilder.Redirect.to(folder.resolve(name + ".log").toFile())));
  }

  private static String run(String line) {
    return Command.run(List.of("sh", "-ec", line), Map.of(), PATIENCE).strip();
  }

  @Override
  public void close() {
    processes.forEach(process -> process.destroyForcibly().onExit().join());
  }
}
