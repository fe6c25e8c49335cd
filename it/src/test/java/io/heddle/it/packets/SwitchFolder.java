package io.heddle.it.packets;

import io.heddle.model.ProgramOutput;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/** The folder of one switch, with its database and the programs that run in it. */
final class SwitchFolder {
  private static final Duration PATIENCE = Duration.ofSeconds(120);

  private final Path folder;
  private final List<Process> daemons = new ArrayList<>();

  /**
   * Starts ovsdb-server with an empty database.
   *
   * @param remote one more target on which it listens
   */
  SwitchFolder(Path folder, Path schema, String remote) throws IOException {
    this.folder = Files.createDirectories(folder);
    run("ovsdb-tool", "create", path("conf.db"), schema.toString());
    daemon(
        "ovsdb-server",
        path("conf.db"),
        "--remote=punix:" + path("db.sock"),
        "--remote=" + remote,
        "--private-key=db:Open_vSwitch,SSL,private_key",
        "--certificate=db:Open_vSwitch,SSL,certificate",
        "--ca-cert=db:Open_vSwitch,SSL,ca_cert");
    vsctl(List.of("--no-wait", "init"));
  }

  /** Starts a daemon, and returns its control socket once that exists. */
  Path daemon(String program, String... words) throws IOException {
    return daemon(List.of(), program, words);
  }

  /** The same through a command that executes its arguments. */
  Path daemon(List<String> launcher, String program, String... words) throws IOException {
    var name = Path.of(program).getFileName().toString();
    var socket = folder.resolve(name + ".ctl");
    var command = new ArrayList<>(launcher);
    command.add(program);
    command.addAll(List.of(words));
    command.add("--unixctl=" + socket);
    command.addAll(List.of("-vconsole:off", "--log-file=" + path(name + ".log")));
    daemons.add(process(command).redirectOutput(ProcessBuilder.Redirect.DISCARD).start());
    long deadline = System.nanoTime() + PATIENCE.toNanos();
    while (!Files.exists(socket)) {
      if (System.nanoTime() > deadline) {
        throw new IOException("no " + socket + " after " + PATIENCE);
      }
      LockSupport.parkNanos(5_000_000);
    }
    return socket;
  }

  String vsctl(List<String> words) {
    // The socket's file exists a moment before the server listens.
    var command = new ArrayList<>(List.of("ovs-vsctl", "--db=" + database(), "--retry"));
    command.add("--timeout=" + PATIENCE.toSeconds());
    command.addAll(words);
    return run(command.toArray(String[]::new));
  }

  /** Runs a program and returns its output. */
  String run(String... command) {
    return ProgramOutput.of(process(List.of(command)));
  }

  ProcessBuilder process(List<String> command) {
    var builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().put("OVS_RUNDIR", folder.toString());
    builder.environment().put("OVS_LOGDIR", folder.toString());
    return builder;
  }

  static List<String> words(String line) {
    return List.of(line.split(" "));
  }

  Path path() {
    return folder;
  }

  String path(String file) {
    return folder.resolve(file).toString();
  }

  /** The address of the database in the form that Open vSwitch's programs expect. */
  String database() {
    return "unix:" + path("db.sock");
  }

  /** The processor time used by the daemons so far. */
  Duration processorTime() {
    return daemons.stream()
        .map(daemon -> daemon.info().totalCpuDuration().orElseThrow())
        .reduce(Duration.ZERO, Duration::plus);
  }

  /** Kills the daemon that has started last, which has this name. */
  void killLast(String name) throws IOException {
    daemons.removeLast().destroyForcibly().onExit().join();
    Files.delete(folder.resolve(name + ".ctl"));
  }

  /** Kills the daemons, which have no data worth keeping. */
  void kill() {
    daemons.forEach(Process::destroyForcibly);
    daemons.forEach(daemon -> daemon.onExit().join());
  }
}
