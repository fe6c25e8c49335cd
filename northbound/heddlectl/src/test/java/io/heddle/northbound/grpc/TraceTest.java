package io.heddle.northbound.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import io.heddle.client.HeddleClient;
import io.heddle.model.analysis.Reachability;
import io.heddle.model.analysis.Reachability.Step;
import io.heddle.model.analysis.Reachability.StepKind;
import io.heddle.model.analysis.Reachability.Watch;
import io.heddle.model.counter.LivePath;
import io.heddle.model.problem.Impact;
import io.heddle.model.problem.Problem;
import io.heddle.v1.api.TraceRequest;
import io.heddle.v1.api.TraceStep;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class TraceTest {
  private static final TraceRequest HTTPS =
      TraceRequest.newBuilder().setFrom("vm1").setTo("vm2").setProtocol("tcp").setPort(443).build();

  private static final Step STEP = new Step(false, "hv1", StepKind.ROUTER, "router r1");

  /** A switch that lacks one of two flows. */
  private static final LivePath LIVE =
      new LivePath(
          false,
          "hv1 lacks a flow",
          List.of(
              new LivePath.Host(
                  false,
                  "hv1",
                  "",
                  3,
                  List.of(
                      new LivePath.Flow("first", false, 9, 3),
                      new LivePath.Flow("second", true, 0, 0)))));

  private static CompletableFuture<Reachability.Answer> echo(
      List<String> words, Optional<Watch> watch) {
    return CompletableFuture.completedFuture(
        new Reachability.Answer(
            7,
            true,
            String.join(" ", words),
            List.of(STEP),
            "flows",
            List.of(),
            watch.map(how -> LIVE)));
  }

  @Test
  void asksTheCompiler() throws Exception {
    try (var served = new TestServer();
        var client = new HeddleClient("127.0.0.1:" + served.server.port())) {
      var early =
          assertThrows(StatusRuntimeException.class, () -> client.northbound().trace(HTTPS));
      assertEquals(Code.FAILED_PRECONDITION, early.getStatus().getCode());
      served.reachability = Optional.of(TraceTest::echo);
      var answer = client.northbound().trace(HTTPS);
      assertEquals("vm1 vm2 tcp 443", answer.getVerdict());
      assertEquals("", answer.getFlows(), "only if they are requested");
      assertEquals(
          "flows", client.northbound().trace(HTTPS.toBuilder().setFlows(true).build()).getFlows());
      var sized = client.northbound().trace(HTTPS.toBuilder().setSize(1500).build());
      assertEquals("vm1 vm2 tcp 443 size 1500", sized.getVerdict());
      assertEquals(List.of("hv1: router r1"), List.copyOf(answer.getStepsList()));
      assertEquals(TraceStep.Kind.ROUTER, answer.getPath(0).getKind());
      assertFalse(answer.hasLive());
      served.reachability =
          Optional.of(
              (words, watch) ->
                  CompletableFuture.failedFuture(new IllegalArgumentException("no such port")));
      var refused =
          assertThrows(StatusRuntimeException.class, () -> client.northbound().trace(HTTPS));
      assertEquals(Code.INVALID_ARGUMENT, refused.getStatus().getCode());
      assertTrue(refused.getMessage().contains("no such port"), refused.getMessage());
    }
  }

  @Test
  void namesAHostOnTheWayThatDoesNotWork() throws Exception {
    try (var served = new TestServer();
        var client = new HeddleClient("127.0.0.1:" + served.server.port())) {
      served.reachability = Optional.of(TraceTest::echo);
      served.problems.replace(
          "test",
          List.of(
              new Problem(Impact.OUTAGE, "Chassis", "hv0", "elsewhere"),
              new Problem(Impact.DEGRADED, "Chassis", "hv1", "minor"),
              new Problem(Impact.OUTAGE, "Chassis", "hv1", "no packet passes; check it")));
      assertEquals(
          "vm1 vm2 tcp 443; but hv1 has a problem: no packet passes; check it",
          client.northbound().trace(HTTPS).getVerdict());
      var live = client.northbound().trace(HTTPS.toBuilder().setLive(true).build());
      assertEquals("vm1 vm2 tcp 443", live.getVerdict(), "the switches show what works");
    }
  }

  @Test
  void watchesTheSwitchesOnRequest() throws Exception {
    try (var served = new TestServer();
        var client = new HeddleClient("127.0.0.1:" + served.server.port())) {
      served.reachability = Optional.of(TraceTest::echo);
      var request = HTTPS.toBuilder().setLive(true).setWatchSeconds(3);
      var live = client.northbound().trace(request.build()).getLive();
      assertEquals("hv1 lacks a flow", live.getVerdict());
      assertEquals(2, live.getHosts(0).getFlowCount());
      assertEquals(1, live.getHosts(0).getFlowsCount(), "only missing ones");
      assertEquals("second", live.getHosts(0).getFlows(0).getFlow());
      assertEquals(
          2,
          client
              .northbound()
              .trace(request.setFlows(true).build())
              .getLive()
              .getHosts(0)
              .getFlowsCount());
      var tooLong = request.setWatchSeconds(61).build();
      var refused =
          assertThrows(StatusRuntimeException.class, () -> client.northbound().trace(tooLong));
      assertEquals(Code.INVALID_ARGUMENT, refused.getStatus().getCode());
    }
  }
}
