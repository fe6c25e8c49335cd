package io.heddle.openflow.message;

import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Limit;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Meter;
import io.heddle.framework.flow.Table;
import io.heddle.framework.flow.Translation;
import io.heddle.model.net.Address;
import io.heddle.openflow.update.BackendUses;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A flow read back from the message that adds it. Reading is strict: every length must be right and
 * every padding 0. It knows the formats from their specifications (OpenFlow 1.3 section 7; Open
 * vSwitch's nicira-ext.h and ofp-actions.c) and shares nothing with the encoder but numbers.
 */
record ReadFlow(Flow.Key key, long cookie, List<Action> actions, Optional<Table> next) {
  private static final Map<Integer, Field> FIELDS = new HashMap<>();

  static {
    Arrays.stream(Field.values())
        .forEach(f -> FIELDS.putIfAbsent(f.oxmClass() << 7 | f.oxmField(), f));
  }

  /** The flow without the rate of its meter, which the message does not contain. */
  static ReadFlow of(Flow flow) {
    var actions = new ArrayList<>(flow.actions());
    flow.police().ifPresent(limit -> actions.set(0, new Action.Police(known(limit.id()))));
    return new ReadFlow(flow.key(), flow.cookie(), actions, flow.next());
  }

  private static Limit known(int meter) {
    return new Limit(meter, Limit.Unit.KILOBITS, 1, 1);
  }

  /**
   * Reads consecutive bundle-add messages.
   *
   * @throws IllegalArgumentException if Open vSwitch could not read them
   */
  static List<ReadFlow> all(ByteBuffer messages) {
    var flows = new ArrayList<ReadFlow>();
    while (messages.hasRemaining()) {
      flows.add(message(part(messages, 2, 0)));
    }
    return flows;
  }

  private static ReadFlow message(ByteBuffer in) {
    expect("header", in, 1, Protocol.VERSION, 1, Protocol.EXPERIMENTER, 2, in.remaining());
    expect("bundle", in, 4, FlowBytes.XID, 4, Protocol.ONF, 4, Protocol.ONF_BUNDLE_ADD);
    expect("bundle", in, 4, FlowBytes.BUNDLE, 2, 0, 2, Protocol.BUNDLE_ATOMIC_ORDERED);
    expect("flow-mod", in, 1, Protocol.VERSION, 1, Protocol.FLOW_MOD, 2, in.remaining());
    expect("flow-mod", in, 4, FlowBytes.XID);
    long cookie = in.getLong();
    expect("cookie mask", in, 8, 0);
    var table = table(in.get());
    expect("command and timeouts", in, 1, Protocol.FLOW_ADD, 2, 0, 2, 0);
    int priority = in.getShort() & 0xffff;
    expect("buffer and outputs", in, 4, -1, 4, -1, 4, -1);
    expect("flags", in, 2, table == Table.PRESENCE && priority == 1 ? 1 : 0, 2, 0);
    var match = match(in);
    var actions = List.<Action>of();
    var next = Optional.<Table>empty();
    int meter = 0;
    while (in.hasRemaining()) {
      int type = in.getShort(in.position());
      var instruction = part(in, 2, 0);
      expect("instruction", instruction, 4, type << 16 | instruction.remaining());
      if (type == Protocol.INSTRUCTION_METER && meter == 0 && actions.isEmpty()) {
        meter = instruction.getInt();
        end(instruction);
      } else if (type == Protocol.INSTRUCTION_APPLY_ACTIONS
          && actions.isEmpty()
          && next.isEmpty()) {
        expect("padding", instruction, 4, 0);
        actions = actions(instruction, cookie);
      } else if (type == Protocol.INSTRUCTION_GOTO_TABLE && next.isEmpty()) {
        next = Optional.of(table(instruction.get()));
        expect("padding", instruction, 1, 0, 2, 0);
        end(instruction);
      } else {
        throw new IllegalArgumentException("instruction " + type);
      }
    }
    if (meter != 0) {
      var limited = new ArrayList<Action>(List.of(new Action.Police(known(meter))));
      limited.addAll(actions);
      actions = limited;
    }
    return new ReadFlow(new Flow.Key(table, priority, match), cookie, actions, next);
  }

  private static Match match(ByteBuffer in) {
    int length = in.getShort(in.position() + 2);
    var fields = part(in, 2, -length & 7);
    expect("match", fields, 2, Protocol.MATCH_OXM, 2, length);
    var match = Match.ALL;
    while (fields.position() < length) {
      int header = fields.getInt();
      var field = field(header);
      boolean masked = (header >> 8 & 1) == 1;
      if ((header & 0xff) != field.length() * (masked ? 2 : 1)) {
        throw new IllegalArgumentException(field + " is matched with " + (header & 0xff));
      }
      var value = bits(fields, field.length());
      match = match.and(field, value, masked ? bits(fields, field.length()) : field.all());
    }
    padding(fields, 7);
    return match;
  }

  private static List<Action> actions(ByteBuffer in, long cookie) {
    var actions = new ArrayList<Action>();
    while (in.hasRemaining()) {
      if (in.getShort(in.position() + 2) % 8 != 0) {
        throw new IllegalArgumentException("an action ends between two multiples of 8 bytes");
      }
      var action = part(in, 2, 0);
      int type = action.getShort() & 0xffff;
      action.getShort();
      if (type == Protocol.ACTION_EXPERIMENTER
          && action.getShort(action.position() + 4) == Protocol.NX_NOTE) {
        expect("experimenter", action, 4, Protocol.NICIRA, 2, Protocol.NX_NOTE);
        if (action.remaining() > 6 && action.getInt(action.position()) == Notes.BACKEND) {
          actions.add(BackendUses.read(action, action.position() - 10));
          continue;
        }
        if (action.remaining() > 6) {
          expect("mark", action, 4, Notes.ZONE);
          actions.add(new Action.ZoneOwner(action.getShort() & 0xffff, action.getLong()));
          continue;
        }
        actions.add(owned((Action.Learn) actions.remove(actions.size() - 1), action));
        continue;
      }
      if (type == Protocol.ACTION_EXPERIMENTER
          && action.getShort(action.position() + 4) == Protocol.NX_OUTPUT_TRUNC
          && action.getShort(action.position() + 6) != (short) Protocol.NX_LOCAL) {
        var ingress = actions.remove(actions.size() - 1);
        if (!ingress.equals(Action.load(Field.IN_PORT_REGISTER, Protocol.NX_LAST_PORT))) {
          throw new IllegalArgumentException("a shortened packet is sent after " + ingress);
        }
      }
      actions.add(
          switch (type) {
            case Protocol.ACTION_OUTPUT -> output(action);
            case Protocol.ACTION_SET_FIELD -> setField(action);
            case Protocol.ACTION_DEC_NW_TTL -> decTtl(action);
            case Protocol.ACTION_PUSH_VLAN -> vlan(Action.Vlan.PUSH, 0x8100, action);
            case Protocol.ACTION_POP_VLAN -> vlan(Action.Vlan.POP, 0, action);
            case Protocol.ACTION_SET_QUEUE -> new Action.Queue(action.getInt());
            case Protocol.ACTION_GROUP -> select(action.getInt());
            default -> nicira(type, action, cookie);
          });
      end(action);
    }
    return actions;
  }

  private static Action output(ByteBuffer in) {
    var output = Action.output(in.getInt());
    expect("nothing for controllers, and padding", in, 2, 0, 2, 0, 4, 0);
    return output;
  }

  private static Action setField(ByteBuffer in) {
    var field = whole(in.getInt());
    var value = bits(in, field.length());
    padding(in, 7);
    return new Action.Load(field, 0, field.width(), value);
  }

  private static Action select(int group) {
    if (group == Action.Recirculate.GROUP) {
      return new Action.Recirculate();
    }
    int members = group & (1 << Action.Select.WIDTH) - 1;
    var next = table((byte) (group >>> Action.Select.WIDTH));
    return members == 1 ? new Action.Apart(next) : new Action.Select(members, next, group >>> 20);
  }

  private static Action stacked(boolean push, ByteBuffer in) {
    expect("the offset", in, 2, 0);
    var header = whole(in.getInt());
    expect("the width, and padding", in, 1, 0, 1, header.width(), 6, 0);
    return new Action.Stacked(push, header);
  }

  private static Action vlan(Action.Vlan vlan, int type, ByteBuffer in) {
    expect("the type of a new tag, and padding", in, 1, type >> 8, 1, type & 0xff, 2, 0);
    return vlan;
  }

  private static Action decTtl(ByteBuffer in) {
    expect("padding", in, 4, 0);
    return Action.decTtl();
  }

  private static Action nicira(int type, ByteBuffer in, long cookie) {
    if (type != Protocol.ACTION_EXPERIMENTER) {
      throw new IllegalArgumentException("action " + type);
    }
    expect("experimenter", in, 4, Protocol.NICIRA);
    int subtype = in.getShort();
    return switch (subtype) {
      case Protocol.NX_REG_LOAD -> {
        int bits = in.getShort() & 0xffff;
        var field = whole(in.getInt());
        yield new Action.Load(field, bits >> 6, (bits & 0x3f) + 1, Bits.of(in.getLong()));
      }
      case Protocol.NX_REG_MOVE -> {
        int width = in.getShort();
        int from = in.getShort();
        int to = in.getShort();
        yield new Action.Move(whole(in.getInt()), from, whole(in.getInt()), to, width);
      }
      case Protocol.NX_STACK_PUSH -> stacked(true, in);
      case Protocol.NX_STACK_POP -> stacked(false, in);
      case Protocol.NX_MULTIPATH -> {
        var hash = Action.Multipath.Hash.values()[in.getShort()];
        expect("basis and padding", in, 2, 0, 2, 0);
        expect("algorithm", in, 2, Protocol.NX_HIGHEST_RANDOM_WEIGHT);
        int members = 1 + (in.getShort() & 0xffff);
        expect("argument, and padding", in, 4, 0, 2, 0);
        int width = 1 + in.getShort();
        var to = whole(in.getInt());
        expect("width", ByteBuffer.allocate(2).putShort(0, (short) width), 2, to.width());
        yield new Action.Multipath(hash, members, to);
      }
      case Protocol.NX_BUNDLE_LOAD -> {
        expect("algorithm", in, 2, Protocol.NX_ACTIVE_BACKUP, 2, Protocol.NX_HASH_ETH_SRC, 2, 0);
        expect("kind of members", in, 4, Field.IN_PORT_REGISTER.header());
        int members = in.getShort() & 0xffff;
        expect("16 bits", in, 2, Action.FirstLive.WIDTH - 1);
        var to = whole(in.getInt());
        expect("padding", in, 4, 0);
        var ports = Stream.generate(() -> in.getShort() & 0xffff).limit(members).toList();
        padding(in, 7);
        yield new Action.FirstLive(ports, to);
      }
      case Protocol.NX_CHECK_PKT_LARGER -> {
        int bytes = in.getShort() & 0xffff;
        int bit = in.getShort();
        var flag = Arrays.stream(Flag.values()).filter(f -> f.number() == bit).findAny();
        expect("where to", in, 4, flag.orElseThrow().field().header(), 6, 0);
        yield new Action.CheckLarger(bytes, flag.orElseThrow());
      }
      case Protocol.NX_RESUBMIT_TABLE -> {
        expect("port", in, 2, Protocol.NX_IN_PORT);
        var resubmit = Action.resubmit(table(in.get()));
        expect("padding", in, 1, 0, 2, 0);
        yield resubmit;
      }
      case Protocol.NX_CLONE -> {
        expect("padding", in, 2, 0, 4, 0);
        yield new Action.Clone(actions(in, cookie));
      }
      case Protocol.NX_CT -> ct(in, cookie);
      case Protocol.NX_CT_CLEAR -> {
        expect("padding", in, 2, 0, 4, 0);
        yield Action.ctClear();
      }
      case Protocol.NX_CONJUNCTION -> {
        int clause = in.get();
        int clauses = in.get();
        yield new Action.Conjunction(in.getInt(), clause, clauses);
      }
      case Protocol.NX_SAMPLE ->
          new Action.Sample(
              in.getShort() & 0xffff,
              Integer.toUnsignedLong(in.getInt()),
              Integer.toUnsignedLong(in.getInt()),
              Integer.toUnsignedLong(in.getInt()));
      case Protocol.NX_OUTPUT_TRUNC -> {
        boolean local = in.getShort(in.position()) == (short) Protocol.NX_LOCAL;
        expect("port and length", in, 2, local ? Protocol.NX_LOCAL : Protocol.NX_LAST_PORT, 4, 14);
        yield local ? new Action.FlushMeter() : new Action.Isolate();
      }
      case Protocol.NX_LEARN2 -> learn(in, cookie);
      case Protocol.NX_CONTROLLER2 -> punt(in);
      default -> throw new IllegalArgumentException("action " + subtype + " of Open vSwitch's");
    };
  }

  private static Action ct(ByteBuffer in, long cookie) {
    boolean commit = in.getShort() == Protocol.NX_CT_COMMIT;
    int zoneField = in.getInt();
    int zone = in.getShort() & 0xffff;
    int next = in.get() & 0xff;
    expect("padding, and no helper", in, 1, 0, 2, 0, 2, 0);
    boolean translates = in.remaining() > 0 && in.getShort(in.position() + 8) == Protocol.NX_NAT;
    var translation =
        translates ? Optional.of(translation(part(in, 2, 0))) : Optional.<Translation>empty();
    return new Action.Ct(
        zoneField == 0
            ? new Action.Zone.Number(zone)
            : new Action.Zone.In(whole(zoneField), zone >> 6),
        commit,
        next == Protocol.NX_CT_NO_TABLE ? Optional.empty() : Table.of(next),
        translation,
        actions(in, cookie));
  }

  private static Translation translation(ByteBuffer in) {
    expect("experimenter", in, 2, -1, 2, in.limit(), 4, Protocol.NICIRA, 2, Protocol.NX_NAT);
    expect("padding", in, 2, 0);
    var kind = Translation.Kind.values()[in.getShort()];
    int present = in.getShort();
    boolean v6 = (present & TranslationBytes.IPV6_FIRST) != 0;
    boolean addressed =
        (present & (TranslationBytes.IPV4_FIRST | TranslationBytes.IPV6_FIRST)) != 0;
    var addresses =
        addressed
            ? Optional.of(new Translation.Range<>(ip(in, v6), ip(in, v6)))
            : Optional.<Translation.Range<Address>>empty();
    var ports =
        (present & TranslationBytes.PORT_FIRST) != 0
            ? Optional.of(new Translation.Range<>(in.getShort() & 0xffff, in.getShort() & 0xffff))
            : Optional.<Translation.Range<Integer>>empty();
    padding(in, 7);
    return new Translation(kind, addresses, ports);
  }

  private static Address ip(ByteBuffer in, boolean v6) {
    return (v6 ? Family.IPV6 : Family.IPV4).address(bits(in, v6 ? 16 : 4));
  }

  private static Action punt(ByteBuffer in) {
    expect("padding", in, 2, 0, 4, 0);
    int length = in.getShort(in.position() + 2);
    var note = part(in, 2, -length & 7);
    expect("user data", note, 2, Protocol.NX_CONTROLLER_USERDATA, 2, length);
    var text = new byte[length - 4];
    note.get(text);
    padding(note, 7);
    var copy = Action.Copy.read(new String(text, StandardCharsets.US_ASCII));
    if (copy.isPresent()) {
      expect("reason", in, 2, Protocol.NX_CONTROLLER_REASON, 2, 5, 4, 0);
      expect("meter", in, 2, Protocol.NX_CONTROLLER_METER, 2, 8);
      return new Action.Copy(
          copy.get().capture(), copy.get().payload(), copy.get().limit().withId(in.getInt()));
    }
    var punt = Action.Punt.read(new String(text, StandardCharsets.US_ASCII)).orElseThrow();
    expect("meter", in, 2, Protocol.NX_CONTROLLER_METER, 2, 8);
    int meter = in.getInt();
    if (punt.subject() != 0 || Meter.defined(meter)) {
      return new Action.Punt(punt.reason(), punt.limit().withId(meter), punt.subject());
    }
    return IntStream.range(0, Meter.SHARES)
        .mapToObj(share -> new Action.Punt(punt.reason(), share))
        .filter(shared -> shared.meterId() == meter)
        .findFirst()
        .orElseThrow();
  }

  private static Action learn(ByteBuffer in, long cookie) {
    int idle = in.getShort() & 0xffff;
    int age = in.getShort() & 0xffff;
    int priority = in.getShort() & 0xffff;
    expect("cookie and flags", in, 8, cookie, 2, Protocol.NX_LEARN_DELETE_LEARNED);
    var table = table(in.get());
    expect("timeouts after FIN, and padding", in, 1, 0, 2, 0, 2, 0);
    int limit = in.getInt();
    expect("where the result goes", in, 2, 0, 2, 0);
    var specs = new ArrayList<Action.Spec>();
    // A header of 0 or the end of the action ends the list of specifications.
    while (in.remaining() >= 2 && in.getShort(in.position()) != 0) {
      specs.add(spec(in));
    }
    padding(in, 7);
    return new Action.Learn(table, priority, age, idle, limit, specs, 0);
  }

  /** A note action after the learn action contains the owner of the learned flows. */
  private static Action owned(Action.Learn learn, ByteBuffer note) {
    long owner = (note.getShort() & 0xffffL) << 32 | (note.getInt() & 0xffff_ffffL);
    return new Action.Learn(
        learn.table(),
        learn.priority(),
        learn.ageSeconds(),
        learn.idleSeconds(),
        learn.limit(),
        learn.specs(),
        owner);
  }

  private static Action.Spec spec(ByteBuffer in) {
    int header = in.getShort();
    int width = header & 0x7ff;
    boolean value = (header >> 13 & 1) == 1;
    boolean load = (header >> 11 & 3) == 1;
    if (value) {
      var bits = bits(in, (width + 15) / 16 * 2);
      var field = learnField(in, width);
      return load
          ? new Action.Spec.LoadValue(bits, field)
          : new Action.Spec.MatchValue(bits, field, width);
    }
    var from = learnField(in, width);
    var to = learnField(in, width);
    return load ? new Action.Spec.LoadField(from, to) : new Action.Spec.MatchField(from, to, width);
  }

  private static Field learnField(ByteBuffer in, int width) {
    var field = whole(in.getInt());
    expect("offset", in, 2, 0);
    if (field.width() < width) {
      throw new IllegalArgumentException(width + " bits of " + field);
    }
    return field;
  }

  private static Field field(int header) {
    var field = FIELDS.get(header >>> 9);
    if (field == null) {
      throw new IllegalArgumentException("there is no field %08x".formatted(header));
    }
    return field;
  }

  /** The field of a header without a mask, which contains the length of the whole field. */
  private static Field whole(int header) {
    var field = field(header);
    if ((header & 0x1ff) != field.length()) {
      throw new IllegalArgumentException(
          "%s does not have the header %08x".formatted(field, header));
    }
    return field;
  }

  private static Table table(byte number) {
    return Table.of(number & 0xff)
        .orElseThrow(() -> new IllegalArgumentException("table " + number));
  }

  private static Bits bits(ByteBuffer in, int length) {
    var bytes = new byte[length];
    in.get(bytes);
    return Bits.of(bytes);
  }

  /** Cuts off a structure whose length is at that offset; adds {@code more} to the length. */
  private static ByteBuffer part(ByteBuffer in, int lengthAt, int more) {
    int length = (in.getShort(in.position() + lengthAt) & 0xffff) + more;
    if (length < 4 || length > in.remaining()) {
      throw new IllegalArgumentException("a length of " + length + " of " + in.remaining());
    }
    var part = in.slice(in.position(), length);
    in.position(in.position() + length);
    return part;
  }

  /**
   * @param layout alternately a length in bytes and the number that is expected there
   */
  private static void expect(String what, ByteBuffer in, long... layout) {
    for (int i = 0; i < layout.length; i += 2) {
      int length = (int) layout[i];
      var found = bits(in, length);
      var expected = Bits.of(layout[i + 1]).and(Bits.ones(8 * length));
      if (!found.equals(expected)) {
        throw new IllegalArgumentException(what + " is " + found + ", not " + expected);
      }
    }
  }

  private static void padding(ByteBuffer in, int most) {
    if (in.remaining() > most) {
      throw new IllegalArgumentException(in.remaining() + " bytes of padding");
    }
    expect("padding", in, in.remaining(), 0);
  }

  private static void end(ByteBuffer in) {
    if (in.hasRemaining()) {
      throw new IllegalArgumentException(in.remaining() + " bytes too many");
    }
  }
}
