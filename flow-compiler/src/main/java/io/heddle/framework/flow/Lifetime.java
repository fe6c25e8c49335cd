package io.heddle.framework.flow;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The part of the pipeline in which a register has its meaning. Flows outside of it must not read
 * or write the register. Open vSwitch initialises all registers with 0.
 *
 * @param first first table whose flows may write the register
 * @param last last table whose flows may read the register
 * @param certain from this table on the register is always written, on every path. In earlier
 *     tables an unwritten register reads as 0, which flows must expect. If this is the first table
 *     of the pipeline, the switch itself writes the register. Empty if the register may be
 *     unwritten in all tables
 * @param branches earlier tables that packets enter only after the register is written
 * @param gaps tables in between that the packets skip while they need the register, so that another
 *     one can have its storage there
 */
public record Lifetime(
    Table first, Table last, Optional<Table> certain, List<Table> branches, List<Lifetime> gaps) {
  public Lifetime {
    branches = List.copyOf(branches);
    gaps = List.copyOf(gaps);
    if (first.compareTo(last) > 0 || certain.filter(t -> t.compareTo(last) > 0).isPresent()) {
      throw new IllegalArgumentException("the lifetime ends at " + last + ", before it begins");
    }
  }

  /** A lifetime in which 0 means "not set" in all tables. */
  static Lifetime of(Table first, Table last) {
    return new Lifetime(first, last, Optional.empty(), List.of(), List.of());
  }

  Lifetime certainFrom(Table table, Table... earlier) {
    return new Lifetime(first, last, Optional.of(table), List.of(earlier), gaps);
  }

  Lifetime without(Table from, Table to) {
    var more = Stream.concat(gaps.stream(), Stream.of(of(from, to))).toList();
    return new Lifetime(first, last, certain, branches, more);
  }

  public boolean includes(Table table) {
    for (int i = 0; i < gaps.size(); i++) {
      if (gaps.get(i).includes(table)) {
        return false;
      }
    }
    return first.compareTo(table) <= 0 && table.compareTo(last) <= 0;
  }

  /** Whether the register is always written when a packet is in that table. */
  public boolean certainIn(Table table) {
    return branches.contains(table) || certain.filter(t -> t.compareTo(table) <= 0).isPresent();
  }
}
