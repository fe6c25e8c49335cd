package io.heddle.it;

import io.heddle.it.LabMember.Ports;
import io.heddle.it.lab.ControllerNamespace;
import io.heddle.it.lab.Host;
import io.heddle.it.lab.Lab;
import io.heddle.tls.Pki;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;

/**
 * Three members of a cluster, m1, m2 and m3, each a process in a network namespace of its own, and
 * a lab whose hosts connect to m1 first. Members and hosts use TLS.
 */
final class ThreeControllers implements AutoCloseable {
  static final List<String> NAMES = List.of("m1", "m2", "m3");
  private static final int PORT = 6646;

  final Lab lab = Lab.up();
  private final Pki pki;
  private final Map<String, ControllerNamespace> seats = new TreeMap<>();
  private final Map<String, ControllerProcess> members = new TreeMap<>();
  private final Map<String, Northbound> doors = new TreeMap<>();

  ThreeControllers(Path folder) {
    pki = new Pki(made(folder.resolve("pki")), "ca").issue("operator");
    for (var name : NAMES) {
      seats.put(name, lab.seat(name));
      pki.issue(name);
    }
    var access = written(folder.resolve("access"), "write certificate operator\n");
    for (var name : NAMES) {
      var ports = Ports.free();
      var arguments = new ArrayList<>(List.of(name, address(name)));
      NAMES.forEach(member -> arguments.add(member + "=" + address(member) + ":" + PORT));
      members.put(
          name,
          ControllerProcess.member(
              made(folder.resolve(name)),
              ports,
              seats.get(name),
              pki.files(name),
              access,
              arguments));
      doors.put(name, new Northbound(address(name), ports.grpc(), pki.files("operator"), name));
    }
  }

  private static Path written(Path file, String text) {
    try {
      return Files.writeString(file, text);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Path made(Path folder) {
    try {
      return Files.createDirectory(folder);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Creates a host whose clock can be advanced. */
  Host host(String name, String underlay) {
    var files = pki.issue(name).files(name);
    return lab.host(
        name,
        underlay,
        "--warp",
        "--ssl",
        files.key().file() + "," + files.certificate().file() + "," + files.authorities().file(),
        "--manager",
        "ssl:" + address("m1") + ":" + member("m1").ports().ovsdb());
  }

  /** Starts members concurrently, because none is ready before there is a majority. */
  void start(Collection<String> names) {
    var threads = Executors.newCachedThreadPool();
    names.stream()
        .map(name -> CompletableFuture.runAsync(member(name)::start, threads))
        .toList()
        .forEach(CompletableFuture::join);
    threads.shutdown();
  }

  ControllerProcess member(String name) {
    return members.get(name);
  }

  Northbound northbound(String member) {
    return doors.get(member);
  }

  /** The options with which heddlectl reaches a member. */
  List<String> options(String member) {
    var files = pki.files("operator");
    return List.of(
        "--server=" + address(member) + ":" + member(member).ports().grpc(),
        "--server-name=" + member,
        "--ca=" + files.authorities().file(),
        "--certificate=" + files.certificate().file(),
        "--key=" + files.key().file());
  }

  ControllerNamespace seat(String member) {
    return seats.get(member);
  }

  String address(String member) {
    return seats.get(member).address();
  }

  /** Drops all messages between this member and the others from now on. */
  void cutOff(String member) {
    for (var other : NAMES) {
      if (!other.equals(member)) {
        seat(member).loses(address(other));
        seat(other).loses(address(member));
      }
    }
  }

  void mend(String member) {
    for (var other : NAMES) {
      if (!other.equals(member)) {
        seat(member).reaches(address(other));
        seat(other).reaches(address(member));
      }
    }
  }

  /** The member with this OpenFlow port. */
  String ofOpenflow(int port) {
    return members.entrySet().stream()
        .filter(e -> e.getValue().ports().openflow() == port)
        .map(Map.Entry::getKey)
        .findFirst()
        .orElseThrow();
  }

  @Override
  public void close() {
    doors.values().forEach(Northbound::close);
    members.values().forEach(ControllerProcess::close);
    lab.close();
  }
}
