package io.heddle.packets;

import io.heddle.framework.flow.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Records which registers the flows of each table wrote and read. A small network need not contain
 * both the writer and the reader of a register, but all data files together do. Each array has a
 * set of {@linkplain RegisterState#places places} for each table.
 */
final class RegisterUse {
  private final long[] written = new long[Table.all().size()];

  /** Written registers whose value was read. */
  private final long[] useful = new long[written.length];

  private final long[] read = new long[written.length];

  /** Read registers that had been written. */
  private final long[] founded = new long[written.length];

  void wrote(Table table, long registers) {
    written[table.ordinal()] |= registers;
  }

  void read(Table table, long registers) {
    read[table.ordinal()] |= registers & ~RegisterState.GIVEN;
  }

  /** Records that some table reads what these writers wrote to registers. */
  void useful(RegisterWriters writers, long registers) {
    writers.addTo(useful, registers);
  }

  /** Records that a table reads registers that some table wrote. */
  void founded(Table table, long registers) {
    founded[table.ordinal()] |= registers;
  }

  /** Adds what another object has recorded. */
  void add(RegisterUse other) {
    for (int table = 0; table < written.length; table++) {
      written[table] |= other.written[table];
      useful[table] |= other.useful[table];
      read[table] |= other.read[table];
      founded[table] |= other.founded[table];
    }
  }

  /** Registers that are written but never read, or read but never written. */
  List<String> faults() {
    var faults = new ArrayList<String>();
    for (int i = 0; i < RegisterState.ALL.size(); i++) {
      var in = RegisterState.ALL.get(i) + " in ";
      tables(i, written, useful)
          .forEach(table -> faults.add("nobody reads what is written to " + in + table));
      tables(i, read, founded)
          .forEach(table -> faults.add("nobody writes what is read from " + in + table));
    }
    return faults;
  }

  /** The tables that have a register here and not there. */
  private static Stream<Table> tables(int register, long[] here, long[] there) {
    return Table.all().stream()
        .filter(table -> (here[table.ordinal()] & ~there[table.ordinal()] & 1L << register) != 0);
  }
}
