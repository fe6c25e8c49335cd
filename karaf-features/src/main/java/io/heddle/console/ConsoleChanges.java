package io.heddle.console;

import io.heddle.model.analysis.AccessAnalysis;
import io.heddle.model.analysis.Reachability;
import io.heddle.model.change.PastChanges;
import io.heddle.model.change.Planner;
import io.heddle.model.store.Store;
import io.heddle.northbound.rowfile.RowFile;
import io.heddle.v1.Transaction;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;

/** What the commands about files, plans and the history have in common. */
final class ConsoleChanges {
  private ConsoleChanges() {}

  /**
   * Reads the transaction of a file.
   *
   * @param owner empty for the file's own
   */
  static Transaction read(String file, boolean prune, String owner) {
    if (!owner.isEmpty() && !prune) {
      throw new IllegalArgumentException("--owner needs --prune");
    }
    try {
      var path = Path.of(file);
      var rows = RowFile.read(path);
      if (rows.transaction().getObservation()) {
        throw new IllegalArgumentException(file + ": only Heddle itself can write observations");
      }
      var given = Optional.of(owner).filter(name -> !name.isEmpty());
      return (prune ? rows.pruning(given, Optional.of(path)) : rows).transaction();
    } catch (RowFile.MalformedException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }

  /** The history with every commit that was acknowledged before. */
  static PastChanges past(HeddleCommand command) {
    var past = new PastChanges(available(() -> command.service(Store.class).fresh().join()));
    if (past.lack().isPresent()) {
      throw new IllegalArgumentException(past.lack().get());
    }
    return past;
  }

  static Planner.Planned plan(HeddleCommand command, Transaction transaction) {
    if (transaction.hasOvsdb() || !transaction.getBackup().isEmpty()) {
      throw new IllegalArgumentException("only the operations of a transaction can be planned");
    }
    long revision = past(command).snapshot().revision();
    var planner =
        new Planner(command.service(Reachability.class), command.service(AccessAnalysis.class));
    try {
      var forecast = available(() -> planner.forecast(transaction, revision).join());
      return available(() -> planner.plan(transaction, forecast).join());
    } catch (Planner.RefusedException refused) {
      throw ConsoleCommits.refusal(refused.refusal().violations());
    }
  }

  private static <T> T available(Supplier<T> call) {
    try {
      return call.get();
    } catch (CompletionException e) {
      if (e.getCause() instanceof Store.UnavailableException unavailable) {
        throw new IllegalArgumentException(unavailable.getMessage(), e);
      }
      throw e;
    }
  }
}
