package io.heddle.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.grpc.Context;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.heddle.model.Eventually;
import io.heddle.v1.api.GetPlanProgressRequest;
import io.heddle.v1.api.NorthboundGrpc;
import io.heddle.v1.api.PlanProgress;
import io.heddle.v1.api.PlanRequest;
import io.heddle.v1.api.PlanResponse;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A member whose plan advances with each question about its progress. */
class PlanWaitTest {
  private final CompletableFuture<StreamObserver<PlanResponse>> plan = new CompletableFuture<>();
  private final CompletableFuture<Void> cancelled = new CompletableFuture<>();
  private final List<Integer> shown = new ArrayList<>();
  private Server server;
  private ManagedChannel channel;

  private void start(BiConsumer<Integer, StreamObserver<PlanProgress>> progress)
      throws IOException {
    var questions = new AtomicInteger();
    var member =
        new NorthboundGrpc.NorthboundImplBase() {
          @Override
          public void plan(PlanRequest request, StreamObserver<PlanResponse> client) {
            Context.current().addListener(ended -> cancelled.complete(null), Runnable::run);
            plan.complete(client);
          }

          @Override
          public void getPlanProgress(
              GetPlanProgressRequest request, StreamObserver<PlanProgress> client) {
            plan.join();
            progress.accept(questions.incrementAndGet(), client);
          }
        };
    var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    server = NettyServerBuilder.forAddress(address).addService(member).build().start();
    channel =
        NettyChannelBuilder.forAddress(server.getListenSockets().get(0)).usePlaintext().build();
  }

  @AfterEach
  void stop() {
    channel.shutdownNow();
    server.shutdownNow();
  }

  private PlanResponse await(Duration within) {
    return new PlanWait(
            Duration.ofMillis(1), Eventually.NEVER, progress -> shown.add(progress.getDone()))
        .await(
            channel,
            within,
            () -> NorthboundGrpc.newFutureStub(channel).plan(PlanRequest.getDefaultInstance()));
  }

  private static <T> void answer(StreamObserver<T> client, T answer) {
    client.onNext(answer);
    client.onCompleted();
  }

  @Test
  void aFirstPlanShowsEachNewProgressAndOutlastsTheTimeLimit() throws IOException {
    start(
        (question, client) -> {
          answer(
              client,
              PlanProgress.newBuilder().setDone(Math.min(question / 2, 2)).setTotal(2).build());
          if (question == 5) {
            answer(plan.join(), PlanResponse.getDefaultInstance());
          }
        });
    assertEquals(PlanResponse.getDefaultInstance(), await(Duration.ZERO));
    assertEquals(List.of(0, 1, 2), shown);
  }

  @Test
  void anotherPlanEndsAtTheTimeLimit() throws IOException {
    start((question, client) -> answer(client, PlanProgress.getDefaultInstance()));
    var failure = assertThrows(StatusRuntimeException.class, () -> await(Duration.ZERO));
    assertEquals(Status.Code.DEADLINE_EXCEEDED, failure.getStatus().getCode());
    assertEquals(List.of(), shown);
    cancelled.join();
  }

  @Test
  void aFailedQuestionForProgressDoesNotHideTheAnswer() throws IOException {
    start(
        (question, client) -> {
          client.onError(Status.UNAVAILABLE.asException());
          if (question == 2) {
            plan.join().onError(Status.ABORTED.asException());
          }
        });
    var failure = assertThrows(StatusRuntimeException.class, () -> await(Eventually.NEVER));
    assertEquals(Status.Code.ABORTED, failure.getStatus().getCode());
    assertEquals(List.of(), shown);
  }
}
