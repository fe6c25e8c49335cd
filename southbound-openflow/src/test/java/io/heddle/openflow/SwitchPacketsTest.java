package io.heddle.openflow;

import static io.heddle.model.Eventually.becomes;
import static io.heddle.model.Eventually.eventually;
import static io.heddle.openflow.TablePlans.unit;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Sets;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.ControlTables.ControlBands;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Meter;
import io.heddle.framework.flow.Punt;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.flow.Table;
import io.heddle.framework.packet.Packet;
import io.heddle.framework.punt.ErrorReplies;
import io.heddle.framework.punt.Injection;
import io.heddle.framework.punt.Injector;
import io.heddle.framework.punt.PacketInReceiver;
import io.heddle.framework.punt.PuntedPacket;
import io.heddle.model.Eventually;
import io.heddle.model.store.Edit;
import io.heddle.v1.DomainSet;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Packet-ins of real switches, and the packets that are injected in reply. */
class SwitchPacketsTest {
  /** The kinds of meters that every switch has. Only a gateway that searches has the other one. */
  static final ImmutableSet<Meter> SHARED_METERS =
      Sets.immutableEnumSet(EnumSet.complementOf(EnumSet.of(Meter.SEARCHES)));

  private static final Packet PROBE =
      Packet.parse("eth 0a:01 > 0a:fe ip 10.0.0.1 > 10.9.0.7 ttl 1 udp 1 > 33434 \"hops\"");
  private static final Bits ADDRESS6 = new Bits(0xfd00_0000_0000_0001L, 0xfe);
  private static final long ROUTER = 0x1_0000_0009L;

  /** Where packets come from that the controller has sent (OFPP_CONTROLLER). */
  private static final long CONTROLLER = 0xffff_fffdL;

  /** Few enough packets to pass all queues of Open vSwitch at once without loss. */
  private static final int FEW = OvsSwitch.PORT_HOLDS / 4;

  private record Handed(UUID chassis, PuntedPacket packet) {}

  private final BlockingQueue<Handed> handed = new LinkedBlockingQueue<>();

  private void keep(UUID chassis, PuntedPacket packet) {
    handed.add(new Handed(chassis, packet));
  }

  private PuntedPacket next() throws InterruptedException {
    var next = handed.poll(Eventually.PATIENCE.toSeconds(), TimeUnit.SECONDS);
    assertTrue(next != null, "nothing was handed over");
    return next.packet();
  }

  /**
   * Sends a port's packets to a router whose addresses, 10.0.0.254 and fd00:0:0:1::fe, are in the
   * next hop registers.
   */
  private static List<Flow> entering(int port, Action... then) {
    var enter =
        Flow.of(
                Table.PHYSICAL_IN,
                1,
                Match.of(Field.IN_PORT, port),
                Action.load(Field.DATAPATH, ROUTER),
                Action.load(Field.INPORT, port))
            .then(Stage.ROUTING);
    var actions = new ArrayList<>(List.of(Action.load(Field.NEXTHOP_IPV4, 0x0a0000fe)));
    actions.addAll(Action.loadWide(Field.NEXTHOP_IPV6, ADDRESS6));
    var match = Match.of(Field.DATAPATH, ROUTER).and(Field.INPORT, port);
    return List.of(
        enter,
        Flow.of(Table.ROUTER_IN_ROUTING, 1, match, actions).then(Stage.CONTROL),
        Flow.of(Table.CONTROL, ControlBands.PORT_METERS, match, then));
  }

  /** Sends injected packets out of port 2 if their datapath and input port were restored. */
  private static Flow routed() {
    return Flow.of(
        Table.SWITCH_IN_LEARN,
        1,
        Match.of(Field.DATAPATH, ROUTER).and(Field.INPORT, 1),
        Action.output(2));
  }

  @Test
  void aProbesAnswerComesBackThroughTheSwitch() throws Exception {
    var errors = new ErrorReplies(Stage.LEARNING);
    PacketInReceiver both =
        (chassis, packet, back) -> {
          keep(chassis, packet);
          errors.punted(chassis, packet, back);
        };
    try (var host = OvsSwitch.start(0x2001);
        var controller = new OpenflowSide(OpenflowSide.QUICK, both)) {
      host.dummyPort("p1", 1);
      host.dummyPort("p2", 2);
      host.connect(controller.port());
      var chassis = controller.chassis("hv1", host);
      controller.install(
          chassis,
          unit("in", entering(1, Action.punt(Punt.ICMPV4_TIME_EXCEEDED))),
          unit("out", routed()));
      host.receive("p1", PROBE.hex());
      var packet = next();
      assertEquals(new Action.Punt(Punt.ICMPV4_TIME_EXCEEDED), packet.why());
      assertEquals(PROBE, packet.packet());
      assertEquals(
          Map.of(
              Field.IN_PORT,
              Bits.of(1),
              Field.DATAPATH,
              Bits.of(ROUTER),
              Field.INPORT,
              Bits.of(1),
              Field.NEXTHOP_IPV4,
              Bits.of(0x0a0000fe),
              Field.NEXTHOP_IPV6,
              ADDRESS6),
          packet.registers());
      var expected = errors.reply(packet).orElseThrow().packet();
      becomes(List.of(expected.hex()), () -> host.sent("p2"));
      eventually(
          "it is counted",
          () -> counts(controller, chassis).taken().equals(Map.of(Punt.ICMPV4_TIME_EXCEEDED, 1L)));
      assertEquals(List.of(), controller.problems.list());
    }
  }

  private static PuntCounts counts(OpenflowSide controller, UUID chassis) {
    return controller.state(chassis).orElseThrow().punts();
  }

  @Test
  void packetInsContainAllRegisters() throws Exception {
    Map<Field, Bits> registers =
        Map.of(
            Field.DATAPATH, Bits.of(5),
            Field.INPORT, Bits.of(0xffff_ffffL),
            Field.NEXTHOP_IPV6, new Bits(-2, 0x8000_0000_0000_0001L));
    PacketInReceiver there =
        (chassis, packet, back) -> {
          keep(chassis, packet);
          if (packet.why().reason() == Punt.ICMPV6_UNREACHABLE_NET) {
            back.inject(new Injection(packet.packet(), registers, Stage.NEXT_HOP));
          }
        };
    try (var host = OvsSwitch.start(0x2002);
        var controller = new OpenflowSide(OpenflowSide.QUICK, there)) {
      host.dummyPort("p1", 1);
      host.connect(controller.port());
      var noRoute = Action.punt(Punt.ICMPV6_UNREACHABLE_NET);
      controller.install(
          controller.chassis("hv1", host),
          unit("in", entering(1, Action.clone(noRoute))),
          unit(
              "again",
              Flow.of(
                  Table.ACTIVE_GATEWAY,
                  1,
                  Match.of(Field.DATAPATH, 5),
                  Action.punt(Punt.RESOLVE_IPV6))));
      host.receive("p1", PROBE.hex());
      assertEquals(noRoute, next().why());
      var again = next();
      assertEquals(new Action.Punt(Punt.RESOLVE_IPV6), again.why());
      var expected = new HashMap<>(registers);
      expected.put(Field.IN_PORT, Bits.of(CONTROLLER));
      assertEquals(expected, again.registers());
      assertEquals(PROBE, again.packet());
    }
  }

  /** It goes on as if it had not been at the controller, and not back to its sender. */
  @Test
  void aReturnedPacketPassesConnectionTracking() throws Exception {
    PacketInReceiver onward =
        (chassis, packet, back) -> {
          var from = Map.of(Field.IN_PORT_REGISTER, packet.register(Field.IN_PORT));
          back.inject(new Injection(packet.packet(), from, Stage.FILTER));
        };
    var track =
        new Action.Ct(
            new Action.Zone.Number(7),
            false,
            Optional.of(Table.SWITCH_IN_FILTER),
            Optional.empty(),
            List.of());
    try (var host = OvsSwitch.start(0x2009);
        var controller = new OpenflowSide(OpenflowSide.QUICK, onward)) {
      host.dummyPort("p1", 1);
      host.dummyPort("p2", 2);
      host.connect(controller.port());
      controller.install(
          controller.chassis("hv1", host),
          unit("in", entering(1, Action.punt(Punt.ICMPV4_TIME_EXCEEDED))),
          unit(
              "tracked",
              Flow.of(Table.SWITCH_IN_CLASSIFY, 1, Match.ALL).then(Table.SWITCH_IN_TRACK),
              Flow.of(Table.SWITCH_IN_TRACK, 1, Family.IPV4.of(Match.ALL), track),
              Flow.of(Table.SWITCH_IN_FILTER, 1, Match.ALL, Action.output(1), Action.output(2))));
      host.receive("p1", PROBE.hex());
      becomes(List.of(PROBE.hex()), () -> host.sent("p2"));
      assertEquals(List.of(), host.sent("p1"));
    }
  }

  /** The switch's clock is stopped, so each meter passes exactly one burst. */
  @Test
  void aFloodIsCutToTheBurstOfItsOwnMeter() throws Exception {
    try (var host = OvsSwitch.start(0x2003);
        var controller =
            new OpenflowSide(OpenflowSide.QUICK, (c, packet, back) -> keep(c, packet))) {
      host.dummyPort("p1", 1);
      host.dummyPort("p2", 2);
      host.dummyPort("p3", 3);
      host.connect(controller.port());
      var chassis = controller.chassis("hv1", host);
      controller.install(
          chassis,
          unit("1", entering(1, Action.punt(Punt.ICMPV4_TIME_EXCEEDED), Action.output(3))),
          unit("2", entering(2, Action.punt(Punt.TCP_RESET))));
      host.appctl("time/stop");
      int burst = Meter.ICMPV4_ERRORS.burst();
      int through = 0;
      while (through < 3 * burst) {
        host.flood("p1", PROBE.hex(), FEW);
        through += FEW;
        becomes(through, () -> host.sent("p3").size());
      }
      host.receive("p2", PROBE.hex());
      eventually(
          "the other meter lets it through",
          () -> handed.stream().anyMatch(SwitchPacketsTest::isReset));
      Map<Punt, Long> reasons =
          handed.stream()
              .collect(
                  Collectors.groupingBy(h -> h.packet().why().reason(), Collectors.counting()));
      assertEquals(Map.of(Punt.ICMPV4_TIME_EXCEEDED, (long) burst, Punt.TCP_RESET, 1L), reasons);
      becomes(
          (long) through - burst,
          () -> counts(controller, chassis).limited().getOrDefault(Meter.ICMPV4_ERRORS, 0L));
    }
  }

  @Test
  void droppedDnsAnswersAreAProblem() throws Exception {
    try (var host = OvsSwitch.start(0x2013);
        var controller = new OpenflowSide(OpenflowSide.QUICK, PacketInReceiver.NOTHING)) {
      host.dummyPort("p1", 1);
      host.connect(controller.port());
      var chassis = controller.chassis("hv1", host);
      controller
          .store
          .commit(Edit.transaction(Edit.put(DomainSet.newBuilder().setName("names").build())))
          .join();
      controller.install(chassis, unit("1", entering(1, Action.punt(Punt.DNS_ANSWER))));
      host.appctl("time/stop");
      BooleanSupplier reported =
          () -> {
            host.flood("p1", PROBE.hex(), FEW);
            return controller.problems.list().toString().contains("drops DNS packets");
          };
      eventually("a problem", reported);
      becomes(List.of(), controller.problems::list);

      // A meter passes packets again only when the clock of the switch advances.
      host.appctl("time/warp", "1000");
      eventually("the problem again", reported);
      controller.store.commit(Edit.transaction(Edit.delete(DomainSet.class, "names"))).join();
      controller.install(chassis, unit("1", entering(1, Action.output(1))));
      assertEquals(List.of(), controller.problems.list(), "without a set");
    }
  }

  @Test
  void theLastControllerEndsItsHeartbeatsWhenItStops() throws Exception {
    var beating =
        new PacketInReceiver() {
          @Override
          public void punted(UUID chassis, PuntedPacket packet, Injector back) {}

          @Override
          public boolean sendsHeartbeats() {
            return true;
          }
        };
    try (var host = OvsSwitch.start(0x2014)) {
      try (var controller = new OpenflowSide(OpenflowSide.QUICK, beating)) {
        host.connect(controller.port());
        controller.install(controller.chassis("hv1", host), unit("out", routed()));
        for (var table : List.of(Table.PRESENT, Table.DNS_READER)) {
          host.ofctl("add-flow", "table=" + table.number() + ",actions=drop");
        }
        assertEquals(3, host.flows().size());
      }
      becomes(1, () -> host.flows().size());
    }
  }

  private static boolean isReset(Handed handed) {
    return handed.packet().why().reason() == Punt.TCP_RESET;
  }

  private static Flow hearing(int port, long datapath) {
    return Flow.of(
        Table.PHYSICAL_IN,
        1,
        Match.of(Field.IN_PORT, port),
        Action.load(Field.DATAPATH, datapath),
        Action.resubmit(Stage.ROUTER_ADMISSION),
        Action.output(3));
  }

  private static Flow heard(long datapath) {
    return Flow.of(
        Table.ROUTER_IN_SERVICES,
        1,
        Match.of(Field.DATAPATH, datapath),
        Action.punt(Punt.NEIGHBOUR_HEARD_ARP, Meter.share(datapath, 0)));
  }

  /**
   * Both datapaths send the same kind of packet-in. The one that was added later has its own meter
   * too.
   */
  @Test
  void aFloodDoesNotUseTheSharesOfOtherDatapaths() throws Exception {
    try (var host = OvsSwitch.start(0x2007);
        var controller =
            new OpenflowSide(OpenflowSide.QUICK, (c, packet, back) -> keep(c, packet))) {
      host.dummyPort("p1", 1);
      host.dummyPort("p2", 2);
      host.dummyPort("p3", 3);
      host.connect(controller.port());
      var chassis = controller.chassis("hv1", host);
      var first = unit("1", hearing(1, 1), heard(1));
      controller.install(chassis, first);
      controller.install(chassis, first, unit("2", hearing(2, 2), heard(2)));
      host.appctl("time/stop");
      int burst = Meter.HEARD_ARP.burst();
      for (int through = 0; through < 2 * burst; ) {
        host.flood("p2", PROBE.hex(), FEW);
        through += FEW;
        becomes(through, () -> host.sent("p3").size());
      }
      host.receive("p1", PROBE.hex());
      eventually("the other's is let through", () -> handed.stream().anyMatch(of(1)));
      assertEquals(burst, handed.stream().filter(of(2)).count());
    }
  }

  private static Predicate<Handed> of(long datapath) {
    return h -> h.packet().register(Field.DATAPATH).low() == datapath;
  }

  @Test
  void removesUnusedMeters() {
    try (var host = OvsSwitch.start(0x2008);
        var controller = new OpenflowSide()) {
      host.connect(controller.port());
      var chassis = controller.chassis("hv1", host);
      controller.install(chassis, unit("1", heard(1)), unit("2", heard(2)));
      assertEquals(SHARED_METERS.size() + 2, host.meters().size());
      controller.install(chassis, unit("2", heard(2)));
      controller.restart();
      eventually("it is connected again", () -> controller.current(chassis));
      assertEquals(SHARED_METERS.size() + 1, host.meters().size());
    }
  }

  @Test
  void correctsChangedMeters() {
    try (var host = OvsSwitch.start(0x2004);
        var controller = new OpenflowSide()) {
      host.connect(controller.port());
      var chassis = controller.chassis("hv1", host);
      controller.install(chassis, unit("x", routed()));
      var expected =
          SHARED_METERS.stream()
              .map(
                  m ->
                      "meter=%d pktps burst bands= type=drop rate=%d burst_size=%d"
                          .formatted(m.id(Meter.SHARED), m.rate(), m.burst()))
              .sorted()
              .toList();
      assertEquals(expected, host.meters());
      host.ofctl("mod-meter", "meter=1,pktps,burst,band=type=drop,rate=7,burst_size=7");
      host.ofctl("del-meter", "meter=2");
      controller.restart();
      eventually("it is connected again", () -> controller.current(chassis));
      assertEquals(expected, host.meters());
      assertEquals(List.of(), controller.problems.list());
    }
  }

  /**
   * While the handler is blocked by a packet of one switch, packets of other switches are handled.
   */
  @Test
  void aFloodDoesNotDelayOtherSwitches() throws Exception {
    var stuck = new CountDownLatch(1);
    var entered = new CountDownLatch(1);
    PacketInReceiver slow =
        (chassis, packet, back) -> {
          if (packet.why().reason() == Punt.RESOLVE_IPV4) {
            entered.countDown();
            await(stuck);
          }
          keep(chassis, packet);
        };
    try (var flooding = OvsSwitch.start(0x2005);
        var quiet = OvsSwitch.start(0x2006);
        var controller = new OpenflowSide(OpenflowSide.QUICK, slow)) {
      flooding.dummyPort("p1", 1);
      flooding.dummyPort("p2", 2);
      quiet.dummyPort("p1", 1);
      flooding.connect(controller.port());
      quiet.connect(controller.port());
      var one = controller.chassis("hv1", flooding);
      var two = controller.chassis("hv2", quiet);
      var flooded = unit("x", entering(1, Action.punt(Punt.RESOLVE_IPV4)));
      var other = unit("y", hearing(2, 2), heard(2));
      controller.install(one, flooded, other);
      controller.install(two, unit("x", entering(1, Action.punt(Punt.TCP_RESET))));
      flooding.ofctl("mod-meter", "meter=4,pktps,burst,band=type=drop,rate=9999,burst_size=9999");
      long flood = 0;
      while (flood < 2 * SwitchPackets.MOST_WAITING) {
        flooding.flood("p1", PROBE.hex(), FEW);
        flood += FEW;
        becomes(flood, () -> total(controller, one));
      }
      assertTrue(entered.await(Eventually.PATIENCE.toSeconds(), TimeUnit.SECONDS));
      // The queue still accepts packets of another datapath of the flooding switch, and they come
      // next.
      flooding.receive("p2", PROBE.hex());
      becomes(flood + 1, () -> total(controller, one));
      quiet.receive("p1", PROBE.hex());
      assertEquals(Punt.TCP_RESET, next().why().reason());
      // The flooding switch still answers requests and accepts flows.
      controller.install(one, flooded, unit("z", routed()));
      becomes(flood + 1, () -> total(controller, one));
      assertEquals(
          SwitchPackets.MOST_WAITING + 1,
          counts(controller, one).taken().values().stream().mapToLong(n -> n).sum());
      stuck.countDown();
      eventually("what waited is answered", () -> handed.size() == SwitchPackets.MOST_WAITING + 1);
      var order = handed.stream().map(h -> h.packet().why().reason()).limit(3).toList();
      assertTrue(order.contains(Punt.NEIGHBOUR_HEARD_ARP), order::toString);
    }
  }

  private static long total(OpenflowSide controller, UUID chassis) {
    var counts = counts(controller, chassis);
    return counts.dropped() + counts.taken().values().stream().mapToLong(n -> n).sum();
  }

  private static void await(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
