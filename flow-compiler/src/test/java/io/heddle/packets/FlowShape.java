package io.heddle.packets;

import static io.heddle.framework.flow.Action.load;
import static io.heddle.framework.flow.Action.move;
import static io.heddle.framework.flow.Action.resubmit;

import com.google.common.collect.Maps;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Register;
import io.heddle.framework.flow.ReservedPorts;
import io.heddle.framework.flow.Table;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The register values that a flow matches, reads and writes. Flows that differ only in header
 * fields or in the numbers of ports, routes and chassis have the same shape. So a switch has few
 * shapes, even if it has thousands of flows, and {@link Liveness} can check them all.
 *
 * @param match the register values that the flow matches
 * @param certain whether all packets with these register values match
 * @param steps the reads and writes of the flow's actions, in order
 * @param hash stored, because shapes are looked up often
 */
record FlowShape(
    Table table,
    RegisterMatch match,
    boolean certain,
    List<Step> steps,
    Optional<Table> next,
    int hash) {
  /** Stands for any value of a register, including 0. */
  static final long ANY = -1;

  /** Stands for any value other than 0, such as the number of a port, route or chassis. */
  static final long SOME = -2;

  /**
   * Fields whose values {@link Liveness} keeps track of. It treats the values of all other
   * registers as unknown, because each additional field multiplies the number of states that it
   * checks. If it refuses a correct flow that packets reach only with certain values of a field,
   * add this field.
   */
  private static final Set<Field> DECIDING =
      EnumSet.of(
          Field.DATAPATH, Field.INPORT, Field.OUTPORT, Field.CHASSIS, Field.FLAGS, Field.PUNT);

  /** Flags that are treated as unknown too, because no register depends on them. */
  private static final Set<Register> UNKNOWN_FLAGS =
      Stream.of(Flag.TRANSLATES, Flag.TRANSLATED_EARLY, Flag.ASKED_ALL, Flag.SILENT_ROUTER)
          .map(Register::of)
          .collect(Collectors.toSet());

  private static final Step NOTHING = new Read(0);

  /** A read or write of registers by an action. */
  sealed interface Step {}

  /** Reads a set of registers, but does not copy them to other ones. */
  record Read(long registers) implements Step {}

  /** Writes constants to a set of registers. */
  record Load(long registers, RegisterState values) implements Step {
    static Load of(Map<Register, Long> values) {
      return new Load(RegisterState.places(values.keySet()), RegisterState.of(values));
    }

    Load then(Load later) {
      return new Load(registers | later.registers, values.with(later.registers, later.values));
    }
  }

  record Write(Register to, Source from) implements Step {}

  record LookUp(Table table) implements Step {}

  /** Applies the steps to a copy of the packet. */
  record Fork(List<Step> steps) implements Step {}

  /** Adds a flow to a learned table. */
  record Learn(Table table, Map<Register, Source> match, Map<Register, Source> loads)
      implements Step {}

  /** The value that a step writes to a register. */
  sealed interface Source {}

  record Constant(long value) implements Source {}

  record Copy(Register from) implements Source {}

  static FlowShape of(Flow flow) {
    var match = new HashMap<Register, Long>();
    boolean certain = true;
    for (var entry : flow.match().fields().entrySet()) {
      var masked = entry.getValue();
      var registers = Register.in(entry.getKey());
      certain &= !registers.isEmpty();
      for (var register : registers) {
        if (register.overlaps(masked.mask())) {
          long value = value(register, masked);
          match.put(register, value);
          certain &= value >= 0 || (value == SOME && register.flag());
        }
      }
    }
    var values = RegisterMatch.of(match);
    var steps = steps(flow.actions());
    int hash = Objects.hash(flow.table(), values, certain, steps, flow.next());
    return new FlowShape(flow.table(), values, certain, steps, flow.next(), hash);
  }

  @Override
  public int hashCode() {
    return hash;
  }

  /**
   * Returns the registers whose value matters when a packet reaches this flow, because the flow or
   * a later table reads them before they are written again. The result is a set of {@linkplain
   * RegisterState#places places}.
   *
   * @param later this result for each table, by its ordinal
   */
  long reads(long[] later) {
    return match.registers()
        | reads(steps, next.isPresent() ? later[next.get().ordinal()] : 0, later);
  }

  /**
   * @param after the registers that flows read after these steps
   */
  private static long reads(List<Step> steps, long after, long[] later) {
    long reads = after;
    for (int i = steps.size() - 1; i >= 0; i--) {
      var step = steps.get(i);
      if (step instanceof Write write) {
        reads = (reads & ~place(write.to())) | read(write.from());
      } else if (step instanceof Load load) {
        reads &= ~load.registers();
      } else if (step instanceof Read read) {
        reads |= read.registers();
      } else if (step instanceof LookUp lookUp) {
        reads |= later[lookUp.table().ordinal()];
      } else if (step instanceof Fork fork) {
        reads |= reads(fork.steps(), 0, later);
      } else if (step instanceof Learn learn) {
        for (var source : learn.match().values()) {
          reads |= read(source);
        }
        for (var source : learn.loads().values()) {
          reads |= read(source);
        }
      }
    }
    return reads;
  }

  private static long read(Source source) {
    return source instanceof Copy copy ? place(copy.from()) : 0;
  }

  private static long place(Register register) {
    return 1L << RegisterState.place(register);
  }

  private static List<Step> steps(List<Action> actions) {
    var steps = new ArrayList<Step>();
    for (var action : actions) {
      for (var step : action.accept(new Reader())) {
        var last = steps.isEmpty() ? NOTHING : steps.get(steps.size() - 1);
        // A flow that floods packets has the same steps for each port, so one copy of them is
        // enough.
        boolean repeated = step instanceof Fork && last.equals(step);
        if (last instanceof Load earlier && step instanceof Load load) {
          steps.set(steps.size() - 1, earlier.then(load));
        } else if (!repeated) {
          steps.add(step);
        }
      }
    }
    return List.copyOf(steps);
  }

  /** Whether {@link Liveness} keeps track of the register's values. */
  static boolean follows(Register register) {
    return register.flag()
        ? !UNKNOWN_FLAGS.contains(register)
        : DECIDING.contains(register.field());
  }

  /**
   * Returns the value of one register within a field's value, or {@link #ANY} or {@link #SOME} if
   * the exact value does not matter.
   */
  private static long value(Register register, Match.Masked part) {
    if (!register.bits().within(part.mask()) || !follows(register)) {
      return ANY;
    }
    var bits = part.value().and(register.bits());
    return bits.isZero() ? 0 : named(register, bits) ? bits.low() : SOME;
  }

  /**
   * Whether flows treat this value differently from other values. They do so for each datapath,
   * because each has its own flows.
   */
  private static boolean named(Register register, Bits value) {
    return switch (register.field()) {
      case DATAPATH, PUNT -> true;
      case OUTPORT -> value.low() >= ReservedPorts.SOMEWHERE;
      default -> false;
    };
  }

  /** The registers that have any of these bits of a field. */
  private static List<Register> registers(Field field, Bits bits) {
    return Register.in(field).stream().filter(register -> register.overlaps(bits)).toList();
  }

  private static List<Step> reads(Field field, Bits bits) {
    var registers = registers(field, bits);
    return registers.isEmpty() ? List.of() : List.of(new Read(RegisterState.places(registers)));
  }

  private static List<Step> reads(Iterable<Field> fields) {
    var reads = new ArrayList<Step>();
    fields.forEach(field -> reads.addAll(reads(field, Register.besideFlags(field))));
    return reads;
  }

  private static List<Step> writes(Field field, Match.Masked part) {
    return loads(Maps.toMap(registers(field, part.mask()), register -> value(register, part)));
  }

  private static List<Step> writesAnything(Field field, Bits bits) {
    return loads(Maps.toMap(registers(field, bits), register -> ANY));
  }

  private static List<Step> loads(Map<Register, Long> values) {
    return values.isEmpty() ? List.of() : List.of(Load.of(values));
  }

  /** Returns the value of a whole field, to write it to another register. */
  private static Source copied(Field from) {
    var registers = Register.in(from);
    return registers.size() == 1 ? new Copy(registers.get(0)) : new Constant(ANY);
  }

  private static final class Reader implements Action.Visitor<List<Step>> {
    @Override
    public List<Step> load(Action.Load load) {
      var mask = Bits.ones(load.width()).shiftLeft(load.offset());
      return writes(load.field(), new Match.Masked(load.value().shiftLeft(load.offset()), mask));
    }

    @Override
    public List<Step> move(Action.Move move) {
      boolean whole = move.width() == move.from().width() && move.width() == move.to().width();
      if (whole && Register.in(move.to()).size() == 1) {
        return List.of(new Write(Register.in(move.to()).get(0), copied(move.from())));
      }
      var read = Bits.ones(move.width()).shiftLeft(move.fromOffset());
      var written = Bits.ones(move.width()).shiftLeft(move.toOffset());
      var steps = new ArrayList<>(reads(move.from(), read));
      steps.addAll(writesAnything(move.to(), written));
      return steps;
    }

    /** Reads the fields for tunnels, because the port may be one. */
    @Override
    public List<Step> output(Action.Output output) {
      return reads(
          List.of(
              Field.TUNNEL_ID,
              Field.TUNNEL_PORTS,
              Field.TUNNEL_SRC_IPV4,
              Field.TUNNEL_SRC_IPV6,
              Field.TUNNEL_DST_IPV4,
              Field.TUNNEL_DST_IPV6));
    }

    @Override
    public List<Step> stacked(Action.Stacked stacked) {
      return List.of();
    }

    @Override
    public List<Step> resubmit(Action.Resubmit resubmit) {
      return List.of(new LookUp(resubmit.table()));
    }

    @Override
    public List<Step> multipath(Action.Multipath multipath) {
      return writesAnything(multipath.to(), multipath.to().all());
    }

    @Override
    public List<Step> select(Action.Select select) {
      return List.of(new Fork(steps(select.chosen(0))));
    }

    @Override
    public List<Step> recirculate(Action.Recirculate recirculate) {
      return List.of();
    }

    @Override
    public List<Step> apart(Action.Apart apart) {
      return List.of(new Fork(steps(apart.chosen(0))));
    }

    @Override
    public List<Step> firstLive(Action.FirstLive first) {
      return writesAnything(first.to(), Bits.ones(Action.FirstLive.WIDTH));
    }

    @Override
    public List<Step> clone(Action.Clone clone) {
      return List.of(new Fork(steps(clone.actions())));
    }

    @Override
    public List<Step> learn(Action.Learn learn) {
      var match = new HashMap<Register, Source>();
      var loads = new HashMap<Register, Source>();
      for (var spec : learn.specs()) {
        if (spec instanceof Action.Spec.MatchField m) {
          Register.in(m.to()).forEach(register -> match.put(register, copied(m.from())));
        } else if (spec instanceof Action.Spec.MatchValue m) {
          var part = new Match.Masked(m.value(), Bits.ones(m.width()));
          Register.in(m.to())
              .forEach(register -> match.put(register, new Constant(value(register, part))));
        } else if (spec instanceof Action.Spec.LoadField l) {
          Register.in(l.to()).forEach(register -> loads.put(register, copied(l.from())));
        } else if (spec instanceof Action.Spec.LoadValue l) {
          var part = new Match.Masked(l.value(), l.to().all());
          Register.in(l.to())
              .forEach(register -> loads.put(register, new Constant(value(register, part))));
        }
      }
      return List.of(new Learn(learn.table(), match, loads));
    }

    @Override
    public List<Step> decTtl(Action.DecTtl decTtl) {
      return List.of();
    }

    @Override
    public List<Step> vlan(Action.Vlan vlan) {
      return List.of();
    }

    @Override
    public List<Step> checkLarger(Action.CheckLarger check) {
      return writesAnything(check.to().field(), check.to().bit());
    }

    @Override
    public List<Step> punt(Action.Punt punt) {
      var steps = new ArrayList<>(reads(punt.reason().registers()));
      punt.reason().flags().forEach(flag -> steps.addAll(reads(flag.field(), flag.bit())));
      return steps;
    }

    @Override
    public List<Step> copy(Action.Copy copy) {
      return reads(Set.of(Field.DATAPATH, Field.INPORT, Field.OUTPORT));
    }

    /**
     * The packet that continues after connection tracking is a copy, which does not affect this
     * flow.
     */
    @Override
    public List<Step> ct(Action.Ct ct) {
      var steps = new ArrayList<Step>();
      if (ct.zone() instanceof Action.Zone.In zone) {
        steps.addAll(reads(zone.field(), Bits.ones(Short.SIZE).shiftLeft(zone.offset())));
      }
      steps.addAll(steps(ct.writes()));
      ct.next().ifPresent(table -> steps.add(new Fork(List.of(new LookUp(table)))));
      return steps;
    }

    @Override
    public List<Step> ctClear(Action.CtClear clear) {
      return List.of();
    }

    @Override
    public List<Step> conjunction(Action.Conjunction conjunction) {
      return List.of();
    }

    @Override
    public List<Step> zoneOwner(Action.ZoneOwner owner) {
      return List.of();
    }

    @Override
    public List<Step> backendUse(Action.BackendUse use) {
      return List.of();
    }

    @Override
    public List<Step> sample(Action.Sample sample) {
      return List.of();
    }

    @Override
    public List<Step> flushMeter(Action.FlushMeter flush) {
      return List.of();
    }

    @Override
    public List<Step> isolate(Action.Isolate isolate) {
      return List.of();
    }

    @Override
    public List<Step> queue(Action.Queue queue) {
      return List.of();
    }

    @Override
    public List<Step> police(Action.Police police) {
      return List.of();
    }
  }
}
