package io.heddle.packets;

import io.heddle.framework.flow.Table;
import java.util.ArrayList;
import java.util.List;

/**
 * Records which registers the flows of each table wrote and read. A small network need not contain
 * both the writer and the reader of a register, but all data files together do.
 */
final class RegisterUse {
  private final TableSets written = new TableSets();

  /** Written registers whose value was read. */
  private final TableSets useful = new TableSets();

  private final TableSets read = new TableSets();

  /** Read registers that had been written. */
  private final TableSets founded = new TableSets();

  void wrote(Table table, int register) {
    written.add(register, table.ordinal());
  }

  void read(Table table, int register) {
    read.add(register, table.ordinal());
  }

  /** Records that a table reads what others wrote to a register. */
  void read(Table table, int register, RegisterWriters writers) {
    founded.add(register, table.ordinal());
    read(table, register);
    writers.addTo(useful, register);
  }

  /** The same for several tables. */
  void read(TableSets readers, int register, RegisterWriters writers) {
    founded.addAll(register, readers);
    read.addAll(register, readers);
    writers.addTo(useful, register);
  }

  /** Adds what another object has recorded. */
  void add(RegisterUse other) {
    written.addAll(other.written);
    useful.addAll(other.useful);
    read.addAll(other.read);
    founded.addAll(other.founded);
  }

  /** Registers that are written but never read, or read but never written. */
  List<String> faults() {
    var faults = new ArrayList<String>();
    for (int i = 0; i < RegisterState.ALL.size(); i++) {
      var in = RegisterState.ALL.get(i) + " in ";
      written
          .without(i, useful)
          .forEach(t -> faults.add("nobody reads what is written to " + in + Table.all().get(t)));
      read.without(i, founded)
          .forEach(t -> faults.add("nobody writes what is read from " + in + Table.all().get(t)));
    }
    return faults;
  }
}
