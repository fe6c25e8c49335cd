package io.heddle.engine;

import java.util.UUID;
import java.util.function.Function;

/** The cells of the rows of one kind. A table for each kind saves an object for each read. */
final class RowCells {
  private final Cells cells = new Cells();
  private final Function<UUID, Cell> create = OfRow::new;

  private final class OfRow extends Cell {
    OfRow(UUID row) {
      super(row);
    }

    @Override
    void drop(Cells ofGraph) {
      cells.remove(key());
    }
  }

  Cell of(UUID row) {
    return cells.get(row, create);
  }

  void touch(UUID row) {
    cells.find(row).ifPresent(Cell::touch);
  }

  int size() {
    return cells.size();
  }
}
