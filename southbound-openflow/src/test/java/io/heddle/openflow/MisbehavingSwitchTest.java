package io.heddle.openflow;

import static io.heddle.model.Eventually.NEVER;
import static io.heddle.model.Eventually.becomes;
import static io.heddle.model.Eventually.eventually;
import static io.heddle.openflow.FakeSwitch.assertClosed;
import static io.heddle.openflow.FakeSwitch.bytes;
import static io.heddle.openflow.FakeSwitch.dial;
import static io.heddle.openflow.FakeSwitch.introduce;
import static io.heddle.openflow.SwitchUpdateTest.units;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.model.Depth;
import io.heddle.model.store.Edit;
import io.heddle.openflow.message.MessageBuffer;
import io.heddle.openflow.message.Protocol;
import io.heddle.openflow.message.Requests;
import io.heddle.v1.Division;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Switches that are silent, send invalid messages, hang or open too many connections. */
class MisbehavingSwitchTest {
  private OpenflowSide controller;

  @BeforeEach
  void start() {
    controller = new OpenflowSide();
  }

  @AfterEach
  void stop() {
    controller.close();
  }

  private void limit(OpenflowSettings settings) {
    controller.close();
    controller = new OpenflowSide(settings);
  }

  @Test
  void dropsASwitchThatSendsNoCompleteMessage() throws IOException {
    limit(OpenflowSide.QUICK.withHandshakeLimit(Duration.ofSeconds(2)));
    controller.time.stop();
    try (var silent = dial(controller);
        var web = dial(controller)) {
      // As OpenFlow, this is the start of a long message.
      web.getOutputStream().write("GET / HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.UTF_8));
      controller.time.resume();
      assertClosed(silent);
      assertClosed(web);
    }
    eventually(
        "it is told",
        () ->
            controller
                .problems
                .list()
                .toString()
                .contains("did not complete the handshake within 2 s"));
  }

  @Test
  void dropsASwitchThatStopsSending() throws IOException {
    limit(OpenflowSide.QUICK.withSilenceLimit(Duration.ofSeconds(4)));
    controller.time.stop();
    var chassis = controller.chassis("hv1", "%016x".formatted(0x2006));
    try (var silent = introduce(controller, 0x2006)) {
      eventually("it is taken", () -> controller.state(chassis).isPresent());
      controller.time.resume();
      assertClosed(silent);
    }
    eventually(
        "it is told", () -> controller.problems.list().toString().contains("sent nothing for 4 s"));
  }

  @Test
  void dropsOnlyTheConnectionWithMalformedMessages() throws IOException {
    try (var host = OvsSwitch.start(0x2007)) {
      host.connect(controller.port());
      var chassis = controller.chassis("hv1", host);
      controller.install(chassis, units(0, 10));
      var nonsense =
          List.of(
              bytes(4, 0, 0, 0, 0, 0, 0, 0),
              bytes(4, 0, 0, 7, 0, 0, 0, 0),
              bytes(0, 0, 0, 8, 0, 0, 0, 0),
              bytes(1, 10, 0, 8, 0, 0, 0, 0),
              bytes(9, 5, 0, 8, 0, 0, 0, 0),
              bytes(4, 6, 0, 8, 0, 0, 0, 0),
              bytes(4, 0, 0, 12, 0, 0, 0, 0, 0, 1, 0, 0),
              bytes(4, 0, 0, 8, 0, 0, 0, 0, 4, 6, 0, 9, 0, 0, 0, 0, 0),
              bytes(4, 0, 0, 8, 0, 0, 0, 0, 4, 1, 0, 8, 0, 0, 0, 0));
      for (var bytes : nonsense) {
        try (var liar = dial(controller)) {
          liar.getOutputStream().write(bytes);
          assertClosed(liar);
        }
      }
      becomes(1, () -> controller.switches().size());
      controller.install(chassis, units(0, 12));
      assertEquals(12, host.count());
    }
  }

  @Test
  void malformedMessagesOfAKnownSwitchDoNotAffectOthers() throws IOException {
    var chassis = controller.chassis("hv1", "%016x".formatted(0x2008));
    try (var liar = introduce(controller, 0x2008)) {
      int xid = awaitRoleRequest(liar).xid();
      liar.getOutputStream()
          .write(
              new MessageBuffer(8).u8(4).u8(Protocol.EXPERIMENTER).u16(9).u32(xid).u8(1).toArray());
      assertClosed(liar);
    }
    eventually(
        "it is told",
        () ->
            controller
                .state(chassis)
                .flatMap(SwitchState::lastError)
                .orElse("")
                .contains("malformed message"));
  }

  private record RoleRequest(int xid, long generation) {}

  private static RoleRequest awaitRoleRequest(Socket socket) throws IOException {
    var in = new DataInputStream(socket.getInputStream());
    while (true) {
      in.readByte();
      int type = in.readUnsignedByte();
      int length = in.readUnsignedShort();
      int xid = in.readInt();
      if (type == Protocol.ROLE_REQUEST) {
        in.skipNBytes(8);
        return new RoleRequest(xid, in.readLong());
      }
      in.skipNBytes(length - 8);
    }
  }

  /**
   * The switch refuses a role request because other members have used a later epoch. If this member
   * has learned of that epoch in the meantime, it repeats the request at once, not after the retry
   * interval.
   */
  @Test
  void repeatsTheRoleRequestWithALaterEpoch() throws Exception {
    try (var patient = new OpenflowSide(OpenflowSide.QUICK.withRetry(NEVER))) {
      patient.chassis("hv1", "%016x".formatted(0x200a));
      try (var behind = introduce(patient, 0x200a)) {
        var first = awaitRoleRequest(behind);
        patient.generation.set(first.generation() + 1);
        patient.store.commit(Edit.observation(Edit.put(Division.getDefaultInstance()))).join();
        // The member handles this row after it has told the connection of the epoch.
        var other = patient.chassis("hv2", "%016x".formatted(0x200b));
        try (var later = introduce(patient, 0x200b)) {
          eventually("the member has seen the epoch", () -> patient.state(other).isPresent());
        }
        behind
            .getOutputStream()
            .write(
                new MessageBuffer(12)
                    .u8(4)
                    .u8(Protocol.ERROR)
                    .u16(12)
                    .u32(first.xid())
                    .u16(Protocol.ERROR_ROLE_REQUEST_FAILED)
                    .u16(Protocol.ROLE_STALE)
                    .toArray());
        assertEquals(first.generation() + 1, awaitRoleRequest(behind).generation());
      }
    }
  }

  @Test
  void reportsASwitchWithoutOpenflow13() {
    try (var host = OvsSwitch.start(0x2009)) {
      host.vsctl("set", "bridge", "br-int", "protocols=OpenFlow14");
      host.connect(controller.port());
      eventually(
          "it is told",
          () -> controller.problems.list().toString().contains("does not support OpenFlow 1.3"));
    }
  }

  @Test
  void limitsWaitingConnections() throws IOException {
    var open = new ArrayList<Socket>();
    try {
      for (int i = 0; i < 12; i++) {
        open.add(dial(controller));
        int expected = Math.min(i + 1, 8);
        eventually("it is counted", () -> controller.switches().size() == expected);
      }
      assertClosed(open.get(0));
      assertClosed(open.get(3));
    } finally {
      for (var socket : open) {
        socket.close();
      }
    }
  }

  @Test
  void aHangingSwitchDoesNotDelayOthers() {
    limit(OpenflowSide.QUICK.withSilenceLimit(Duration.ofSeconds(4)));
    // With the clock stopped, any wait for the hanging switch would last forever.
    controller.time.stop();
    try (var slow = OvsSwitch.start(0x2010);
        var other = OvsSwitch.start(0x2011)) {
      var slowOne = controller.chassis("slow", slow);
      var otherOne = controller.chassis("other", other);
      slow.connect(controller.port());
      other.connect(controller.port());
      controller.install(slowOne, units(0, 1));
      controller.install(otherOne, units(0, 1));
      slow.freeze(true);
      int flows = Depth.choose(10_000, 50_000);
      var many = units(0, flows);
      try {
        controller.plans.plan(slowOne, many);
        for (int i = 0; i < 20; i++) {

          controller.install(otherOne, units(0, 10 + i));
        }
        controller.time.resume();
        eventually("it is given up", () -> controller.progress.installed(slowOne).isEmpty());
        controller.time.stop();
      } finally {
        slow.freeze(false);
      }
      eventually("it comes back", () -> controller.current(slowOne));
      assertEquals(flows, slow.count());
    }
  }

  /** A packet-in with a valid header and an empty rest. */
  private static byte[] packetIn(int length) {
    return new MessageBuffer(length)
        .u8(Protocol.VERSION)
        .u8(Protocol.EXPERIMENTER)
        .u16(length)
        .u32(0)
        .u32(Protocol.NICIRA)
        .u32(Protocol.NX_PACKET_IN2)
        .zeros(length - 16)
        .toArray();
  }

  /** The reply to the first role request of a session. */
  private static byte[] roleReply() {
    return new MessageBuffer(24)
        .u8(Protocol.VERSION)
        .u8(Protocol.ROLE_REPLY)
        .u16(24)
        .u32(1)
        .u32(Protocol.ROLE_MASTER)
        .zeros(12)
        .toArray();
  }

  /** The controller handles messages in order, so its echo follows all earlier ones. */
  private static void awaitHandled(Socket socket) throws IOException {
    socket.getOutputStream().write(Requests.echo(1));
    var in = new DataInputStream(socket.getInputStream());
    int start;
    do {
      start = in.readInt();
      in.skipNBytes((start & 0xffff) - Integer.BYTES);
    } while (((start >> 16) & 0xff) != Protocol.ECHO_REPLY);
  }

  @Test
  void malformedPacketInsEndTheConnection() throws IOException {
    try (var socket = introduce(controller, 0x77)) {
      // While the chassis is unknown, the controller discards packet-ins.
      socket.getOutputStream().write(packetIn(24));
      awaitHandled(socket);
      var chassis = controller.chassis("hv7", "%016x".formatted(0x77));
      eventually("it is known", () -> controller.state(chassis).isPresent());
      socket.getOutputStream().write(roleReply());
      eventually("it obeys", () -> controller.role(chassis) == SwitchState.Role.MASTER);
      socket.getOutputStream().write(packetIn(24));
      assertClosed(socket);
      eventually(
          "that is told",
          () ->
              controller
                  .state(chassis)
                  .flatMap(SwitchState::lastError)
                  .filter(e -> e.contains("malformed message"))
                  .isPresent());
    }
  }
}
