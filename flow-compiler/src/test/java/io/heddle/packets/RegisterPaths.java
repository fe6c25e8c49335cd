package io.heddle.packets;

import io.heddle.framework.flow.Table;
import java.util.ArrayList;
import java.util.List;

/**
 * The lookups that {@link PacketWalk} has found, as a graph. It connects the tables that write a
 * register with the later ones that read it. Sets of registers have a bit for the place of each.
 */
final class RegisterPaths {
  /** A table with packets in one state. */
  static final class Stop {
    private final Table table;

    /** The registers of which the table reads the value that they had on arrival. */
    private long readHere;

    /** The same for this table and later ones. */
    private long read;

    /** The registers that an earlier table may have written. */
    private long written;

    private Stop(Table table) {
      this.table = table;
    }

    void reads(long registers) {
      readHere |= registers;
      read |= registers;
    }
  }

  /**
   * @param writers those between the arrival at the first stop and the lookup
   */
  private record Lookup(Stop from, RegisterWriters writers, Stop to) {}

  private final List<Stop> stops = new ArrayList<>();

  /** Mostly after the lookups that follow from them, so that few rounds suffice. */
  private final List<Lookup> lookups = new ArrayList<>();

  Stop stop(Table table) {
    var stop = new Stop(table);
    stops.add(stop);
    return stop;
  }

  void add(Stop from, RegisterWriters writers, Stop to) {
    lookups.add(new Lookup(from, writers, to));
  }

  /** Records the writes that a later table reads, and the reads that an earlier table wrote for. */
  void record(RegisterUse use) {
    boolean changed = true;
    while (changed) {
      changed = passReadsBack();
      changed |= passWritesOn();
    }
    lookups.forEach(lookup -> use.useful(lookup.writers, lookup.to.read));
    stops.forEach(stop -> use.founded(stop.table, stop.readHere & stop.written));
  }

  private boolean passReadsBack() {
    long more = 0;
    for (var lookup : lookups) {
      long read = lookup.to.read & lookup.writers.before();
      more |= read & ~lookup.from.read;
      lookup.from.read |= read;
    }
    return more != 0;
  }

  private boolean passWritesOn() {
    long more = 0;
    for (int i = lookups.size() - 1; i >= 0; i--) {
      var lookup = lookups.get(i);
      long written = lookup.writers.since() | (lookup.from.written & lookup.writers.before());
      more |= written & ~lookup.to.written;
      lookup.to.written |= written;
    }
    return more != 0;
  }
}
