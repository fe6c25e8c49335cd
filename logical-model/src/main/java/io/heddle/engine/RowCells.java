package io.heddle.engine;

import io.heddle.model.schema.Index;
import io.heddle.model.schema.IndexKey;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Change;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.function.Consumer;
import java.util.function.Function;

/** The cells of the rows of one kind. A table for each kind saves an object for each read. */
final class RowCells {
  private final Cells cells = new Cells();
  private final Function<Object, Cell> create = OfRows::new;

  /** The indexes by which rows were ever read together. */
  private final Set<String> indexes = new CopyOnWriteArraySet<>();

  private final class OfRows extends Cell {
    OfRows(Object key) {
      super(key);
    }

    @Override
    void drop(StripedCells ofGraph) {
      cells.remove(key());
    }
  }

  Cell of(UUID row) {
    return cells.get(row, create);
  }

  /** One cell for all rows with a value in an index. */
  Cell of(IndexKey rows) {
    indexes.add(rows.index());
    return cells.get(rows, create);
  }

  /** Passes on the cells that a change touches. */
  void forEach(Change change, Consumer<Cell> each) {
    cells.find(change.uuid()).ifPresent(each);
    for (var index : indexes) {
      change.before().ifPresent(row -> forEach(change.kind().index(index), row, each));
      change.after().ifPresent(row -> forEach(change.kind().index(index), row, each));
    }
  }

  private void forEach(Index index, Row row, Consumer<Cell> each) {
    index.keys(row.value()).forEach(key -> cells.find(key).ifPresent(each));
  }

  int size() {
    return cells.size();
  }
}
