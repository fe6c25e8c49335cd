package io.heddle.it.packets;

import static io.heddle.framework.flow.Action.output;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.analysis.trace.LearnedState;
import io.heddle.analysis.trace.Trace;
import io.heddle.analysis.trace.TracedNetwork;
import io.heddle.analysis.trace.Tracer;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.flow.Table;
import io.heddle.framework.flow.Translation;
import io.heddle.framework.packet.Packet;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.plan.Unit;
import io.heddle.framework.plan.UnitKey;
import io.heddle.model.Rotation;
import io.heddle.model.net.Address;
import io.heddle.model.schema.Row;
import io.heddle.v1.Chassis;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Random packets between two ports get the same connection state, mark and addresses from the
 * tracer as from Open vSwitch.
 */
class ConnectionsIT {
  private static final int PACKETS = 250;
  private static final int ZONE = 5;
  private static final UUID HOST = new UUID(0, 1);
  private static final Chassis USERSPACE =
      Chassis.newBuilder().setName("hv1").putOtherConfig("datapath-type", "netdev").build();
  private static final Address OUTSIDE = ip("192.0.2.9");
  private static final Address INSIDE = ip("10.0.0.3");

  /** How new connections from the first port are translated. */
  enum Kind {
    PLAIN("", Optional.empty()),
    SOURCE(",nat(src=192.0.2.9)", Optional.of(Translation.source(OUTSIDE))),
    DESTINATION(",nat(dst=10.0.0.3)", Optional.of(Translation.destination(INSIDE)));

    private final String words;
    private final Optional<Translation> translation;

    Kind(String words, Optional<Translation> translation) {
      this.words = words;
      this.translation = translation;
    }
  }

  private static Address ip(String text) {
    try {
      return Address.ip(InetAddress.getByName(text).getAddress());
    } catch (java.net.UnknownHostException e) {
      throw new IllegalArgumentException(e);
    }
  }

  /** Each flow in the compiler's form and in the syntax of ovs-ofctl(8). */
  private static Map<Flow, String> flows(Kind kind) {
    var ip = Match.of(Field.ETH_TYPE, 0x800);
    var zone = new Action.Zone.Number(ZONE);
    var look =
        new Action.Ct(
            zone,
            false,
            Optional.of(Table.SWITCH_IN_FILTER),
            Optional.of(Translation.EXISTING),
            List.of());
    var commit =
        new Action.Ct(
            zone,
            true,
            Optional.of(Table.SWITCH_IN_NEIGHBOURS),
            kind.translation,
            List.of(Action.load(Field.CT_MARK, 7)));
    var fresh = ip.and(Field.CT_STATE, Bits.of(0x21), Bits.of(0x21));
    var state = new Action.Move(Field.CT_STATE, 0, Field.ETH_SRC, 0, 16);
    var mark = new Action.Move(Field.CT_MARK, 0, Field.ETH_SRC, 16, 16);
    int first = Table.first(Stage.FILTER).number();
    int track = Table.SWITCH_IN_TRACK.number();
    int filter = Table.SWITCH_IN_FILTER.number();
    int services = Table.first(Stage.BALANCING).number();
    int sessions = Table.SWITCH_IN_OWN_REPLY.number();
    int shown = Table.SWITCH_IN_NEIGHBOURS.number();
    return Map.of(
        Flow.of(Table.PHYSICAL_IN, 1, Match.ALL).then(Stage.FILTER),
        "table=0,priority=1,actions=goto_table:" + first,
        Flow.of(Table.SWITCH_IN_CLASSIFY, 1, Match.ALL).then(Table.SWITCH_IN_TRACK),
        "table=%d,priority=1,actions=goto_table:%d".formatted(first, track),
        Flow.of(Table.SWITCH_IN_TRACK, 1, ip, look),
        "table=%d,priority=1,ip,actions=ct(zone=5,nat,table=%d)".formatted(track, filter),
        Flow.of(Table.SWITCH_IN_FILTER, 1, Match.ALL).then(Stage.BALANCING),
        "table=%d,priority=1,actions=goto_table:%d".formatted(filter, services),
        Flow.of(Table.SWITCH_IN_SERVICES, 1, Match.ALL).then(Table.SWITCH_IN_OWN_REPLY),
        "table=%d,priority=1,actions=goto_table:%d".formatted(services, sessions),
        Flow.of(Table.SWITCH_IN_OWN_REPLY, 2, fresh, commit),
        "table=%d,priority=2,ip,ct_state=+new+trk,actions=ct(commit,zone=5%s,table=%d,exec(load:7->NXM_NX_CT_MARK[]))"
            .formatted(sessions, kind.words, shown),
        Flow.of(Table.SWITCH_IN_OWN_REPLY, 1, Match.ALL).then(Stage.SERVICES),
        "table=%d,priority=1,actions=goto_table:%d".formatted(sessions, shown),
        Flow.of(Table.SWITCH_IN_NEIGHBOURS, 1, Match.ALL, state, mark, output(3)),
        "table=%d,priority=1,actions=move:NXM_NX_CT_STATE[0..15]->NXM_OF_ETH_SRC[0..15],"
                .formatted(shown)
            + "move:NXM_NX_CT_MARK[0..15]->NXM_OF_ETH_SRC[16..31],output:3");
  }

  private static TracedNetwork fabric(Set<Flow> flows) {
    var wires =
        Map.<Integer, TracedNetwork.Wire>of(
            1, new TracedNetwork.Wire.Interface("p1", "p1"),
            2, new TracedNetwork.Wire.Interface("p2", "p2"),
            3, new TracedNetwork.Wire.Interface("p3", "p3"));
    var unit =
        new Unit(new UnitKey("Test", 0, "by hand", new Layer.Pipeline()), List.copyOf(flows));
    return new TracedNetwork(
        List.of(new TracedNetwork.Host(HOST, "hv1", wires)),
        host -> List.of(unit),
        uuid -> Optional.of(new Row(HOST, USERSPACE, 1, 1)).filter(row -> uuid.equals(HOST)));
  }

  @ParameterizedTest
  @EnumSource(Kind.class)
  void theTracerFindsTheSameConnections(Kind kind, @TempDir Path folder) throws Exception {
    var flows = flows(kind);
    var fabric = fabric(flows.keySet());
    var states = new HashSet<Bits>();
    try (var controller = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        var host = new DummySwitch(folder, 1, DummySwitch.Version.INSTALLED)) {
      host.begin("0000000000000001", controller.getLocalPort());
      host.configure("del-controller", "br-int");
      host.ports(Map.of("p1", dummy(1), "p2", dummy(2), "p3", dummy(3)));
      flows.values().forEach(host::add);
      var learned = LearnedState.NOTHING;
      var random = Rotation.random(kind.ordinal());
      var packets = new Traffic(random);
      for (int i = 0; i < PACKETS; i++) {
        var packet = packets.next();
        var trace = Tracer.trace(fabric, learned, HOST, 1, packet);
        learned = trace.learned();
        host.receive("p1", packet);
        var seen = host.sent().getOrDefault("p3", List.of());
        var expected = trace.deliveries().stream().map(Trace.Delivery::packet).toList();
        assertEquals(
            text(seen),
            text(expected),
            "packet " + i + ": " + packet + "\n" + learned.connections(HOST).list());
        packets.sent(expected);
        expected.forEach(p -> states.add(p.get(Field.ETH_SRC).orElseThrow().and(Bits.ones(16))));
      }
    }
    assertTrue(states.size() >= 6, "few states came up: " + states);
  }

  private static List<String> dummy(int ofport) {
    return List.of("type=dummy", "ofport_request=" + ofport);
  }

  private static String text(List<Packet> packets) {
    return packets.stream().map(Packet::toString).collect(Collectors.joining("\n"));
  }

  /** Generates requests, replies to delivered packets, and ICMP errors about them. */
  private static final class Traffic {
    private final Random random;
    private final List<Packet> delivered = new ArrayList<>();

    Traffic(Random random) {
      this.random = random;
    }

    void sent(List<Packet> packets) {
      delivered.addAll(packets);
    }

    Packet next() {
      if (!delivered.isEmpty() && random.nextInt(3) > 0) {
        int back = random.nextInt(Math.min(20, delivered.size()));
        var last = delivered.get(delivered.size() - 1 - back);
        return random.nextInt(5) == 0 ? error(last) : reply(last);
      }
      var ends = "10.0.0.%d > 10.0.1.%d ".formatted(some(), some());
      var transport =
          switch (random.nextInt(5)) {
            case 0 -> "icmp echo id %d seq 1 data 00070001".formatted(some());
            case 1 -> "icmp reply id %d seq 1 data 00070001".formatted(some());
            case 2 -> "tcp %d > %d".formatted(1000 + some(), 80);
            default -> "udp %d > %d".formatted(1000 + some(), 52 + some());
          };
      return Packet.parse("eth 0a:01 > 0a:02 ip " + ends + transport);
    }

    private int some() {
      return 1 + random.nextInt(2);
    }

    private static long get(Packet packet, Field field) {
      return packet.get(field).orElseThrow().low();
    }

    private static Packet swapped(Packet packet, Field one, Field other) {
      var first = packet.get(one).orElseThrow();
      return packet.with(one, packet.get(other).orElseThrow()).with(other, first);
    }

    private static Packet reply(Packet packet) {
      var back =
          swapped(packet, Field.IPV4_SRC, Field.IPV4_DST).with(Field.ETH_SRC, Bits.of(0x0a01));
      return switch ((int) get(packet, Field.IP_PROTO)) {
        case 1 ->
            get(packet, Field.ICMPV4_TYPE) == 8 ? back.with(Field.ICMPV4_TYPE, Bits.ZERO) : packet;
        case 6 -> acknowledged(swapped(back, Field.TCP_SRC, Field.TCP_DST), packet);
        default -> swapped(back, Field.UDP_SRC, Field.UDP_DST);
      };
    }

    /** Sets the sequence numbers that the other end expects (RFC 9293, section 3.4). */
    private static Packet acknowledged(Packet reply, Packet packet) {
      int at = packet.headers().l4();
      var before = ByteBuffer.wrap(packet.bytes());
      var after = ByteBuffer.wrap(reply.bytes());
      boolean first = get(packet, Field.TCP_FLAGS) == 2;
      after.putInt(at + 4, first ? 500 : before.getInt(at + 8));
      after.putInt(
          at + 8, before.getInt(at + 4) + ((get(packet, Field.TCP_FLAGS) & 3) != 0 ? 1 : 0));
      after.put(at + 13, (byte) (first ? 0x12 : 0x10));
      return Packet.corrected(after.array());
    }

    /** An ICMP error by which the packet's receiver reports an unreachable port. */
    private static Packet error(Packet packet) {
      var quote = packet.hex().substring(2 * packet.headers().l3());
      return Packet.parse(
          "eth 0a:01 > 0a:02 ip %s > %s icmp type 3 code 3 data 00000000%s"
              .formatted(
                  Family.IPV4.address(packet.get(Field.IPV4_DST).orElseThrow()).toString(),
                  Family.IPV4.address(packet.get(Field.IPV4_SRC).orElseThrow()).toString(),
                  quote));
    }
  }
}
