package io.heddle.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.heddle.it.TrafficNetwork.Narrow;
import io.heddle.it.lab.Host;
import io.heddle.it.packets.Megaflow;
import io.heddle.model.Depth;
import io.heddle.v1.Chassis;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntConsumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.function.Executable;

/**
 * TCP and UDP between two hosts with the datapath of a real Linux kernel, on emulated machines with
 * offloads on. The complete {@link Depth} tries each path with each narrow link and each tunnel;
 * otherwise each path gets one of the narrow links, and VXLAN and GRE get one path each. {@code
 * -Dtraffic.only=REGEX} selects tests by a part of their name.
 */
@Tag("long")
class KernelTrafficIT extends LabTest {
  private static final boolean ALL = Depth.isComplete();
  private static final Pattern ONLY = Pattern.compile(System.getProperty("traffic.only", ""));

  private static final int DOWNLOAD = ALL ? 10_000_000 : 2_000_000;

  /** Datagrams of steady traffic; each one and its reply pass both hosts. */
  private static final int STEADY = 200;

  /** The log of ovs-vswitchd about flows or packets that the kernel has refused. */
  private static final Pattern REFUSED =
      Pattern.compile(
          "\\|dpif[^|]*\\|WARN\\|.*(failed to put|execute .* failed) .*\\((Invalid argument|Message too long|Numerical result)");

  private static final Pattern PASSED =
      Pattern.compile("(?:missed:|packets:(?=.*slow_path\\((?!bfd)))(\\d+)");

  private final List<DynamicTest> tests = new ArrayList<>();
  private List<Host> hosts;
  private TrafficNetwork network;
  private String tunnelType = "";

  @TestFactory
  Stream<DynamicTest> traffic() {
    var options =
        Stream.concat(Stream.of("--kernel"), TrafficNetwork.HOST.stream()).toArray(String[]::new);
    var second = CompletableFuture.supplyAsync(() -> host(options));
    hosts = List.of(host(options), second.join());
    add(
        "among hosts with the userspace datapath",
        () -> new KernelAmongOthers(this, hosts.get(0)).check());
    for (var type : List.of("geneve", "vxlan", "gre")) {
      add(type, "lease and downloads", () -> leaseAndDownloads(type));
      if (type.equals("geneve") || (ALL && type.equals("vxlan"))) {
        add(type, "long packets without a controller", this::longPacketsAlone);
      }
      if (ALL || type.equals("geneve")) {
        Stream.of(TrafficPath.values()).forEach(path -> addPath(type, path));
      }
    }
    add("gre", "removed back ends", () -> network.assertLeavesRemovedBackends(ALL ? 10 : 3));
    tests.add(
        dynamicTest("no flow is refused", () -> hosts.forEach(KernelTrafficIT::assertNoRefusal)));
    add("geneve", "offload to TC", this::offload);
    return tests.stream().onClose(this::close);
  }

  private void add(String name, Executable test) {
    if (ONLY.matcher(name).find()) {
      tests.add(dynamicTest(name, test));
    }
  }

  /** Adds a test in the tenant's network with this type of tunnel. It can run by itself. */
  private void add(String type, String name, Executable test) {
    add(
        type + ": " + name,
        () -> {
          if (network == null) {
            build();
          }
          if (!type.equals(tunnelType)) {
            tunnels(type);
            tunnelType = type;
          }
          test.execute();
        });
  }

  private void addPath(String type, TrafficPath path) {
    for (var narrow : Narrow.values()) {
      // The tunnel is too narrow in each of the tests.
      boolean tried =
          ALL ? type.equals("geneve") || narrow == Narrow.TUNNEL : narrow == usual(path);
      for (int version : tried ? List.of(4, 6) : List.<Integer>of()) {
        add(
            type,
            "%s, IPv%d, narrow %s".formatted(path, version, narrow),
            () -> {
              network.use(path);
              network.transfer(path, narrow, version);
              if (ALL && narrow == Narrow.TUNNEL) {
                assertStaysInKernel(path, version);
              }
            });
      }
    }
  }

  private static Narrow usual(TrafficPath path) {
    return switch (path) {
      case DNAT, ROUTER_SERVICE -> Narrow.OUTSIDE;
      case CENTRAL_FLOATING_IP -> Narrow.GATEWAY_PORT;
      case DISTRIBUTED_FLOATING_IP -> Narrow.INNER_PORT;
      default -> Narrow.TUNNEL;
    };
  }

  private void build() {
    northbound.awaitInstalled(northbound.deleteNetworks());
    network = new TrafficNetwork(this, hosts.get(0), hosts.get(1));
  }

  private void close() {
    if (network != null) {
      network.close();
    }
  }

  /** Gives both hosts only this type of tunnel. */
  private void tunnels(String type) {
    hosts.forEach(
        host -> host.vsctl("set", "Open_vSwitch", ".", "external_ids:ovn-encap-type=" + type));
    for (var host : hosts) {
      Northbound.await(
          "only " + type + " tunnels on " + host.name(),
          TrafficNetwork.PATIENCE,
          () ->
              host.vsctl("--bare", "--columns=type", "find", "Interface", "options:key=flow")
                  .lines()
                  .filter(line -> !line.isEmpty())
                  .distinct()
                  .toList()
                  .equals(List.of(type)));
    }
    northbound.awaitInstalled();
  }

  private void leaseAndDownloads(String type) {
    network.lease();
    network.narrow(Narrow.TUNNEL);
    var paths = List.of(TrafficPath.SNAT, TrafficPath.SWITCH_SERVICE);
    if (!ALL && !type.equals("geneve")) {
      paths = List.of(type.equals("vxlan") ? TrafficPath.SNAT : TrafficPath.SWITCH_SERVICE);
    }
    for (var path : paths) {
      network.use(path);
      network.run("download", path.connections.get(0), 4, DOWNLOAD);
      assertStaysInKernel(path, 4);
    }
  }

  /** Within a switch, out of a router and into one. A first transfer finds the next hops. */
  private void longPacketsAlone() {
    network.narrow(Narrow.TUNNEL);
    network.use(TrafficPath.SNAT);
    var connections = List.of(TrafficPath.SNAT.connections.get(0), TrafficPath.NEIGHBOUR);
    IntConsumer transfers =
        bytes ->
            connections.forEach(
                connection ->
                    List.of(4, 6)
                        .forEach(version -> network.run("exchanges", connection, version, bytes)));
    transfers.accept(1);
    withoutController(() -> transfers.accept(20_000));
    Northbound.await(
        "the hosts",
        TrafficNetwork.PATIENCE,
        () -> northbound.connected() == northbound.rows(Chassis.class).size());
  }

  /**
   * Debian's kernels lack NET_TC_SKB_EXT, so TC takes only flows without conntrack. Offload stays
   * on, so this comes last.
   */
  private void offload() {
    hosts.forEach(KernelOffloadIT::enableOffload);
    Northbound.await(
        "hosts that check no lengths",
        TrafficNetwork.PATIENCE,
        () ->
            northbound.rows(Chassis.class).stream()
                    .filter(row -> row.getDatapathCapabilitiesMap().containsValue("off"))
                    .count()
                == hosts.size());
    network.use(TrafficPath.SNAT);
    nbctl(
        "--if-exists lb-del udp -- acl-del secured -- lb-add web 10.96.0.1:80 10.0.5.6:81 -- ls-lb-add inner web"
            .split(" ", -1));
    nbctl("set", "NB_Global", ".", "options:untracked_port_groups=secured");
    northbound.awaitInstalled();
    for (int version : List.of(4, 6)) {
      hosts.forEach(host -> host.appctl("revalidator/purge"));
      network.run("steady", TrafficPath.NEIGHBOUR, version, STEADY);
      // Any revalidation may delete a cached flow, and only a further packet brings it back.
      network.duringTraffic(
          TrafficPath.NEIGHBOUR, version, () -> hosts.forEach(KernelTrafficIT::assertOffloaded));
    }
    nbctl("remove", "NB_Global", ".", "options", "untracked_port_groups");
  }

  private static void assertOffloaded(Host host) {
    var dump = host.appctl("dpctl/dump-flows", "-m");
    assertEquals(
        List.of(true, true),
        Megaflow.ofTransport(dump).stream()
            .map(Megaflow::match)
            .filter(match -> match.contains("proto=17"))
            .map(match -> match.contains("dp:tc"))
            .toList(),
        host.name() + ": " + dump);
  }

  /** The first packets pass ovs-vswitchd once for each cached flow; later ones must not. */
  private void assertStaysInKernel(TrafficPath path, int version) {
    for (var connection : path.connections) {
      var before = hosts.stream().map(KernelTrafficIT::passed).toList();
      network.run("steady", connection, version, STEADY);
      for (int i = 0; i < hosts.size(); i++) {
        var host = hosts.get(i);
        long passed = passed(host) - before.get(i);
        assertTrue(
            passed < STEADY / 2,
            () ->
                "%d packets passed ovs-vswitchd of %s for %d datagrams of %s\n%s"
                    .formatted(
                        passed, host.name(), STEADY, connection, host.appctl("dpctl/dump-flows")));
      }
    }
  }

  /**
   * The number of packets that found no cached flow, or one that leaves them to ovs-vswitchd. BFD
   * does not count, because the number of its packets depends on the time that a test takes.
   */
  private static long passed(Host host) {
    var datapath = host.run("sh", "-c", "ovs-appctl dpctl/show && ovs-appctl dpctl/dump-flows");
    assertTrue(datapath.contains("missed:"), datapath);
    return PASSED
        .matcher(datapath)
        .results()
        .mapToLong(found -> Long.parseLong(found.group(1)))
        .sum();
  }

  private static void assertNoRefusal(Host host) {
    var log = host.run("cat", "/var/log/openvswitch/ovs-vswitchd.log");
    assertTrue(log.contains("opened log file"), log);
    assertEquals(List.of(), log.lines().filter(REFUSED.asPredicate()).toList(), host.name());
  }
}
