package io.heddle.it.fabric;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.grpc.StatusRuntimeException;
import io.heddle.it.storm.PackagedCluster;
import io.heddle.v1.Bfd;
import io.heddle.v1.LearnedNextHops;
import io.heddle.v1.LostGateway;
import io.heddle.v1.api.ListProblemsRequest;
import io.heddle.v1.api.ListRequest;
import io.heddle.v1.api.ListResponse;
import io.heddle.v1.api.ProblemMessage.Impact;
import io.heddle.v1.api.Stage;
import io.heddle.v1.api.WaitForRequest;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Waits until the fabric has all its spare parts again, so that each fault is the only one. */
record Redundancy(Fabric fabric, PackagedCluster cluster) {
  /** Long, because three members start at once, on a machine that may be busy. */
  private static final Duration PATIENCE = Duration.ofMinutes(3);

  private static final long POLL_MILLIS = 500;

  /** Two leaves, two gateways and two versions of IP. */
  private static final int BFD_SESSIONS = 8;

  /** Members are ready and have all hosts. */
  void awaitMembers() throws InterruptedException {
    await(this::members);
  }

  /** All sessions are up, but a part may be drained. */
  void awaitSessions() throws InterruptedException {
    await(this::heddle);
    awaitMembers();
    await(this::routerSessions);
  }

  /** Each router has both next hops upwards and downwards. */
  void awaitAll() throws InterruptedException {
    awaitSessions();
    await(this::routes);
  }

  private void members() {
    for (var member : PackagedCluster.NAMES) {
      require(
          cluster
              .status(member)
              .filter(status -> status.getReady() && status.getSilentMembersCount() == 0)
              .isPresent(),
          member + " is not ready");
    }
    for (var host : Fabric.HOSTS) {
      var connections = fabric.host(host).run("ss", "-Htn", "state", "established");
      for (var member : PackagedCluster.NAMES) {
        require(connections.contains(cluster.address(member) + ":6653"), host + " lacks " + member);
      }
    }
  }

  private void heddle() {
    var sessions = rows(Bfd.class);
    require(
        sessions.stream().filter(row -> row.getStatus().equals("up")).count() == BFD_SESSIONS,
        "BFD sessions are down");
    require(rows(LostGateway.class).isEmpty(), "hosts miss a gateway");
    long revision = list(Bfd.class).getRevision();
    cluster.ask(
        "m1",
        api ->
            api.waitFor(
                WaitForRequest.newBuilder()
                    .setRevision(revision)
                    .setStage(Stage.INSTALLED)
                    .build()));
    for (var problem :
        cluster
            .ask("m1", api -> api.listProblems(ListProblemsRequest.getDefaultInstance()))
            .getProblemsList()) {
      // Problems of connections describe the past.
      require(
          problem.getImpact() == Impact.NOTICE || problem.getKind().equals("connection"),
          problem.getName() + ": " + problem.getMessage());
    }
  }

  private void routerSessions() {
    for (var name : List.of("leaf1", "leaf2", "border")) {
      int towardsHeddle = fabric.isReflected() ? 2 : PackagedCluster.NAMES.size();
      long sessions = fabric.routers().get(name).sessions();
      require(
          sessions == 2 + (name.equals("border") ? 0 : towardsHeddle),
          name + " has " + sessions + " sessions");
    }
  }

  private void routes() {
    for (var name : List.of("border", "spine1", "spine2", "leaf1", "leaf2")) {
      requireFourNextHops(name, "10.0.0.0/24", "fd00::/64");
      if (name.startsWith("leaf")) {
        requireFourNextHops(name, "default", "default");
      }
    }
    require(
        rows(LearnedNextHops.class).stream().filter(row -> row.getPortsCount() == 2).count() == 2,
        "Heddle lacks a default route of a leaf");
  }

  private void requireFourNextHops(String router, String ipv4, String ipv6) {
    var routes =
        fabric.routers().get(router).shell("ip route show " + ipv4 + "; ip -6 route show " + ipv6);
    require(
        routes.lines().filter(line -> line.contains("nexthop via")).distinct().count() == 4,
        router + " lacks next hops to " + ipv4 + " or " + ipv6 + ":\n" + routes);
  }

  private <M extends Message> List<M> rows(Class<M> kind) {
    var rows = new ArrayList<M>();
    for (var row : list(kind).getRowsList()) {
      try {
        rows.add(row.getRow().unpack(kind));
      } catch (InvalidProtocolBufferException e) {
        throw new UncheckedIOException(e);
      }
    }
    return rows;
  }

  private ListResponse list(Class<?> kind) {
    return cluster.ask(
        "m1", api -> api.list(ListRequest.newBuilder().setKind(kind.getSimpleName()).build()));
  }

  private static void require(boolean holds, String otherwise) {
    if (!holds) {
      throw new IllegalStateException(otherwise);
    }
  }

  private static void await(Runnable check) throws InterruptedException {
    long begun = System.nanoTime();
    while (true) {
      try {
        check.run();
        return;
      } catch (IllegalStateException | StatusRuntimeException lacking) {
        if (System.nanoTime() - begun > PATIENCE.toNanos()) {
          throw lacking;
        }
      }
      TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
    }
  }
}
