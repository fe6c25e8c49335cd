package io.heddle.it;

import io.heddle.it.lab.Host;
import io.heddle.it.lab.RunningProgram;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;

/**
 * {@code heddle-join keep-flows} on a host. Its ovs-ofctl notes each command, and can wait. As in
 * heddle-flows.service, it cannot write to the run directory of Open vSwitch.
 */
final class FlowKeeper implements AutoCloseable {
  private static final Duration PATIENCE = Duration.ofSeconds(120);
  private static final Path SCRIPT = Path.of("../distribution/src/host/program/heddle-join");

  private static final String OFCTL =
      """
      #!/bin/sh
      folder=${0%/*} PATH=${PATH#*:}
      echo "$*" >>"$folder/commands"
      for word; do
        while [ "$word" = "$(cat "$folder/hold")" ]; do
          : >"$folder/held"
          sleep 0.1
        done
      done
      exec ovs-ofctl "$@"
      """;

  private static final String UNIT =
      """
      mount -o bind,ro "$OVS_RUNDIR" "$OVS_RUNDIR" &&
        RUNTIME_DIRECTORY=$(mktemp -d "$0/run.XXXXXX") PATH=$0:$PATH exec sh "$1" keep-flows
      """;

  private final Host host;
  private final Path folder;
  private final RunningProgram program;

  FlowKeeper(Host host, Path folder) throws IOException {
    this.host = host;
    this.folder = folder;
    Files.setPosixFilePermissions(
        Files.writeString(folder.resolve("ovs-ofctl"), OFCTL),
        PosixFilePermissions.fromString("rwx------"));
    release();
    var script = SCRIPT.toAbsolutePath().toString();
    program = host.start("unshare", "--mount", "sh", "-c", UNIT, folder.toString(), script);
  }

  /** Waits until so many lines begin with the word. */
  void await(String word, int times) {
    program.await(
        output -> output.lines().filter(line -> line.startsWith(word)).count() >= times, PATIENCE);
  }

  String output() {
    return program.output();
  }

  /** What the members read about the copy. */
  String report() {
    return host.vsctl("--if-exists", "get", "Open_vSwitch", ".", "external_ids:heddle-kept-flows")
        .strip()
        .replace("\"", "");
  }

  /** How often it has started ovs-ofctl. */
  int commands() {
    return noted().size();
  }

  boolean hasRun(String command) {
    return noted().stream().anyMatch(line -> line.contains(command));
  }

  private List<String> noted() {
    try {
      return Files.readAllLines(folder.resolve("commands"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Lets this command of ovs-ofctl wait for {@link #release}. */
  void holdAt(String command) {
    try {
      Files.writeString(folder.resolve("hold"), command);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  void awaitHeld() {
    Northbound.await("the command", PATIENCE, () -> Files.exists(folder.resolve("held")));
  }

  void release() {
    holdAt("");
  }

  @Override
  public void close() {
    program.close();
    release();
  }
}
