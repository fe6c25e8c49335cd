package io.heddle.it;

import io.heddle.it.lab.Host;
import io.heddle.it.lab.Lab;
import io.heddle.model.Needs;
import io.heddle.model.host.TunnelPorts;
import io.heddle.model.store.Edit;
import io.heddle.v1.Chassis;
import io.heddle.v1.PortBinding;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.DynamicTestInvocationContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;

/**
 * A running controller with three hosts, shared by the tests that a JVM runs one after the other.
 * It starts before the first of them and stops when the JVM ends.
 */
final class SharedLab implements AutoCloseable {
  private static final Path LOGS = Path.of("target", "labs");
  private static final Duration PATIENCE = Duration.ofSeconds(120);

  /** Heddle prefers Geneve where two hosts have both types of tunnel. */
  private static final List<String> TYPES = List.of("geneve", "vxlan");

  private static final List<String> BOTH = Collections.nCopies(3, String.join(",", TYPES));

  /** Makes the controller print the log of access rules. */
  private static final String ACCESS_LOG =
      "-Dorg.slf4j.simpleLogger.log.io.heddle.feature.acl=info";

  private static Optional<SharedLab> running = Optional.empty();

  final ControllerProcess controller;
  final Northbound northbound;
  final Lab lab;
  final List<Host> hosts = new ArrayList<>();
  private List<String> encapsulation = BOTH;
  private TunnelPorts ports = TunnelPorts.SHARED;
  private final List<Host> additional = new CopyOnWriteArrayList<>();
  private final AtomicInteger started = new AtomicInteger();

  private SharedLab() {
    Needs.lab();
    controller = ControllerProcess.in(folder()).with(ACCESS_LOG);
    northbound = new Northbound(controller.ports().grpc());
    lab = Lab.up(controller.ports().ovsdb());
  }

  private static Path folder() {
    try {
      return Files.createTempDirectory(Files.createDirectories(LOGS).toAbsolutePath(), "");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The lab that is running, or else a new one. */
  static synchronized SharedLab get() {
    if (running.isEmpty()) {
      var started = new SharedLab();
      running = Optional.of(started);
      Runtime.getRuntime().addShutdownHook(new Thread(SharedLab::discard, "end of the lab"));
      started.start();
    }
    return running.get();
  }

  private void start() {
    try {
      controller.start();
      for (int i = 0; i < BOTH.size(); i++) {
        hosts.add(lab.host("hv" + (i + 1), ip(i), "--encap", BOTH.get(i)));
      }
    } catch (RuntimeException e) {
      discard();
      throw e;
    }
  }

  private static synchronized void discard() {
    running.ifPresent(SharedLab::close);
    running = Optional.empty();
  }

  /**
   * Sets the tunnel types of each host, in the form of ovn-encap-type, and waits for the tunnels.
   */
  void encapsulation(List<String> types) {
    if (types.equals(encapsulation)) {
      return;
    }
    encapsulation = types;
    for (int i = 0; i < hosts.size(); i++) {
      var setting = "external_ids:ovn-encap-type=\"" + types.get(i) + "\"";
      hosts.get(i).vsctl("set", "Open_vSwitch", ".", setting);
    }
    awaitTunnels();
  }

  /** Gives all hosts these tunnel ports until the end of the test, and waits for them. */
  void tunnelPorts(TunnelPorts kind) {
    if (kind != ports) {
      ports = kind;
      var setting = "external_ids:heddle-tunnel-ports=" + kind;
      hosts.forEach(host -> host.vsctl("set", "Open_vSwitch", ".", setting));
      awaitTunnels();
    }
  }

  private void awaitTunnels() {
    for (int from = 0; from < hosts.size(); from++) {
      awaitTunnels(from, "flow", type -> ports == TunnelPorts.SHARED);
      for (int to = 0; to < hosts.size(); to++) {
        var types = encapsulation.get(to);
        if (from != to) {
          awaitTunnels(from, ip(to), type -> ports == TunnelPorts.PER_HOST && types.contains(type));
        }
      }
    }
    northbound.awaitInstalled();
  }

  /** Waits until a host has a port to an address for exactly these of its own types. */
  private void awaitTunnels(int from, String to, Predicate<String> needed) {
    var types = TYPES.stream().filter(encapsulation.get(from)::contains).filter(needed).toList();
    Northbound.await(
        "tunnels %s from hv%d to %s".formatted(types, from + 1, to),
        PATIENCE,
        () -> tunnels(hosts.get(from), to).equals(types));
  }

  private static List<String> tunnels(Host from, String to) {
    // The ports for EVPN and the lab's physical network have no such checksum option.
    return from.vsctl(
            "--bare",
            "--columns=type",
            "find",
            "Interface",
            "options:remote_ip=" + to,
            "options:csum=true")
        .lines()
        .filter(line -> !line.isEmpty())
        .sorted()
        .toList();
  }

  private static String ip(int host) {
    return "192.0.2." + (host + 1);
  }

  /**
   * Starts another host. Its name and address are new, because the other hosts remember the MAC
   * addresses of deleted ones.
   */
  Host another(String... options) {
    int number = hosts.size() + started.getAndIncrement();
    var host = lab.host("hv" + (number + 1), ip(number), options);
    additional.add(host);
    return host;
  }

  /** Deletes everything that a test has created. */
  private void clear() {
    // A chassis whose host is still connected comes back when it is deleted.
    additional.forEach(host -> host.vsctl("--no-wait", "del-manager"));
    additional.clear();
    var kept = hosts.stream().map(Host::name).toList();
    lab.clear(kept);
    northbound.rows(Chassis.class).stream()
        .map(Chassis::getName)
        .filter(name -> !kept.contains(name))
        .forEach(name -> northbound.commit(Edit.delete(Chassis.class, name)));
    northbound.awaitInstalled(northbound.deleteNetworks());
    encapsulation(BOTH);
    tunnelPorts(TunnelPorts.SHARED);
    // Otherwise the next test could find one of its ports bound to an interface of this one.
    Northbound.await(
        "the ports to be unbound", PATIENCE, () -> northbound.rows(PortBinding.class).isEmpty());
  }

  @Override
  public void close() {
    northbound.close();
    controller.close();
    lab.close();
  }

  /** Cleans up after each test. After a failure, the next test gets a new lab. */
  static final class Cleaning implements AfterEachCallback, InvocationInterceptor {
    /** The factory of a dynamic test does not fail with it. */
    private final AtomicBoolean dynamicTestFailed = new AtomicBoolean();

    @Override
    public void interceptDynamicTest(
        Invocation<Void> invocation, DynamicTestInvocationContext dynamic, ExtensionContext test)
        throws Throwable {
      try {
        invocation.proceed();
      } catch (Exception | AssertionError e) {
        dynamicTestFailed.set(true);
        throw e;
      }
    }

    @Override
    public void afterEach(ExtensionContext test) {
      if (dynamicTestFailed.getAndSet(false) || test.getExecutionException().isPresent()) {
        discard();
        return;
      }
      try {
        get().clear();
      } catch (RuntimeException | AssertionError e) {
        discard();
        throw e;
      }
    }
  }
}
