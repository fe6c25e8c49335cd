package io.heddle.northbound.grpc;

import io.heddle.model.FreePort;
import io.heddle.model.Needs;
import io.heddle.model.RefusingStore;
import io.heddle.model.problem.Problems;
import io.heddle.model.progress.Progress;
import io.heddle.model.state.Snapshot;
import io.heddle.model.wiring.Replication;
import io.heddle.northbound.access.AccessControl;
import io.heddle.northbound.authority.AuthorityUpkeep;
import io.heddle.northbound.authority.ClusterFolder;
import io.heddle.northbound.authority.Enrolment;
import io.heddle.northbound.authority.EnrolmentUpkeep;
import io.heddle.northbound.raft.PatientSettings;
import io.heddle.northbound.raft.RaftStore;
import io.heddle.runtime.Assembly;
import io.heddle.runtime.Scheduler;
import io.heddle.tls.Tls;
import io.heddle.v1.api.InviteRequest;
import io.heddle.v1.api.InviteResponse;
import java.lang.ref.WeakReference;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** A member with its own authority, a real store and the API with TLS. */
abstract class EnrolmentFixture {
  @TempDir Path top;

  final Problems problems = new Problems();
  final Assembly parts = new Assembly();
  volatile Duration ahead = Duration.ZERO;
  ClusterFolder folder;
  RaftStore store;
  RefusingStore upkeeps;
  Tls tls;
  Enrolment enrolment;
  int port;
  private int grpcPort;

  /** The rows before any part has started. */
  WeakReference<Snapshot> firstRows;

  @BeforeEach
  void create() throws Exception {
    Needs.address("127.0.0.77");
    folder = ClusterFolder.in(top);
    folder.createAuthority();
    folder.configure("heddle", new TreeMap<>(Map.of("heddle", "127.0.0.77:6646")), Instant.now());
    port = FreePort.next();
    grpcPort = FreePort.next();
    start("store");
  }

  void start(String name) throws Exception {
    store = parts.add(RaftStore.open(PatientSettings.alone(top.resolve(name))));
    firstRows = new WeakReference<>(store.snapshot());
    tls = parts.add(new Tls(folder.tls()));
    tls.watch(Duration.ofMillis(200), renewed -> {}, complaint -> {});
    var access =
        AccessControl.of(Files.writeString(top.resolve("access"), "admin certificate app"));
    upkeeps = new RefusingStore(store);
    var log =
        new Replication(
            upkeeps, store.membership(), store.messenger(), store.cluster(), store::fault);
    parts.add(new EnrolmentUpkeep(folder, log, access, tls, problems, Scheduler.system()));
    enrolment =
        new Enrolment(
            folder,
            store,
            store.membership(),
            new Enrolment.Ports(port, grpcPort, 2),
            () -> Instant.now().plus(ahead));
    parts.add(new AuthorityUpkeep(enrolment, log, tls, problems, Scheduler.system()));
    var settings =
        GrpcSettings.DEFAULT
            .withHost("127.0.0.77")
            .withPort(grpcPort)
            .withTls(Optional.of(tls))
            .withAccess(access)
            .withEnrolment(Optional.of(enrolment));
    var history = parts.add(new CommitHistory(store, 10));
    var server =
        parts.add(
            new GrpcServer(
                store,
                new Progress(CompletableFuture::new),
                problems,
                history,
                List::of,
                settings));
    parts.add(server.serveHttp(new InetSocketAddress("127.0.0.77", port), Optional.of(tls)));
  }

  @AfterEach
  void stop() {
    parts.close();
  }

  String server() {
    return "127.0.0.77:" + port;
  }

  InviteResponse invite(String type, String name, String role) {
    return enrolment
        .invite(InviteRequest.newBuilder().setType(type).setName(name).setRole(role).build())
        .join();
  }
}
