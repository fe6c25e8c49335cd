package io.heddle.northbound.client;

import static io.heddle.northbound.client.SeveralServersTest.nextName;
import static io.heddle.northbound.client.SeveralServersTest.unusedAddress;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.StatusRuntimeException;
import io.heddle.client.HeddleClient;
import io.heddle.northbound.grpc.TestServer;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** The client tells a silent server from a working one by limits in real time. */
@Execution(ExecutionMode.CONCURRENT)
@Timeout(120)
class SilentServersIT {
  @Test
  void silentServerIsSkipped() throws Exception {
    try (var served = new TestServer();
        var hanging = new SilentProxy(served.server.port());
        var client = new HeddleClient(hanging.address() + ",127.0.0.1:" + served.server.port())) {
      served.commit(TestServer.aSwitch("s1"));
      var events = client.northbound().watch(0, List.of("LogicalSwitch"));
      assertEquals("s1", nextName(events));
      hanging.fallSilent();
      served.commit(TestServer.aSwitch("s2"));
      assertEquals("s2", nextName(events));
    }
    try (var served = new TestServer();
        var hanging = new SilentProxy(served.server.port());
        var client = new HeddleClient(hanging.address() + ",127.0.0.1:" + served.server.port())) {
      hanging.fallSilent();
      assertEquals(1, client.northbound().status().getRevision());
    }
  }

  /** The first server answers only when the client has turned to the second one. */
  @Test
  void slowServerIsUsedIfNoOtherAnswers() throws Exception {
    var open = new CountDownLatch(1);
    try (var served = new TestServer();
        var slow = new SilentProxy(served.server.port(), open);
        var silent = new ServerSocket(0, 5, InetAddress.getLoopbackAddress());
        var client = new HeddleClient(slow.address() + ",127.0.0.1:" + silent.getLocalPort())) {
      var status =
          CompletableFuture.supplyAsync(
              client.northbound()::status, job -> new Thread(job).start());
      try (var second = silent.accept()) {
        open.countDown();
        assertEquals(1, status.get().getRevision());
      }
    }
  }

  @Test
  void silenceOfTheOnlyServerEndsAWatch() throws Exception {
    try (var served = new TestServer();
        var hanging = new SilentProxy(served.server.port());
        var client = new HeddleClient(hanging.address())) {
      served.commit(TestServer.aSwitch("s1"));
      var events = client.northbound().watch(0, List.of("LogicalSwitch"));
      assertEquals("s1", nextName(events));
      hanging.fallSilent();
      var failure = assertThrows(StatusRuntimeException.class, () -> nextName(events));
      assertSilent(hanging.address(), failure);
    }
  }

  @Test
  void serverThatNeverAnswersIsReported() throws Exception {
    try (var silent = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
      var address = "127.0.0.1:" + silent.getLocalPort();
      try (var client = new HeddleClient(address)) {
        assertSilent(
            address, assertThrows(StatusRuntimeException.class, client.northbound()::status));
      }
      // A refused connection explains more than silence.
      var refusing = unusedAddress();
      for (var servers : List.of(address + "," + refusing, refusing + "," + address)) {
        try (var client = new HeddleClient(servers)) {
          var events = client.northbound().watch(0, List.of("LogicalSwitch"));
          var failure = assertThrows(StatusRuntimeException.class, events::next);
          assertTrue(failure.getCause().toString().contains("Connection refused"), "" + failure);
        }
      }
    }
  }

  private static void assertSilent(String address, StatusRuntimeException failure) {
    assertEquals(address + " does not answer", failure.getStatus().getDescription());
  }
}
