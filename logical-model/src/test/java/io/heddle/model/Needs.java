package io.heddle.model;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Assumptions;

/**
 * Skips a test, with the reason, if the machine lacks something that the test needs. With {@code
 * SKIP_NO_TESTS=1} in the environment, the test fails instead.
 *
 * <p>Call it from the helper that starts the program. If an {@code @AfterEach} method relies on a
 * complete setup, also call it from the test's constructor. A static initializer cannot skip.
 */
public final class Needs {
  private Needs() {}

  /** Returns the program's path. It may be a daemon, which an ordinary user's PATH leaves out. */
  public static String program(String name) {
    var path = Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1));
    var found =
        Stream.concat(path, Stream.of("/usr/local/sbin", "/usr/sbin", "/sbin"))
            .map(folder -> Path.of(folder).resolve(name))
            .filter(file -> Files.isRegularFile(file) && Files.isExecutable(file))
            .findFirst();
    that(found.isPresent(), "the program " + name);
    return found.orElseThrow().toAbsolutePath().toString();
  }

  public static void programs(String... names) {
    Stream.of(names).forEach(Needs::program);
  }

  /** Returns the file. */
  public static Path file(Path file) {
    that(Files.exists(file), "the file " + file.toAbsolutePath().normalize());
    return file;
  }

  /** Open vSwitch with its dummy datapath, which needs no root. */
  public static void openVswitch() {
    programs("ovs-vswitchd", "ovsdb-server", "ovsdb-tool", "ovs-vsctl", "ovs-ofctl", "ovs-appctl");
    file(Path.of("/usr/share/openvswitch/vswitch.ovsschema"));
  }

  /** A loopback address other than 127.0.0.1. Many containers lack {@code ::1}. */
  public static void address(String address) {
    try {
      new ServerSocket(0, 1, InetAddress.getByName(address)).close();
    } catch (IOException missing) {
      that(false, "the local address " + address);
    }
  }

  public static void root() {
    that(succeeds("sh", "-c", "[ $(id -u) = 0 ]"), "root");
  }

  /** Root in a container often lacks this right. A named namespace also needs a mount. */
  public static void namespaces() {
    root();
    that(
        succeeds(
            program("unshare"),
            "--net",
            "--mount",
            "sh",
            "-ec",
            program("ip") + " link add type veth; echo 1 >/proc/sys/net/ipv4/conf/lo/arp_ignore"),
        "the right to create network namespaces");
  }

  /** All that {@code it/lab/lab} uses for hosts and VMs. */
  public static void lab() {
    namespaces();
    openVswitch();
    programs("ip", "nsenter", "ethtool", "ping", "tcpdump");
    file(Path.of("/dev/net/tun"));
  }

  private static void that(boolean present, String what) {
    that(present, what, System.getenv());
  }

  static void that(boolean present, String what, Map<String, String> environment) {
    if (present) {
      return;
    }
    if ("1".equals(environment.get("SKIP_NO_TESTS"))) {
      Assertions.fail("needs " + what + ", and SKIP_NO_TESTS=1 allows no skipped test");
    }
    Assumptions.abort("needs " + what);
  }

  private static boolean succeeds(String... command) {
    try {
      var process =
          new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.DISCARD).start();
      return process.onExit().join().exitValue() == 0;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
