package io.heddle.northbound.grpc;

import static io.heddle.northbound.grpc.TestServer.aPort;
import static io.heddle.northbound.grpc.TestServer.aSwitch;
import static io.heddle.northbound.grpc.TestServer.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Status;
import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.reflection.v1.ServerReflectionRequest;
import io.grpc.stub.StreamObserver;
import io.heddle.model.Eventually;
import io.heddle.v1.Receipt;
import io.heddle.v1.Transaction;
import io.heddle.v1.api.BackupPiece;
import io.heddle.v1.api.ClusterGrpc;
import io.heddle.v1.api.GetStatusRequest;
import io.heddle.v1.api.NorthboundGrpc;
import io.heddle.v1.api.RestoreResponse;
import io.heddle.v1.api.WatchRequest;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Clients that ask for too much, or stay silent, do not affect other clients. */
class GrpcHostileClientTest {
  private static void serves(TestServer served) {
    served.api().getStatus(GetStatusRequest.getDefaultInstance());
  }

  private static int readUntilClosed(Socket socket) throws IOException {
    InputStream in = socket.getInputStream();
    int read = 0;
    try {
      while (in.read() >= 0) {
        read++;
      }
    } catch (SocketException reset) {
      // The server may also close the connection with a reset.
    }
    return read;
  }

  private static Socket connect(TestServer served) throws IOException {
    var socket = new Socket(InetAddress.getLoopbackAddress(), served.server.port());
    socket.setSoTimeout(Eventually.PATIENCE_MILLIS);
    return socket;
  }

  /** Starts a Commit but never sends the request. */
  private static CompletableFuture<Status> halfACommit(TestServer served) {
    var ended = new CompletableFuture<Status>();
    // Declared as a stream, because the headers of a unary call are sent only with its request.
    var method =
        NorthboundGrpc.getCommitMethod().toBuilder().setType(MethodType.BIDI_STREAMING).build();
    ClientCall<Transaction, Receipt> call = served.channel.newCall(method, CallOptions.DEFAULT);
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onClose(Status status, Metadata trailers) {
            ended.complete(status);
          }
        },
        new Metadata());
    call.request(1);
    return ended;
  }

  @Test
  void tooLargeMessageIsRefusedWithoutClosingTheConnection() throws Exception {
    try (var served = new TestServer(TestLimits.by("messageBytes", 10_000), 10)) {
      var addresses = new String[500];
      Arrays.fill(addresses, "0a:00:00:00:00:01 10.0.0.1");
      var refused =
          assertThrows(
              StatusRuntimeException.class,
              () -> served.commit(aSwitch("s1"), aPort("p1", "s1", addresses)));
      assertEquals(Code.RESOURCE_EXHAUSTED, refused.getStatus().getCode(), refused.toString());
      serves(served);
    }
  }

  @Test
  void closedConnectionsMakeRoomForOthers() throws Exception {
    try (var served = new TestServer(TestLimits.by("connections", 3), 10)) {
      serves(served);
      var open = new ArrayList<Socket>();
      for (int i = 0; i < 2; i++) {
        open.add(connect(served));
        // The server's first bytes show that it accepted the connection.
        assertTrue(open.get(i).getInputStream().read() >= 0);
      }
      try (var tooMany = connect(served)) {
        assertEquals(0, readUntilClosed(tooMany));
      }
      serves(served);
      open.get(0).close();
      eventually("a place is free", () -> accepted(served));
      open.get(1).close();
    }
  }

  private static boolean accepted(TestServer served) {
    try (var socket = connect(served)) {
      return socket.getInputStream().read() >= 0;
    } catch (IOException e) {
      return false;
    }
  }

  @Test
  void silentConnectionIsClosed() throws Exception {
    try (var served = new TestServer(TestLimits.by("handshakeTime", Duration.ofMillis(200)), 10);
        var silent = connect(served)) {
      readUntilClosed(silent);
      // On a busy machine this client may be too slow as well; it is then closed and tries again.
      eventually("calls are answered", () -> answers(served));
    }
  }

  @Test
  void connectionWithInvalidDataIsClosed() throws Exception {
    try (var served = new TestServer();
        var rude = connect(served)) {
      rude.getOutputStream()
          .write("GET / HTTP/1.1\r\nHost: x\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
      readUntilClosed(rude);
      serves(served);
    }
  }

  @Test
  void incompleteRequestTimesOut() throws Exception {
    var limits = TestLimits.by("requestTime", Duration.ofMillis(300));
    try (var served = new TestServer(limits, 10);
        var client = new FrameClient(served.server.port())) {
      assertEquals(
          Code.DEADLINE_EXCEEDED, halfACommit(served).get(120, TimeUnit.SECONDS).getCode());
      // The message is complete but the request is not ended, so the server does not answer yet.
      int endless = client.call(NorthboundGrpc.getCommitMethod());
      client.message(endless, Transaction.getDefaultInstance());
      assertEquals(Code.DEADLINE_EXCEEDED, client.end(endless));
      // The short limit applies to this client too.
      eventually("calls are answered", () -> answers(served));
    }
  }

  @Test
  void incompleteMessagesAreBounded() throws Exception {
    var limits = TestLimits.by("incomingBytes", 100_000L);
    limits = TestLimits.by(limits, "requestTime", Eventually.NEVER);
    try (var served = new TestServer(limits, 10);
        var client = new FrameClient(served.server.port())) {
      var streams = new ArrayList<Integer>();
      for (int i = 0; i < 3; i++) {
        int stream = client.call(ServerReflectionGrpc.getServerReflectionInfoMethod());
        client.message(stream, ServerReflectionRequest.newBuilder().setListServices("").build());
        client.awaitAnswer(stream);
        client.part(stream, 50_000, 40_000, 10_000);
        streams.add(stream);
      }
      // gRPC counts the bytes of a stream only once the service has asked for its next message.
      // Any stream can therefore be the last one.
      assertEquals(Code.RESOURCE_EXHAUSTED, client.firstEnd(streams));
      serves(served);
    }
  }

  @Test
  void incompleteLaterMessageOfAStreamTimesOut() throws Exception {
    try (var served = new TestServer(TestLimits.by("requestTime", Duration.ofSeconds(1)), 10);
        var client = new FrameClient(served.server.port())) {
      int stream = client.call(ServerReflectionGrpc.getServerReflectionInfoMethod());
      client.message(stream, ServerReflectionRequest.newBuilder().setListServices("").build());
      client.part(stream, 50_000, 40_000, 10_000);
      assertEquals(Code.DEADLINE_EXCEEDED, client.end(stream));
      eventually("calls are answered", () -> answers(served));
    }
  }

  @Test
  void messageInManySmallFramesCountsWithItsMemory() throws Exception {
    try (var served = new TestServer(TestLimits.by("incomingBytes", 100_000L), 10);
        var client = new FrameClient(served.server.port())) {
      int stream = client.call(NorthboundGrpc.getCommitMethod());
      client.part(stream, 50_000, 2_000, 1);
      assertEquals(Code.RESOURCE_EXHAUSTED, client.end(stream));
      serves(served);
    }
  }

  @Test
  void oneBackupIsRestoredAtATime() throws Exception {
    try (var served = new TestServer(ApiLimits.DEFAULT, 10)) {
      var two = List.of(new Restore(served), new Restore(served));
      eventually("one is refused", () -> two.stream().anyMatch(r -> r.ended.isDone()));
      var refused = two.get(two.get(0).ended.isDone() ? 0 : 1);
      var other = two.get(refused == two.get(0) ? 1 : 0);
      assertEquals(Code.RESOURCE_EXHAUSTED, refused.end());
      other.send(10);
      assertEquals(Code.INVALID_ARGUMENT, other.finish());
      assertEquals(Code.INVALID_ARGUMENT, new Restore(served).finish(), "there is room again");
    }
  }

  @Test
  void tooLargeBackupIsRefused() throws Exception {
    try (var served = new TestServer(TestLimits.by("restoreBytes", 100_000), 10)) {
      var large = new Restore(served);
      large.send(200_000);
      assertEquals(Code.RESOURCE_EXHAUSTED, large.end());
      eventually(
          "there is room again", () -> new Restore(served).finish() == Code.INVALID_ARGUMENT);
    }
  }

  @Test
  void tooSlowBackupIsRefused() throws Exception {
    try (var served = new TestServer(TestLimits.by("restoreTime", Duration.ZERO), 10)) {
      var slow = new Restore(served);
      slow.send(1);
      assertEquals(Code.RESOURCE_EXHAUSTED, slow.end());
    }
  }

  /** A call that restores random bytes instead of a backup. */
  private static final class Restore implements StreamObserver<RestoreResponse> {
    private final CompletableFuture<Code> ended = new CompletableFuture<>();
    private final StreamObserver<BackupPiece> pieces;

    Restore(TestServer served) {
      pieces = ClusterGrpc.newStub(served.channel).restore(this);
    }

    void send(int bytes) {
      var noise = new byte[bytes];
      new Random(1).nextBytes(noise);
      pieces.onNext(BackupPiece.newBuilder().setData(ByteString.copyFrom(noise)).build());
    }

    Code finish() {
      pieces.onCompleted();
      return end();
    }

    Code end() {
      return ended.orTimeout(120, TimeUnit.SECONDS).join();
    }

    @Override
    public void onNext(RestoreResponse response) {
      ended.complete(Code.OK);
    }

    @Override
    public void onError(Throwable failure) {
      ended.complete(Status.fromThrowable(failure).getCode());
    }

    @Override
    public void onCompleted() {}
  }

  @Test
  void finishedCallsMakeRoomForOthers() throws Exception {
    try (var served = new TestServer(TestLimits.by("calls", 2), 10)) {
      for (int round = 0; round < 3; round++) {
        var context = io.grpc.Context.current().withCancellation();
        context.run(
            () -> {
              for (int i = 0; i < 2; i++) {
                served.api().watch(WatchRequest.getDefaultInstance()).next();
              }
            });
        var refused = assertThrows(StatusRuntimeException.class, () -> serves(served));
        assertEquals(Code.RESOURCE_EXHAUSTED, refused.getStatus().getCode());
        context.cancel(null);
        eventually("both places are free", () -> served.server.watching() == 0);
        eventually("calls are answered", () -> answers(served));
      }
    }
  }

  private static boolean answers(TestServer served) {
    try {
      serves(served);
      return true;
    } catch (StatusRuntimeException e) {
      return false;
    }
  }
}
