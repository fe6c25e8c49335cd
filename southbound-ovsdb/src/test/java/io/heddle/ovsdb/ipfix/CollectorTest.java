package io.heddle.ovsdb.ipfix;

import static io.heddle.model.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.FreePort;
import io.heddle.model.MemoryStore;
import io.heddle.model.Rotation;
import io.heddle.model.observation.ConnectionFilter;
import io.heddle.model.observation.Observations;
import io.heddle.model.problem.Problems;
import io.heddle.model.store.Edit;
import io.heddle.runtime.Scheduler;
import io.heddle.v1.ConnectionQuery;
import io.heddle.v1.ConnectionReport;
import io.heddle.v1.LogicalSwitch;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** The collector with datagrams of this test. ObserveIT has those of Open vSwitch. */
class CollectorTest {
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
  private static final UUID HOST = new UUID(1, 1);

  private final MemoryStore store = new MemoryStore();
  private final Problems problems = new Problems();
  private final Observations observations = new Observations(Scheduler.system().clock(), () -> 0);

  private Collector collector(int port) {
    return new Collector(new InetSocketAddress(LOOPBACK, port), store, problems, observations);
  }

  private void observe(boolean on) {
    var row = LogicalSwitch.newBuilder().setName("s").putOtherConfig("observe", "" + on);
    store.commit(Edit.transaction(Edit.put(row.build()))).join();
  }

  /** A record of template 280 (IPv4 and TCP) up to its virtualObsID, as in ofproto-dpif-ipfix.c. */
  private static byte[] message(int sequence, String token) {
    var out = ByteBuffer.allocate(200);
    out.putShort((short) 10).putShort((short) 200).putInt(0).putInt(sequence).putInt(0);
    out.putShort((short) 280).putShort((short) 184).putInt(1).put((byte) 0);
    out.put(HexFormat.of().parseHex("4d0000000000" + "000100020003" + "0800" + "0e"));
    out.putInt(7).putInt(6).put(new byte[] {3, 't', 'a', 'p', 0});
    out.put(HexFormat.of().parseHex("044006000000" + "0a000001" + "0a000002" + "c000" + "0016"));
    return out.put((byte) token.length()).put(token.getBytes(StandardCharsets.UTF_8)).array();
  }

  private ConnectionReport report() {
    return observations.read(new ConnectionFilter(ConnectionQuery.getDefaultInstance()));
  }

  @Test
  void countsLostRecordsAndRefusesThoseWithoutAToken() throws IOException {
    observe(true);
    try (var collector = collector(0);
        var host = new DatagramSocket(0, LOOPBACK)) {
      var target = collector.target(HOST).orElseThrow();
      var valid = message(7, target.token());
      for (var bytes :
          List.of(
              valid,
              message(8, "0".repeat(32)),
              Arrays.copyOf(valid, 40),
              message(11, target.token()))) {
        host.send(new DatagramPacket(bytes, bytes.length, LOOPBACK, target.port()));
      }
      eventually("both records are read", () -> report().getSampling().getRecords() >= 2);
      assertEquals(3, report().getSampling().getLost());
      assertEquals(2, report().getSampling().getRefused());
      var sum = report().getConnections(0);
      assertEquals(
          List.of("10.0.0.1", "10.0.0.2", "tcp", 22, "no-route", 2L),
          List.of(
              sum.getSource().getAddress(),
              sum.getDestination().getAddress(),
              sum.getProtocol(),
              sum.getPort(),
              sum.getCause(),
              sum.getPackets()));
    }
  }

  @Test
  void damagedMessagesThrowNothing() {
    var random = Rotation.random(1);
    int read = 0;
    for (int i = 0; i < 20_000; i++) {
      var bytes = message(i, "token");
      for (int j = 0; j < 3; j++) {
        bytes[random.nextInt(80)] = (byte) random.nextInt();
      }
      read += IpfixMessage.read(ByteBuffer.wrap(bytes)).isPresent() ? 1 : 0;
    }
    assertTrue(read > 1_000 && read < 19_000, read + " were read");
  }

  @Test
  void aPortInUseIsAProblemUntilItIsFree() throws IOException {
    var other = new DatagramSocket(FreePort.next(), LOOPBACK);
    try (other;
        var collector = collector(other.getLocalPort())) {
      assertEquals(Optional.empty(), collector.target(HOST));
      assertEquals(List.of(), problems.list());

      observe(true);
      assertEquals(Optional.empty(), collector.target(HOST));
      assertEquals("IPFIX", problems.list().get(0).kind());

      other.close();
      // A program that another test starts has all sockets of this process for a moment.
      eventually("the port is free", collector::retry);
      assertEquals(List.of(), problems.list());
      assertTrue(collector.target(HOST).isPresent());

      observe(false);
      assertEquals(Optional.empty(), collector.target(HOST));
    }
  }
}
