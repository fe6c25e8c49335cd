package io.heddle.it.simulation;

import io.heddle.feature.fabric.TunnelProbes;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Punt;
import io.heddle.framework.packet.Packet;
import io.heddle.it.scale.Summaries;
import io.heddle.it.simulation.SharedFlows.Flow;
import io.heddle.openflow.message.Protocol;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The OpenFlow side of a {@link SimulatedHost}: roles, bundles, flows, meters and packet-ins. It
 * accepts every flow, and returns every tunnel probe as if its tunnels worked. It fails the run if
 * it would obey two members. Offsets are those of OpenFlow 1.3, section 7.
 */
final class SimulatedSwitch {
  /** Size of a flow-mod, and of a flow's statistics, before the match. */
  private static final int HEAD = 48;

  private static final int PIECE = 50_000;
  private static final int RECEIPT = 0x88b5;
  private static final long FOREIGN_COOKIE = 0x6f76_6e00;

  private final SimulatedHost host;
  private final long datapathId;
  private final Story story;
  private final List<Connection> connections = new ArrayList<>();
  private final List<Consumer<Packet>> vms = new ArrayList<>();

  private final List<Consumer<String>> observers = new ArrayList<>();

  private final SharedFlows.OfSwitch flows;
  private final Set<Integer> meters = new TreeSet<>();
  private final Summaries summaries = new Summaries();
  private final ByteBuf tunnelOptions = Unpooled.buffer();

  /** The member that became master with each generation ID. */
  private final Map<Long, String> masters = new HashMap<>();

  private long probes;
  private OptionalLong generation = OptionalLong.empty();

  SimulatedSwitch(SimulatedHost host, long datapathId, SharedFlows shared, Story story) {
    this.flows = shared.new OfSwitch();
    this.host = host;
    this.datapathId = datapathId;
    this.story = story;
  }

  /**
   * @param controller takes a message at the other end
   */
  Connection connection(Wires.End end, Consumer<byte[]> controller) {
    return new Connection(end, controller);
  }

  int flows() {
    return flows.size();
  }

  /** A hash of the flows, because cookies are hashes already. */
  long cookieSum() {
    return flows.cookieSum();
  }

  /** The number of tunnel probes that it has sent. */
  long probes() {
    return probes;
  }

  /** The addresses of the members that get packet-ins. */
  Set<String> controllers() {
    return listening().map(Connection::member).collect(Collectors.toSet());
  }

  /** Forgets all that ovs-vswitchd has in memory. */
  void clear() {
    flows.clear();
    meters.clear();
    summaries.clear();
    tunnelOptions.clear();
    generation = OptionalLong.empty();
  }

  /** Replaces all flows by one that drops everything, as another controller would. */
  void takeForeignFlows() {
    var mod = Unpooled.buffer().writeZero(HEAD).setLong(8, FOREIGN_COOKIE);
    flows.clear();
    // An empty match.
    flows.add(mod.writeShort(1).writeShort(4).writeZero(4));
  }

  /** Calls the observer with the address of each member that changes flows. */
  void onChange(Consumer<String> observer) {
    observers.add(observer);
  }

  /** Gives the packets that controllers send to a receiver. */
  void deliverTo(Consumer<Packet> receiver) {
    vms.add(receiver);
  }

  /** Sends a packet-in in the format NXT_PACKET_IN2 to all members that have asked for them. */
  void punt(String note, byte[] frame, Map<Field, Long> registers) {
    var fields = Unpooled.buffer();
    new TreeMap<>(registers)
        .forEach(
            (field, value) ->
                fields.writeInt(field.header()).writeBytes(Bits.of(value).bytes(field.length())));
    var out = extension(0, Protocol.NICIRA, Protocol.NX_PACKET_IN2);
    property(out, 0, frame);
    property(out, 6, ByteBufUtil.getBytes(fields));
    property(out, 7, note.getBytes(StandardCharsets.US_ASCII));
    listening().forEach(connection -> connection.send(out));
  }

  private Stream<Connection> listening() {
    connections.removeIf(connection -> !connection.end.isOpen());
    return connections.stream().filter(connection -> connection.configured);
  }

  private static void property(ByteBuf out, int type, byte[] value) {
    out.writeShort(type)
        .writeShort(4 + value.length)
        .writeBytes(value)
        .writeZero(-(4 + value.length) & 7);
  }

  private static ByteBuf message(int type, int xid) {
    return Unpooled.buffer(64)
        .writeByte(Protocol.VERSION)
        .writeByte(type)
        .writeShort(0)
        .writeInt(xid);
  }

  private static ByteBuf extension(int xid, int vendor, int type) {
    return message(Protocol.EXPERIMENTER, xid).writeInt(vendor).writeInt(type);
  }

  /** The switch's end of a connection. */
  final class Connection {
    private final Wires.End end;
    private final Consumer<byte[]> controller;
    private List<ByteBuf> bundle = new ArrayList<>();
    private int role = Protocol.ROLE_EQUAL;
    private boolean configured;

    private Connection(Wires.End end, Consumer<byte[]> controller) {
      this.end = end;
      this.controller = controller;
    }

    void established() {
      host.established(end);
      connections.add(this);
      send(message(Protocol.HELLO, 0));
    }

    /** Takes whole messages. */
    void received(byte[] bytes) {
      var all = Unpooled.wrappedBuffer(bytes);
      while (all.isReadable()) {
        handle(all.readSlice(all.getUnsignedShort(all.readerIndex() + 2)));
      }
    }

    private String member() {
      return end.peer().machine();
    }

    private void send(ByteBuf message) {
      var bytes = ByteBufUtil.getBytes(message.setShort(2, message.readableBytes()));
      end.send(() -> controller.accept(bytes));
    }

    private void handle(ByteBuf in) {
      int xid = in.getInt(4);
      switch (in.getUnsignedByte(1)) {
        case Protocol.ECHO_REQUEST -> send(message(Protocol.ECHO_REPLY, xid));
        case Protocol.FEATURES_REQUEST ->
            send(message(Protocol.FEATURES_REPLY, xid).writeLong(datapathId).writeZero(16));
        case Protocol.BARRIER_REQUEST -> send(message(Protocol.BARRIER_REPLY, xid));
        case Protocol.SET_ASYNC -> configured = true;
        case Protocol.ROLE_REQUEST -> role(in, xid);
        case Protocol.MULTIPART_REQUEST -> multipart(in, xid);
        case Protocol.GROUP_MOD -> unlessSlave(in, () -> summaries.group(in));
        case Protocol.EXPERIMENTER -> experimenter(in, xid);
        case Protocol.PACKET_OUT -> unlessSlave(in, () -> packetOut(in));
        case Protocol.METER_MOD -> unlessSlave(in, () -> meter(in.getShort(8), in.getInt(12)));
        default -> {}
      }
    }

    private void unlessSlave(ByteBuf request, Runnable action) {
      if (role == Protocol.ROLE_SLAVE) {
        refuse(request, Protocol.ERROR_BAD_REQUEST, Protocol.BAD_REQUEST_IS_SLAVE);
      } else {
        action.run();
      }
    }

    private void refuse(ByteBuf request, int type, int code) {
      send(
          message(Protocol.ERROR, request.getInt(4))
              .writeShort(type)
              .writeShort(code)
              .writeBytes(request, 0, Math.min(64, request.readableBytes())));
    }

    /** Section 6.3.6. */
    private void role(ByteBuf request, int xid) {
      int wanted = request.getInt(8);
      long asked = request.getLong(16);
      if (wanted == Protocol.ROLE_MASTER || wanted == Protocol.ROLE_SLAVE) {
        if (asked - generation.orElse(asked) < 0) {
          refuse(request, Protocol.ERROR_ROLE_REQUEST_FAILED, Protocol.ROLE_STALE);
          return;
        }
        generation = OptionalLong.of(asked);
      }
      if (wanted == Protocol.ROLE_MASTER) {
        promote(asked);
      } else if (wanted == Protocol.ROLE_EQUAL) {
        story.tell(host.name() + " has the deputy " + member());
      }
      role = wanted == Protocol.ROLE_NO_CHANGE ? role : wanted;
      send(
          message(Protocol.ROLE_REPLY, xid)
              .writeInt(role)
              .writeZero(4)
              .writeLong(generation.orElse(-1)));
    }

    private void promote(long asked) {
      story.tell(host.name() + " has the master " + member() + ", generation " + asked);
      if (!masters.computeIfAbsent(asked, first -> member()).equals(member())) {
        story.fail(host.name() + " has two masters in generation " + asked);
      }
      for (var other : connections) {
        if (other != this && other.role == Protocol.ROLE_MASTER) {
          other.role = Protocol.ROLE_SLAVE;
          other.send(
              extension(0, Protocol.ONF, Protocol.ONF_ROLE_STATUS)
                  .writeInt(Protocol.ROLE_SLAVE)
                  .writeZero(4)
                  .writeLong(asked));
        }
      }
    }

    private void experimenter(ByteBuf in, int xid) {
      switch (in.getInt(12)) {
        case Protocol.ONF_BUNDLE_ADD ->
            unlessSlave(in, () -> bundle.add(in.slice(24, in.readableBytes() - 24)));
        case Protocol.ONF_BUNDLE_CONTROL -> unlessSlave(in, () -> control(in, xid));
        case Protocol.NX_TLV_TABLE_MOD ->
            unlessSlave(in, () -> tunnelOptions.writeBytes(in, 24, in.readableBytes() - 24));
        case Protocol.NX_TLV_TABLE_REQUEST ->
            send(
                extension(xid, Protocol.NICIRA, Protocol.NX_TLV_TABLE_REPLY)
                    .writeZero(16)
                    .writeBytes(tunnelOptions.slice()));
        default -> {}
      }
    }

    private void control(ByteBuf request, int xid) {
      int type = request.getShort(20);
      if (type == Protocol.BUNDLE_COMMIT) {
        story.tell(host.name() + " applies " + bundle.size() + " changes of " + member());
        if (role != Protocol.ROLE_MASTER) {
          story.fail(host.name() + " obeys " + member() + ", which is not its master");
        }
        observers.forEach(observer -> observer.accept(member()));
        bundle.forEach(this::apply);
      }
      bundle = new ArrayList<>();
      // The type of each reply follows that of its request.
      var reply =
          extension(xid, Protocol.ONF, Protocol.ONF_BUNDLE_CONTROL).writeInt(request.getInt(16));
      send(reply.writeShort(type + 1).writeShort(request.getShort(22)));
    }

    private void apply(ByteBuf mod) {
      if (mod.getByte(1) == Protocol.GROUP_MOD) {
        summaries.group(mod);
      } else if (mod.getByte(25) == Protocol.FLOW_ADD) {
        flows.add(mod);
      } else {
        flows.delete(mod);
      }
    }

    private void meter(int command, int id) {
      meters.remove(id);
      if (command != Protocol.METER_DELETE) {
        meters.add(id);
      }
    }

    private void multipart(ByteBuf request, int xid) {
      int type = request.getUnsignedShort(8);
      var out = message(Protocol.MULTIPART_REPLY, xid).writeShort(type).writeZero(6);
      int empty = out.writerIndex();
      if (type == Protocol.MULTIPART_FLOW) {
        for (var flow : flows.all().sorted(Comparator.comparingLong(Flow::cookie)).toList()) {
          var mod = flow.mod();
          if (out.readableBytes() > PIECE) {
            send(out.setShort(10, Protocol.REPLY_MORE));
            out.setShort(10, 0).writerIndex(empty);
          }
          out.writeShort(mod.readableBytes())
              .writeByte(mod.getByte(24))
              .writeZero(9)
              .writeShort(mod.getShort(30))
              .writeZero(10)
              .writeLong(mod.getLong(8))
              .writeZero(16);
          out.writeBytes(mod, HEAD, mod.readableBytes() - HEAD);
        }
      } else if (type == Protocol.MULTIPART_METER_FEATURES) {
        out.writeInt(1 << 18).writeZero(12);
      } else if (type == Protocol.MULTIPART_METER_CONFIG) {
        meters.forEach(id -> out.writeShort(8).writeShort(0).writeInt(id));
      } else {
        summaries.reply(
            request,
            each -> flows.all().forEach(flow -> each.flow(flow.table(), flow.cookie())),
            out);
      }
      send(out);
    }

    private void packetOut(ByteBuf in) {
      int start = 24 + in.getUnsignedShort(16);
      var frame = ByteBufUtil.getBytes(in, start, in.readableBytes() - start);
      int type = in.getUnsignedShort(start + 12);
      if (in.getLong(start) >>> Short.SIZE == TunnelProbes.REQUEST
          || type == TunnelProbes.ETHERTYPE) {
        probes++;
        // The only register that a probe loads is the key of the other chassis.
        punt(Punt.TUNNEL_PROBE.name(), frame, Map.of(Field.CHASSIS, in.getLong(24 + 16)));
      } else if (type == RECEIPT) {
        punt("RECEIPT", frame, Map.of());
      } else if (ConntrackProbes.is(frame)) {
        punt(ConntrackProbes.NOTE, ConntrackProbes.stored(frame), Map.of());
      } else {
        vms.forEach(receiver -> receiver.accept(Packet.of(frame)));
      }
    }
  }
}
