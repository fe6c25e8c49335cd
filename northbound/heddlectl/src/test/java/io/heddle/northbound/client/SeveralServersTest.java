package io.heddle.northbound.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.heddle.client.HeddleClient;
import io.heddle.model.FreePort;
import io.heddle.model.store.Edit;
import io.heddle.northbound.client.text.RowText;
import io.heddle.northbound.grpc.CommitHistory;
import io.heddle.northbound.grpc.GrpcServer;
import io.heddle.northbound.grpc.GrpcSettings;
import io.heddle.northbound.grpc.TestServer;
import io.heddle.v1.RowRef;
import io.heddle.v1.api.GetRequest;
import io.heddle.v1.api.NorthboundGrpc;
import io.heddle.v1.api.RowMessage;
import io.heddle.v1.api.WatchEvent;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** If one server does not answer, the client asks the next. */
@Execution(ExecutionMode.CONCURRENT)
class SeveralServersTest {
  private static final RowRef S1 =
      RowRef.newBuilder().setKind("LogicalSwitch").setName("s1").build();

  static String unusedAddress() {
    return "127.0.0.1:" + FreePort.next();
  }

  @Test
  void callsUseAServerThatAnswers() throws Exception {
    try (var served = new TestServer();
        var client =
            new HeddleClient(
                unusedAddress() + ", 127.0.0.1:" + served.server.port() + "," + unusedAddress())) {
      client.northbound().commit(Edit.transaction(TestServer.aSwitch("s1")));
      assertEquals("s1", RowText.name(client.northbound().get(S1)));
      assertEquals(1, client.northbound().list("LogicalSwitch", List.of()).size());
      assertEquals(2, client.northbound().status().getRevision());
    }
  }

  @Test
  void unreachableServersAreReported() throws Exception {
    try (var client = new HeddleClient(unusedAddress() + "," + unusedAddress())) {
      assertThrows(StatusRuntimeException.class, () -> client.northbound().get(S1));
    }
  }

  @Test
  void serverWithoutGrpcIsSkipped() throws Exception {
    try (var served = new TestServer();
        var web = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
      var answering =
          new Thread(
              () -> {
                while (!web.isClosed()) {
                  try (var socket = web.accept()) {
                    var answer = "HTTP/1.1 400 Bad Request\r\nContent-Length: 0\r\n\r\n";
                    socket.getOutputStream().write(answer.getBytes(StandardCharsets.US_ASCII));
                    socket.getInputStream().readAllBytes();
                  } catch (IOException e) {
                    // The client closed the connection, or the test is over.
                  }
                }
              });
      answering.setDaemon(true);
      answering.start();
      var other = "127.0.0.1:" + web.getLocalPort();
      try (var client = new HeddleClient(other + ",127.0.0.1:" + served.server.port())) {
        assertEquals(1, client.northbound().status().getRevision());
      }
      try (var client = new HeddleClient(other)) {
        var failure = assertThrows(StatusRuntimeException.class, () -> client.northbound().get(S1));
        assertEquals(
            other + " does not speak gRPC; give the port of its API (grpc.port)",
            failure.getStatus().getDescription());
      }
    }
  }

  @Test
  void watchContinuesAtTheNextServer() throws Exception {
    try (var served = new TestServer();
        var history = new CommitHistory(served.store, CommitHistory.DEFAULT_CAPACITY);
        var first =
            new GrpcServer(
                served.store,
                served.progress,
                served.problems,
                history,
                List::of,
                GrpcSettings.DEFAULT.withPort(0));
        var client =
            new HeddleClient("127.0.0.1:" + first.port() + ",127.0.0.1:" + served.server.port())) {
      served.commit(TestServer.aSwitch("s1"));
      var events = client.northbound().watch(0, List.of("LogicalSwitch"));
      assertEquals("s1", nextName(events));
      first.close();
      served.commit(TestServer.aSwitch("s2"));
      assertEquals("s2", nextName(events));
      served.commit(TestServer.aSwitch("s3"));
      assertEquals("s3", nextName(events));
    }
  }

  /** One follower without a leader answers with this status; the other servers are down. */
  @Test
  void mostSpecificErrorIsReported() throws Exception {
    var answer = Status.UNAVAILABLE.withDescription("no majority");
    var server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .addService(
                new NorthboundGrpc.NorthboundImplBase() {
                  @Override
                  public void get(GetRequest request, StreamObserver<RowMessage> observer) {
                    observer.onError(answer.asRuntimeException());
                  }
                })
            .build()
            .start();
    var answering = "127.0.0.1:" + server.getPort();
    try {
      for (var servers :
          List.of(
              answering + "," + unusedAddress(),
              unusedAddress() + "," + answering + "," + unusedAddress(),
              unusedAddress() + "," + answering)) {
        try (var client = new HeddleClient(servers)) {
          var failure =
              assertThrows(StatusRuntimeException.class, () -> client.northbound().get(S1));
          assertEquals("no majority", failure.getStatus().getDescription());
        }
      }
    } finally {
      server.shutdownNow();
    }
  }

  static String nextName(Iterator<WatchEvent> events) {
    while (true) {
      var event = events.next();
      if (event.getChangesCount() > 0) {
        assertEquals(1, event.getChangesCount(), event.toString());
        return RowText.name(event.getChanges(0).getAfter());
      }
    }
  }
}
