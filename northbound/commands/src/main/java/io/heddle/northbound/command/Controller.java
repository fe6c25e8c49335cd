package io.heddle.northbound.command;

import io.heddle.model.schema.Row;
import io.heddle.northbound.rowfile.RowFile;
import io.heddle.v1.ChangePlan;
import io.heddle.v1.HistoryEntry;
import io.heddle.v1.Receipt;
import io.heddle.v1.ResourceChange;
import io.heddle.v1.ResourceResult;
import io.heddle.v1.Transaction;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The controller that {@link ChangeCommands} act on: any member by the API, or the console's own.
 * Failures are exceptions that the calling program prints.
 */
public interface Controller {
  /** Commits in the name of the user. */
  Receipt commit(RowFile rows) throws Exception;

  /**
   * Describes what a commit would do.
   *
   * @param saved gets the transaction that commits exactly this plan
   */
  ChangePlan plan(RowFile rows, Optional<Consumer<Transaction>> saved);

  /** Commits resources in the name of the user. */
  ResourceResult changeResources(ResourceChange change);

  ChangePlan planResources(ResourceChange change);

  /** Returns the newest commit of the history, if it has one. */
  Optional<HistoryEntry> newest();

  /** Returns the rows of kind UnconfirmedCommit. */
  Stream<Row> unconfirmed();

  /** Replaces the configuration, and returns the new revision. */
  long restore(byte[] backup) throws Exception;

  /** Describes what {@link #restore} would do. */
  ChangePlan planRestore(byte[] backup);
}
