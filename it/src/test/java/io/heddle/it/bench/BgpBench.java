package io.heddle.it.bench;

import static io.heddle.it.bench.BenchFigures.median;
import static io.heddle.it.bench.BenchFigures.percentile;
import static io.heddle.it.bench.BenchFigures.print;
import static io.heddle.model.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.it.LabMember;
import io.heddle.it.lab.Frr;
import io.heddle.it.lab.GoBgp;
import io.heddle.it.lab.Lab;
import io.heddle.model.net.Address;
import io.heddle.model.net.AddressText;
import io.heddle.model.state.Outcome;
import io.heddle.model.store.Edit;
import io.heddle.northbound.rowfile.RowFile;
import io.heddle.v1.BgpPeer;
import io.heddle.v1.BgpRoute;
import io.heddle.v1.LearnedRoute;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Operation;
import io.heddle.v1.Transaction;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How fast routes reach a peer, and what many learned routes do to other commits. */
class BgpBench {
  private static final int ROUTES = 100_000;
  private static final int ROUNDS = 3;

  private static final String ROUTER =
      """
      - {kind: LogicalRouter, name: r, options: {dynamic-routing: "true"}}
      - {kind: LogicalRouterPort, name: r-pub, logical_router: r, mac: "0e:00:00:00:00:09", networks: [198.51.100.1/24]}
      - {kind: LogicalSwitch, name: s}
      """;

  private static final String FRR =
      """
      debug bgp updates in
      router bgp 65000
       neighbor heddle peer-group
       neighbor heddle remote-as 65000
       bgp listen range 198.18.0.0/15 peer-group heddle
      """;

  /** Learns from Heddle, and connects to the counting peer. */
  private static final String GOBGP =
      """
      [[neighbors]]
      config = {neighbor-address = "127.0.0.2", peer-as = 65000}
      transport.config.passive-mode = true
      [[neighbors]]
      config = {neighbor-address = "127.0.0.1", peer-as = 65009, admin-down = true}
      transport.config.remote-port = %d
      timers.config = {connect-retry = 1, idle-hold-time-after-reset = 1}
      """;

  @TempDir private Path folder;
  private LabMember controller;
  private int ports;

  @BeforeEach
  void start() throws Exception {
    controller = new LabMember(folder.resolve("store"), LabMember.Ports.free());

    commit(RowFile.parse("rows", ROUTER).transaction());
  }

  @AfterEach
  void stop() throws Exception {
    controller.close();
  }

  @Test
  void fromACommitToFrr() throws IOException {
    try (var lab = Lab.up()) {
      var spine = lab.outside("spine");
      spine.run(
          "sh",
          "-ec",
          "ip link add one up type veth peer name two; ip link set two up; ip address add 198.51.100.254/24 dev one");
      try (var frr = new Frr(spine, FRR);
          var kernel = spine.start("ip", "-4", "monitor", "route")) {
        commit(peer("frr", spine.managementAddress(), 0, 65000));
        commit(route(0));
        eventually("the first route", () -> !frr.installed(address(0)).isEmpty());
        var received = new double[200];
        var installed = new double[received.length];
        for (int i = 0; i < received.length; i++) {
          var address = address(i + 1);
          long begun = System.nanoTime();
          commit(route(i + 1));
          received[i] = until(() -> frr.log().contains("rcvd " + address + "/32"), begun);
          installed[i] = until(() -> kernel.output().contains(address + " "), begun);
        }
        print(
            "from a commit to the route at FRR: %.1f / %.1f ms; in its kernel: %.1f / %.1f ms",
            median(received),
            percentile(received, 95),
            median(installed),
            percentile(installed, 95));
      }
    }
  }

  @Test
  void manyRoutesBesideGoBgp() throws Exception {
    for (int first = 0; first < ROUTES; first += 1000) {
      commit(
          Edit.transaction(
              IntStream.range(first, first + 1000).mapToObj(BgpBench::route).toList()));
    }
    try (var peer = new BenchPeer();
        var gobgp = new GoBgp(folder, 65001, GOBGP.formatted(peer.port()))) {
      var own = new double[ROUNDS];
      var other = new double[ROUNDS];
      for (int i = 0; i < ROUNDS; i++) {
        commit(peer("counter", "127.0.0.1", peer.port(), BenchPeer.AS));
        peer.accept(90);
        own[i] = peer.receive(ROUTES);
        commit(Edit.delete(BgpPeer.class, "counter"));
      }
      var feed =
          BgpPeer.newBuilder().setName("gobgp").setAddress("127.0.0.1").setPort(gobgp.port());
      commit(
          Edit.put(feed.setLocalAs(65000).setPeerAs(65001).addLocalAddresses("127.0.0.2").build()));
      eventually(
          "GoBGP to have all routes",
          () -> gobgp.run("global rib summary").contains("Path: " + ROUTES));
      for (int i = 0; i < ROUNDS; i++) {
        gobgp.run("neighbor 127.0.0.1 enable");
        peer.accept(90);
        other[i] = peer.receive(ROUTES);
        gobgp.run("neighbor 127.0.0.1 disable");
      }
      print(
          "%,d prefixes to a new session: Heddle %.0f ms, GoBGP %.0f ms",
          ROUTES, median(own), median(other));
    }
  }

  @Test
  void routesWithoutOtherCommits() throws Exception {
    try (var peer = new BenchPeer()) {
      commit(peer("sender", "127.0.0.1", peer.port(), BenchPeer.AS));
      peer.accept(0);
      long begun = System.nanoTime();
      var used = processorTime();
      peer.send(ROUTES, true, AddressText.address("198.51.100.254").orElseThrow());
      while (controller.store().snapshot().rows(LearnedRoute.class).size() < ROUTES) {
        Thread.sleep(10);
      }
      controller.progress().whenCompiled(controller.store().snapshot().revision()).join();
      print(
          "100,000 routes without other commits: %.1f s, processor time %.1f s",
          (System.nanoTime() - begun) / 1e9, processorTime().minus(used).toMillis() / 1e3);
    }
  }

  private static Duration processorTime() {
    return ProcessHandle.current().info().totalCpuDuration().orElseThrow();
  }

  @Test
  void commitsWhileRoutesAreLearned() throws Exception {
    var nextHop = AddressText.address("198.51.100.254").orElseThrow();
    try (var peer = new BenchPeer()) {
      commit(peer("sender", "127.0.0.1", peer.port(), BenchPeer.AS));
      peer.accept(0);
      timeCommits("to warm up", () -> ports >= 500);
      timeCommits("without routes", () -> ports >= 1000);

      long begun = System.nanoTime();
      peer.send(ROUTES, true, nextHop);
      timeCommits(
          "while 100,000 routes are learned",
          () -> controller.store().snapshot().rows(LearnedRoute.class).size() == ROUTES);
      print("learning them takes %.1f s", (System.nanoTime() - begun) / 1e9);

      var flapping =
          CompletableFuture.runAsync(
              () -> {
                try {
                  for (int i = 0; i < 20; i++) {
                    peer.send(10_000, i % 2 == 1, nextHop);
                    LockSupport.parkNanos(500_000_000);
                  }
                } catch (IOException e) {
                  throw new UncheckedIOException(e);
                }
              });
      timeCommits("while 10,000 routes flap each second", flapping::isDone);
      flapping.join();
    }
  }

  /** Adds a port every 10 ms, and measures the time until it is compiled. */
  private void timeCommits(String when, BooleanSupplier done) {
    var times = DoubleStream.builder();
    while (!done.getAsBoolean()) {
      long begun = System.nanoTime();
      commit(
          Edit.put(
              LogicalSwitchPort.newBuilder().setName("p" + ports++).setLogicalSwitch("s").build()));
      controller.progress().whenCompiled(controller.store().snapshot().revision()).join();
      times.add((System.nanoTime() - begun) / 1e6);
      LockSupport.parkNanos(10_000_000);
    }
    var all = times.build().toArray();
    print(
        "a port from commit to compiled, %s: %.1f / %.1f ms, at most %.0f ms",
        when, median(all), percentile(all, 95), percentile(all, 100));
  }

  private static double until(BooleanSupplier condition, long begun) {
    while (!condition.getAsBoolean()) {
      assertTrue(System.nanoTime() - begun < Duration.ofMinutes(1).toNanos());
      LockSupport.parkNanos(500_000);
    }
    return (System.nanoTime() - begun) / 1e6;
  }

  private static String address(int number) {
    return Address.ipv4((10L << 24) + 1 + number).toString();
  }

  private static Operation route(int number) {
    return Edit.put(
        BgpRoute.newBuilder()
            .setLogicalRouter("r")
            .setIpPrefix(address(number))
            .addNexthops("198.51.100.1")
            .build());
  }

  private static Operation peer(String name, String address, int port, int as) {
    return Edit.put(
        BgpPeer.newBuilder()
            .setName(name)
            .setAddress(address)
            .setPort(port)
            .setLocalAs(65000)
            .setPeerAs(as)
            .build());
  }

  private void commit(Operation operation) {
    commit(Edit.transaction(operation));
  }

  private void commit(Transaction transaction) {
    assertInstanceOf(Outcome.Committed.class, controller.store().commit(transaction).join());
  }
}
