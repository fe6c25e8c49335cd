package io.heddle.openflow.message;

import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Table;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Encodes actions for OpenFlow 1.3 (section 7.2.5), with Open vSwitch's extensions where the
 * standard has no such action, for example to copy one register to another.
 */
final class ActionBytes implements Action.Visitor<MessageBuffer> {
  private static final int NX_HEADER = 16;

  /** Length of an Ethernet header in bytes. */
  private static final int SHORTEST_FRAME = 14;

  /** Width of a conntrack zone number. */
  private static final int ZONE_BITS = 16;

  /**
   * Header flags of a learn action's spec: source of the value, and whether it is matched or
   * loaded.
   */
  private static final int LEARN_FROM_VALUE = 1 << 13;

  private static final int LEARN_MATCH = 0;
  private static final int LEARN_LOAD = 1 << 11;

  private final MessageBuffer out;
  private final long cookie;

  /**
   * @param cookie cookie of the flow that has these actions; learned flows get the same cookie
   */
  ActionBytes(MessageBuffer out, long cookie) {
    this.out = out;
    this.cookie = cookie;
  }

  void write(List<Action> actions) {
    actions.forEach(a -> a.accept(this));
  }

  @Override
  public MessageBuffer load(Action.Load load) {
    if (load.setsField()) {
      int start = out.size();
      out.u16(Protocol.ACTION_SET_FIELD).u16(0).u32(load.field().header());
      out.raw(load.value().bytes(load.field().length()));
      return end(start);
    }
    return nicira(Protocol.NX_REG_LOAD, 24)
        .u16(load.offset() << 6 | load.width() - 1)
        .u32(load.field().header())
        .u64(load.value().low());
  }

  @Override
  public MessageBuffer move(Action.Move move) {
    return nicira(Protocol.NX_REG_MOVE, 24)
        .u16(move.width())
        .u16(move.fromOffset())
        .u16(move.toOffset())
        .u32(move.from().header())
        .u32(move.to().header());
  }

  @Override
  public MessageBuffer stacked(Action.Stacked stacked) {
    return nicira(stacked.push() ? Protocol.NX_STACK_PUSH : Protocol.NX_STACK_POP, 24)
        .u16(0)
        .u32(stacked.header().header())
        .u16(stacked.header().width())
        .zeros(6);
  }

  @Override
  public MessageBuffer output(Action.Output output) {
    return out.u16(Protocol.ACTION_OUTPUT).u16(16).u32(output.port()).zeros(8);
  }

  @Override
  public MessageBuffer resubmit(Action.Resubmit resubmit) {
    return nicira(Protocol.NX_RESUBMIT_TABLE, NX_HEADER)
        .u16(Protocol.NX_IN_PORT)
        .u8(resubmit.table().number())
        .zeros(3);
  }

  @Override
  public MessageBuffer multipath(Action.Multipath multipath) {
    return nicira(Protocol.NX_MULTIPATH, 32)
        .u16(multipath.hash().ordinal())
        .u16(0)
        .zeros(2)
        .u16(Protocol.NX_HIGHEST_RANDOM_WEIGHT)
        .u16(multipath.members() - 1)
        .u32(0)
        .zeros(2)
        .u16(multipath.to().width() - 1)
        .u32(multipath.to().header());
  }

  @Override
  public MessageBuffer select(Action.Select select) {
    return group(select);
  }

  @Override
  public MessageBuffer recirculate(Action.Recirculate recirculate) {
    return group(recirculate);
  }

  @Override
  public MessageBuffer apart(Action.Apart apart) {
    return group(apart);
  }

  private MessageBuffer group(Action.Group group) {
    return out.u16(Protocol.ACTION_GROUP).u16(8).u32(group.group());
  }

  /** Open vSwitch calls the ports a bundle, of which the first one that is up is active. */
  @Override
  public MessageBuffer firstLive(Action.FirstLive first) {
    int start = out.size();
    nicira(Protocol.NX_BUNDLE_LOAD, 0)
        .u16(Protocol.NX_ACTIVE_BACKUP)
        .u16(Protocol.NX_HASH_ETH_SRC)
        .u16(0)
        .u32(Field.IN_PORT_REGISTER.header())
        .u16(first.ports().size())
        .u16(Action.FirstLive.WIDTH - 1)
        .u32(first.to().header())
        .zeros(4);
    first.ports().forEach(out::u16);
    return end(start);
  }

  @Override
  public MessageBuffer clone(Action.Clone clone) {
    int start = out.size();
    nicira(Protocol.NX_CLONE, 0).zeros(6);
    write(clone.actions());
    return end(start);
  }

  @Override
  public MessageBuffer learn(Action.Learn learn) {
    int start = out.size();
    nicira(Protocol.NX_LEARN2, 0)
        .u16(learn.idleSeconds())
        .u16(learn.ageSeconds())
        .u16(learn.priority())
        .u64(cookie)
        .u16(Protocol.NX_LEARN_DELETE_LEARNED)
        .u8(learn.table().number())
        .zeros(5)
        .u32(learn.limit())
        .zeros(4);
    learn.specs().forEach(this::spec);
    end(start);
    return learn.owner() == 0
        ? out
        : nicira(Protocol.NX_NOTE, 16)
            .u16((int) (learn.owner() >>> 32))
            .u32(learn.owner() & 0xffff_ffffL);
  }

  private void spec(Action.Spec spec) {
    if (spec instanceof Action.Spec.MatchField match) {
      copy(LEARN_MATCH, match.from(), match.to(), match.width());
    } else if (spec instanceof Action.Spec.LoadField load) {
      copy(LEARN_LOAD, load.from(), load.to(), load.from().width());
    } else if (spec instanceof Action.Spec.MatchValue match) {
      constant(LEARN_MATCH, match.value(), match.to(), match.width());
    } else if (spec instanceof Action.Spec.LoadValue load) {
      constant(LEARN_LOAD, load.value(), load.to(), load.to().width());
    }
  }

  private void constant(int use, Bits value, Field to, int width) {
    out.u16(LEARN_FROM_VALUE | use | width).raw(value.bytes((width + 15) / 16 * 2));
    whole(to);
  }

  private void copy(int use, Field from, Field to, int width) {
    out.u16(use | width);
    whole(from);
    whole(to);
  }

  /** Appends a field reference with bit offset 0. */
  private void whole(Field field) {
    out.u32(field.header()).u16(0);
  }

  @Override
  public MessageBuffer decTtl(Action.DecTtl decTtl) {
    return out.u16(Protocol.ACTION_DEC_NW_TTL).u16(8).zeros(4);
  }

  @Override
  public MessageBuffer vlan(Action.Vlan vlan) {
    return vlan == Action.Vlan.PUSH
        ? out.u16(Protocol.ACTION_PUSH_VLAN).u16(8).u16(0x8100).zeros(2)
        : out.u16(Protocol.ACTION_POP_VLAN).u16(8).zeros(4);
  }

  @Override
  public MessageBuffer checkLarger(Action.CheckLarger check) {
    return nicira(Protocol.NX_CHECK_PKT_LARGER, 24)
        .u16(check.bytes())
        .u16(check.to().number())
        .u32(check.to().field().header())
        .zeros(6);
  }

  /**
   * The switch returns the note with the packet-in. The meter belongs to this action, so it limits
   * only packet-ins; OpenFlow's meter instruction would limit the flow's other actions too.
   */
  @Override
  public MessageBuffer punt(Action.Punt punt) {
    int start = controller(punt.note());
    out.u16(Protocol.NX_CONTROLLER_METER).u16(8).u32(punt.meterId());
    return end(start);
  }

  /** The reason "no match" has its own queue under the switch's limit on packet-ins. */
  @Override
  public MessageBuffer copy(Action.Copy copy) {
    int start = controller(copy.note());
    out.u16(Protocol.NX_CONTROLLER_REASON).u16(5).u8(Protocol.REASON_NO_MATCH).zeros(3);
    out.u16(Protocol.NX_CONTROLLER_METER).u16(8).u32(copy.limit().id());
    return end(start);
  }

  /** Sends the packet to the controllers with a note that no flow has. */
  void toController(String note) {
    end(controller(note));
  }

  /** Begins a controller action, and returns its start. */
  private int controller(String userdata) {
    int start = out.size();
    nicira(Protocol.NX_CONTROLLER2, 0).zeros(6);
    int note = out.size();
    var text = userdata.getBytes(StandardCharsets.US_ASCII);
    out.u16(Protocol.NX_CONTROLLER_USERDATA).u16(4 + text.length).raw(text).padTo8(note);
    return start;
  }

  @Override
  public MessageBuffer ct(Action.Ct ct) {
    int start = out.size();
    nicira(Protocol.NX_CT, 0).u16(ct.commit() ? Protocol.NX_CT_COMMIT : 0);
    if (ct.zone() instanceof Action.Zone.Number zone) {
      out.u32(0).u16(zone.number());
    } else if (ct.zone() instanceof Action.Zone.In in) {
      out.u32(in.field().header()).u16(in.offset() << 6 | ZONE_BITS - 1);
    }
    out.u8(ct.next().map(Table::number).orElse(Protocol.NX_CT_NO_TABLE)).zeros(5);
    // Open vSwitch requires the NAT action before the actions that write fields.
    ct.translation().ifPresent(t -> TranslationBytes.write(t, out));
    write(ct.writes());
    return end(start);
  }

  @Override
  public MessageBuffer ctClear(Action.CtClear clear) {
    return nicira(Protocol.NX_CT_CLEAR, NX_HEADER).zeros(6);
  }

  @Override
  public MessageBuffer conjunction(Action.Conjunction conjunction) {
    return nicira(Protocol.NX_CONJUNCTION, NX_HEADER)
        .u8(conjunction.clause())
        .u8(conjunction.clauses())
        .u32(conjunction.id());
  }

  /** Open vSwitch stores the note with the flow, so that it can be read back. */
  @Override
  public MessageBuffer zoneOwner(Action.ZoneOwner owner) {
    return nicira(Protocol.NX_NOTE, Notes.ZONE_LENGTH)
        .u32(Notes.ZONE)
        .u16(owner.zone())
        .u64(owner.owner());
  }

  /** Stored like the owner of a zone. */
  @Override
  public MessageBuffer backendUse(Action.BackendUse use) {
    if (use.rule().isPresent()) {
      return NatNotes.write(
          use.rule().get(), nicira(Protocol.NX_NOTE, NatNotes.LENGTH).u32(Notes.BACKEND));
    }
    boolean v6 = use.service().isIpv6();
    return nicira(Protocol.NX_NOTE, Notes.BACKEND_LENGTH)
        .u32(Notes.BACKEND)
        .u8(v6 ? 6 : 4)
        .u8(use.protocol())
        .u16(use.servicePort())
        .u16(use.port())
        .u32(use.datapath())
        .raw(Bits.of(use.service()).bytes(Notes.ADDRESS))
        .raw(Bits.of(use.backend()).bytes(Notes.ADDRESS));
  }

  @Override
  public MessageBuffer sample(Action.Sample sample) {
    return nicira(Protocol.NX_SAMPLE, 24)
        .u16(sample.probability())
        .u32(sample.collectors())
        .u32(sample.domain())
        .u32(sample.point());
  }

  /**
   * Outputs a shortened packet to its own ingress port, which Open vSwitch skips. A reserved port
   * would do the same, but ovs-save could not restore the flow.
   */
  @Override
  public MessageBuffer isolate(Action.Isolate isolate) {
    Action.load(Field.IN_PORT_REGISTER, Protocol.NX_LAST_PORT).accept(this);
    return nicira(Protocol.NX_OUTPUT_TRUNC, NX_HEADER)
        .u16(Protocol.NX_LAST_PORT)
        .u32(SHORTEST_FRAME);
  }

  @Override
  public MessageBuffer flushMeter(Action.FlushMeter flush) {
    return nicira(Protocol.NX_OUTPUT_TRUNC, NX_HEADER).u16(Protocol.NX_LOCAL).u32(SHORTEST_FRAME);
  }

  @Override
  public MessageBuffer queue(Action.Queue queue) {
    return out.u16(Protocol.ACTION_SET_QUEUE).u16(8).u32(queue.id());
  }

  /** {@link FlowBytes} writes it as an instruction. */
  @Override
  public MessageBuffer police(Action.Police police) {
    return out;
  }

  private MessageBuffer nicira(int subtype, int length) {
    return out.u16(Protocol.ACTION_EXPERIMENTER).u16(length).u32(Protocol.NICIRA).u16(subtype);
  }

  /** Pads the action to 8 bytes and sets its length field, at offset 2. */
  private MessageBuffer end(int start) {
    out.padTo8(start).setU16(start + 2, out.size() - start);
    return out;
  }
}
