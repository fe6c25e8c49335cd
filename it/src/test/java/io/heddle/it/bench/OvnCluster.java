package io.heddle.it.bench;

import static io.heddle.it.bench.BenchFigures.print;

import io.heddle.it.oracle.OracleFiles;
import io.heddle.it.packets.DummySwitch;
import io.heddle.it.packets.SwitchPool;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * OVN with the network of {@link RoutedSwitches}: its two databases, northd, and an ovn-controller
 * for each chassis, all on this machine. Uses the fastest configuration for this case: every
 * chassis monitors everything, ovn-nbctl runs as a daemon, and the databases are reached through
 * Unix sockets.
 */
final class OvnCluster extends NbctlCluster {
  private static final Duration LOCK = Duration.ofSeconds(5);

  private final OvnCentral central;
  private final int controlled;
  private final List<Process> controllers = new ArrayList<>();

  /** Registers all chassis, which have the interfaces of their ports; the network is empty. */
  OvnCluster(SwitchPool pool, int chassis, int ports) throws Exception {
    this(pool, chassis, ports, chassis);
  }

  /**
   * @param controlled the number of chassis that have an ovn-controller, at least 1. The others are
   *     only registered: each ovn-controller of a large network needs hundreds of megabytes.
   */
  OvnCluster(SwitchPool pool, int chassis, int ports, int controlled) throws Exception {
    super(ports);
    this.controlled = controlled;
    central = new OvnCentral(Path.of(path("")));
    try {
      begin(pool, chassis);
    } catch (Exception e) {
      close();
      throw e;
    }
  }

  private void begin(SwitchPool pool, int chassis) throws Exception {
    beginNbctl(central.database("nb"));
    beginSwitches(
        pool,
        chassis,
        List.of(
            "set",
            "Open_vSwitch",
            ".",
            "external_ids:ovn-remote=" + central.database("sb"),
            "external_ids:ovn-monitor-all=true"));
    start();
    for (int c = controlled; c < chassis; c++) {
      sbctl("chassis-add", "hv" + c, "geneve", address(c));
    }
    await("all chassis are registered", () -> chassis() == chassis);
    nbctl("--wait=hv", "sync");
  }

  @Override
  List<DummySwitch> controlled() {
    return switches().subList(0, controlled);
  }

  private void start() throws IOException {
    for (var one : controlled()) {
      controllers.add(
          OvnCentral.daemon(one.folder(), OracleFiles.program("ovn-controller"), one.database()));
    }
  }

  /**
   * Time from an empty network until all ports are up. northd is paused until the network is
   * complete.
   */
  Duration provision() throws Exception {
    central.northd("pause");
    fill();
    long start = resume();
    awaitUp();
    return since(start);
  }

  /** Pauses northd until all rows are written, so that it compiles them only once. */
  @Override
  Duration install(Runnable rows) throws Exception {
    long start = System.nanoTime();
    central.northd("pause");
    rows.run();
    long written = resume();
    nbctl("--wait=hv", "sync");
    print("OVN needed %.1f s of this after all rows were written", since(written).toMillis() / 1e3);
    return since(start);
  }

  /** Lets northd work again, and returns when that was. */
  private long resume() throws InterruptedException {
    long start = System.nanoTime();
    central.northd("resume");
    // After a very short pause, northd may not notice that it has its lock again.
    while (!central.northd("status").contains("active")) {
      if (since(start).compareTo(LOCK) > 0) {
        central.northd("pause");
        central.northd("resume");
        start = System.nanoTime();
      }
      TimeUnit.MILLISECONDS.sleep(10);
    }
    return start;
  }

  /**
   * Restarts all ovn-controllers, which leave their flows installed. Returns the time until all are
   * in sync.
   */
  @Override
  Duration restart() throws Exception {
    for (int c = 0; c < controllers.size(); c++) {
      var control = "ovn-controller.%d.ctl".formatted(controllers.get(c).pid());
      var path = switches().get(c).folder().resolve(control).toString();
      run("ovn-appctl", "-t", path, "exit", "--restart");
    }
    for (var one : controllers) {
      one.waitFor();
    }
    controllers.clear();
    long start = System.nanoTime();
    start();
    nbctl("--wait=hv", "sync");
    return since(start);
  }

  @Override
  List<ProcessHandle> processes() {
    return Stream.concat(central.processes().stream(), controllers.stream())
        .map(Process::toHandle)
        .toList();
  }

  private long chassis() {
    return lines(sbctl("--bare", "--columns=name", "list", "chassis"));
  }

  private String sbctl(String... words) {
    var command =
        new ArrayList<>(
            List.of(OracleFiles.program("ovn-sbctl"), "--db=" + central.database("sb")));
    command.addAll(List.of(words));
    return run(command.toArray(String[]::new));
  }
}
