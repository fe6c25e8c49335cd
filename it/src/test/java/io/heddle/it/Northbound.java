package io.heddle.it;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.grpc.Context;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.heddle.model.schema.Schema;
import io.heddle.model.store.Edit;
import io.heddle.northbound.rowfile.ResourceFile;
import io.heddle.northbound.rowfile.RowFile;
import io.heddle.tls.TlsFiles;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Operation;
import io.heddle.v1.Receipt;
import io.heddle.v1.api.ClusterGrpc;
import io.heddle.v1.api.GetMembersRequest;
import io.heddle.v1.api.GetMembersResponse;
import io.heddle.v1.api.GetRequest;
import io.heddle.v1.api.GetStatusRequest;
import io.heddle.v1.api.ListCountersRequest;
import io.heddle.v1.api.ListCountersResponse;
import io.heddle.v1.api.ListProblemsRequest;
import io.heddle.v1.api.ListRequest;
import io.heddle.v1.api.LostConnections;
import io.heddle.v1.api.NorthboundGrpc;
import io.heddle.v1.api.ProblemMessage;
import io.heddle.v1.api.ResourcesGrpc;
import io.heddle.v1.api.RowChange;
import io.heddle.v1.api.RowMessage;
import io.heddle.v1.api.Stage;
import io.heddle.v1.api.SystemStatus;
import io.heddle.v1.api.WaitForRequest;
import io.heddle.v1.api.WatchEvent;
import io.heddle.v1.api.WatchRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import javax.net.ssl.SSLException;

/** A client of the gRPC API for tests. */
public final class Northbound implements AutoCloseable {
  private final ManagedChannel channel;

  public Northbound(int port) {
    channel =
        ManagedChannelBuilder.forAddress("127.0.0.1", port)
            .usePlaintext()
            .intercept(new LostConnections())
            .build();
  }

  /**
   * Connects with TLS.
   *
   * @param serverName the name in the server's certificate
   */
  Northbound(int port, TlsFiles files, String serverName) {
    this("127.0.0.1", port, files, serverName);
  }

  Northbound(String host, int port, TlsFiles files, String serverName) {
    try {
      var context =
          GrpcSslContexts.forClient()
              .keyManager(files.certificate().file().toFile(), files.key().file().toFile())
              .trustManager(files.authorities().file().toFile())
              .build();
      channel =
          NettyChannelBuilder.forAddress(host, port)
              .intercept(new LostConnections())
              .sslContext(context)
              .overrideAuthority(serverName)
              .build();
    } catch (SSLException e) {
      throw new IllegalArgumentException(e);
    }
  }

  private NorthboundGrpc.NorthboundBlockingStub stub() {
    return stub(60);
  }

  private NorthboundGrpc.NorthboundBlockingStub stub(long seconds) {
    return NorthboundGrpc.newBlockingStub(channel)
        .withWaitForReady()
        .withDeadlineAfter(seconds, TimeUnit.SECONDS);
  }

  public Receipt commit(Operation... operations) {
    return stub().commit(Edit.transaction(operations));
  }

  /** Commits rows behind a transaction that may take long. */
  public void commitWithin(Duration time, Operation... operations) {
    stub(time.toSeconds()).commit(Edit.transaction(operations));
  }

  /** Commits rows written in YAML. */
  public Receipt commit(String yaml) {
    try {
      return stub().commit(RowFile.parse("rows", yaml).transaction());
    } catch (RowFile.MalformedException e) {
      throw new IllegalArgumentException(e);
    }
  }

  /** Commits a file of resources. */
  void declare(String yaml) throws RowFile.MalformedException {
    ResourcesGrpc.newBlockingStub(channel)
        .withWaitForReady()
        .withDeadlineAfter(120, TimeUnit.SECONDS)
        .changeResources(ResourceFile.parse("resources", yaml, ResourceFile.Options.NONE));
  }

  /** Commits rows and waits until every connected chassis has installed them. */
  public void install(Operation... operations) {
    awaitInstalled(commit(operations));
  }

  /** Waits until every chassis that counts has installed the commit. */
  void awaitInstalled(Receipt receipt) {
    awaitInstalled(receipt.getRevision());
  }

  /** Waits until every chassis that counts has installed the newest revision. */
  public void awaitInstalled() {
    awaitInstalled(status().getRevision());
  }

  private void awaitInstalled(long revision) {
    stub(120)
        .waitFor(
            WaitForRequest.newBuilder().setRevision(revision).setStage(Stage.INSTALLED).build());
  }

  /** Waits until the newest revision is compiled. */
  public void awaitCompiled() {
    var status = stub().getStatus(GetStatusRequest.getDefaultInstance());
    stub()
        .waitFor(
            WaitForRequest.newBuilder()
                .setRevision(status.getRevision())
                .setStage(Stage.COMPILED)
                .build());
  }

  public boolean up(String port) {
    try {
      var row =
          stub()
              .get(GetRequest.newBuilder().setKind("LogicalSwitchPort").setName(port).build())
              .getRow();
      return row.unpack(LogicalSwitchPort.class).getUp();
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException(e);
    }
  }

  public void awaitUp(String... ports) {
    for (var port : ports) {
      await("port " + port + " to come up", Duration.ofSeconds(120), () -> up(port));
    }
  }

  /** All rows of a kind, which must fit into one page. */
  public <T extends Message> List<T> rows(Class<T> type) {
    return list(type.getSimpleName()).stream().map(row -> unpack(row, type)).toList();
  }

  String uuid(String kind, String name) {
    return stub().get(GetRequest.newBuilder().setKind(kind).setName(name).build()).getUuid();
  }

  /** All rows of a kind, with their UUIDs and versions. */
  List<RowMessage> list(String kind) {
    var rows = new ArrayList<RowMessage>();
    var request = ListRequest.newBuilder().setKind(kind);
    do {
      var page = stub().list(request.build());
      rows.addAll(page.getRowsList());
      request.setPageToken(page.getNextPageToken());
    } while (!request.getPageToken().isEmpty());
    return rows;
  }

  /** Deletes everything that clients of OVN's northbound database can create. */
  public Receipt deleteNetworks() {
    var deletions = new ArrayList<Operation>();
    Schema.rows().kinds().stream()
        .filter(kind -> !kind.observed() && !kind.options().getSouthbound())
        .filter(kind -> kind.owners().isEmpty() && kind.options().getMaxRows() != 1)
        .forEach(
            kind ->
                list(kind.name())
                    .forEach(
                        row ->
                            deletions.add(
                                Edit.delete(kind.type(), UUID.fromString(row.getUuid())))));
    return commit(deletions.toArray(Operation[]::new));
  }

  private static <T extends Message> T unpack(RowMessage row, Class<T> type) {
    try {
      return row.getRow().unpack(type);
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException(e);
    }
  }

  /**
   * Returns each new version of rows of a kind, in order, from after a revision up to the newest
   * one.
   */
  public <T extends Message> List<T> since(long revision, Class<T> type) {
    long newest = status().getRevision();
    var became = new ArrayList<T>();
    var request =
        WatchRequest.newBuilder().setFromRevision(revision).addKinds(type.getSimpleName());
    try (var watching = Context.current().withCancellation()) {
      watching.run(
          () -> {
            WatchEvent event;
            var events = stub().watch(request.build());
            do {
              event = events.next();
              event.getChangesList().stream()
                  .filter(RowChange::hasAfter)
                  .forEach(change -> became.add(unpack(change.getAfter(), type)));
            } while (!event.getComplete() || event.getRevision() < newest);
          });
    }
    return became;
  }

  /** Number of connected chassis that have confirmed a revision. */
  public long connected() {
    return stub().getStatus(GetStatusRequest.getDefaultInstance()).getChassisList().stream()
        .filter(c -> c.getConnected() && c.getInstalled() > 0)
        .count();
  }

  public List<ProblemMessage> problems() {
    return stub().listProblems(ListProblemsRequest.getDefaultInstance()).getProblemsList();
  }

  /** The counters of all access rules. */
  public ListCountersResponse counters() {
    return stub().listCounters(ListCountersRequest.newBuilder().setKind("Acl").build());
  }

  /** The members as this server sees them, whether or not there is a majority. */
  public GetMembersResponse members() {
    return ClusterGrpc.newBlockingStub(channel)
        .withWaitForReady()
        .withDeadlineAfter(60, TimeUnit.SECONDS)
        .getMembers(GetMembersRequest.getDefaultInstance());
  }

  /** The status of the system. */
  public SystemStatus status() {
    return stub().getStatus(GetStatusRequest.getDefaultInstance());
  }

  /** Waits for a condition until the time limit. */
  public static void await(String what, Duration limit, BooleanSupplier condition) {
    long deadline = System.nanoTime() + limit.toNanos();
    for (long asked = System.nanoTime(); !condition.getAsBoolean(); asked = System.nanoTime()) {
      if (System.nanoTime() > deadline) {
        throw new AssertionError("waited " + limit.toSeconds() + " s in vain for " + what);
      }
      // A condition that starts programs would otherwise keep half of a processor busy.
      long took = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - asked);
      try {
        TimeUnit.MILLISECONDS.sleep(Math.max(50, Math.min(4 * took, 250)));
      } catch (InterruptedException e) {
        throw new IllegalStateException(e);
      }
    }
  }

  @Override
  public void close() {
    channel.shutdownNow();
  }
}
