package io.heddle.it.watch;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.ObjectArrays;
import com.google.protobuf.Message;
import io.heddle.it.Northbound;
import io.heddle.it.lab.Command;
import io.heddle.it.lab.Host;
import io.heddle.it.lab.Lab;
import io.heddle.it.lab.RunningProgram;
import io.heddle.it.lab.Vm;
import io.heddle.it.storm.PackagedCluster;
import io.heddle.model.SourceTree;
import io.heddle.northbound.rowfile.RowFile;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.api.ListRequest;
import io.heddle.v1.api.Stage;
import io.heddle.v1.api.WaitForRequest;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * Three packaged members with TLS, and hosts that are all wired to the machine "x" in the physical
 * network "phys".
 */
final class WatchedCloud implements AutoCloseable {
  static final Duration PATIENCE = Duration.ofMinutes(3);
  static final String OUTSIDE = "198.51.100.254";
  static final String OUTSIDE_6 = "2001:db8:ff::fe";

  /** Echoes datagrams twice as long, and streams as they are. */
  private static final String SERVER =
      """
      import socket, threading
      def stream(c):
          while data := c.recv(65536): c.sendall(data)
          c.close()
      def streams():
          while True: threading.Thread(target=stream, args=[t.accept()[0]], daemon=True).start()
      t = socket.create_server(("::", 7), family=socket.AF_INET6, dualstack_ipv6=True)
      u = socket.socket(socket.AF_INET6, socket.SOCK_DGRAM); u.bind(("::", 7))
      threading.Thread(target=streams, daemon=True).start(); print("listening", flush=True)
      while True:
          data, client = u.recvfrom(65536)
          u.sendto(data * 2 if len(data) <= 100 else data, client)
      """;

  /** Arguments: protocol, address, port, messages, bytes, patience. Prints the replies. */
  private static final String CLIENT =
      """
      import os, socket, sys
      protocol, address, port, count, size, patience = sys.argv[1:]
      family, replies = socket.AF_INET6 if ":" in address else socket.AF_INET, 0
      kept = []  # Linux would use the port of a closed UDP socket again.
      for _ in range(int(count)):
          with socket.socket(family, socket.SOCK_DGRAM if protocol == "udp" else socket.SOCK_STREAM) as s:
              if protocol == "udp": kept.append(s.dup())
              try:
                  s.settimeout(float(patience)); s.connect((address, int(port))); s.sendall(os.urandom(int(size)))
                  left = int(size)
                  while left > 0: left -= len(s.recv(65536)) or left
                  replies += 1
              except OSError: pass
      print(replies)
      """;

  final Lab lab = Lab.up();
  final PackagedCluster cluster;
  final Vm outside;
  private final Path folder;
  private final boolean kernel;
  private final Map<String, Host> hosts = new TreeMap<>();
  private final List<Process> captures = new ArrayList<>();

  WatchedCloud(Path folder, List<String> names) {
    this(folder, names, /* kernel= */ false);
  }

  /**
   * @param kernel whether hosts are emulated machines. These connect without TLS
   */
  WatchedCloud(Path folder, List<String> names, boolean kernel) {
    this.folder = folder;
    this.kernel = kernel;
    if (kernel) {
      assertDoesNotThrow(() -> Files.createFile(folder.resolve("plain-hosts")));
    }
    this.cluster = new PackagedCluster(lab, folder, SourceTree.path(".run/heddle"), names);

    this.outside = lab.outside("x");
    outside.run(
        "sh",
        "-ec",
        "ip link add lan up type bridge; ethtool -K lan tx off; ip address add $0/24 dev lan;"
            + " sysctl -w net.ipv6.conf.lan.disable_ipv6=0; ip address add $1/64 dev lan nodad",
        OUTSIDE,
        OUTSIDE_6);
    PackagedCluster.NAMES.forEach(cluster::launch);
  }

  /** Starts a host. Its number is that in its name. */
  Host start(String name) {
    var plain = new String[] {"--kernel", "--manager", "tcp:" + cluster.address("m1") + ":6640"};
    var host = lab.host(name, underlay(name), kernel ? plain : cluster.hostOptions(name));
    if (!kernel) {
      host.steady();
    }
    lab.wire(name, outside);
    outside.run("ip", "link", "set", "to-" + name, "master", "lan");
    host.vsctl(
        ("add-br br-ex -- set Bridge br-ex datapath_type=%s -- add-port br-ex to-x"
                + " -- set Open_vSwitch . external_ids:ovn-bridge-mappings=phys:br-ex")
            .formatted(kernel ? "system" : "netdev")
            .split(" ", -1));
    hosts.put(name, host);
    return host;
  }

  static String underlay(String host) {
    return "192.0.2." + host.substring(2);
  }

  Host host(String name) {
    return hosts.get(name);
  }

  /** Waits until each member answers, and each host is controlled. */
  void awaitHosts() {
    PackagedCluster.NAMES.forEach(name -> await(name, () -> cluster.status(name).isPresent()));
    hosts.keySet().forEach(name -> await(name, () -> cluster.owner(name).isPresent()));
  }

  /** Commits rows, and waits for their flows. */
  void commit(String rows) {
    cluster.commit(assertDoesNotThrow(() -> RowFile.parse("rows", rows).transaction()));
    awaitInstalled();
  }

  void awaitInstalled() {
    long revision = cluster.status("m1").orElseThrow().getRevision();
    var request = WaitForRequest.newBuilder().setRevision(revision).setStage(Stage.INSTALLED);
    cluster.ask("m1", api -> api.withDeadlineAfter(PATIENCE).waitFor(request.build()));
  }

  void awaitUp(String... ports) {
    await(
        "the ports",
        () ->
            rows("m1", LogicalSwitchPort.class).stream()
                .filter(LogicalSwitchPort::getUp)
                .map(LogicalSwitchPort::getName)
                .toList()
                .containsAll(List.of(ports)));
    awaitInstalled();
  }

  <T extends Message> List<T> rows(String member, Class<T> kind) {
    var request = ListRequest.newBuilder().setKind(kind.getSimpleName()).setPageSize(1000).build();
    return cluster.ask(member, api -> api.list(request)).getRowsList().stream()
        .map(row -> assertDoesNotThrow(() -> row.getRow().unpack(kind)))
        .toList();
  }

  /** The command line of the packaged heddlectl, as an administrator at one member. */
  List<String> line(String member, String words) {
    return Stream.concat(
            Stream.of(lab.program("members"), "ctl"),
            Stream.of((words + " --server=" + cluster.address(member) + ":50051").split(" ", -1)))
        .toList();
  }

  Map<String, String> environment() {
    var environment = new HashMap<>(lab.environment());
    environment.put("MEMBERS_FOLDER", folder.toString());
    return environment;
  }

  String heddlectl(String member, String words) {
    return Command.run(line(member, words), environment(), PATIENCE);
  }

  /** Starts {@code heddlectl capture}, and returns when it has begun. */
  Running capture(String member, String words) {
    var log = folder.resolve("capture-" + captures.size());
    var process =
        Command.start(line(member, "capture " + words), environment(), Redirect.to(log.toFile()));
    captures.add(process);
    var running = new Running(process, log);
    await("the capture", () -> running.output().contains("capturing ") || !process.isAlive());
    assertTrue(running.output().contains("capturing "), running::output);
    return running;
  }

  void killCaptures() {
    captures.forEach(Process::destroyForcibly);
  }

  /** A running heddlectl. */
  record Running(Process process, Path log) {
    String output() {
      return assertDoesNotThrow(() -> Files.readString(log));
    }

    /** Asks it to end, as Ctrl-C does, and returns all its output. */
    String interrupt() {
      process.destroy();
      return end();
    }

    String end() {
      assertTrue(assertDoesNotThrow(() -> process.waitFor(PATIENCE)), this::output);
      return output();
    }
  }

  /** Starts the echo server at the TCP and UDP port 7. */
  static RunningProgram serve(Vm vm) {
    var server = vm.start("/usr/bin/python3", "-c", SERVER);
    server.await(output -> output.contains("listening"), PATIENCE);
    return server;
  }

  /** Sends messages, each from another port, and returns the number of replies. */
  static int send(
      Vm from, String protocol, String to, int port, int count, int bytes, double seconds) {
    var words = "%s %s %d %d %d %s".formatted(protocol, to, port, count, bytes, seconds);
    var line =
        ObjectArrays.concat(
            new String[] {"/usr/bin/python3", "-c", CLIENT}, words.split(" ", -1), String.class);
    return Integer.parseInt(from.run(line).strip());
  }

  /** Sends messages to the echo server, which must answer all. */
  static void exchange(Vm from, String protocol, String to, int count, int bytes) {
    assertEquals(count, send(from, protocol, to, 7, count, bytes, 30), "replies of " + to);
  }

  static void await(String what, BooleanSupplier condition) {
    Northbound.await(what, PATIENCE, condition);
  }

  @Override
  public void close() {
    try (lab) {
      killCaptures();
      cluster.close();
    }
  }
}
