package io.heddle.openflow.message;

import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Limit;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Table;
import io.heddle.framework.punt.Injection;
import io.heddle.openflow.wire.OpenflowMessage;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Encodes all messages to a switch other than flows. */
public final class Requests {
  /** Size of a multipart request before its body, in bytes. */
  private static final int MULTIPART = 16;

  private Requests() {}

  /** Announces only OpenFlow 1.3 (section 7.5.1). */
  public static byte[] hello() {
    return message(Protocol.HELLO, 0, 16)
        .u16(Protocol.HELLO_VERSION_BITMAP)
        .u16(8)
        .u32(1 << Protocol.VERSION)
        .toArray();
  }

  public static byte[] helloFailed(String why) {
    var text = why.getBytes(StandardCharsets.US_ASCII);
    return message(Protocol.ERROR, 0, 12 + text.length)
        .u16(Protocol.ERROR_HELLO_FAILED)
        .u16(0)
        .raw(text)
        .toArray();
  }

  public static byte[] features(int xid) {
    return message(Protocol.FEATURES_REQUEST, xid, Protocol.HEADER).toArray();
  }

  public static byte[] echo(int xid) {
    return message(Protocol.ECHO_REQUEST, xid, Protocol.HEADER).toArray();
  }

  /** Returns the request's bytes as a reply. */
  public static byte[] echoReply(OpenflowMessage request) {
    var reply = request.bytes().clone();
    reply[1] = Protocol.ECHO_REPLY;
    return reply;
  }

  public static byte[] barrier(int xid) {
    return message(Protocol.BARRIER_REQUEST, xid, Protocol.HEADER).toArray();
  }

  /**
   * Role request (section 7.3.9). The switch refuses an older generation ID than it has seen as
   * stale.
   */
  public static byte[] role(int xid, int role, long generation) {
    return message(Protocol.ROLE_REQUEST, xid, 24).u32(role).u32(0).u64(generation).toArray();
  }

  /**
   * Several messages with one ID. The switch sends the packet-ins and notices of deletion that
   * flows ask for, and no other asynchronous messages. Slaves get packet-ins too, so that they
   * notice a master that does not answer. Flows can match the ports of first fragments.
   *
   * @param copies whether it also sends the copies for captures. Only the master may ask for them:
   *     the role of a deputy shares the master's mask, and an overloaded switch gets deputies
   */
  public static byte[] configuration(int xid, boolean copies) {
    var out = message(Protocol.EXPERIMENTER, xid, 20);
    out.u32(Protocol.NICIRA)
        .u32(Protocol.NX_SET_PACKET_IN_FORMAT)
        .u32(Protocol.NX_FORMAT_PACKET_IN2);
    header(out, Protocol.SET_ASYNC, xid, 32)
        .u32(Protocol.PACKETS_OF_ACTIONS | (copies ? 1 << Protocol.REASON_NO_MATCH : 0))
        .u32(Protocol.PACKETS_OF_ACTIONS)
        .zeros(8)
        .u32(Protocol.REMOVED_BY_DELETION)
        .zeros(4);
    header(out, Protocol.SET_CONFIG, xid, 12)
        .u16(Protocol.FRAGMENTS_NX_MATCH)
        .u16(Protocol.MISS_SEND_LENGTH);
    return out.toArray();
  }

  /** Adds or changes a meter, which drops packets above its rate. */
  public static void meter(MessageBuffer out, int xid, int command, Limit limit) {
    boolean kilobits = limit.unit() == Limit.Unit.KILOBITS;
    header(out, Protocol.METER_MOD, xid, 32)
        .u16(command)
        .u16(kilobits ? Protocol.METER_KILOBITS_AND_BURST : Protocol.METER_PACKETS_AND_BURST)
        .u32(limit.id());
    out.u16(Protocol.METER_BAND_DROP).u16(16).u32(limit.rate()).u32(limit.burst()).zeros(4);
  }

  public static void deleteMeter(MessageBuffer out, int xid, int id) {
    header(out, Protocol.METER_MOD, xid, 16).u16(Protocol.METER_DELETE).u16(0).u32(id);
  }

  /** Adds a group, or writes its buckets again if it exists. */
  public static void group(MessageBuffer out, int xid, Action.Group select) {
    boolean indirect = select instanceof Action.Apart;
    int start = out.size();
    header(out, Protocol.GROUP_MOD, xid, 0)
        .u16(Protocol.GROUP_ADD_OR_MODIFY)
        .u8(indirect ? Protocol.GROUP_INDIRECT : Protocol.GROUP_SELECT)
        .zeros(1)
        .u32(select.group());
    for (int member = 0; member < select.members(); member++) {
      int bucket = out.size();
      out.u16(0).u16(indirect ? 0 : 1).u32(Protocol.ANY).u32(Protocol.ANY).zeros(4);
      new ActionBytes(out, 0).write(select.chosen(member));
      out.setU16(bucket, out.size() - bucket);
    }
    out.setU16(start + 2, out.size() - start);
  }

  /** Two messages with one ID: requests for the meter features and for all meters. */
  public static byte[] meters(int xid) {
    var out = message(Protocol.MULTIPART_REQUEST, xid, 16);
    out.u16(Protocol.MULTIPART_METER_FEATURES).u16(0).u32(0);
    header(out, Protocol.MULTIPART_REQUEST, xid, 24);
    return allMeters(out, Protocol.MULTIPART_METER_CONFIG).toArray();
  }

  /** Requests what all meters have counted. */
  public static byte[] meterStatistics(int xid) {
    var out = message(Protocol.MULTIPART_REQUEST, xid, 24);
    return allMeters(out, Protocol.MULTIPART_METER).toArray();
  }

  /** Requests the counters of a port, or of {@link Protocol#ALL_PORTS}. */
  public static byte[] portStatistics(int xid, int port) {
    var out = message(Protocol.MULTIPART_REQUEST, xid, 24);
    return out.u16(Protocol.MULTIPART_PORT).zeros(6).u32(port).u32(0).toArray();
  }

  private static MessageBuffer allMeters(MessageBuffer out, int type) {
    return out.u16(type).u16(0).u32(0).u32(Protocol.ALL_METERS).u32(0);
  }

  /** Packet-out. The switch does not answer it, so it has no transaction ID. */
  public static byte[] packetOut(Injection injection) {
    return packetOut(
        0, ingress(injection), out -> out.write(actions(injection)), injection.packet().bytes());
  }

  /** Makes the switch send a receipt to all its controllers. */
  public static byte[] packetOut(Receipt receipt) {
    return packetOut(
        0, Protocol.PORT_CONTROLLER, out -> out.toController(Receipt.NOTE), receipt.frame());
  }

  static byte[] packetOut(int xid, long ingress, Consumer<ActionBytes> writer, byte[] frame) {
    var out = message(Protocol.PACKET_OUT, xid, 0);
    out.u32(Protocol.NO_BUFFER).u32(ingress).u16(0).zeros(6);
    int actions = out.size();
    writer.accept(new ActionBytes(out, 0));
    out.setU16(actions - 8, out.size() - actions);
    out.raw(frame);
    out.setU16(2, out.size());
    return out.toArray();
  }

  /**
   * The port that the packet came by, if it is known and real. The message must name it: Open
   * vSwitch loses the packet at the next connection tracking if an action sets it.
   */
  private static long ingress(Injection injection) {
    var register = Field.IN_PORT_REGISTER;
    long port = injection.registers().getOrDefault(register, Bits.ZERO).and(register.all()).low();
    return port > 0 && port < Protocol.NX_FIRST_RESERVED ? port : Protocol.PORT_CONTROLLER;
  }

  private static List<Action> actions(Injection injection) {
    var registers = new TreeMap<>(injection.registers());
    registers.remove(Field.IN_PORT_REGISTER);
    var actions = new ArrayList<Action>();
    registers.forEach(
        (field, value) -> {
          for (int at = 0; at < field.width(); at += Long.SIZE) {
            int width = Math.min(field.width() - at, Long.SIZE);
            var part = value.shiftRight(at).and(Bits.ones(width));
            actions.add(new Action.Load(field, at, width, part));
          }
        });
    actions.add(Action.resubmit(injection.table()));
    return actions;
  }

  /** Deletes all flows of a table. */
  public static byte[] clear(int xid, Table table) {
    var out = header(new MessageBuffer(64), Protocol.FLOW_MOD, xid, 0).zeros(16);
    out.u8(table.number())
        .u8(Protocol.FLOW_DELETE)
        .zeros(6)
        .u32(Protocol.ANY)
        .u32(Protocol.ANY)
        .u32(Protocol.ANY)
        .zeros(4);
    FlowBytes.match(out, Match.ALL);
    out.setU16(2, out.size());
    return out.toArray();
  }

  /** Requests all flows of all tables. */
  public static byte[] flows(int xid) {
    return flows(xid, Protocol.ALL_TABLES, 0, 0, Match.ALL);
  }

  /**
   * Requests the flows of a table.
   *
   * @param mask the bits of the cookie that must be equal; 0 for all flows
   * @param match only flows that match nothing else
   */
  public static byte[] flows(int xid, int table, long cookie, long mask, Match match) {
    var out = multipart(new MessageBuffer(64), xid, Protocol.MULTIPART_FLOW);
    return chooseFlows(out, table, cookie, mask, match);
  }

  /**
   * Three messages with one ID: requests for the groups, for the number of flows in each table, and
   * for the number of flows whose cookies have none of the bits.
   */
  public static byte[] summary(int xid, long bits) {
    var out = multipart(new MessageBuffer(96), xid, Protocol.MULTIPART_GROUP_DESCRIPTION);
    multipart(out, xid, Protocol.MULTIPART_TABLE);
    multipart(out, xid, Protocol.MULTIPART_AGGREGATE);
    return chooseFlows(out, Protocol.ALL_TABLES, 0, bits, Match.ALL);
  }

  private static MessageBuffer multipart(MessageBuffer out, int xid, int type) {
    return header(out, Protocol.MULTIPART_REQUEST, xid, MULTIPART).u16(type).zeros(6);
  }

  /** Completes the multipart request that the buffer ends with. */
  private static byte[] chooseFlows(
      MessageBuffer out, int table, long cookie, long mask, Match match) {
    int start = out.size() - MULTIPART;
    out.u8(table).zeros(3).u32(Protocol.ANY).u32(Protocol.ANY).u32(0).u64(cookie).u64(mask);
    FlowBytes.match(out, match);
    out.setU16(start + 2, out.size() - start);
    return out.toArray();
  }

  public static byte[] bundle(int xid, int control) {
    return message(Protocol.EXPERIMENTER, xid, 24)
        .u32(Protocol.ONF)
        .u32(Protocol.ONF_BUNDLE_CONTROL)
        .u32(FlowBytes.BUNDLE)
        .u16(control)
        .u16(Protocol.BUNDLE_ATOMIC_ORDERED)
        .toArray();
  }

  /** One message per conntrack zone, all with the same ID. The switch does not answer them. */
  public static byte[] flushZones(int xid, List<Integer> zones) {
    var out = new MessageBuffer(24 * zones.size());
    for (int zone : zones) {
      header(out, Protocol.EXPERIMENTER, xid, 24)
          .u32(Protocol.NICIRA)
          .u32(Protocol.NX_CT_FLUSH_ZONE)
          .zeros(6)
          .u16(zone);
    }
    return out.toArray();
  }

  public static byte[] tunnelOptions(int xid) {
    return message(Protocol.EXPERIMENTER, xid, 16)
        .u32(Protocol.NICIRA)
        .u32(Protocol.NX_TLV_TABLE_REQUEST)
        .toArray();
  }

  public static byte[] addTunnelOption(int xid, TunnelOption option) {
    return message(Protocol.EXPERIMENTER, xid, 32)
        .u32(Protocol.NICIRA)
        .u32(Protocol.NX_TLV_TABLE_MOD)
        .u16(0)
        .zeros(6)
        .u16(option.optionClass())
        .u8(option.type())
        .u8(option.length())
        .u16(option.index())
        .zeros(2)
        .toArray();
  }

  private static MessageBuffer message(int type, int xid, int length) {
    return header(new MessageBuffer(Math.max(length, 64)), type, xid, length);
  }

  static MessageBuffer header(MessageBuffer out, int type, int xid, int length) {
    return out.u8(Protocol.VERSION).u8(type).u16(length).u32(xid);
  }
}
