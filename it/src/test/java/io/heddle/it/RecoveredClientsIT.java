package io.heddle.it;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.StatusRuntimeException;
import io.heddle.client.HeddleClient;
import io.heddle.it.LabMember.Ports;
import io.heddle.it.lab.Command;
import io.heddle.model.FreePort;
import io.heddle.model.state.SnapshotFile;
import io.heddle.northbound.recovery.StoreSeed;
import io.heddle.v1.api.WatchEvent;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Open vSwitch's clients in C and Python, and a watch, keep their state while a cluster is lost and
 * recovered from an older backup. They check revisions only with several members.
 */
@Timeout(600)
@Tag("long")
class RecoveredClientsIT {
  private static final Duration PATIENCE = Duration.ofSeconds(120);
  private static final Duration RETRY = Duration.ofMillis(200);
  private static final int LOST_COMMITS = 100;

  @TempDir Path folder;
  private final List<Ports> ports = List.of(Ports.free(), Ports.free());
  private final List<String> list = List.of("m0=" + FreePort.next(), "m1=" + FreePort.next());
  private final List<ControllerProcess> members = new ArrayList<>();
  private final List<ProcessHandle> clients = new ArrayList<>();

  /** The UUIDs of the switches that the watch knows, and its revision. */
  private volatile Set<String> watched = Set.of();

  private volatile long revision;
  private final Thread watching = new Thread(this::watch, "watch");

  @AfterEach
  void stop() {
    watching.interrupt();
    clients.forEach(ProcessHandle::destroyForcibly);
    members.forEach(ControllerProcess::close);
  }

  @Test
  void runningClientsContinueWithTheRecoveredRows() throws Exception {
    launch("lost", 0, 2);
    launch("lost", 1, 2);
    members.forEach(ControllerProcess::awaitReady);
    startDaemon();
    nbctl("ls-add", "first");
    var backup = folder.resolve("backup");
    new Commands(ports.get(0).grpc()).run(0, "backup " + backup);
    for (int i = 0; i < LOST_COMMITS; i++) {
      nbctl("set", "Logical_Switch", "first", "external_ids:n=" + i);
    }
    nbctl("ls-add", "lost");
    var script = Path.of("src/test/resources/ovn/idl.py").toAbsolutePath().toString();
    var python =
        Command.start(
            List.of("/usr/bin/python3", script, databases(), "last"),
            Map.of(),
            Redirect.to(folder.resolve("idl.out").toFile()));
    clients.add(python.toHandle());
    Northbound.await("the first copy", PATIENCE, () -> pythonOutput().contains("synced"));
    watching.start();
    Northbound.await("both switches in the watch", PATIENCE, () -> watched.size() == 2);

    members.forEach(ControllerProcess::kill);
    try (var in = Files.newInputStream(backup)) {
      new StoreSeed(Files.createDirectories(folder.resolve("recovered0/data")))
          .write(SnapshotFile.read(in));
    }
    launch("recovered", 0, 1).awaitReady();
    launch("recovered", 1, 2).awaitReady();

    nbctl("ls-add", "last");
    var expected =
        nbctl("ls-list").lines().map(line -> line.split(" ", -1)[0]).collect(Collectors.toSet());
    assertEquals("(first)\n(last)\n", nbctl("ls-list").replaceAll("\\S+ ", ""));
    Northbound.await(
        "the recovered switches in the watch", PATIENCE, () -> watched.equals(expected));
    Northbound.await("the last switch in Python", PATIENCE, () -> !python.isAlive());
    assertEquals(
        expected,
        pythonOutput()
            .lines()
            .filter(line -> line.startsWith("Logical_Switch "))
            .map(line -> line.split(" ", -1)[1])
            .collect(Collectors.toSet()));
  }

  private ControllerProcess launch(String cluster, int number, int size) throws IOException {
    var arguments = Stream.concat(Stream.of("m" + number, "127.0.0.1"), list.stream().limit(size));
    var own = Files.createDirectories(folder.resolve(cluster + number));
    var member = ControllerProcess.member(own, ports.get(number), arguments.toList());
    members.add(member);
    member.launch();
    return member;
  }

  private String databases() {
    return ports.stream()
        .map(one -> "tcp:127.0.0.1:" + one.northbound())
        .collect(Collectors.joining(","));
  }

  private void startDaemon() throws IOException {
    var pid = folder.resolve("nbctl.pid");
    Command.run(
        List.of(
            "ovn-nbctl",
            "--no-leader-only",
            "--db=" + databases(),
            "--detach",
            "--pidfile=" + pid,
            "--unixctl=" + folder.resolve("nbctl.ctl")),
        Map.of(),
        PATIENCE);
    clients.add(ProcessHandle.of(Long.parseLong(Files.readString(pid).strip())).orElseThrow());
  }

  private String nbctl(String... words) {
    var daemon = Stream.of("ovn-nbctl", "-u", folder.resolve("nbctl.ctl").toString());
    return Command.run(Stream.concat(daemon, Stream.of(words)).toList(), Map.of(), PATIENCE);
  }

  /** Follows the switches as docs/api.md asks: after each failure it resumes at its revision. */
  private void watch() {
    while (!Thread.currentThread().isInterrupted()) {
      try (var client = new HeddleClient("127.0.0.1:" + ports.get(0).grpc())) {
        client.northbound().watch(revision, List.of("LogicalSwitch")).forEachRemaining(this::take);
      } catch (StatusRuntimeException away) {
        LockSupport.parkNanos(RETRY.toNanos());
      }
    }
  }

  private void take(WatchEvent event) {
    var known =
        new TreeSet<String>(event.getType() == WatchEvent.Type.SNAPSHOT ? Set.of() : watched);
    for (var change : event.getChangesList()) {
      known.remove(change.getBefore().getUuid());
      if (change.hasAfter()) {
        known.add(change.getAfter().getUuid());
      }
    }
    watched = known;
    revision = event.getRevision();
  }

  private String pythonOutput() {
    try {
      return Files.readString(folder.resolve("idl.out"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
