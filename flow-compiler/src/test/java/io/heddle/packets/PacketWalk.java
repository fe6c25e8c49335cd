package io.heddle.packets;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.Multimap;
import io.heddle.framework.flow.Register;
import io.heddle.framework.flow.Table;
import io.heddle.packets.FlowShape.Step;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiFunction;

/**
 * Follows the packets of {@link Liveness} through the tables of one switch.
 *
 * <p>It processes each table once for each state of the registers that determine the path of
 * packets. The result contains the registers that this table and later ones write. It does not
 * depend on which tables wrote the registers before, so the number of states does not grow with the
 * combinations of writers. {@link RegisterPaths} finds their readers afterwards.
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

  /** A flow that the switch may learn from packets in one state. */
  private record LearnedFlow(RegisterMatch match, FlowShape.Load loads) {}

  private final RegisterUse use;

  /** For each table, the registers that packets need when they come there. */
  private final long[] needed;

  /** The shapes of each table, by priority. */
  private final FlowShape[][][] shapes;

  private final Map<Table, Set<LearnedFlow>> learned = new TreeMap<>();
  private final Map<Arrival, Visit> visits = new HashMap<>();
  private final RegisterPaths paths = new RegisterPaths();

  /** The visits of each learned table. */
  private final Multimap<Table, Visit> ofLearned = ArrayListMultimap.create();

  /**
   * Visits to repeat. Packets may match flows that the switch learned from later packets, and may
   * return to a table whose result is not complete if routers and switches form a loop.
   */
  private final Set<Visit> outdated = new LinkedHashSet<>();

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
    visit(new Arrival(Table.all().get(0), RegisterState.ARRIVING, false));
    while (!outdated.isEmpty()) {
      var first = outdated.iterator().next();
      outdated.remove(first);
      first.run();
    }
    paths.record(use);
  }

  private Visit visit(Arrival arrival) {
    var visit = visits.get(arrival);
    if (visit == null) {
      visit = new Visit(arrival);
      visits.put(arrival, visit);
      if (visits.size() > WAYS) {
        throw new AssertionError("packets come to tables in more than " + WAYS + " ways");
      }
      if (arrival.table().learned()) {
        ofLearned.put(arrival.table(), visit);
      }
      visit.run();
    }
    return visit;
  }

  /** What happens in one table to packets in one state. */
  private final class Visit {
    private final Table table;
    private final RegisterState arriving;
    private final boolean returning;
    private final RegisterPaths.Stop stop;

    /** The states in which packets return. They only grow, so repetitions come to an end. */
    private final Map<RegisterState, RegisterWriters> results;

    /** The visits that have used the present results. */
    private final List<Visit> callers = new ArrayList<>();

    Visit(Arrival arrival) {
      this.table = arrival.table();
      this.arriving = arrival.state();
      this.returning = arrival.returning();
      this.stop = paths.stop(table);
      this.results = returning ? new HashMap<>() : Map.of();
    }

    void run() {
      if (table.learned()) {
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
        load(flow.loads(), Map.of(arriving, RegisterWriters.NONE_YET)).forEach(this::leave);
      }
    }

    /** Applies flows of one priority, and returns whether one of them matches all packets. */
    private boolean apply(FlowShape[] priority) {
      boolean all = false;
      for (var shape : priority) {
        var match = shape.match();
        read(shape, match.registers(), arriving, RegisterWriters.NONE_YET);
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
        var before = results.get(state);
        if (!results.merge(state, writers, RegisterWriters::or).equals(before)) {
          outdated.addAll(callers);
          callers.clear();
        }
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
        packets.forEach((state, writers) -> read(shape, read.registers(), state, writers));
      } else if (step instanceof FlowShape.Learn learn) {
        packets.forEach(
            (state, writers) -> {
              var match = values(shape, learn.match(), state, writers);
              var loads = values(shape, learn.loads(), state, writers);
              var flow = new LearnedFlow(RegisterMatch.of(match), FlowShape.Load.of(loads));
              if (learned.get(learn.table()).add(flow)) {
                outdated.addAll(ofLearned.get(learn.table()));
              }
            });
      } else if (step instanceof FlowShape.Load load) {
        return load(load, packets);
      } else if (step instanceof FlowShape.Write write) {
        int place = RegisterState.place(write.to());
        return write(
            1L << place,
            packets,
            (state, writers) -> state.written(place, value(shape, write.from(), state, writers)));
      }
      return packets;
    }

    private Map<RegisterState, RegisterWriters> load(
        FlowShape.Load load, Map<RegisterState, RegisterWriters> packets) {
      long registers = load.registers();
      return registers == 0
          ? packets
          : write(registers, packets, (state, writers) -> state.with(registers, load.values()));
    }

    private Map<RegisterState, RegisterWriters> write(
        long registers,
        Map<RegisterState, RegisterWriters> packets,
        BiFunction<RegisterState, RegisterWriters, RegisterState> change) {
      use.wrote(table, registers);
      var after = new HashMap<RegisterState, RegisterWriters>();
      for (var packet : packets.entrySet()) {
        var state = change.apply(packet.getKey(), packet.getValue());
        var writers = packet.getValue().written(registers, table);
        if (packets.size() == 1) {
          // Saves the hash of a state that the next step replaces.
          return Map.of(state, writers);
        }
        after.merge(state, writers, RegisterWriters::or);
      }
      return after;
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
      long lacking = state.lacking(table) & registers;
      if (lacking != 0) {
        var first = RegisterState.ALL.get(Long.numberOfTrailingZeros(lacking));
        throw new UnwrittenRegister(shape, first, state);
      }
      use.read(table, registers);
      use.useful(writers, registers);
      use.founded(table, registers & writers.since());
      stop.reads(registers & writers.before());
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
        var found = visit(arrival);
        paths.add(stop, writers.knowing(kept), found.stop);
        if (returning) {
          found.callers.add(this);
        }
        for (var end : found.results.entrySet()) {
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
