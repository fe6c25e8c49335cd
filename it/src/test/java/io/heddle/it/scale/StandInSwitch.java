package io.heddle.it.scale;

import static io.heddle.it.bench.BenchFigures.print;

import com.google.common.base.Throwables;
import io.heddle.feature.fabric.TunnelProbes;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Punt;
import io.heddle.framework.packet.Packet;
import io.heddle.it.simulation.ConntrackProbes;
import io.heddle.openflow.message.Protocol;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoop;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import io.netty.handler.timeout.ReadTimeoutException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;

/**
 * The OpenFlow side of a {@link StandIn}: roles, bundles, flows, meters and the mapping of tunnel
 * options. It accepts every flow, and returns every tunnel probe as if its tunnels worked.
 */
final class StandInSwitch {
  private static final int PIECE = 60_000;
  private static final int MOST_METERS = 1 << 18;

  /** Whether the counters of all ports grow between any two readings. */
  private static final boolean BUSY = Boolean.getBoolean("heddle.bench.busy");

  private final long datapathId;
  private final StandInFlows flows = new StandInFlows();
  private final StandInVms vms;

  /** The configuration of each meter, as in OpenFlow 1.3, section 7.3.5.13. */
  private final Map<Integer, byte[]> meters = new HashMap<>();

  private final Summaries summaries = new Summaries();
  private final ByteBuf tunnelOptions = Unpooled.buffer();
  private Optional<Connection> master = Optional.empty();
  private long generation = Long.MIN_VALUE;
  private long bundles;
  private long readBacks;
  private long meterChanges;
  private long dumps;
  private int ports;
  private long portReadings;
  private long masters;
  private long moves;
  private Optional<Integer> lastMasterPort = Optional.empty();

  /** The value of {@link #masters} at the last summary. Further ones are periodic checks. */
  private long summarised;

  StandInSwitch(long datapathId, EventLoop thread) {
    this.datapathId = datapathId;
    this.vms =
        new StandInVms(thread, (frame, registers) -> punt(Punt.DHCP.name(), frame, registers));
  }

  /** Sets the highest number of its ports. */
  void ports(int last) {
    ports = last;
  }

  /** Returns the handlers for a new connection. */
  List<ChannelHandler> handlers() {
    return List.of(new LengthFieldBasedFrameDecoder(0xffff, 2, 2, -4, 0), new Connection());
  }

  StandInFlows flows() {
    return flows;
  }

  /** The number of bundles that it has committed. */
  long bundles() {
    return bundles;
  }

  /** How often a controller has begun a session, and asked which flows the switch has. */
  long readBacks() {
    return readBacks;
  }

  /** The number of flows and meters that were added, changed or deleted. */
  long changes() {
    return flows.modifications() + meterChanges;
  }

  /** How often a controller has read all flows. */
  long dumps() {
    return dumps;
  }

  /** How often another connection has become the master. */
  long masters() {
    return masters;
  }

  /** How often another member has become the master. */
  long moves() {
    return moves;
  }

  /** The port on which the master listens. */
  Optional<Integer> masterPort() {
    return master.map(
        connection -> ((InetSocketAddress) connection.channel.remoteAddress()).getPort());
  }

  /** Starts some VMs at once; each future has the milliseconds until a lease. */
  List<CompletableFuture<Double>> boot(int count) {
    return flows.dhcpMatches().stream()
        .flatMap(match -> StandInVms.Vm.of(match).stream())
        .distinct()
        .limit(count)
        .map(vms::boot)
        .toList();
  }

  /**
   * Closes a connection. A lost one is expected, but not a message that the stand-in cannot read.
   */
  static void failed(ChannelHandlerContext context, Throwable cause) {
    if (!(cause instanceof IOException || cause instanceof ReadTimeoutException)) {
      print("a stand-in has failed: %s", Throwables.getStackTraceAsString(cause));
    }
    var unused = context.close();
  }

  /** Sends a packet-in in the format NXT_PACKET_IN2, unless there is no master. */
  private void punt(String note, byte[] frame, Map<Field, Long> registers) {
    var fields = Unpooled.buffer();
    registers.forEach(
        (field, value) ->
            fields.writeInt(field.header()).writeBytes(Bits.of(value).bytes(field.length())));
    var out = extension(0, Protocol.NICIRA, Protocol.NX_PACKET_IN2);
    property(out, 0, frame);
    property(out, 6, ByteBufUtil.getBytes(fields));
    property(out, 7, note.getBytes(StandardCharsets.US_ASCII));
    master.ifPresent(connection -> connection.send(out));
  }

  private static void property(ByteBuf out, int type, byte[] value) {
    out.writeShort(type)
        .writeShort(4 + value.length)
        .writeBytes(value)
        .writeZero(-(4 + value.length) & 7);
  }

  private static ByteBuf message(int type, int xid) {
    return Unpooled.buffer()
        .writeByte(Protocol.VERSION)
        .writeByte(type)
        .writeShort(0)
        .writeInt(xid);
  }

  private static ByteBuf extension(int xid, int vendor, int type) {
    return message(Protocol.EXPERIMENTER, xid).writeInt(vendor).writeInt(type);
  }

  private final class Connection extends SimpleChannelInboundHandler<ByteBuf> {
    private final List<Runnable> bundle = new ArrayList<>();
    private Channel channel;

    @Override
    public void channelActive(ChannelHandlerContext context) {
      channel = context.channel();
      send(message(Protocol.HELLO, 0));
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
      master = master.filter(connection -> connection != this);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      failed(context, cause);
    }

    void send(ByteBuf message) {
      var unused = channel.writeAndFlush(message.setShort(2, message.readableBytes()));
    }

    private boolean isMaster() {
      return master.equals(Optional.of(this));
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, ByteBuf in) {
      int xid = in.getInt(4);
      switch (in.getUnsignedByte(1)) {
        case Protocol.ECHO_REQUEST -> send(message(Protocol.ECHO_REPLY, xid));
        case Protocol.FEATURES_REQUEST ->
            send(message(Protocol.FEATURES_REPLY, xid).writeLong(datapathId).writeZero(16));
        case Protocol.BARRIER_REQUEST -> send(message(Protocol.BARRIER_REPLY, xid));
        case Protocol.ROLE_REQUEST -> role(in);
        case Protocol.MULTIPART_REQUEST -> multipart(in, xid);
        case Protocol.GROUP_MOD -> summaries.group(in);
        case Protocol.EXPERIMENTER -> experimenter(in, xid);
        case Protocol.PACKET_OUT -> packetOut(in);
        case Protocol.METER_MOD -> meter(in);
        default -> {}
      }
    }

    /** A configuration is like its meter-mod, with a length in place of the command. */
    private void meter(ByteBuf mod) {
      meterChanges++;
      if (mod.getShort(8) == Protocol.METER_DELETE) {
        meters.remove(mod.getInt(12));
      } else {
        int length = mod.readableBytes() - Protocol.HEADER;
        meters.put(
            mod.getInt(12), ByteBufUtil.getBytes(mod.setShort(8, length), Protocol.HEADER, length));
      }
    }

    private void refuse(ByteBuf request, int type, int code) {
      send(
          message(Protocol.ERROR, request.getInt(4))
              .writeShort(type)
              .writeShort(code)
              .writeBytes(request, 0, Math.min(64, request.readableBytes())));
    }

    /** OpenFlow 1.3, section 6.3.6. */
    private void role(ByteBuf request) {
      int role = request.getInt(8);
      long asked = request.getLong(16);
      if (role != Protocol.ROLE_NO_CHANGE && role != Protocol.ROLE_EQUAL) {
        if (generation != Long.MIN_VALUE && asked - generation < 0) {
          refuse(request, Protocol.ERROR_ROLE_REQUEST_FAILED, Protocol.ROLE_STALE);
          return;
        }
        generation = asked;
        masters += role == Protocol.ROLE_MASTER && !isMaster() ? 1 : 0;
        master = master.filter(connection -> connection != this);
      }
      if (role == Protocol.ROLE_MASTER) {
        var deposed =
            extension(0, Protocol.ONF, Protocol.ONF_ROLE_STATUS).writeInt(Protocol.ROLE_SLAVE);
        master.ifPresent(former -> former.send(deposed.writeZero(4).writeLong(generation)));
        master = Optional.of(this);
        moves += lastMasterPort.isEmpty() || lastMasterPort.equals(masterPort()) ? 0 : 1;
        lastMasterPort = masterPort();
      }
      var reply = message(Protocol.ROLE_REPLY, request.getInt(4));
      send(
          reply
              .writeInt(isMaster() ? Protocol.ROLE_MASTER : Protocol.ROLE_SLAVE)
              .writeZero(4)
              .writeLong(generation));
    }

    private void experimenter(ByteBuf in, int xid) {
      switch (in.getInt(12)) {
        case Protocol.ONF_BUNDLE_ADD -> add(in.slice(24, in.readableBytes() - 24));
        case Protocol.ONF_BUNDLE_CONTROL -> control(in, xid);
        case Protocol.NX_TLV_TABLE_MOD -> tunnelOptions.writeBytes(in, 24, in.readableBytes() - 24);
        case Protocol.NX_TLV_TABLE_REQUEST ->
            send(
                extension(xid, Protocol.NICIRA, Protocol.NX_TLV_TABLE_REPLY)
                    .writeZero(16)
                    .writeBytes(tunnelOptions.slice()));
        default -> {}
      }
    }

    private void add(ByteBuf mod) {
      if (mod.getByte(1) == Protocol.GROUP_MOD) {
        var kept = Unpooled.copiedBuffer(mod);
        bundle.add(() -> summaries.group(kept));
      } else if (StandInFlows.deletesAll(mod)) {
        bundle.add(flows::clear);
      } else {
        var change = StandInFlows.read(mod);
        bundle.add(() -> flows.apply(change));
      }
    }

    private void control(ByteBuf request, int xid) {
      int type = request.getShort(20);
      if (!isMaster()) {
        refuse(request, Protocol.ERROR_BAD_REQUEST, Protocol.BAD_REQUEST_IS_SLAVE);
      } else {
        if (type == Protocol.BUNDLE_COMMIT) {
          bundle.forEach(Runnable::run);
          bundles++;
        }
        // The type of each reply follows that of its request.
        var reply =
            extension(xid, Protocol.ONF, Protocol.ONF_BUNDLE_CONTROL).writeInt(request.getInt(16));
        send(reply.writeShort(type + 1).writeShort(request.getShort(22)));
      }
      bundle.clear();
    }

    private void multipart(ByteBuf request, int xid) {
      int type = request.getUnsignedShort(8);
      var pieces = new ArrayDeque<ByteBuf>();
      IntFunction<ByteBuf> room =
          bytes -> {
            if (!pieces.isEmpty() && pieces.peek().readableBytes() + bytes > PIECE) {
              send(pieces.pop().setShort(10, Protocol.REPLY_MORE));
            }
            if (pieces.isEmpty()) {
              pieces.push(message(Protocol.MULTIPART_REPLY, xid).writeShort(type).writeZero(6));
            }
            return pieces.peek();
          };
      if (type == Protocol.MULTIPART_AGGREGATE && summarised != masters) {
        summarised = masters;
        readBacks++;
      }
      if (type == Protocol.MULTIPART_FLOW) {
        dumps++;
        flows.dump(room);
      } else if (type == Protocol.MULTIPART_METER_FEATURES) {
        room.apply(16).writeInt(MOST_METERS).writeZero(12);
      } else if (type == Protocol.MULTIPART_METER_CONFIG) {
        meters.values().forEach(meter -> room.apply(meter.length).writeBytes(meter));
      } else if (type == Protocol.MULTIPART_METER) {
        meters.keySet().forEach(id -> room.apply(56).writeInt(id).writeShort(56).writeZero(50));
      } else if (type == Protocol.MULTIPART_PORT) {
        int wanted = request.getInt(16);
        long packets = BUSY ? 1_000 * ++portReadings : 0;
        for (int port = 1; port <= ports; port++) {
          if (wanted == port || wanted == Protocol.ALL_PORTS) {
            var counters =
                room.apply(112).writeInt(port).writeZero(4).writeLong(packets).writeLong(packets);
            counters.writeLong(500 * packets).writeLong(900 * packets).writeZero(72);
          }
        }
      } else {
        summaries.reply(request, flows::forEach, room.apply(0));
      }
      send(room.apply(0));
    }

    private void packetOut(ByteBuf in) {
      int start = 24 + in.getUnsignedShort(16);
      var frame =
          Unpooled.wrappedBuffer(ByteBufUtil.getBytes(in, start, in.readableBytes() - start));
      if (frame.getLong(0) >>> Short.SIZE == TunnelProbes.REQUEST
          || frame.getUnsignedShort(12) == TunnelProbes.ETHERTYPE) {
        // The only register that a probe loads is the key of the other chassis.
        var chassis = Map.of(Field.CHASSIS, in.getLong(24 + 16));
        // Geneve over an underlay of 1500 bytes.
        if (frame.readableBytes() <= 1456) {
          punt(Punt.TUNNEL_PROBE.name(), frame.array(), chassis);
        }
      } else if (ConntrackProbes.is(frame.array())) {
        punt(ConntrackProbes.NOTE, ConntrackProbes.stored(frame.array()), Map.of());
      } else {
        vms.received(Packet.of(frame.array()));
      }
    }
  }
}
