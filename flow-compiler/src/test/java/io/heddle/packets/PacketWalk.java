package io.heddle.packets;

import io.heddle.flow.Register;
import io.heddle.flow.Table;
import io.heddle.packets.FlowShape.Step;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.ToLongFunction;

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

  /** For each table, a set that contains only this table for each register. */
  private static final List<TableSets> ALONE =
      Table.all().stream().map(table -> TableSets.of(table.ordinal())).toList();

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
  private record LearnedFlow(Map<Register, Long> match, Map<Register, Long> loads) {}

  private final Pipeline pipeline;
  private final RegisterUse use;

  /** For each table, the registers that packets need when they come there. */
  private final Map<Table, Long> needed;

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
    this.pipeline = pipeline;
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
        for (var priority : pipeline.in(table)) {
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
          use.wrote(table, load.getKey());
          state = state.written(load.getKey(), load.getValue());
          writers = writers.written(RegisterState.place(load.getKey()), table);
        }
        leave(state, writers);
      }
    }

    /** Applies flows of one priority, and returns whether one of them matches all packets. */
    private boolean apply(Set<FlowShape> priority) {
      boolean all = false;
      for (var shape : priority) {
        var match = shape.match();
        match.keySet().forEach(r -> read(shape, r, arriving, RegisterWriters.NONE_YET));
        if (arriving.allows(match)) {
          all |= shape.certain() && arriving.implies(match);
          var next = shape.next();
          var packets = Map.of(arriving.matching(match), RegisterWriters.NONE_YET);
          var after = perform(shape, shape.steps(), packets, returning || next.isPresent());
          if (next.isPresent()) {
            after = lookUp(next.get(), after, w -> RegisterState.EVERY, returning);
          }
          after.forEach(this::leave);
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
        var next = lookUp.table();
        return lookUp(
            next, packets, w -> next.entrance() ? carried(w) : RegisterState.EVERY, returning);
      } else if (step instanceof FlowShape.Fork fork) {
        perform(shape, fork.steps(), packets, false);
      } else if (step instanceof FlowShape.Read read) {
        packets.forEach((state, writers) -> read(shape, read.register(), state, writers));
      } else if (step instanceof FlowShape.Learn learn) {
        packets.forEach(
            (state, writers) -> {
              var match = values(shape, learn.match(), state, writers);
              var loads = values(shape, learn.loads(), state, writers);
              learned.get(learn.table()).add(new LearnedFlow(match, loads));
            });
      } else if (step instanceof FlowShape.Write write) {
        use.wrote(table, write.to());
        int place = RegisterState.place(write.to());
        var after = new HashMap<RegisterState, RegisterWriters>();
        packets.forEach(
            (state, writers) ->
                after.merge(
                    state.written(write.to(), value(shape, write.from(), state, writers)),
                    writers.written(place, table),
                    RegisterWriters::or));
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
        read(shape, copy.from(), state, writers);
        return state.value(copy.from());
      }
      return ((FlowShape.Constant) source).value();
    }

    private void read(
        FlowShape shape, Register register, RegisterState state, RegisterWriters writers) {
      if (state.lacks(register, table)) {
        throw new UnwrittenRegister(shape, register, state);
      }
      if (!RegisterState.given(register)) {
        use.read(table, register);
      }
      read(RegisterState.place(register), ALONE.get(table.ordinal()), writers);
    }

    /** Records that other tables read what these writers wrote. */
    private void read(int register, TableSets readers, RegisterWriters writers) {
      use.read(register, readers, writers);
      if (writers.before(register)) {
        result.readers.addAll(register, readers);
        result.read |= 1L << register;
      }
    }

    /**
     * @param keeping returns the registers that packets keep on the way, given their writers
     */
    private Map<RegisterState, RegisterWriters> lookUp(
        Table next,
        Map<RegisterState, RegisterWriters> packets,
        ToLongFunction<RegisterWriters> keeping,
        boolean returning) {
      var after = new HashMap<RegisterState, RegisterWriters>();
      packets.forEach(
          (state, writers) -> {
            long kept = keeping.applyAsLong(writers);
            var before = state.knowing(kept);
            var known = writers.knowing(kept);
            var arrival = new Arrival(next, before.knowing(needed.get(next)), returning);
            var found = PacketWalk.this.lookUp(arrival);
            result.preliminary |= found.preliminary;
            for (long rest = found.read; rest != 0; rest &= rest - 1) {
              read(Long.numberOfTrailingZeros(rest), found.readers, known);
            }
            found.after.forEach(
                (end, later) ->
                    after.merge(
                        state.with(later.changed(), end),
                        writers.then(later),
                        RegisterWriters::or));
          });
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
