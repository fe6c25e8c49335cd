package io.heddle.framework.flow;

import com.google.common.base.Joiner;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** Checks rules that all flows must follow. A violation is a bug, never the result of bad input. */
final class FlowCheck {
  private static final Set<Field> DISCOVERY =
      EnumSet.of(Field.ND_TARGET, Field.ND_SLL, Field.ND_TLL);

  /**
   * The bits that flows have used rightly, by table number and field, so that their registers are
   * searched only once. Needs no lock: a lost entry is found again.
   */
  private static final Bits[][] ALIVE = new Bits[1 << Byte.SIZE][Field.values().length];

  private FlowCheck() {}

  static void check(Flow flow) {
    var table = flow.table();
    require(!table.learned(), flow, "is in a table that only the switch fills");
    // Loops by index, here and below, because there are very many flows.
    var match = flow.match();
    for (int i = 0; i < match.size(); i++) {
      checkMatch(flow, match.field(i), match.mask(i));
    }
    for (int i = 0; i < match.sharedFlags().size(); i++) {
      checkLifetime(flow, match.sharedFlags().get(i));
    }
    checkActions(flow, flow.actions());
    require(punts(flow.actions()) <= 1, flow, "punts twice");
    boolean first = polices(flow.actions()) == (flow.police().isPresent() ? 1 : 0);
    require(first, flow, "limits packets after another action");
    require(
        flow.police().isEmpty() || DatapathCheck.flushesMeter(flow.actions()),
        flow,
        "does not flush its meter, which can hang ovs-vswitchd");
    checkConjunctions(flow);
  }

  static void checkBand(Flow flow, Band band) {
    var bands = flow.table().bands();
    boolean own = bands.isPresent() && bands.get().names().containsKey(band);
    require(own, flow, "names a band of another table");
    require(band.contains(flow.priority()), flow, "is outside its band, ", band);
  }

  static void checkPlaced(Flow flow, boolean placed) {
    require(placed || !flow.table().hasBands(), flow, "names none of its table's bands");
  }

  static void checkCause(Flow flow) {
    boolean declared = !flow.drops() || flow.cause().isPresent();
    require(declared, flow, "drops packets, but neither it nor its table declares a cause");
  }

  /** Open vSwitch accepts only notes beside conjunction actions. */
  private static void checkConjunctions(Flow flow) {
    int conjunctions = 0;
    for (int i = 0; i < flow.actions().size(); i++) {
      conjunctions += flow.actions().get(i) instanceof Action.Conjunction ? 1 : 0;
    }
    boolean alone = conjunctions == 0 || conjunctions == flow.actions().size();
    require(alone, flow, "combines a conjunction with something else");
  }

  /**
   * Whether the action translates the packet. Only the packet that returns from connection tracking
   * can be used then: in the rest of the flow Open vSwitch matches the old headers but sends the
   * new ones.
   */
  private static boolean translates(Action action) {
    return action instanceof Action.Ct ct && ct.translation().isPresent();
  }

  /** Checks only the next table; the rest of the flow was checked before. */
  static void checkNext(Flow flow, Table next) {
    var actions = flow.actions();
    boolean translated = !actions.isEmpty() && translates(actions.get(actions.size() - 1));
    require(!translated, flow, "continues with a translated packet");
    boolean clause = !actions.isEmpty() && actions.get(0) instanceof Action.Conjunction;
    require(!clause, flow, "combines a conjunction with something else");
    require(next.compareTo(flow.table()) > 0, flow, "goes back to ", next);
    checkStage(flow, next);
  }

  /** A packet must enter a stage at its first table; other tables are internal to the stage. */
  static void checkStage(Flow flow, Table next) {
    boolean entered = next.stage() == flow.table().stage() || next == Table.first(next.stage());
    require(entered, flow, "enters a stage in the middle, at ", next);
  }

  /** Includes copies, because each one loads the meter and the controller. */
  private static int punts(List<Action> actions) {
    int punts = 0;
    for (int i = 0; i < actions.size(); i++) {
      var action = actions.get(i);
      if (action instanceof Action.Clone clone) {
        punts += punts(clone.actions());
      } else if (action instanceof Action.Punt) {
        punts++;
      }
    }
    return punts;
  }

  private static int polices(List<Action> actions) {
    int polices = 0;
    for (int i = 0; i < actions.size(); i++) {
      if (actions.get(i) instanceof Action.Clone clone) {
        polices += polices(clone.actions());
      } else if (actions.get(i) instanceof Action.Police) {
        polices++;
      }
    }
    return polices;
  }

  private static void checkMatch(Flow flow, Field field, Bits mask) {
    // A table that declares FLAGS may match all flags, whichever field contains them.
    var declared = mask.overlaps(Register.besideFlags(field)) ? field : Field.FLAGS;
    require(flow.table().matches().contains(declared), flow, "matches ", field);
    require(
        mask.equals(field.all()) || field.maskable(), flow, "matches only some bits of ", field);
    checkLifetime(flow, flow.table(), field, mask);
    boolean twice = field == Field.MARKS && flow.match().get(Field.FUNCTION).isPresent();
    require(!twice, flow, "matches two fields of one register, which OpenFlow refuses");
    require(
        !DatapathCheck.preventsOffload(flow.table(), field, mask),
        flow,
        "matches snat or dnat, which TC lacks");
  }

  static void checkActions(Flow flow, List<Action> actions) {
    var check = new ActionCheck(flow);
    boolean enters = false;
    boolean clears = flow.table().stage() == Stage.ARRIVAL;
    boolean toIpv4 = false;
    boolean toIpv6 = false;
    for (int i = 0; i < actions.size(); i++) {
      clears |= actions.get(i) instanceof Action.CtClear;
      if (actions.get(i) instanceof Action.Load load) {
        enters |= load.field() == Field.DATAPATH;
        toIpv4 |= load.field() == Field.TUNNEL_DST_IPV4;
        toIpv6 |= load.field() == Field.TUNNEL_DST_IPV6;
      }
      actions.get(i).accept(check);
    }
    require(clears || !enters, flow, "takes a connection into another datapath");
    require(!toIpv4 || !toIpv6, flow, "writes tunnel addresses of both IP versions");
    for (int i = 0; i < actions.size() - 1; i++) {
      require(!translates(actions.get(i)), flow, "continues with a translated packet");
    }
  }

  static void checkLifetime(Flow flow, Flag flag) {
    require(flag.isAliveIn(flow.table()), flow, "is outside the lifetime of ", flag);
  }

  static void checkLifetime(Flow flow, Field field, int offset, int width) {
    checkLifetime(flow, flow.table(), field, Bits.ones(width).shiftLeft(offset));
  }

  /**
   * Checks that a header is used only if the match requires it, a register only within its
   * lifetime, and only flags that have names.
   */
  static void checkLifetime(Flow flow, Table table, Field field, Bits bits) {
    require(
        Prerequisites.met(field, flow.match()),
        flow,
        "uses a header that packets may lack: ",
        field);
    // Open vSwitch accepts this, but leaves the field out of the kernel's cached flow.
    boolean cached = !DISCOVERY.contains(field) || flow.match().requires(Field.ICMPV6_CODE, 0);
    require(cached, flow, "does not match the ICMPv6 code, but uses ", field);
    var alive = ALIVE[table.number()][field.ordinal()];
    if (alive == null || !bits.within(alive)) {
      checkRegisters(flow, table, field, bits);
      ALIVE[table.number()][field.ordinal()] = alive == null ? bits : alive.or(bits);
    }
  }

  private static void checkRegisters(Flow flow, Table table, Field field, Bits bits) {
    if (field.scratch()) {
      var scratch = Register.scratch(field);
      require(scratch.lifetime().includes(table), flow, "uses ", scratch, " in ", table);
      return;
    }
    var registers = Register.in(field);
    var nameless = bits;
    for (int i = 0; i < registers.size(); i++) {
      var register = registers.get(i);
      if (register.overlaps(bits) && register.lifetime().includes(table)) {
        nameless =
            nameless.within(register.bits()) ? Bits.ZERO : nameless.and(register.bits().not());
      }
    }
    if (!registers.isEmpty() && !nameless.isZero()) {
      var unnamed = nameless;
      var dead = registers.stream().filter(register -> register.overlaps(unnamed)).toList();
      require(
          false, flow, "uses ", dead.isEmpty() ? nameless + " of " + field : dead, " in ", table);
    }
  }

  /** Takes the message in parts, because it is hardly ever needed as text. */
  static void require(boolean holds, Flow flow, Object... fault) {
    if (!holds) {
      throw new IllegalArgumentException(flow + " " + Joiner.on("").join(fault));
    }
  }

  // A flow passes dozens of checks, so the usual ones create no array of arguments.

  static void require(boolean holds, Flow flow, String fault) {
    require(holds, flow, fault, "");
  }

  static void require(boolean holds, Flow flow, String fault, Object subject) {
    if (!holds) {
      throw new IllegalArgumentException(flow + " " + fault + subject);
    }
  }
}
