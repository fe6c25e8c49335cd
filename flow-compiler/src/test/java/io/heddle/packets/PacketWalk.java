package io.heddle.packets;

import io.heddle.framework.flow.Register;
import io.heddle.framework.flow.Table;
import io.heddle.packets.FlowShape.Step;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Follows the packets of {@link Liveness} through the tables of one switch.
 *
 * <p>It processes each table once for each state of the registers that determine the path of
 * packets. The result contains the registers that this table and later ones read and write. It does
 * not depend on which tables wrote the registers before, so the number of states does not grow with
 * the combinations of writers.
 */
final class PacketWalk {
  /**
   * The maximum number of combinations of table and packet state in one switch. More take too long.
   */
  private static final int WAYS = 50_000;

  /** A flow that may read a register that no flow wrote. */
  static final class UnwrittenRegister extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final transient FlowShape reader;

    UnwrittenRegister(FlowShape reader, Register register, RegisterState state) {
      super("reads " + register + ", which no flow wrote: " + state);
      this.reader = reader;
    }

    FlowShape reader() {
      return reader;
    }
  }

  /**
   * Packets that come to a table.
   *
   * @param returning whether the packets return from there to the flow that looked them up
   */
  private record Arrival(Table table, RegisterState state, boolean returning) {
    // A record's own methods are slow without an optimizing compiler, and these run very often.
    @Override
    public boolean equals(Object other) {
      return other instanceof Arrival arrival
          && table == arrival.table
          && returning == arrival.returning
          && state.equals(arrival.state);
    }

    @Override
    public int hashCode() {
      return (state.hashCode() * 31 + table.ordinal()) * 2 + (returning ? 1 : 0);
    }
  }

  /** The effect of a table and of later ones on packets that come to the table. */
  private static final class Result {
    /** For each register, the tables that read the value that it had before. */
    private final TableSets readers = new TableSets();

    /** The registers that have such readers, with a bit for the place of each. */
    private long read;

    /** The states in which packets return; empty if they do not. */
    private final Map<RegisterState, RegisterWriters> after = new HashMap<>();

    /**
     * Whether another round may have another result, because this one depends on learned flows or
     * on the previous round.
     */
    private boolean preliminary;

    static Result nothing() {
      var result = new Result();
      result.preliminary = true;
      return result;
    }

    boolean differs(Result other) {
      return !readers.equals(other.readers) || !after.equals(other.after);
    }
  }

  /** A flow that the switch may learn from packets in one state. */
  private record LearnedFlow(RegisterMatch match, Map<Register, Long> loads) {}

  private final RegisterUse use;

  /** For each table, the registers that packets need when they come there. */
  private final long[] needed;

  /** The shapes of each table, by priority. */
  private final FlowShape[][][] shapes;

  private final Map<Table, Set<LearnedFlow>> learned = new TreeMap<>();
  private Map<Arrival, Result> done = new HashMap<>();

  /** Results of the previous round, for packets that return to a table in the same state. */
  private Map<Arrival, Result> earlier = Map.of();

  /** Arrivals whose results are not complete yet. */
  private final Set<Arrival> open = new HashSet<>();

  /** Arrivals whose earlier result was used. */
  private final Set<Arrival> repeated = new HashSet<>();

  /**
   * @param use records which registers are written and read
   */
  PacketWalk(Pipeline pipeline, RegisterUse use) {
    this.shapes =
        Table.all().stream()
            .map(table -> pipeline.in(table).stream().map(same -> same.toArray(FlowShape[]::new)))
            .map(priorities -> priorities.toArray(FlowShape[][]::new))
            .toArray(FlowShape[][][]::new);
    this.use = use;
    this.needed = pipeline.reads();
    for (var table : Table.all()) {
      learned.put(table, new LinkedHashSet<>());
    }
  }

  /**
   * Follows all packets that may arrive.
   *
   * @throws UnwrittenRegister if a flow may read a register that was not written
   */
  void all() {
    boolean changed = true;
    // Packets may match flows that the switch learned from earlier packets, and may return to a
    // table if routers and switches form a loop.
    while (changed) {
      int before = learnedFlows();
      earlier = done;
      done = new HashMap<>(earlier);
      done.values().removeIf(result -> result.preliminary);
      repeated.clear();
      lookUp(new Arrival(Table.all().get(0), RegisterState.ARRIVING, false));
      changed =
          learnedFlows() > before
              || repeated.stream().anyMatch(a -> done.get(a).differs(earlier(a)));
    }
  }

  private Result earlier(Arrival arrival) {
    return earlier.getOrDefault(arrival, Result.nothing());
  }

  private int learnedFlows() {
    return learned.values().stream().mapToInt(Set::size).sum();
  }

  private Result lookUp(Arrival arrival) {
    var result = done.get(arrival);
    if (result != null) {
      return result;
    }
    if (!open.add(arrival)) {
      repeated.add(arrival);
      return earlier(arrival);
    }
    var visit = new Visit(arrival);
    visit.all();
    open.remove(arrival);
    done.put(arrival, visit.result);
    if (done.size() > WAYS) {
      throw new AssertionError("packets come to tables in more than " + WAYS + " ways");
    }
    return visit.result;
  }

  /** What happens in one table to packets in one state. */
  private final class Visit {
    private final Table table;
    private final RegisterState arriving;
    private final boolean returning;
    private final Result result = new Result();

    /** The registers that the matches so far have read. */
    private long matched;

    Visit(Arrival arrival) {
      this.table = arrival.table();
      this.arriving = arrival.state();
      this.returning = arrival.returning();
    }

    void all() {
      if (table.learned()) {
        result.preliminary = true;
        learned.get(table).forEach(this::apply);
      } else {
        for (var priority : shapes[table.ordinal()]) {
          if (apply(priority)) {
            // No packet reaches the flows with lower priorities.
            return;
          }
        }
      }
      leave(arriving, RegisterWriters.NONE_YET);
    }

    private void apply(LearnedFlow flow) {
      if (arriving.allows(flow.match())) {
        var state = arriving;
        var writers = RegisterWriters.NONE_YET;
        for (var load : flow.loads().entrySet()) {
          int place = RegisterState.place(load.getKey());
          use.wrote(table, place);
          state = state.written(place, load.getValue());
          writers = writers.written(place, table);
        }
        leave(state, writers);
      }
    }

    /** Applies flows of one priority, and returns whether one of them matches all packets. */
    private boolean apply(FlowShape[] priority) {
      boolean all = false;
      for (var shape : priority) {
        var match = shape.match();
        read(shape, match.registers() & ~matched, arriving, RegisterWriters.NONE_YET);
        matched |= match.registers();
        if (arriving.allows(match)) {
          all |= shape.certain() && arriving.implies(match);
          var next = shape.next();
          var packets = Map.of(arriving.matching(match), RegisterWriters.NONE_YET);
          var after = perform(shape, shape.steps(), packets, returning || next.isPresent());
          if (next.isPresent()) {
            after = lookUp(next.get(), after, /* entering= */ false, returning);
          }
          if (returning) {
            after.forEach(this::leave);
          }
        }
      }
      return all;
    }

    private void leave(RegisterState state, RegisterWriters writers) {
      if (returning) {
        result.after.merge(state, writers, RegisterWriters::or);
      }
    }

    private Map<RegisterState, RegisterWriters> perform(
        FlowShape shape,
        List<Step> steps,
        Map<RegisterState, RegisterWriters> packets,
        boolean returning) {
      var now = packets;
      for (int i = 0; i < steps.size(); i++) {
        boolean more = returning || i + 1 < steps.size();
        now = perform(shape, steps.get(i), now, more);
      }
      return now;
    }

    private Map<RegisterState, RegisterWriters> perform(
        FlowShape shape,
        Step step,
        Map<RegisterState, RegisterWriters> packets,
        boolean returning) {
      if (step instanceof FlowShape.LookUp lookUp) {
        return lookUp(lookUp.table(), packets, lookUp.table().entrance(), returning);
      } else if (step instanceof FlowShape.Fork fork) {
        perform(shape, fork.steps(), packets, false);
      } else if (step instanceof FlowShape.Read read) {
        long register = 1L << RegisterState.place(read.register());
        for (var packet : packets.entrySet()) {
          read(shape, register, packet.getKey(), packet.getValue());
        }
      } else if (step instanceof FlowShape.Learn learn) {
        packets.forEach(
            (state, writers) -> {
              var match = values(shape, learn.match(), state, writers);
              var loads = values(shape, learn.loads(), state, writers);
              learned.get(learn.table()).add(new LearnedFlow(RegisterMatch.of(match), loads));
            });
      } else if (step instanceof FlowShape.Write write) {
        int place = RegisterState.place(write.to());
        use.wrote(table, place);
        var after = new HashMap<RegisterState, RegisterWriters>();
        for (var packet : packets.entrySet()) {
          var state = packet.getKey();
          var writers = packet.getValue();
          var written = state.written(place, value(shape, write.from(), state, writers));
          if (packets.size() == 1) {
            // Saves the hash of a state that the next step replaces.
            return Map.of(written, writers.written(place, table));
          }
          after.merge(written, writers.written(place, table), RegisterWriters::or);
        }
        return after;
      }
      return packets;
    }

    private Map<Register, Long> values(
        FlowShape shape,
        Map<Register, FlowShape.Source> sources,
        RegisterState state,
        RegisterWriters writers) {
      var values = new HashMap<Register, Long>();
      sources.forEach((r, source) -> values.put(r, value(shape, source, state, writers)));
      return values;
    }

    private long value(
        FlowShape shape, FlowShape.Source source, RegisterState state, RegisterWriters writers) {
      if (source instanceof FlowShape.Copy copy) {
        int place = RegisterState.place(copy.from());
        read(shape, 1L << place, state, writers);
        return state.value(place);
      }
      return ((FlowShape.Constant) source).value();
    }

    private void read(
        FlowShape shape, long registers, RegisterState state, RegisterWriters writers) {
      for (long rest = registers; rest != 0; rest &= rest - 1) {
        int place = Long.numberOfTrailingZeros(rest);
        long register = 1L << place;
        if ((state.lacking(table) & register) != 0) {
          throw new UnwrittenRegister(shape, RegisterState.ALL.get(place), state);
        }
        if ((writers.since() & register) != 0) {
          use.read(table, place, writers);
        } else if ((RegisterState.GIVEN & register) == 0) {
          use.read(table, place);
        }
        if ((writers.before() & register) != 0) {
          result.readers.add(place, table.ordinal());
          result.read |= register;
        }
      }
    }

    /** Records that later tables read what these writers wrote. */
    private void read(Result later, RegisterWriters writers) {
      for (long rest = later.read & writers.since(); rest != 0; rest &= rest - 1) {
        use.read(later.readers, Long.numberOfTrailingZeros(rest), writers);
      }
      for (long rest = later.read & writers.before(); rest != 0; rest &= rest - 1) {
        result.readers.addAll(Long.numberOfTrailingZeros(rest), later.readers);
      }
      result.read |= later.read & writers.before();
    }

    /**
     * @param entering whether the packets enter another datapath
     */
    private Map<RegisterState, RegisterWriters> lookUp(
        Table next,
        Map<RegisterState, RegisterWriters> packets,
        boolean entering,
        boolean returning) {
      var after = new HashMap<RegisterState, RegisterWriters>();
      for (var packet : packets.entrySet()) {
        var state = packet.getKey();
        var writers = packet.getValue();
        long kept = entering ? carried(writers) : RegisterState.EVERY;
        var arrival = new Arrival(next, state.knowing(kept & needed[next.ordinal()]), returning);
        var found = PacketWalk.this.lookUp(arrival);
        result.preliminary |= found.preliminary;
        read(found, writers.knowing(kept));
        for (var end : found.after.entrySet()) {
          var later = end.getValue();
          after.merge(
              state.with(later.changed(), end.getKey()), writers.then(later), RegisterWriters::or);
        }
      }
      return after;
    }

    /**
     * The registers that packets keep when they enter another datapath. Others are then undefined,
     * so flows may not rely on any value, not even 0. Registers that were written for this
     * transition are kept.
     */
    private long carried(RegisterWriters writers) {
      return writers.by(table) | RegisterState.CARRIED;
    }
  }
}
